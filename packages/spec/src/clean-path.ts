/** Normalizes a path: resolves `.` and `..`, and removes repeated and trailing slashes. */
export function cleanPath(path: string): string {
  // Data rules compare many pairs of paths, almost all of which are clean.
  if (path.startsWith("/") && !/\/(\.|\/|$)/.test(path)) return path;
  const isRooted = path.startsWith("/");
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "" || part === ".") continue;
    if (part !== ".." || (parts.length === 0 && !isRooted) || parts.at(-1) === "..")
      parts.push(part);
    else parts.pop();
  }
  const joined = parts.join("/");
  return isRooted ? `/${joined}` : joined || ".";
}
