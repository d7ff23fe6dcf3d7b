// The rules that swarmd adds to lists it shares with other programs: the host's FORWARD chain and its policy routing.
import { isEqual } from "../../../core/lib/equal.ts";
import {
  installForwardRules,
  meshChain,
  removeForwardRules,
  userChain,
} from "../../../core/network/forward-rules.ts";
import {
  changeRoutingRules,
  routeTables,
  type ShownRule,
  type WantedRouting,
} from "../../../core/network/routing-rules.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { type Revision, RevisionCache } from "../../base/revision-cache.ts";
import { readKernelFile } from "../executor/kernel-file.ts";
import { readFirewallChecksum } from "./kernel-checksum.ts";
import { KernelMonitor } from "./kernel-monitor.ts";
import {
  changeFirewall,
  changeIpv6Rules,
  changeLinks,
  readFirewallChain,
  readHostRules,
  readKernel,
} from "./kernel-tools.ts";
import type { ProblemReports } from "./problem-reports.ts";
import { watchRules } from "./watch-rules.ts";

const problemKey = "iptables";

export interface WantedHostRules extends WantedRouting {
  /** The FORWARD chain lets the routing mesh through. */
  readonly forwardsMesh: boolean;
  /** Like `hasTunnel`, for a node with an IPv6 data path address. */
  readonly hasIpv6Tunnel?: boolean;
}

export interface HostRulesOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly problems: ProblemReports;
  /** Called when the host's firewall may have changed, unless the revision is the same as before. */
  readonly checkFirewall?: (revision: Revision) => void;
}

export class HostRules {
  readonly #options: HostRulesOptions;
  /** The last applied rules, or undefined if the host's state is unknown. */
  #last: WantedHostRules | undefined;
  readonly #monitor = new KernelMonitor(["nftables", "routingRules"]);
  readonly #firewall = new RevisionCache<string | undefined>();

  constructor(options: HostRulesOptions) {
    this.#options = options;
  }

  invalidate(): void {
    this.#last = undefined;
  }

  async apply(wanted: WantedHostRules): Promise<void> {
    if (isEqual(wanted, this.#last)) return;
    // Set this first, so that an invalidation during the update is not lost.
    this.#last = wanted;
    await this.#applyForwarding(wanted);
    try {
      await changeLinks(changeRoutingRules(await readRouting(), wanted), { isForced: true });
      await routeIpv6(wanted);
    } catch (error) {
      this.invalidate();
      throw error;
    }
  }

  /** Calls `changed` when a program has changed the FORWARD chain or the routing rules. */
  async watch(changed: () => void, signal: AbortSignal): Promise<void> {
    await watchRules({
      clock: this.#options.clock,
      signal,
      monitor: {
        readRevision: () => this.#readRevision(),
        awaitChange: (revision) => this.#monitor.awaitChange(revision, signal),
      },
      read: readHostRules,
      changed,
      mayHaveChanged: () => this.checkFirewall(),
    });
    this.#monitor.close();
  }

  checkFirewall(): void {
    this.#options.checkFirewall?.(this.#readRevision());
  }

  /** Runs no programs while the monitor reports no change. */
  async readFirewallChecksum(): Promise<string | undefined> {
    return await this.#firewall.get(this.#readRevision(), readFirewallChecksum);
  }

  #readRevision(): Revision {
    // The legacy iptables backend announces nothing.
    const isLegacy = readKernelFile("/proc/net/ip_tables_names").includes("filter");
    return isLegacy ? undefined : this.#monitor.readRevision();
  }

  /** A failure does not block network setup, because a host that forwards by default does not need the rules. */
  async #applyForwarding({ forwardsMesh }: WantedHostRules): Promise<void> {
    const { log, problems } = this.#options;
    try {
      await changeForwarding(forwardsMesh);
      problems.clear(problemKey);
    } catch (error) {
      const reason = messageOf(error);
      log.warn("cannot update the iptables rules for published ports", { reason });
      problems.set(problemKey, {
        why: `cannot update the iptables rules for published ports: ${reason}`,
        remedy: "make sure that iptables and iptables-restore work on the host",
        affectsPaths: false,
      });
    }
  }
}

/** Whether a previous swarmd process preserved source IPs. Such connections may still be open. */
export async function hasPreservedSourceIps(): Promise<boolean> {
  return (await readRouting()).some(({ table }) => table === String(routeTables.mesh));
}

/** Does nothing on a host without iptables. */
async function changeForwarding(isWanted: boolean): Promise<void> {
  const [forward, user, mesh] = await Promise.all([
    readFirewallChain("FORWARD"),
    readFirewallChain(userChain),
    readFirewallChain(meshChain),
  ]);
  if (forward.length === 0) return;
  const toLines = isWanted ? installForwardRules : removeForwardRules;
  await changeFirewall(toLines({ forward, user, mesh }));
}

async function routeIpv6({ hasIpv6Tunnel = false }: WantedHostRules): Promise<void> {
  // A kernel without IPv6 has no such rules.
  const shown = await readKernel<ShownRule>("ip", ["-6", "rule", "show"]).catch(() => []);
  const lines = changeRoutingRules(shown, { hasMesh: false, hasTunnel: hasIpv6Tunnel });
  if (lines.length > 0) await changeIpv6Rules(lines);
}

async function readRouting(): Promise<readonly ShownRule[]> {
  return await readKernel<ShownRule>("ip", ["rule", "show"]);
}
