// Periodically probes overlay connectivity to other nodes, so that operators learn of a blocked port before their users
// do.
import type { PathFault } from "@swarmkit/spec/overlay";
import type { Millis } from "../../../core/lib/time.ts";
import { type Path, PathTracker } from "../../../core/network/paths.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import type { NameServers } from "./name-servers.ts";

const intervalMs: Millis = 20_000;

export interface PathProbesOptions {
  readonly clock: Clock;
  readonly names: Pick<NameServers, "paths" | "socketOf">;
  /** Returns the paths to probe. Called in each round. */
  readonly paths: () => readonly Path[];
  /** Returns a network's MTU. */
  readonly mtuOf: (networkId: string) => number | undefined;
  /** Called when `faults` changes. */
  readonly changed: () => void;
}

export class PathProbes {
  readonly #options: PathProbesOptions;
  readonly #tracker = new PathTracker();
  readonly #closing = new AbortController();

  constructor(options: PathProbesOptions) {
    this.#options = options;
  }

  /** The faults by ID of the unreachable node. */
  get faults(): ReadonlyMap<string, PathFault> {
    return this.#tracker.faults;
  }

  async start(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      await pause(this.#options.clock, intervalMs, signal);
      const tried = this.#options.paths().map((path) => this.#try(path));
      // If a node has several faults, the first is reported.
      const found = new Map((await Promise.all(tried)).flat().reverse());
      if (!signal.aborted && this.#tracker.note(found)) this.#options.changed();
    }
  }

  stop(): void {
    this.#closing.abort();
  }

  /** Returns no fault if the path works or this node has not joined the network yet. */
  async #try({
    address,
    networkId,
    nodeId,
  }: Path): Promise<readonly (readonly [string, PathFault])[]> {
    const { mtuOf, names } = this.#options;
    const socket = names.socketOf(networkId);
    if (socket === undefined || this.#closing.signal.aborted) return [];
    if (!(await names.paths.ask(socket, address))) return [[nodeId, { kind: "silent", networkId }]];
    const isWhole = await names.paths.ask(socket, address, mtuOf(networkId));
    return isWhole ? [] : [[nodeId, { kind: "large", networkId }]];
  }
}
