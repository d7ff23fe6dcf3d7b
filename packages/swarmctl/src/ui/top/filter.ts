/** Every word must occur in one of a row's fields, and no word that starts with `!`. Case is ignored. */
export function filterRows<Row>(
  rows: readonly Row[],
  filter: string,
  fields: readonly ((row: Row) => string)[],
): readonly Row[] {
  return filter.split(" ").reduce((kept, word) => {
    const isWanted = !word.startsWith("!");
    const literal = word.slice(isWanted ? 0 : 1).replace(/\W/g, "\\$&");
    if (literal === "") return kept;
    // A pattern avoids a lowercase copy of every field.
    const pattern = new RegExp(literal, "i");
    return kept.filter((row) => fields.some((read) => pattern.test(read(row))) === isWanted);
  }, rows);
}
