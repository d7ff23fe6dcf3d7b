// Path handling for the user's machine. The base directory selects the rules: those of Windows apply only in a
// directory such as `C:\shop` or `\\server\share`, because a backslash is valid in a Linux file name.

import { cleanPath } from "../../clean-path.ts";

/** Splits off the drive, or the server and share, which `..` cannot leave. The rest has forward slashes. */
function splitVolume(path: string): readonly [volume: string, rest: string] {
  const slashed = path.replaceAll("\\", "/");
  const [volume = ""] = /^(?:[a-z]:|\/\/[^/]+\/[^/]+)/i.exec(slashed) ?? [];
  return [volume, slashed.slice(volume.length)];
}

function resolveOnWindows(folder: string, path: string): string {
  const [base, start] = splitVolume(folder);
  const [volume, rest] = splitVolume(path);
  const isSameDrive = volume.endsWith(":") && volume.toLowerCase() === base.toLowerCase();
  const isRelative = (volume === "" || isSameDrive) && !rest.startsWith("/");
  const below = cleanPath(`/${isRelative ? start : ""}/${rest}`);
  return `${volume || base}${below}`.replaceAll("/", "\\");
}

export function folderOf(path: string): string {
  if (isWindowsPath(path)) return resolveOnWindows(path, "..");
  const slash = path.lastIndexOf("/");
  return slash === -1 ? "." : path.slice(0, slash) || "/";
}

export function lastPart(path: string): string {
  return (
    cleanPath(isWindowsPath(path) ? splitVolume(path)[1] : path)
      .split("/")
      .at(-1) ?? ""
  );
}

/** Also recognizes Windows paths: `C:\data`, `c:/data`, `\\server\share`. */
export function isAbsolute(path: string): boolean {
  return path.startsWith("/") || isWindowsPath(path);
}

export function isWindowsPath(path: string): boolean {
  return /^(?:[a-zA-Z]:[\\/]|\\\\)/.test(path);
}

/** Resolves a relative path against a directory and expands `~`. An absolute Linux path is returned unchanged. */
export function resolvePath(folder: string, path: string, home?: string): string {
  if (isWindowsPath(folder)) {
    const isInHome = home !== undefined && /^~(?:[\\/]|$)/.test(path);
    return resolveOnWindows(folder, isInHome ? home + path.slice(1) : path);
  }
  if (home !== undefined && /^~(?:\/|$)/.test(path)) return cleanPath(home + path.slice(1));
  return isAbsolute(path) ? path : cleanPath(`${folder}/${path}`);
}

/** Like `resolvePath`, but a leading slash means a path on the nodes, also on Windows. */
export function resolveMountSource(folder: string, path: string, home?: string): string {
  return path.startsWith("/") ? path : resolvePath(folder, path, home);
}

/** Like `resolvePath`, but leaves `link/..` for the Linux kernel to resolve. */
export function joinPath(folder: string, path: string): string {
  if (isWindowsPath(folder)) return resolveOnWindows(folder, path);
  return path.startsWith("/") ? path : `${folder === "/" ? "" : folder}/${path}`;
}

/** Returns the way from a directory to an absolute path, with forward slashes on every system. */
export function relativePath(folder: string, path: string): string {
  const toNames = (it: string): readonly string[] =>
    cleanPath(`/${it.replaceAll("\\", "/")}`)
      .split("/")
      .filter(Boolean);
  const [from, to] = [toNames(folder), toNames(path)];
  const first = from.findIndex((name, at) => name !== to[at]);
  const shared = first === -1 ? from.length : first;
  return [...from.slice(shared).map(() => ".."), ...to.slice(shared)].join("/");
}

/** Whether the path starts with `~USER`. */
export function isInOtherHome(folder: string, path: string): boolean {
  return (isWindowsPath(folder) ? /^~[^\\/]/ : /^~[^/]/).test(path);
}
