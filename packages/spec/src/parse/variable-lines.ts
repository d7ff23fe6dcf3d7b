// Parses the format of `docker run --env-file`: one variable per line.
import { accept, type Parsed, refuse } from "./parsed.ts";

const remedy = "use one NAME=VALUE per line";

/**
 * Returns `NAME=VALUE` or a bare name for each line. Lines starting with # are comments, and quotes are part of the
 * value.
 */
export function parseVariableLines(text: string): Parsed<readonly string[]> {
  const variables: string[] = [];
  for (const [index, given] of text.split(/\r\n|\r|\n/).entries()) {
    const line = given.trimStart();
    if (line === "" || line.startsWith("#")) continue;
    const name = line.split("=", 1)[0] ?? "";
    // Errors give only the line number, because the content may be a secret.
    const at = `line ${index + 1}`;
    if (name === "") return refuse(`${at} has no name before =`, remedy);
    if (/^export\s/.test(name)) return refuse(`${at} starts with export`, "remove the word export");
    if (/\s/.test(line.includes("=") ? name : name.trimEnd())) {
      return refuse(`${at} has a space in the variable name`, remedy);
    }
    variables.push(line.includes("=") ? line : name.trimEnd());
  }
  return accept(variables);
}
