// How much of a log a report quotes. The web page imports this, so it must not depend on the protocol's codecs.

/** Each excerpt is a request to a node, so a report has them only for its first problems. */
export const excerptsMax = 5;
const errorWord = /error|exception|fatal|panic|fail|cannot|denied|refused|not found/i;

/** Shortens an excerpt to its last lines, or to those from the last line that reports an error. */
export function keepCause(lines: readonly string[], count: number): readonly string[] {
  const cause = lines.findLastIndex((line) => errorWord.test(line));
  const start = Math.max(0, Math.min(cause < 0 ? Infinity : cause, lines.length - count));
  return lines.slice(start, start + count);
}
