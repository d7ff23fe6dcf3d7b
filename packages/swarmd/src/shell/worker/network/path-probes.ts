// Tries the ways to other nodes now and then, so that operators hear of a closed port before their users do.
import type { PathFault } from "@swarmkit/spec/overlay";
import type { Millis } from "../../../core/lib/time.ts";
import { type Path, PathBook } from "../../../core/network/paths.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import type { NameServers } from "./name-servers.ts";

const intervalMs: Millis = 20_000;

export interface PathProbesOptions {
  readonly clock: Clock;
  readonly names: Pick<NameServers, "paths" | "socketOf">;
  /** Asked each time. */
  readonly paths: () => readonly Path[];
  /** Of the packets in a network. */
  readonly mtuOf: (networkId: string) => number | undefined;
  /** `faults` is another. */
  readonly changed: () => void;
}

export class PathProbes {
  readonly #options: PathProbesOptions;
  readonly #book = new PathBook();
  readonly #closing = new AbortController();

  constructor(options: PathProbesOptions) {
    this.#options = options;
  }

  /** By the ids of the nodes that are not reached. */
  get faults(): ReadonlyMap<string, PathFault> {
    return this.#book.faults;
  }

  async start(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      await pause(this.#options.clock, intervalMs, signal);
      const tried = this.#options.paths().map((path) => this.#try(path));
      // Of several faults of one node, the first counts.
      const found = new Map((await Promise.all(tried)).flat().reverse());
      if (!signal.aborted && this.#book.note(found)) this.#options.changed();
    }
  }

  stop(): void {
    this.#closing.abort();
  }

  /** Nothing where the path works, or this node is not in the network yet. */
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
