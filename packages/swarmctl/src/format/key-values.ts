/** Returns a map's entries sorted by key. */
export function sortedEntries(
  map: Readonly<Record<string, string>>,
): readonly (readonly [string, string])[] {
  return Object.entries(map).sort(([left], [right]) => (left < right ? -1 : left > right ? 1 : 0));
}

/** Formats a map on one line: `a=1 b=2`. */
export function formatKeyValues(map: Readonly<Record<string, string>>): string {
  return sortedEntries(map)
    .map(([key, value]) => `${key}=${value}`)
    .join(" ");
}
