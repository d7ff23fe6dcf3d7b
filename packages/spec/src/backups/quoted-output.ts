// The stored errors and warnings of backups quote an application's output, in words that earlier releases write too. Only
// those who may see a failed task's log lines get that output, so every other reader passes the text through here.

/** Each is followed by output. A new quotation must use one of them. */
const opening = new RegExp(
  [
    "(?<=the (?:backup|restore|verify) command (?:exited|was) [^:(]*): ",
    "(?<=wrote error output|unhealthy container|unhealthy process| with output): ",
    " \\((?:last log lines|error output): ",
    "(?<=Redis has not written its latest keys) \\(",
  ].join("|"),
);

/** Output can have any character, and a stored text may be cut off, so only these remedies end a quotation. */
const withRemedy =
  /^(.*)\)(; (?:if the present data is right|the backup command may have failed|to back up its last snapshot instead), .*)$/s;

export interface SplitText {
  readonly text: string;
  /** Masked, but not printable yet. */
  readonly logLines: readonly string[];
}

export function splitOutput(stored: string): SplitText {
  const found = opening.exec(stored);
  if (found === null) return { text: stored, logLines: [] };
  const rest = stored.slice(found.index + found[0].length);
  const isEnclosed = found[0].includes("(");
  const [, quoted = rest, remedy = ""] = (isEnclosed && withRemedy.exec(rest)) || [];
  const parts = quoted.split(" (last log lines: ");
  const output = parts.join(" | ");
  const isOpen = remedy === "" && (isEnclosed || parts.length > 1);
  const logLines = (isOpen ? output.replace(/\)$/, "") : output).split(" | ");
  return { text: stored.slice(0, found.index) + remedy, logLines };
}

export function withoutOutput(stored: string): string {
  return splitOutput(stored).text;
}
