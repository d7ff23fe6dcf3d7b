// This node's current network problems. They are part of the node description, where `swarmctl network doctor` reads
// them.
import {
  type NetworkProblem,
  type NetworkProblems,
  networkProblemsMax,
} from "@swarmkit/spec/overlay";
import { isEqual } from "../../../core/lib/equal.ts";

const kernelPrefix = "kernel.";
/** Leaves room to report the root cause when every network fails. */
const kernelFailuresMax = networkProblemsMax / 2;

export class ProblemReports {
  readonly #problems = new Map<string, NetworkProblem>();
  readonly #changed: () => void;
  #lastFailures: ReadonlyMap<string, string> = new Map();

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  get all(): NetworkProblems {
    return this.#problems;
  }

  /** Each change is a write to the managers' store: keep counters and times out of the text. */
  set(key: string, problem: NetworkProblem): void {
    const known = this.#problems.get(key);
    if (known === undefined && this.#problems.size >= networkProblemsMax) return;
    if (isEqual(known, problem)) return;
    this.#problems.set(key, problem);
    this.#changed();
  }

  clear(key: string): void {
    if (this.#problems.delete(key)) this.#changed();
  }

  /**
   * Records the errors of one reconciliation round, by network name. A failure is reported once its retry has failed
   * too.
   */
  noteKernelFailures(failures: ReadonlyMap<string, string>): void {
    for (const key of [...this.#problems.keys()]) {
      if (key.startsWith(kernelPrefix) && !failures.has(key.slice(kernelPrefix.length))) {
        this.clear(key);
      }
    }
    const lasting = [...failures].filter(([network]) => this.#lastFailures.has(network));
    for (const [network, reason] of lasting.sort().slice(0, kernelFailuresMax)) {
      this.set(`${kernelPrefix}${network}`, {
        why: `cannot configure network ${network}: ${reason}`,
        remedy: "fix this error on the host; swarmd retries every second and logs the details",
      });
    }
    this.#lastFailures = failures;
  }
}
