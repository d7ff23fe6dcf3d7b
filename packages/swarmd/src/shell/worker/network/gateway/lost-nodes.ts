// Finds the nodes that have stopped answering, and disconnects the local proxies from them.
import type { Task } from "@swarmkit/proto/types";
import { bare } from "../../../../core/network/addresses.ts";
import type { EndpointMap } from "../../../../core/network/endpoint-map.ts";
import type { NetworkPlan } from "../../../../core/network/network-plan.ts";
import {
  chooseProbedNodes,
  disconnectScript,
  probeIntervalMs,
  SilenceTracker,
} from "../../../../core/network/silent-nodes.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { pause } from "../../../base/pause.ts";
import { inspectSandbox } from "../dns/sandbox.ts";
import { runInside } from "../kernel-tools.ts";
import { ProbeProcess } from "./probe-process.ts";

export interface LostNodesOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly map: EndpointMap;
  /** Returns the path of the network namespace of the local container with this address. */
  readonly sandboxOf: (address: string) => string | undefined;
  /** Returns the local gateway tasks. */
  readonly proxies: () => readonly Task[];
  readonly changed: () => void;
}

export class LostNodes {
  readonly #options: LostNodesOptions;
  readonly #tracker = new SilenceTracker();
  #nodeIds: ReadonlySet<string> = new Set();
  /** The script that last ran in each proxy's namespace, by its path. */
  #scripts: ReadonlyMap<string, string> = new Map();

  constructor(options: LostNodesOptions) {
    this.#options = options;
  }

  has(nodeId: string): boolean {
    return this.#nodeIds.has(nodeId);
  }

  /** Probes the nodes in a network until the signal is aborted. */
  async watch(network: Pick<NetworkPlan, "id" | "namespace">, signal: AbortSignal): Promise<void> {
    const { clock, log, map, proxies } = this.#options;
    let child: ProbeProcess | undefined;
    let isFailing = false;
    const stopChild = (): void => {
      child?.close();
      child = undefined;
    };
    while (!signal.aborted) {
      const [proxy] = proxies();
      const probed = proxy
        ? chooseProbedNodes(map, { ...proxy, networkId: network.id })
        : new Map();
      try {
        if (probed.size === 0) stopChild();
        else child ??= new ProbeProcess(network.namespace, signal);
        const answered = await child?.probe([...probed.values()]).catch((error: unknown) => {
          stopChild();
          throw error;
        });
        this.#tracker.note(probed, answered ?? new Set());
        this.#publish();
        await this.#disconnect(network.id);
        isFailing = false;
      } catch (error) {
        if (!isFailing && !signal.aborted)
          log.warn("the gateway cannot handle lost nodes; retrying", { reason: String(error) });
        isFailing = true;
      }
      await pause(clock, probeIntervalMs, signal);
    }
  }

  #publish(): void {
    const { changed, log } = this.#options;
    const [before, after] = [this.#nodeIds, new Set(this.#tracker.silentNodeIds)];
    const lost = [...after].filter((id) => !before.has(id));
    if (lost.length === 0 && after.size === before.size) return;
    for (const node of lost)
      log.warn("a node does not answer, so the gateway stops using its tasks", { node });
    this.#nodeIds = after;
    changed();
  }

  /** A new configuration affects only new requests. The others would wait for TCP's timeouts, which take minutes. */
  async #disconnect(networkId: string): Promise<void> {
    const { map, proxies, sandboxOf } = this.#options;
    const endpoints = this.#nodeIds.size === 0 ? [] : map.endpointsOf(networkId);
    const lost = endpoints.filter(({ nodeId }) => this.has(nodeId));
    const script = disconnectScript(lost.map(({ address }) => bare(address)).sort());
    const sandboxes = proxies()
      .flatMap(({ id }) => map.endpointsOfTask(id))
      .flatMap(({ address }) => sandboxOf(bare(address)) ?? []);
    const scripts = new Map<string, string>();
    for (const sandbox of new Set(sandboxes)) {
      if (this.#scripts.get(sandbox) !== script) {
        if (inspectSandbox(sandbox) !== "visible") continue;
        await runInside(sandbox, script, "");
      }
      scripts.set(sandbox, script);
    }
    this.#scripts = scripts;
  }
}
