// A three-way merge of texts, as in Git.

import { compareLines } from "./compare-files.ts";

/** Where both sides have changed the same or adjacent lines, the result has both between Git's markers. */
export function mergeLines(
  original: string,
  mine: string,
  theirs: string,
  author: string,
): { readonly text: string; readonly hasOverlap: boolean } {
  const base = original.split("\n");
  const [left, right] = [align(base, mine.split("\n")), align(base, theirs.split("\n"))];
  const merged: (readonly string[])[] = [];
  let [start, hasOverlap] = [0, false];
  // The lines that both sides have kept divide the text into parts, each of which is merged as a whole.
  for (let end = 0; end <= base.length; end += 1) {
    if (end < base.length && !(left.kept.has(end) && right.kept.has(end))) continue;
    const [old, own, other] = [base.slice(start, end), left.cut(start, end), right.cut(start, end)];
    if (isSame(own, old)) merged.push(other);
    else if (isSame(other, old) || isSame(other, own)) merged.push(own);
    else {
      merged.push(["<<<<<<< yours"], own, ["======="], other, [`>>>>>>> ${author}`]);
      hasOverlap = true;
    }
    merged.push(base.slice(end, end + 1));
    start = end + 1;
  }
  return { text: merged.flat().join("\n"), hasOverlap };
}

interface Side {
  /** The positions of the lines that it has kept, by their positions in the original. */
  readonly kept: ReadonlyMap<number, number>;
  /** Returns what it has in place of the original's lines from `start` to before `end`. Their neighbors must be kept. */
  cut(start: number, end: number): readonly string[];
}

function align(base: readonly string[], lines: readonly string[]): Side {
  const kept = new Map<number, number>();
  let [old, next] = [0, 0];
  for (const [mark] of compareLines(base, lines)) {
    if (mark === " ") kept.set(old, next);
    if (mark !== "+") old += 1;
    if (mark !== "-") next += 1;
  }
  return { kept, cut: (start, end) => lines.slice((kept.get(start - 1) ?? -1) + 1, kept.get(end)) };
}

function isSame(left: readonly string[], right: readonly string[]): boolean {
  return left.length === right.length && left.every((line, at) => line === right[at]);
}
