// Waits for the kernel to announce a change of the network configuration. Node has no netlink sockets, so the monitors
// of nftables and iproute2 listen instead.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { readKernelFile } from "../executor/kernel-file.ts";

/** nft loads the whole ruleset first. With large blocklists it fails at this limit, and polling is the cheaper choice. */
const dataBytesMax = 32 * 1024 * 1024;
/** The kernel ends a monitor when swarmd exits, even by SIGKILL. */
const limits = ["--pdeathsig", "KILL", "prlimit", `--data=${dataBytesMax}`, "--core=0"];
/** Reports every nftables transaction, in a fraction of the memory of `nft monitor`. */
const transactionMonitor = "stdbuf -oL xtables-monitor --event";
/** Any line but the end of a transaction or a set element of another program, such as an address that fail2ban has banned. */
const ruleChange = /^(?!# new generation|\w+ element (?!ip swarmkit-mesh ))./;
/** Any line but the progress of address resolution, or the expiry of a multicast address's cache entry. */
const namespaceChange =
  /^Deleted (?!(ff02:|224\.).* NOARP *$)|^(?!Deleted|.* (REACHABLE|STALE|DELAY|PROBE|INCOMPLETE|FAILED) *$)./;
/** Polling is cheaper than following the reload of a large blocklist. */
const ignoredLinesMax = 1000;

/** `unavailable`: changes may have gone unnoticed. */
export type MonitorResult = "changed" | "unavailable";

/** Watches the host's firewall and routing rules. */
export class RuleMonitor {
  #needsNft = false;

  async awaitChange(signal: AbortSignal): Promise<MonitorResult> {
    // The legacy iptables backend announces nothing.
    if (readKernelFile("/proc/net/ip_tables_names").includes("filter")) return "unavailable";
    if (this.#needsNft) {
      this.#needsNft = false;
      return toResult(await awaitLine(["nft monitor", "ip monitor rule"], ruleChange, signal));
    }
    const line = await awaitLine([transactionMonitor, "ip monitor rule"], /./, signal);
    // A transaction without details has changed set elements. Only nft can tell whose they are, if more follow.
    this.#needsNft = line === undefined || line.startsWith("NEWGEN");
    return "changed";
  }
}

/** Watches the host's interfaces and routing. */
export function awaitHostChange(signal: AbortSignal): Promise<MonitorResult> {
  return awaitLine(["ip monitor link address route rule"], /./, signal).then(toResult);
}

/** Watches a network's namespace, and keeps it alive meanwhile. */
export function awaitNamespaceChange(path: string, signal: AbortSignal): Promise<MonitorResult> {
  const monitors = ["ip monitor link address route rule neigh netconf", transactionMonitor];
  return awaitLine(
    monitors.map((it) => `nsenter --net=${path} -- ${it}`),
    namespaceChange,
    signal,
  ).then(toResult);
}

function toResult(line: string | undefined): MonitorResult {
  return line === undefined ? "unavailable" : "changed";
}

/** Returns the first change, or undefined if a monitor has ended without one. The monitors take a moment to start listening. */
async function awaitLine(
  monitors: readonly string[],
  change: RegExp,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const fail = (): void => resolve(undefined);
  for (const monitor of monitors) {
    try {
      const child = spawn("setpriv", [...limits, ...monitor.split(" ")], {
        stdio: ["ignore", "pipe", "ignore"],
        signal,
      });
      child.on("error", fail).on("close", fail);
      let lineCount = 0;
      createInterface({ input: child.stdout }).on("line", (line) => {
        lineCount += 1;
        if (change.test(line) || lineCount > ignoredLinesMax) resolve(line);
      });
      void promise.then(() => child.kill());
    } catch {
      // The host is out of memory or descriptors.
      fail();
    }
  }
  return await promise;
}
