// Collects all problems in a user's files, instead of stopping at the first.
import { formatPlace, type Place } from "./place.ts";

/** The three parts of a message: what is wrong, why, and what to do. */
export interface ProblemText {
  readonly what: string;
  readonly why: string;
  readonly remedy: string;
  /** Marks a warning that --strict turns into an error. */
  readonly isUnsetVariable?: boolean;
  /** The variable whose absence is the problem. */
  readonly variable?: string | undefined;
}

export interface Problem extends ProblemText {
  /**
   * `error`: the files are invalid. `unsupported`: they are valid, but use a feature that a swarm lacks, and the user
   * may choose to deploy without it. `warning`: deployment can proceed.
   */
  readonly kind: "error" | "unsupported" | "warning";
  /** Undefined if the problem has no position, such as a missing file. */
  readonly place: Place | undefined;
}

/** The most problems of each kind to keep. Further problems are still counted, so they still block a deployment. */
const problemsMax = 200;

export class Problems {
  readonly #all = new Map<string, Problem>();
  readonly #counts = { error: 0, unsupported: 0, warning: 0 };
  readonly #kept = { ...this.#counts };

  /** The problems in the order in which they were found. */
  get all(): readonly Problem[] {
    return [...this.#all.values()];
  }

  count(kind: Problem["kind"]): number {
    return this.#counts[kind];
  }

  refuse(place: Place | undefined, text: ProblemText): void {
    this.#add({ kind: "error", place, ...text });
  }

  cannot(place: Place | undefined, text: ProblemText): void {
    this.#add({ kind: "unsupported", place, ...text });
  }

  warn(place: Place | undefined, text: ProblemText): void {
    this.#add({ kind: "warning", place, ...text });
  }

  #add(problem: Problem): void {
    this.#counts[problem.kind] += 1;
    const { place, variable = "", what, why } = problem;
    // Deduplicate, because the same lines of a file can be read for several services.
    const key = `${place === undefined ? what : formatPlace(place)} ${why} ${variable}`;
    if (this.#all.has(key) || this.#kept[problem.kind] >= problemsMax) return;
    this.#kept[problem.kind] += 1;
    this.#all.set(key, problem);
  }
}
