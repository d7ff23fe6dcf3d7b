// Waits for the kernel to announce a change of the host's firewall or routing rules. Node has no netlink sockets, so the
// monitors of nftables and iproute2 listen instead.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { readKernelFile } from "../executor/kernel-file.ts";

/** nft loads the whole ruleset first. With large blocklists it fails at this limit, and polling is the cheaper choice. */
const dataBytesMax = 32 * 1024 * 1024;
/** The kernel ends a monitor when swarmd exits, even by SIGKILL. */
const limits = ["--pdeathsig", "KILL", "prlimit", `--data=${dataBytesMax}`, "--core=0"];
const monitors = [
  ["nft", "monitor"],
  ["ip", "monitor", "rule"],
];
/** Any line but the end of a transaction or a set element of another program, such as an address that fail2ban has banned. */
const change = /^(?!# new generation|\w+ element (?!ip swarmkit-mesh ))./;
/** Polling is cheaper than following the reload of a large blocklist. */
const ignoredLinesMax = 1000;

/** `unavailable`: changes may have gone unnoticed. */
export type MonitorResult = "changed" | "unavailable";

/** The monitors take a moment to start listening. They end at the first change, or when the signal is aborted. */
export async function awaitRuleChange(signal: AbortSignal): Promise<MonitorResult> {
  // The legacy iptables backend announces nothing.
  if (readKernelFile("/proc/net/ip_tables_names").includes("filter")) return "unavailable";
  const { promise, resolve } = Promise.withResolvers<MonitorResult>();
  const fail = (): void => resolve("unavailable");
  for (const words of monitors) {
    try {
      const child = spawn("setpriv", [...limits, ...words], {
        stdio: ["ignore", "pipe", "ignore"],
        signal,
      });
      child.on("error", fail).on("close", fail);
      let lineCount = 0;
      createInterface({ input: child.stdout }).on("line", (line) => {
        lineCount += 1;
        if (change.test(line) || lineCount > ignoredLinesMax) resolve("changed");
      });
      void promise.then(() => child.kill());
    } catch {
      // The host is out of memory or descriptors.
      fail();
    }
  }
  return await promise;
}
