// The addresses, routes and MTUs of the WireGuard interface.
import { isIpv6 } from "@swarmkit/spec/addresses";
import { tunnelSubnet } from "@swarmkit/spec/overlay";
import {
  type EncryptionPlan,
  tunnelInterface,
  tunnelMtuOf,
} from "../../../../core/network/encryption.ts";
import {
  limitedSelector,
  type PathLimits,
  toLimitedRoutes,
  toTunnelRoutes,
} from "../../../../core/network/mtu-rules.ts";
import { routeTables } from "../../../../core/network/routing-rules.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { messageOf } from "../../../base/message-of.ts";
import { changeSettings } from "../kernel-settings.ts";
import { changeLinks, readKernel } from "../kernel-tools.ts";
import { readLinkMtu } from "../namespaces.ts";
import { MtuProbes } from "../paths/mtu-probes.ts";

export interface TunnelOptions {
  readonly clock: Clock;
  readonly log: Logger;
  /** Called when a measurement requires another `apply`. */
  readonly changed: () => void;
}

export class TunnelRoutes {
  readonly #options: TunnelOptions;
  #probes: MtuProbes | undefined;
  #lastRoutes: ReadonlySet<string> = new Set();
  #limits: PathLimits = { link: undefined };
  #isStopped = false;

  constructor(options: TunnelOptions) {
    this.#options = options;
  }

  get limits(): PathLimits {
    return this.#limits;
  }

  /** Configures the interface for a changed plan, or after external changes. */
  async setUp(plan: EncryptionPlan): Promise<void> {
    const { host, hostAddress, peers, tunnelAddress } = plan;
    const mtu = tunnelMtuOf(plan, await readLinkMtu(hostAddress));
    this.#limits = { link: mtu };
    await changeLinks([
      `addr replace ${tunnelAddress}/32 dev ${tunnelInterface}`,
      `link set ${tunnelInterface} mtu ${mtu} up`,
      `route replace ${tunnelSubnet} dev ${tunnelInterface} src ${tunnelAddress}`,
      ...toTunnelRoutes(host, mtu),
    ]);
    // Use loose reverse path filtering, because the peers' addresses are routed through another interface.
    await changeSettings([`net.ipv4.conf.${tunnelInterface}.rp_filter=2`]);
    await removeObsoleteRoutes(plan);
    this.#lastRoutes = new Set();
    this.#probes ??= await this.#listen(tunnelAddress);
    this.#probes?.follow(
      peers.map((peer) => peer.tunnelAddress),
      mtu,
    );
  }

  /** A peer that has not been measured yet keeps the route that the previous swarmd process gave it. */
  async limitPeers({ host, peers }: EncryptionPlan): Promise<void> {
    const mtus = new Map<string, number>();
    for (const peer of peers) {
      const mtu = this.#probes?.mtus.get(peer.tunnelAddress);
      if (mtu !== undefined) mtus.set(peer.host, mtu);
    }
    this.#limits = { ...this.#limits, peers: mtus };
    const routes = toLimitedRoutes(mtus, host);
    await changeLinks(routes.filter((route) => !this.#lastRoutes.has(route)));
    this.#lastRoutes = new Set(routes);
  }

  /** Ends the probes until the next `setUp`. */
  release(): void {
    this.#probes?.close();
    this.#probes = undefined;
  }

  stop(): void {
    this.#isStopped = true;
    this.release();
  }

  /** The tunnel also works without probes, on all paths that carry full packets or fragments. */
  async #listen(address: string): Promise<MtuProbes | undefined> {
    const { changed, clock, log } = this.#options;
    const probes = new MtuProbes(clock, changed);
    try {
      await probes.listen(address);
      if (!this.#isStopped) return probes;
    } catch (error) {
      log.warn("cannot measure the path MTU of encrypted networks", { reason: messageOf(error) });
    }
    probes.close();
    return undefined;
  }
}

async function removeObsoleteRoutes({ host, peers }: EncryptionPlan): Promise<void> {
  if (isIpv6(host)) return;
  const table = String(routeTables.tunnel);
  const wanted = new Set(["default", ...peers.map((peer) => peer.host)]);
  const routes = await readKernel<{ readonly dst: string }>("ip", [
    "route",
    "show",
    "table",
    table,
  ]);
  const obsolete = routes.filter(({ dst }) => !wanted.has(dst));
  await changeLinks(
    obsolete.map(({ dst }) => `route del ${dst} ${limitedSelector} table ${table}`),
    { isForced: true },
  );
}
