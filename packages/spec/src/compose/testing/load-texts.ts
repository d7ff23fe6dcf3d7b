// Test helper that loads a project from in-memory files.

import type { FileAnswer } from "../load/files.ts";
import { type LoadedProject, loadProject, type ProjectOptions } from "../load/project.ts";
import { formatPlace } from "../source/place.ts";
import { type Problem, Problems } from "../source/problems.ts";

export interface Loaded {
  readonly loaded: LoadedProject | undefined;
  readonly problems: Problems;
  /** The requested paths, in order. */
  readonly reads: readonly string[];
  /** The problems, each formatted as one line. */
  readonly messages: readonly string[];
}

/** `files` is keyed by path. Relative paths are in the working directory, /shop. A trailing / marks a directory. */
export function loadTexts(
  files: Readonly<Record<string, string>>,
  options: Partial<ProjectOptions> = {},
): Loaded {
  const texts = new Map(
    Object.entries(files).map(([path, text]) => [
      /^(?:[/\\-]|\w:\\)/.test(path) ? path : `/shop/${path}`,
      text,
    ]),
  );
  const reads: string[] = [];
  const answer = (path: string): FileAnswer => {
    reads.push(path);
    const text = texts.get(path);
    if (texts.has(`${path}/`))
      return { ok: false, isMissing: false, isDirectory: true, why: "it is a directory" };
    if (text === undefined) return { ok: false, isMissing: true, why: "it does not exist" };
    return { ok: true, text };
  };
  const problems = new Problems();
  const environment = { HOME: "/me" };
  const loading = loadProject({ files: [], folder: "/shop", environment, ...options }, problems);
  let step = loading.next();
  while (step.done !== true) step = loading.next(answer(step.value));
  return { loaded: step.value, problems, reads, messages: problems.all.map(formatProblem) };
}

export function formatProblem({ place, what, why, remedy }: Problem): string {
  const where = place === undefined ? "" : `${formatPlace(place)}: `;
  return `${where}${what}: ${why}; ${remedy}`;
}
