// Keeps DNS working across a swarmd exit at any moment. The kernel knows which queries to hold, and the next swarmd
// process finds the state it needs to answer them before it reaches a manager.

import { bare } from "../../../../core/network/addresses.ts";
import {
  releaseLines,
  standbyNamesScript,
  stopServingScript,
} from "../../../../core/network/dns-standby-rules.ts";
import type { DnsProfile } from "../../../../core/network/dns-upstream.ts";
import type { EndpointMap } from "../../../../core/network/endpoint-map.ts";
import { listKnownNames } from "../../../../core/network/known-names.ts";
import {
  type MapSnapshot,
  restoreMap,
  takeSnapshot,
} from "../../../../core/network/map-snapshot.ts";
import { Names } from "../../../../core/network/names.ts";
import { changeLinks, changeRules } from "../kernel-tools.ts";
import type { ServedNetwork } from "../name-servers.ts";
import type { RedirectedContainer } from "./redirected-container.ts";
import { SavedState } from "./saved-state.ts";
import { setUpStandby } from "./standby.ts";

export interface DnsState {
  readonly map: EndpointMap;
  readonly nodeId: string;
  readonly networks: readonly ServedNetwork[];
  /** By task id. */
  readonly profiles: ReadonlyMap<string, DnsProfile>;
}

interface SavedNames {
  readonly records: MapSnapshot;
  readonly networks: readonly ServedNetwork[];
  readonly profiles: readonly (readonly [string, DnsProfile])[];
}

export class RestartGuard {
  readonly #saved = new SavedState<SavedNames>("names");
  /** By network ID: the names script that was last loaded into the kernel. */
  readonly #scripts = new Map<string, string>();

  /** Returns the state that the previous swarmd process saved. */
  restore(): Omit<DnsState, "nodeId"> | undefined {
    const saved = this.#saved.read();
    if (saved === undefined) return undefined;
    const map = restoreMap(saved.records);
    return { map, networks: saved.networks, profiles: new Map(saved.profiles) };
  }

  /** Sets up a network's rules and delivers the held queries. Call this once its server is listening. */
  async serve({ address, id, namespace }: ServedNetwork): Promise<void> {
    this.#scripts.delete(id);
    const mayHold = await setUpStandby(namespace, bare(address));
    if (mayHold) await changeLinks(releaseLines, { namespace });
  }

  forget(networkId: string): void {
    this.#scripts.delete(networkId);
  }

  /** Saves the state, and loads the names that the containers can resolve into the kernel. */
  async update(state: DnsState, containers: readonly RedirectedContainer[]): Promise<void> {
    if (containers.length === 0 && state.profiles.size === 0) this.clear();
    else this.#save(state);
    const names = new Names(state.map);
    const byNetwork = Map.groupBy(containers, ({ endpoints }) => endpoints[0]?.networkId);
    for (const { id, namespace } of state.networks) {
      const attached = byNetwork.get(id) ?? [];
      const addresses = attached.flatMap(({ endpoints }) =>
        endpoints.map(({ address }) => address),
      );
      const script = standbyNamesScript({
        redirected: attached.flatMap(({ endpoints }) => endpoints[0]?.address ?? []),
        names: names.scopeOf(addresses).networks.flatMap((own) => listKnownNames(state.map, own)),
      });
      if (script === this.#scripts.get(id)) continue;
      await changeRules(script, { namespace });
      this.#scripts.set(id, script);
    }
  }

  /** Hands new queries over to the kernel. */
  async handOver({ namespace }: ServedNetwork): Promise<void> {
    await changeRules(stopServingScript, { namespace });
  }

  /** Deletes the saved state, for a node without containers on overlay networks. */
  clear(): void {
    this.#saved.remove();
  }

  #save({ map, networks, nodeId, profiles }: DnsState): void {
    this.#saved.write({ records: takeSnapshot(map, nodeId), networks, profiles: [...profiles] });
  }
}
