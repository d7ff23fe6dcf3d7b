// Formats the shell command with which a user copies a mount's files to a node.

import { posix } from "node:path";
import { placeholders } from "@swarmkit/spec/directories";
import { formatShellLine } from "@swarmkit/spec/parse";
import { trimSlash } from "./home-contents.ts";

export interface Copy {
  readonly from: string;
  /** Undefined for the host on which the command runs. */
  readonly host: string | undefined;
  readonly to: string;
  /** The paths inside the directory that are left alone, relative to it. */
  readonly skipped?: readonly string[];
}

/** Keeps owners and modes, and refuses a target with files, which would mix with the copied ones. */
export function formatCopy({ host, skipped = [], ...paths }: Copy): string {
  const [from, to] = [trimSlash(paths.from), trimSlash(paths.to)];
  const isDirectory = skipped.length > 0 || posix.basename(from) !== posix.basename(to);
  const parent = formatShellLine([isDirectory ? to : posix.dirname(to)]);
  const source = formatShellLine([posix.dirname(from), posix.basename(from)]);
  const excluded = skipped.map((tail) => `--exclude=./${escapePattern(tail)}`);
  // The path may be a symbolic link, which is followed. The links inside a directory are not.
  const pack = isDirectory
    ? `sudo tar -cf - ${formatShellLine([...excluded, "-C", from])} .`
    : `if sudo test -d ${formatShellLine([from])}; then sudo tar -cf - -C ${source}/.; else sudo tar -chf - -C ${source}; fi`;
  const ignored = [
    ...skipped.flatMap((tail) => ["-path", escapePattern(`${to}/${tail}`), "-prune", "-o"]),
    ...placeholders.flatMap((name) => ["-name", name, "-o"]),
  ];
  const find = formatShellLine(["find", "-H", to, ...ignored, "-type", "d", "-o", "-print"]);
  const check = `if sudo ${find} 2>/dev/null | grep -q .; then echo the target has files, so move it away first; exit 1; fi`;
  const unpack = `${check}; sudo mkdir -p ${parent} && sudo tar --numeric-owner -xf - -C ${parent}`;
  const shell = host === undefined ? ["sh", "-c"] : ["ssh", host];
  return `${pack} | ${formatShellLine([...shell, unpack])}`;
}

function escapePattern(path: string): string {
  return path.replace(/[*?[\\]/g, "\\$&");
}
