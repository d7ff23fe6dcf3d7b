import { accept, type Parsed, refuse } from "./parsed.ts";

/** Matches one word: unquoted characters, quoted strings and backslash escapes. */
const wordPattern = /(?:[^\s"'\\]|"(?:[^"\\]|\\.)*"|'[^']*'|\\.)+/gsy;
const partPattern = /"((?:[^"\\]|\\.)*)"|'([^']*)'|\\(.)|([^"'\\]+)/gs;

/** Matches the whitespace and comments between words. */
const gapPattern = /^(?:\s+|#[^\n]*)*/;

/**
 * Splits a command string into words as Docker does for `--entrypoint`, without expanding variables or globs. Compose
 * files set `hasComments` to false, because a # does not start a comment there.
 */
export function parseShellWords(
  text: string,
  { hasComments = true }: { readonly hasComments?: boolean } = {},
): Parsed<readonly string[]> {
  const words: string[] = [];
  let position = 0;
  while (true) {
    const gap = hasComments ? gapPattern : /^\s*/;
    position += gap.exec(text.slice(position))?.[0].length ?? 0;
    if (position === text.length) return accept(words);
    wordPattern.lastIndex = position;
    const word = wordPattern.exec(text)?.[0] ?? "";
    const next = text.charAt(position + word.length);
    if (next !== "" && !/\s/.test(next)) {
      const why = next === "\\" ? "it ends with a backslash" : `a ${next} is not closed`;
      return refuse(why, "close it, or escape it with a backslash");
    }
    words.push(unquote(word));
    position += word.length;
  }
}

function unquote(word: string): string {
  return word.replace(
    partPattern,
    (_, double?: string, single?: string, escaped?: string, plain?: string) =>
      double?.replace(/\\(.)/gs, "$1") ?? single ?? escaped ?? plain ?? "",
  );
}
