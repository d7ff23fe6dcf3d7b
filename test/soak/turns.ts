// Judges a file to which each copy of a fenced task appends its own name.

/** The kernel orders the appends, so a writer that returns after another's line ran at the same time. */
export function findOverlaps(lines: readonly string[]): readonly string[] {
  const turns = lines.filter((line, index) => line !== lines[index - 1]);
  const overlaps = turns.flatMap((writer, index) =>
    turns.indexOf(writer) < index ? `${writer} wrote again after ${turns[index - 1]}` : [],
  );
  return [...new Set(overlaps)];
}
