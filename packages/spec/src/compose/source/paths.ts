// Path handling for the user's machine.

/** Normalizes a path: resolves `.` and `..`, and removes repeated and trailing slashes. */
export function cleanPath(path: string): string {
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

export function folderOf(path: string): string {
  const slash = path.lastIndexOf("/");
  return slash === -1 ? "." : path.slice(0, slash) || "/";
}

export function lastPart(path: string): string {
  return cleanPath(path).split("/").at(-1) ?? "";
}

/** Also recognizes Windows paths: `C:\data`, `c:/data`, `\\server\share`. */
export function isAbsolute(path: string): boolean {
  return path.startsWith("/") || isWindowsPath(path);
}

export function isWindowsPath(path: string): boolean {
  return /^(?:[a-zA-Z]:[\\/]|\\\\)/.test(path);
}

/** Resolves a relative path against a directory and expands `~`. An absolute path is returned unchanged. */
export function resolvePath(folder: string, path: string, home?: string): string {
  if (home !== undefined && /^~(?:\/|$)/.test(path)) return cleanPath(home + path.slice(1));
  return isAbsolute(path) ? path : cleanPath(`${folder}/${path}`);
}
