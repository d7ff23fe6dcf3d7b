// A dry run or a planned revision refers to an object that does not exist yet by a placeholder ID.

export function placeholderId(kind: string, name: string): string {
  return `planned-${kind}-${name}`;
}

/** Returns undefined for a real ID. */
export function readPlaceholderName(kind: string, id: string): string | undefined {
  const prefix = placeholderId(kind, "");
  return id.startsWith(prefix) ? id.slice(prefix.length) : undefined;
}
