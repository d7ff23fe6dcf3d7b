/**
 * Parses extra tmpfs mount options, such as `exec` or `huge=always`. Since version 27, Docker managers store them as
 * JSON: a list of options, each a name with an optional value, or `null` for none. Earlier versions, and SwarmKit's own
 * definition, use the comma-separated syntax of mount(8).
 */
export function parseTmpfsOptions(text: string): readonly string[] {
  const list = parseList(text);
  if (list !== undefined) return list;
  return text.split(",").filter((word) => word !== "");
}

/** The inverse of `parseTmpfsOptions`. Produces the JSON form that Docker nodes read. */
export function formatTmpfsOptions(words: readonly string[]): string {
  if (words.length === 0) return "";
  const options = words.map((word) => {
    const [name = "", ...value] = word.split("=");
    return value.length === 0 ? [name] : [name, value.join("=")];
  });
  return JSON.stringify(options);
}

/** Returns undefined if the text is not in the JSON form, since mount(8) options can contain anything. */
function parseList(text: string): readonly string[] | undefined {
  if (!/^\s*(?:null\s*$|\[)/.test(text)) return undefined;
  try {
    const value: unknown = JSON.parse(text);
    if (value === null) return [];
    if (!Array.isArray(value)) return undefined;
    return value.map((parts: unknown) => (Array.isArray(parts) ? parts : [parts]).join("="));
  } catch {
    return undefined;
  }
}
