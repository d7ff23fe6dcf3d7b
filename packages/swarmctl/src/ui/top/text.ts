// Styled lines, measured in terminal cells. Every line of the screen passes through `clipLine`, which escapes it.
import stringWidth from "string-width";
import { toPrintable } from "../../format/printable.ts";

export type Tone = "plain" | "dim" | "strong" | "accent" | "good" | "warning" | "bad" | "selected";

export interface Span {
  readonly text: string;
  readonly tone: Tone;
}

export type Line = readonly Span[];

/** Printable ASCII and the symbols of this UI, which take one cell each. Measuring other text is much slower. */
const narrow = /^[ -~\u2026\u2191\u2193\u2500\u2581-\u2588]*$/;
const segmenter = new Intl.Segmenter();

export function span(text: string, tone: Tone = "plain"): Span {
  return { text, tone };
}

export function widthOf(text: string): number {
  return narrow.test(text) ? text.length : stringWidth(toPrintable(text));
}

export function lineWidth(line: Line): number {
  return line.reduce((sum, { text }) => sum + widthOf(text), 0);
}

/** The longest prefix that fits, without splitting a character. */
function prefixOf(text: string, width: number): string {
  if (narrow.test(text)) return text.slice(0, width);
  let used = 0;
  for (const { segment, index } of segmenter.segment(text)) {
    used += widthOf(segment);
    if (used > width) return text.slice(0, index);
  }
  return text;
}

function clip(raw: string, width: number): string {
  if (width <= 0) return "";
  const text = toPrintable(raw);
  return prefixOf(text, width) === text ? text : `${prefixOf(text, width - 1)}…`;
}

/** Truncates or pads to exactly `width` cells. */
export function fit(text: string, width: number, isRightAligned = false): string {
  const shown = clip(text, width);
  const padding = " ".repeat(Math.max(0, width - widthOf(shown)));
  return isRightAligned ? padding + shown : shown + padding;
}

/** Escapes and truncates a line, and joins neighbors of one tone, since each span costs Ink time. */
export function clipLine(line: Line, width: number): Line {
  const spans: Span[] = [];
  let room = width;
  for (const { text, tone } of line) {
    const shown = clip(text, room);
    if (shown === "") continue;
    room -= widthOf(shown);
    const before = spans.at(-1)?.tone === tone ? spans.pop()?.text : "";
    spans.push(span(before + shown, tone));
  }
  return spans;
}

/** Wraps text after a label, at spaces where possible, and indents the continuation lines. */
export function wrap({ text, tone }: Span, width: number, label: Span = span("")): readonly Line[] {
  const indent = span(" ".repeat(widthOf(label.text)));
  const room = Math.max(1, width - indent.text.length);
  const lines: Line[] = [];
  let rest = toPrintable(text);
  do {
    // A character that is wider than the line ends the wrapping.
    const head = prefixOf(rest, room) || rest;
    const space = head === rest ? -1 : rest.lastIndexOf(" ", head.length);
    const isAtSpace = space > head.length / 2;
    lines.push([
      lines.length === 0 ? label : indent,
      span(isAtSpace ? rest.slice(0, space) : head, tone),
    ]);
    rest = rest.slice(isAtSpace ? space + 1 : head.length);
  } while (rest !== "");
  return lines;
}

export function plainText(line: Line): string {
  return line.map(({ text }) => text).join("");
}

/** Adds or removes lines at the end. */
export function toHeight(lines: readonly Line[], height: number): readonly Line[] {
  return Array.from({ length: height }, (_, index) => lines[index] ?? []);
}
