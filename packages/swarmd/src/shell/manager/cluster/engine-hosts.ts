// Docker Engine nodes discover each other through the managers, so managers join their gossip once there are such
// nodes.

import { advertisedAddressOf } from "@swarmkit/spec/overlay";
import { usesGossip } from "@swarmkit/spec/swarmd-version";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Commit, ReadView } from "../../../core/store/types.ts";
import type { SwarmGossip } from "../../gossip/swarm-gossip.ts";

export interface EngineHostsOptions {
  readonly gossip: Pick<SwarmGossip, "join">;
  readonly view: () => ReadView;
}

export class EngineHosts {
  readonly #options: EngineHostsOptions;
  #hosts: readonly string[] = [];

  constructor(options: EngineHostsOptions) {
    this.#options = options;
  }

  handle({ events }: Commit): void {
    const { gossip, view } = this.#options;
    const isOfEngine = events.some((event) => event.table === "node" && usesGossip(event.object));
    if (!isOfEngine) return;
    const nodes = view().find("node", { by: "all" }).filter(usesGossip);
    const hosts = nodes.map(advertisedAddressOf).filter((host) => host !== "");
    if (hosts.length === 0 || isEqual(hosts, this.#hosts)) return;
    this.#hosts = hosts;
    gossip.join(hosts);
  }
}
