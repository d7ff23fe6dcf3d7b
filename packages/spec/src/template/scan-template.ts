import { failed, type Parsed, parsed } from "./parsed.ts";

export type Token =
  | { readonly type: "string"; readonly text: string }
  | { readonly type: "number"; readonly value: number; readonly hasPoint: boolean }
  /** `.Service.Name` or `$x.Name`. The path is empty for a bare dot or variable. */
  | {
      readonly type: "fields";
      readonly variable: string;
      readonly path: readonly string[];
      /** Whether the token directly follows the previous one, as in `(index . 0).Name`. */
      readonly isAttached: boolean;
    }
  /** A function name. */
  | { readonly type: "name"; readonly text: string }
  | { readonly type: "keyword"; readonly text: string }
  | { readonly type: "|" | "(" | ")" | "," | "=" | ":=" };

/** Literal text, or an action to evaluate. */
export type Piece =
  { readonly text: string } | { readonly tokens: readonly Token[]; readonly line: number };

// Only Go's whitespace characters: the text may contain raw bytes, some of which `\s` would also match.
const open = /\{\{(?:-[ \t\r\n])?/g;
const comment = /\/\*[\s\S]*?\*\/(?<close>[ \t\r\n]-\}\}|\}\})/y;
const close = /[ \t\r\n]-\}\}|[ \t\r\n]*\}\}/y;
const token =
  /[ \t\r\n]*(?:"(?<quoted>(?:[^"\\\n]|\\["\\nrt])*)"|`(?<raw>[^`]*)`|(?<number>[+-]?\d{1,15}(?:\.\d{1,15})?(?![\w.]))|(?<variable>\$\w*)(?<path>(?:\.[A-Za-z_]\w*)*)|(?<fields>(?:\.[A-Za-z_]\w*)+|\.)|(?<name>[A-Za-z_]\w*)|(?<mark>:=|[|(),=]))/y;

const escapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };
const keywords: ReadonlySet<string> = new Set(
  "block break continue define else end if range template with".split(" "),
);

/** Splits a template into text and actions, applying Go's trim markers. */
export function scanTemplate(text: string): Parsed<readonly Piece[]> {
  const pieces: Piece[] = [];
  let position = 0;
  let line = 1;
  let trimsStart = false;
  for (;;) {
    const opening = matchAt(open, text, position);
    const kept = text.slice(position, opening?.index);
    const started = trimsStart ? trimStart(kept) : kept;
    pieces.push({ text: (opening?.[0].length ?? 0) > 2 ? trimEnd(started) : started });
    if (opening === null) return parsed(pieces);
    line += countLines(kept);
    const action = scanAction(text, opening.index + opening[0].length);
    if (!action.ok) return failed(`line ${line}: ${action.message}`);
    const { tokens, end, trimsNext } = action.value;
    if (tokens !== undefined) pieces.push({ tokens, line });
    line += countLines(text.slice(opening.index, end));
    position = end;
    trimsStart = trimsNext;
  }
}

interface ScannedAction {
  /** Undefined for a comment. */
  readonly tokens: readonly Token[] | undefined;
  readonly end: number;
  readonly trimsNext: boolean;
}

function scanAction(text: string, start: number): Parsed<ScannedAction> {
  const remark = matchAt(comment, text, start);
  if (remark !== null) {
    const trimsNext = remark.groups?.["close"]?.includes("-") === true;
    return parsed({ tokens: undefined, end: comment.lastIndex, trimsNext });
  }
  const tokens: Token[] = [];
  let position = start;
  for (;;) {
    const closing = matchAt(close, text, position);
    if (closing !== null) {
      return parsed({ tokens, end: close.lastIndex, trimsNext: closing[0].includes("-") });
    }
    const match = matchAt(token, text, position);
    if (match === null) return failed('"{{" is not closed, or contains unsupported syntax');
    const next = toToken(match.groups ?? {}, !isSpace(match[0][0]));
    if (!next.ok) return next;
    tokens.push(next.value);
    position = token.lastIndex;
  }
}

function toToken(
  groups: Readonly<Record<string, string | undefined>>,
  isAttached: boolean,
): Parsed<Token> {
  const { quoted, raw, number, variable = "", path: parts, name, mark } = groups;
  const fields = parts ?? groups["fields"];
  if (quoted !== undefined) {
    const text = quoted.replace(/\\(.)/g, (_, letter: string) => escapes[letter] ?? letter);
    return parsed({ type: "string", text });
  }
  if (raw !== undefined) return parsed({ type: "string", text: raw });
  if (number !== undefined) {
    return parsed({ type: "number", value: Number(number), hasPoint: number.includes(".") });
  }
  if (fields !== undefined) {
    const path = fields.split(".").filter((field) => field !== "");
    return parsed({ type: "fields", variable, path, isAttached });
  }
  if (name === undefined) return parsed({ type: mark as "|" | "(" | ")" | "," | "=" | ":=" });
  return parsed({ type: keywords.has(name) ? "keyword" : "name", text: name });
}

function matchAt(pattern: RegExp, text: string, position: number): RegExpExecArray | null {
  pattern.lastIndex = position;
  return pattern.exec(text);
}

function countLines(text: string): number {
  return text.split("\n").length - 1;
}

function isSpace(character: string | undefined): boolean {
  return character !== undefined && " \t\r\n".includes(character);
}

function trimStart(text: string): string {
  let start = 0;
  while (isSpace(text[start])) start += 1;
  return text.slice(start);
}

function trimEnd(text: string): string {
  let end = text.length;
  while (isSpace(text[end - 1])) end -= 1;
  return text.slice(0, end);
}
