// What an image of swarmd has beside it, from this machine.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { TarEntry } from "../base/tar.ts";
import type { ImageContent } from "./program-image.ts";

/** By which swarmd makes networks between hosts. Those that this machine lacks are left out. */
const networkTools: readonly string[] = [
  ...["bridge", "cat", "conntrack", "ip", "iptables", "mount", "nft", "nsenter", "seq", "sleep"],
  ...["cksum", "iptables-restore", "sysctl", "umount", "wg", "wireguard-go"],
];

/** The smallest thing that the programs start in: Node, `env`, `sh`, the tools for networks, and the libraries of all. */
export function findBaseContent(): ImageContent {
  const tools = networkTools.flatMap((tool) => {
    const path = findProgram(tool);
    return path === undefined ? [] : [[`/usr/sbin/${tool}`, path] as const];
  });
  const programs = { "/usr/local/bin/node": process.execPath, ...Object.fromEntries(tools) };
  return { programs, entries: readFirewallParts() };
}

function findProgram(name: string): string | undefined {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

/** What `iptables` loads for a rule that accepts. */
function readFirewallParts(): readonly TarEntry[] {
  const folders = readdirSync("/usr/lib").map((folder) => join("/usr/lib", folder, "xtables"));
  const parts = folders.map((folder) => join(folder, "libxt_standard.so")).filter(existsSync);
  return parts.map((path) => ({
    ...{ type: "file", path: path.slice(1), mode: 0o755 },
    data: readFileSync(path),
  }));
}
