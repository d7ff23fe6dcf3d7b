// Recognizes this host among the targets of `up` and `down`, which then need no SSH key for it.
import { spawnSync } from "node:child_process";
import { lookup } from "node:dns/promises";
import { existsSync } from "node:fs";
import { hostname, networkInterfaces, userInfo } from "node:os";
import { isatty } from "node:tty";
import { type SshTarget, sshArguments } from "../../client/ssh/target.ts";
import type { LocalHost } from "../../operations/command/host-access.ts";
import { localMark } from "../up/host-files.ts";

const isRoot = process.getuid?.() === 0;
const addresses = Object.values(networkInterfaces()).flatMap((all = []) =>
  all.map(({ address }) => address),
);

export const localHost: LocalHost = {
  name: hostname(),
  isSetUp: existsSync(localMark),
  findAddress,
  authenticate() {
    // Scripts run `sudo -n`, which accepts a password that was entered on the same terminal.
    if (!isRoot && isatty(0)) spawnSync("sudo", ["true"], { stdio: "inherit" });
  },
};

async function findAddress(target: SshTarget): Promise<string | undefined> {
  const names = ["localhost", hostname(), hostname().split(".")[0], ...addresses];
  if (!names.includes(target.host)) return undefined;
  // The ssh configuration can send any name elsewhere, such as to a virtual machine's forwarded port.
  const { stdout } = spawnSync("ssh", ["-G", ...sshArguments(target)], { encoding: "utf8" });
  const read = (name: string): string | undefined =>
    new RegExp(`^${name} (.*)$`, "m").exec(stdout ?? "")?.[1];
  if (read("port") !== "22" || read("proxy(?:jump|command)") !== undefined) return undefined;
  if (!isRoot && read("user") !== userInfo().username) return undefined;
  const { address } = await lookup(read("hostname") ?? target.host).catch(() => ({ address: "" }));
  return address.startsWith("127.") || addresses.includes(address) ? address : undefined;
}
