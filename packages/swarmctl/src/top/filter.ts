/** Every word must occur in one of the texts, and no word that starts with `!`. Case is ignored. */
export function compileFilter(filter: string): (texts: readonly string[]) => boolean {
  const terms = filter.split(" ").flatMap((word) => {
    const isWanted = !word.startsWith("!");
    // A literal pattern, which avoids a lowercase copy of every row.
    const literal = word.slice(isWanted ? 0 : 1).replace(/\W/g, "\\$&");
    return literal === "" ? [] : [{ isWanted, pattern: new RegExp(literal, "i") }];
  });
  return (texts) =>
    terms.every(({ isWanted, pattern }) => texts.some((text) => pattern.test(text)) === isWanted);
}
