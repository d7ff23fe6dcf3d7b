// Finds where in a YAML file a key is being typed. It goes by indentation, because such a file does not parse yet.

/** `before` is the text up to the start of the key. Returns the keys of the enclosing mappings. */
export function findKeyPath(before: string): readonly string[] {
  const [current = "", ...earlier] = before.split("\n").reverse();
  const path: string[] = [];
  let column = current.length;
  for (const line of earlier) {
    const [, indent = "", key] = /^([ -]*)["']?([^\s#"':][^"':]*)["']?:(?:\s|$)/.exec(line) ?? [];
    if (key === undefined || indent.length >= column) continue;
    path.unshift(key);
    column = indent.length;
  }
  return path;
}

/** Returns the indentation of the line after this one. */
export function findIndent(line: string): number {
  const opensBlock = /:\s*(?:[|>][-+]?\s*)?$/.test(line);
  const hasKey = opensBlock || /^[ -]*[\w.-]+: /.test(line);
  return line.search(hasKey ? /[^ -]/ : /[^ ]|$/) + (opensBlock ? 2 : 0);
}
