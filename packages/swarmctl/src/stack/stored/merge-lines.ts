// A three-way merge of texts, as in Git.

import { merge } from "node-diff3";

/** The time that a merge takes can grow with the square of this, and all users share the web server. */
const mergedLinesMax = 5000;

/** Where both sides have changed the same or adjacent lines, the result has both between Git's markers. */
export function mergeLines(
  original: string,
  mine: string,
  theirs: string,
  author: string,
): { readonly text: string; readonly hasOverlap: boolean } {
  const toLines = (text: string): readonly string[] => text.split("\n");
  const isLarge = [original, mine, theirs].some((it) => toLines(it).length > mergedLinesMax);
  const toParts = isLarge ? (text: string) => [text] : toLines;
  const label = { a: "yours", b: author };
  const { conflict, result } = merge(toParts(mine), toParts(original), toParts(theirs), { label });
  return { text: result.join("\n"), hasOverlap: conflict };
}
