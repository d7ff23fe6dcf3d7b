import { sortedEntries } from "./key-values.ts";
import { toPrintable } from "./printable.ts";

/** One line of `inspect` output: a label and a value, or a heading if there is no value. */
export interface Detail {
  /** Nesting depth, 0 at the top level. */
  readonly depth: number;
  readonly label: string;
  readonly value?: string;
}

/** Spaces between the longest label and the values. */
const padding = 4;

export function heading(depth: number, label: string): Detail {
  return { depth, label };
}

/** Returns a line, or nothing if the value is empty. */
export function detail(depth: number, label: string, value: string): readonly Detail[] {
  return value === "" ? [] : [{ depth, label, value }];
}

/** Returns lines under a heading, or nothing if there are no lines. */
export function under(depth: number, label: string, details: readonly Detail[]): readonly Detail[] {
  return details.length === 0 ? [] : [heading(depth, label), ...details];
}

/** Returns a map's entries under a heading, or nothing if the map is empty. */
export function mapDetails(
  label: string,
  entries: Readonly<Record<string, string>>,
  depth = 0,
): readonly Detail[] {
  const lines = sortedEntries(entries).map(([key, value]) => ({
    depth: depth + 1,
    label: key,
    value,
  }));
  return under(depth, label, lines);
}

/** Minimum width for wrapped values. Narrower columns are hard to read. */
const wrappedWidthMin = 20;

/** Formats `label  : value` lines with aligned values. Values are wrapped at spaces to fit `widthMax`. */
export function formatDetails(details: readonly Detail[], widthMax: number = Infinity): string {
  const labels = details.map(({ depth, label }) => `${"  ".repeat(depth)}${toPrintable(label)}`);
  const width = Math.max(0, ...labels.map((label) => label.length)) + padding;
  const valueWidth = Math.max(wrappedWidthMin, widthMax - width - 2);
  return details
    .map(({ value }, index) => {
      const label = labels[index] ?? "";
      if (value === undefined) return `${label}\n`;
      const lines = breakLines(toPrintable(value), valueWidth);
      return `${label.padEnd(width)}: ${lines.join(`\n${" ".repeat(width + 2)}`)}\n`;
    })
    .join("");
}

/** Wraps text at spaces. Long words are not split. */
export function breakLines(text: string, width: number): readonly string[] {
  if (text.length <= width) return [text];
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(" ")) {
    const longer = line === "" ? word : `${line} ${word}`;
    if (longer.length <= width || line === "") line = longer;
    else {
      lines.push(line);
      line = word;
    }
  }
  return [...lines, line];
}

/** Returns two lines for each problem: its cause under `label`, and its remedy. */
export function reasonDetails(
  label: string,
  reasons: readonly { readonly why: string; readonly remedy: string }[],
): readonly Detail[] {
  return reasons.flatMap(({ why, remedy }) => [
    { depth: 0, label, value: why },
    { depth: 0, label: "What to do", value: remedy },
  ]);
}
