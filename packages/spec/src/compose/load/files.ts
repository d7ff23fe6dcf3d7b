// The loader reads no file itself: it names the files that it wants, one by one, and goes on with what is in them.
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

/** Gives the absolute path of each wanted file, `-` for standard input, and takes its text. */
export type Loading<T> = Generator<string, T, FileAnswer>;

/** Asks for each file only once, however often `loading` wants it. */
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

/** The text of a file that must be there; undefined after a problem has been noted. */
export function* readNeeded(
  path: string,
  { problems, what }: { readonly problems: Problems; readonly what: string },
): Loading<string | undefined> {
  const answer = yield path;
  if (answer.ok) return answer.text;
  problems.refuse(undefined, {
    what,
    why: answer.why,
    remedy: answer.remedy ?? "name a file that you may read",
  });
  return undefined;
}

/** The text of a file that may be missing. A directory counts as missing: `.env` is often a Python environment. */
export function* readIfThere(path: string, problems: Problems): Loading<string | undefined> {
  const answer = yield path;
  if (answer.ok) return answer.text;
  if (answer.isMissing || answer.isDirectory === true) return undefined;
  const what = `${path} cannot be read`;
  problems.refuse(undefined, {
    what,
    why: answer.why,
    remedy: answer.remedy ?? "make it a file that you may read",
  });
  return undefined;
}
