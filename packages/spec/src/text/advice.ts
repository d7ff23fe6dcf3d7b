// The layout of every error and host finding: the cause on one line, and the remedy below it.
//
// The layout only inserts a label and line breaks. It never extracts a command from a message, because messages contain
// names, paths and program output that users control.
import { toPrintable } from "./printable.ts";

export interface Advice {
  readonly cause: string;
  /** Steps and alternatives, separated by semicolons, with the safest first. Empty if there is none. */
  readonly remedy: string;
}

/** Longer texts are not split, because `spans` can take quadratic time and overflow the stack. */
const splitLengthMax = 10_000;

/**
 * Matches a semicolon between two clauses, or else a span in which a semicolon separates nothing. A quote or parenthesis
 * that is never closed, as in a program's truncated output, starts no span.
 */
const spans = new RegExp(
  [
    /"(?:[^"\\]|\\.)*"/,
    // A quoted command can contain shell-quoted arguments.
    /(?<!\w)'(?:[ =]'[^']*'(?:\\''[^']*')*|[^'])*'(?!\w)/,
    /`[^`]*`/,
    /\([^)]*\)/,
    / # .*/,
    /\bfor \w+ in [^;]*; do .*/,
    /; (?=(?<next>\w+|\S))/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gs",
);

/** The words with which our remedies start. Any other clause continues the cause. */
const remedyStart =
  /^(?:'swarmctl|add|ask|change|check|choose|copy|correct|create|delete|demote|deploy|disable|drain|enable|first|fix|free|give|if|install|list|mount|move|omit|pass|promote|provide|raise|rejoin|remove|rename|restart|restore|retry|revoke|run|scale|see|set|shorten|specify|start|stop|to|try|update|upgrade|use|wait)[ ,;]/;

/** Reads the last message of a program's output, which may have the layout of `formatAdvice`. */
export function readLastAdvice(output: string): Advice {
  const lines = output.split(/\r?\n/).filter((line) => line.trim() !== "");
  const start = lines.findLastIndex((line) => !/^ {7}\S/.test(line));
  const label = "  Fix: ";
  if (!lines[start]?.startsWith(label)) return { cause: lines.at(-1)?.trim() ?? "", remedy: "" };
  const clauses = lines.slice(start).map((line) => line.slice(label.length));
  return { cause: lines[start - 1] ?? "", remedy: clauses.join(" ") };
}

/** Returns the lines, without a final newline. */
export function formatAdvice({ cause, remedy }: Advice): string {
  const line = toPrintable(cause);
  return remedy === "" ? line : `${line}\n${formatRemedy({ cause, remedy }, "  ")}`;
}

/** Starts a line for each clause, and wraps nothing else, so that commands can be copied. */
export function formatRemedy({ cause, remedy }: Advice, indent: string): string {
  const label = `${indent}Fix: `;
  // A name or path that the remedy repeats from the cause is the user's.
  const clauses = splitClauses(toPrintable(remedy), [cause]);
  return label + clauses.join(`;\n${" ".repeat(label.length)}`);
}

/**
 * Separates a message of the form `CAUSE; REMEDY`, for channels that carry only one text, such as the gRPC status of an
 * earlier release or of Go SwarmKit. `inputs` are the user's arguments, which the message may repeat without quotes.
 */
export function parseAdvice(message: string, inputs: readonly string[]): Advice {
  const clauses = splitClauses(message, inputs);
  const start = clauses.findIndex((clause, index) => index > 0 && remedyStart.test(`${clause};`));
  if (start === -1) return { cause: message, remedy: "" };
  return { cause: clauses.slice(0, start).join("; "), remedy: clauses.slice(start).join("; ") };
}

/** Splits at the semicolons that are outside quotes and parentheses, and are not part of one of the `inputs`. */
export function splitClauses(text: string, inputs: readonly string[]): readonly string[] {
  if (text.length > splitLengthMax) return [text];
  const printable = inputs.map(toPrintable);
  const clauses: string[] = [];
  let start = 0;
  for (const { 0: span, groups, index } of text.matchAll(spans)) {
    if (span !== "; ") continue;
    if (printable.some((input) => input.includes(`; ${groups?.["next"]}`))) continue;
    clauses.push(text.slice(start, index));
    start = index + span.length;
  }
  return [...clauses, text.slice(start)];
}
