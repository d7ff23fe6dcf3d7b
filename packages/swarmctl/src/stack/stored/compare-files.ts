// Compares a stack's stored files with those of another revision, or of a checkout.

import { diff } from "node:util";
import type { ProjectFile } from "@swarmkit/proto/types";
import { decodeText } from "../../base/parse/decode-text.ts";

const contextLines = 3;
/** The search for the shortest difference needs memory for the square of this. Larger changes are shown as a whole. */
const comparedLinesMax = 2000;

type Mark = " " | "-" | "+";
type Line = readonly [mark: Mark, text: string];

export interface FileSet {
  readonly title: string;
  readonly files: readonly Pick<ProjectFile, "data" | "path">[];
}

/** Returns a unified diff, which is empty if the files differ at most in their encodings and line endings. */
export function compareFiles(before: FileSet, after: FileSet): string {
  const paths = new Set([...before.files, ...after.files].map(({ path }) => path));
  const compare = (path: string): string => {
    const [old, next] = [before, after].map(({ files }) => files.find((it) => it.path === path));
    const [oldLines, nextLines] = [toLines(old?.data), toLines(next?.data)];
    const heading = `--- ${old ? path : "/dev/null"}\t${before.title}\n+++ ${next ? path : "/dev/null"}\t${after.title}\n`;
    if (oldLines === undefined || nextLines === undefined) {
      const isSame = old && next && Buffer.compare(old.data, next.data) === 0;
      return isSame ? "" : `${heading}Binary files differ\n`;
    }
    const hunks = formatHunks(compareLines(oldLines, nextLines));
    return hunks === "" && old && next ? "" : heading + hunks;
  };
  return [...paths].map(compare).join("");
}

function toLines(data: Uint8Array = new Uint8Array()): readonly string[] | undefined {
  const lines = decodeText(data)?.split(/\r\n|\r|\n/);
  return lines?.at(-1) === "" ? lines.slice(0, -1) : lines;
}

function compareLines(old: readonly string[], next: readonly string[]): readonly Line[] {
  const shared = Math.min(old.length, next.length);
  let [head, tail] = [0, 0];
  while (head < shared && old[head] === next[head]) head += 1;
  while (head + tail < shared && old.at(-1 - tail) === next.at(-1 - tail)) tail += 1;
  const [removed, added] = [
    old.slice(head, old.length - tail),
    next.slice(head, next.length - tail),
  ];
  const mark = (sign: Mark, lines: readonly string[]) => lines.map((it): Line => [sign, it]);
  const changedCount = removed.length + added.length;
  // Node's function throws for two empty lists.
  const middle =
    changedCount === 0 || changedCount > comparedLinesMax
      ? [...mark("-", removed), ...mark("+", added)]
      : diff(removed, added).map(
          ([side, text]): Line => [side > 0 ? "-" : side < 0 ? "+" : " ", text],
        );
  return [...mark(" ", old.slice(0, head)), ...middle, ...mark(" ", old.slice(old.length - tail))];
}

function formatHunks(lines: readonly Line[]): string {
  const isShown = (at: number): boolean =>
    lines.slice(Math.max(0, at - contextLines), at + contextLines + 1).some(([it]) => it !== " ");
  const hunks: { readonly oldStart: number; readonly nextStart: number; lines: Line[] }[] = [];
  let [oldStart, nextStart] = [0, 0];
  for (const [at, line] of lines.entries()) {
    if (isShown(at) && (at === 0 || !isShown(at - 1)))
      hunks.push({ oldStart, nextStart, lines: [] });
    if (isShown(at)) hunks.at(-1)?.lines.push(line);
    if (line[0] !== "+") oldStart += 1;
    if (line[0] !== "-") nextStart += 1;
  }
  return hunks
    .map((hunk) => {
      const range = (start: number, other: Mark): string => {
        const count = hunk.lines.filter(([it]) => it !== other).length;
        return `${count === 0 ? start : start + 1},${count}`;
      };
      const body = hunk.lines.map(([sign, text]) => `${sign}${text}\n`).join("");
      return `@@ -${range(hunk.oldStart, "+")} +${range(hunk.nextStart, "-")} @@\n${body}`;
    })
    .join("");
}
