// Collects the contents of the swarmd base image from the host.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { TarEntry } from "../../../packages/swarmctl/src/local/tar.ts";
import { findProgram } from "../base/search-path.ts";
import type { ImageContent } from "./program-image.ts";

/** The tools that swarmd uses for overlay networks. Tools that are not installed on the host are omitted. */
const networkTools: readonly string[] = [
  "bridge",
  "cat",
  "conntrack",
  "ip",
  "iptables",
  "mount",
  "nft",
  "nsenter",
  "ss",
  "seq",
  "sleep",
  "cksum",
  "iptables-restore",
  "umount",
  "wg",
  "wireguard-go",
];

/** The minimal runtime for the programs: Node, `env`, `sh`, the network tools and their shared libraries. */
export function findBaseContent(): ImageContent {
  const tools = networkTools.flatMap((tool) => {
    const path = findProgram(tool);
    return path === undefined ? [] : [[`/usr/sbin/${tool}`, path] as const];
  });
  const programs = { "/usr/local/bin/node": process.execPath, ...Object.fromEntries(tools) };
  return { programs, entries: readFirewallParts() };
}

/** The extension that `iptables` loads for ACCEPT rules. */
function readFirewallParts(): readonly TarEntry[] {
  const dirs = readdirSync("/usr/lib").map((dir) => join("/usr/lib", dir, "xtables"));
  const parts = dirs.map((dir) => join(dir, "libxt_standard.so")).filter(existsSync);
  return parts.map((path) => ({
    type: "file",
    path: path.slice(1),
    mode: 0o755,
    data: readFileSync(path),
  }));
}
