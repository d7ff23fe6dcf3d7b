// Minimal Markdown parsing for the tidy tests.

/** Removes fenced code blocks, which hold examples and diagrams. */
export function withoutFences(text: string): string {
  return text.replace(/^(```|~~~)[^\n]*\n[\s\S]*?^\1[ \t]*$/gm, "");
}

/** Returns the link targets, as written. */
export function findLinks(text: string): readonly string[] {
  return [...withoutFences(text).matchAll(/\]\(([^)\s]+)\)/g)].map(([, target = ""]) => target);
}

/** Returns the contents of inline code spans. */
export function findCode(text: string): readonly string[] {
  return [...withoutFences(text).matchAll(/`([^`\n]+)`/g)].map(([, code = ""]) => code);
}

/** Returns the rows of the first table under a heading as trimmed cells, without the header and delimiter rows. */
export function readTable(text: string, heading: string): readonly (readonly string[])[] {
  const lines = text.split("\n");
  const begin = lines.findIndex((line) => /^#+ /.test(line) && line.endsWith(` ${heading}`));
  if (begin < 0) throw new Error(`there is no heading "${heading}"`);
  const next = lines.findIndex((line, index) => index > begin && /^#+ /.test(line));
  const section = lines.slice(begin + 1, next < 0 ? undefined : next);
  const rows = section.filter((line) => line.startsWith("|")).map(toCells);
  if (rows.length < 3) throw new Error(`there is no table below "${heading}"`);
  return rows.slice(2);
}

/** Returns the first code span in a cell, or the whole cell if it has none. */
export function firstCode(cell: string | undefined): string {
  return findCode(cell ?? "")[0] ?? cell ?? "";
}

function toCells(line: string): readonly string[] {
  return line
    .split(/(?<!\\)\|/)
    .slice(1, -1)
    .map((cell) => cell.trim());
}
