// The loader does no I/O. It is a generator that yields each path it needs and is resumed with the file's content.
import type { Problems } from "../source/problems.ts";

export type FileAnswer =
  | { readonly ok: true; readonly text: string }
  | {
      readonly ok: false;
      readonly isMissing: boolean;
      readonly isDirectory?: boolean;
      readonly why: string;
      readonly remedy?: string;
    };

/** Yields the absolute path of each required file (`-` for standard input) and receives its content. */
export type Loading<T> = Generator<string, T, FileAnswer>;

/** Caches file contents, so that each file is requested only once. */
export function* readingOnce<T>(loading: Loading<T>): Loading<T> {
  const answers = new Map<string, FileAnswer>();
  let step = loading.next();
  while (step.done !== true) {
    const answer: FileAnswer = answers.get(step.value) ?? (yield step.value);
    answers.set(step.value, answer);
    step = loading.next(answer);
  }
  return step.value;
}

/** Reads a required file. Reports a problem and returns undefined if that fails. */
export function* readNeeded(
  path: string,
  { problems, what }: { readonly problems: Problems; readonly what: string },
): Loading<string | undefined> {
  const answer = yield path;
  if (answer.ok) return answer.text;
  problems.refuse(undefined, {
    what,
    why: answer.why,
    remedy: answer.remedy ?? "specify a readable file",
  });
  return undefined;
}

/** Reads an optional file. A directory is treated as missing, because `.env` is often a Python virtual environment. */
export function* readIfThere(path: string, problems: Problems): Loading<string | undefined> {
  const answer = yield path;
  if (answer.ok) return answer.text;
  if (answer.isMissing || answer.isDirectory === true) return undefined;
  const what = `${path} cannot be read`;
  problems.refuse(undefined, {
    what,
    why: answer.why,
    remedy: answer.remedy ?? "make the file readable",
  });
  return undefined;
}

/** Adds the path of each file that `loading` reads to `paths`. */
export function* recording<T>(loading: Loading<T>, paths: Set<string>): Loading<T> {
  let step = loading.next();
  while (step.done !== true) {
    const answer: FileAnswer = yield step.value;
    if (answer.ok) paths.add(step.value);
    step = loading.next(answer);
  }
  return step.value;
}
