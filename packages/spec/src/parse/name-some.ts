/** Maximum number of names to list. */
const namesMax = 5;

/** Lists the first few names and counts the rest. */
export function nameSome(names: readonly string[]): string {
  const more = names.length > namesMax ? `, and ${names.length - namesMax} more` : "";
  return names.slice(0, namesMax).join(", ") + more;
}
