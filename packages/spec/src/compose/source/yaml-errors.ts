// Turns the library's syntax errors into messages for the author of the file.
import type { YAMLError } from "yaml";
import type { ProblemText } from "./problems.ts";

const what = "invalid YAML";
const quote = "quote the value";
const checkLines = "check this line and the one before";

/** Reason and remedy, by the library's error code. */
const explanations: Readonly<Record<string, readonly [string, string]>> = {
  TAB_AS_INDENT: ["a line is indented with a tab", "indent with spaces"],
  BAD_SCALAR_START: ["a value starts with a character that YAML reserves", quote],
  BAD_DQ_ESCAPE: ["unknown escape sequence in double quotes", "use single quotes, or write \\\\"],
  BLOCK_AS_IMPLICIT_KEY: ["a line has more than one key separator (a colon and a space)", quote],
  MULTILINE_IMPLICIT_KEY: ["a key is not followed by a colon and a space", "use KEY: VALUE"],
  MISSING_CHAR: ["a colon, comma, dash or space is missing", checkLines],
  BAD_INDENT: ["the indentation is inconsistent", "start all keys of a mapping in the same column"],
  UNEXPECTED_TOKEN: ["unexpected text", checkLines],
  RESOURCE_EXHAUSTION: ["it is nested too deeply", "use fewer levels"],
};

/**
 * Finds a no-break space where YAML needs a space: in indentation, or after a key or dash. Copying from web pages
 * causes this.
 */
export function findNoBreakSpace(text: string): number | undefined {
  const match = /^ *(?:-|(?:- +)?[^\s:]+:)?\u00a0/m.exec(text);
  return match === null ? undefined : match.index + match[0].length - 1;
}

export const noBreakSpaceText = {
  why: "YAML does not treat a no-break space (U+00A0) as a space",
  remedy: "replace it with an ordinary space",
} as const;

/** An error as the library reports it. */
export type SyntaxFault = Pick<YAMLError, "code" | "message" | "pos">;

export interface YamlFault extends ProblemText {
  readonly offset: number;
}

export function explainYamlError(
  { code, message, pos: [start, end] }: SyntaxFault,
  unclosed: number | undefined,
  text: string,
): YamlFault {
  if (/^\s*(?:<!|<\?|<html)/i.test(text)) {
    return { offset: start, what, why: "the file is HTML or XML", remedy: "specify a YAML file" };
  }
  const lineEnd = `${text}\n`.indexOf("\n", Math.min(end, text.length));
  if (unclosed !== undefined && unclosed <= lineEnd) {
    const why = `this ${text[unclosed]} is not closed`;
    return { offset: unclosed, what, why, remedy: "close it, or quote the whole value" };
  }
  const lineStart = text.lastIndexOf("\n", start - 1) + 1;
  const space = findNoBreakSpace(text.slice(lineStart, lineEnd));
  if (space !== undefined) return { offset: lineStart + space, what, ...noBreakSpaceText };
  const [why, remedy] = explanations[code] ?? [message, checkLines];
  return { offset: start, what, why, remedy };
}
