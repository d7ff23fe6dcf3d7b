// Splits a host line of an INI inventory as Python's `shlex` does. Unlike in a shell, a # inside a word starts a comment.
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";

interface HostLine {
  readonly words: readonly string[];
  /** Whether a comment starts inside the last word. */
  readonly isCut: boolean;
}

export function splitHostLine(line: string): Parsed<HostLine> {
  const words: string[] = [];
  let word: string | undefined;
  let quote = "";
  let at = 0;
  for (; at < line.length && (quote !== "" || line[at] !== "#"); at += 1) {
    const character = line.charAt(at);
    const next = line.charAt(at + 1);
    if (character === "\\" && (quote === "" || (quote === '"' && /["\\]/.test(next)))) {
      if (next === "") return refuse("it ends with a backslash", "write the host on one line");
      word = (word ?? "") + next;
      at += 1;
    } else if (quote === "" ? /["']/.test(character) : character === quote) {
      quote = quote === "" ? character : "";
      word ??= "";
    } else if (quote !== "" || !/\s/.test(character)) word = (word ?? "") + character;
    else if (character === " " || character === "\t") {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else {
      const why = "it contains a no-break or other Unicode space, which does not separate words";
      return refuse(why, "replace it with an ordinary space");
    }
  }
  if (quote !== "") return refuse(`a ${quote} is not closed`, "close it");
  if (word === undefined) return accept({ words, isCut: false });
  return accept({ words: [...words, word], isCut: at < line.length });
}
