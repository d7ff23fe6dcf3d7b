// Data-driven tests. A transcript is a file of stanzas, each with a directive, `----`, and the expected output.
// Replaying regenerates the file, so any change in behavior shows up as a diff.

/** One line such as `propose 1 x`. */
export interface Directive {
  readonly name: string;
  readonly args: readonly string[];
}

const separator = "----";

/** Returns `source` with the output of each stanza replaced by the result of `handle`. */
export function replay(source: string, handle: (directive: Directive) => string): string {
  return `${source
    .trim()
    .split(/\n{2,}/)
    .map((stanza) => replayStanza(stanza, handle))
    .join("\n\n")}\n`;
}

function replayStanza(stanza: string, handle: (directive: Directive) => string): string {
  const lines = stanza.split("\n");
  const head = lines.findIndex((line) => !line.startsWith("#"));
  if (head < 0) return stanza;
  const [name = "", ...args] = (lines[head] ?? "").trim().split(/\s+/);
  const output = handle({ name, args });
  return [...lines.slice(0, head + 1), separator, output === "" ? "ok" : output].join("\n");
}
