// Commands: either a list of arguments, or a string that is split with shell quoting rules but not run by a shell.
import { type Parsed, parseShellWords, refuse } from "../../parse/index.ts";
import { replaced, texts } from "../shape/list.ts";
import { type Shape, take, takeLater } from "../shape/shape.ts";

/** Null clears the value from an earlier file. An empty list clears the image's value. */
export type Command = readonly string[] | null;

export const command: Shape<Command> = {
  takesNothing: true,
  merge: takeLater,
  read: (tree, reading) => {
    if (tree.kind === "nothing") return null;
    return tree.kind === "text"
      ? take(tree, reading, parseLine(tree.text))
      : texts.read(tree, reading);
  },
};

/** Matches the parts in which shell operators are literal: `$(...)`, quoted strings and escaped characters. */
const quoted = /\$\([^)]*\)|"(?:[^"\\]|\\.)*"|'[^']*'|\\./gs;

function parseLine(line: string): Parsed<readonly string[]> {
  const sign = /[|&;<>()]/.exec(line.replace(quoted, ""))?.[0];
  if (sign !== undefined) {
    const why = `the command is not run by a shell, so "${sign}" has no special meaning`;
    return refuse(why, `use ["sh", "-c", "…"] to run a shell, or quote the argument`);
  }
  return parseShellWords(line, { hasComments: false });
}

/** A health check test: `NONE`, `CMD` with arguments, or `CMD-SHELL` with a shell command. */
export const healthTest: Shape<readonly string[]> = {
  ...replaced(texts),
  read: (tree, reading) => {
    if (tree.kind === "text") return ["CMD-SHELL", tree.text];
    const words = texts.read(tree, reading);
    const isKnown = ["NONE", "CMD", "CMD-SHELL"].includes(words?.[0] ?? "NONE");
    if (isKnown) return words;
    reading.problems.refuse(tree.place, {
      what: `${reading.path} cannot be used`,
      why: `it starts with "${words?.[0]}"`,
      remedy: 'start it with "CMD", "CMD-SHELL" or "NONE"',
    });
    return undefined;
  },
};
