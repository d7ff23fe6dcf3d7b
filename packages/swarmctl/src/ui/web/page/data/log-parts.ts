// Splits a log line at its color codes and at the matches of a search, which can span several colors.
import Anser from "anser";

export interface LinePart {
  readonly content: string;
  readonly color: string | undefined;
  readonly isMatch: boolean;
}

/** Only the basic foreground colors apply, so that a program cannot hide text or create links. Terms ignore case. */
export function splitLine(text: string, terms: readonly string[]): readonly LinePart[] {
  const colored = Anser.ansiToJson(text, { use_classes: true, remove_empty: true });
  const plain = colored.map(({ content }) => content).join("");
  const marks = new Uint8Array(plain.length);
  for (const term of terms.filter(Boolean)) {
    const pattern = new RegExp(term.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&"), "gi");
    for (const { index } of plain.matchAll(pattern)) marks.fill(1, index, index + term.length);
  }
  const parts: LinePart[] = [];
  let start = 0;
  for (const { content, fg } of colored) {
    const color = fg?.replace("bright-", "");
    for (const limit = start + content.length; start < limit;) {
      const isMatch = marks[start] === 1;
      const length = marks.subarray(start, limit).indexOf(isMatch ? 0 : 1);
      const end = length === -1 ? limit : start + length;
      parts.push({ content: plain.slice(start, end), color, isMatch });
      start = end;
    }
  }
  return parts;
}
