// Finds out within seconds that this node is cut off from the overlay networks. While one peer answers, the cost is one
// datagram per interval.
import type { HostFault } from "@swarmkit/spec/fitness";
import type { Millis } from "../../../core/lib/time.ts";
import type { DataPath } from "../../../core/network/paths.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import type { PeerProbes } from "./peer-probes.ts";

const intervalMs: Millis = 3000;
const cutIntervalMs: Millis = 500;
/** A node that has lost all connectivity loses its session in fewer rounds. */
const unwitnessedRoundsMin = 4;

export interface DataPathWatchOptions {
  readonly clock: Clock;
  readonly probes: PeerProbes;
  readonly choose: () => DataPath | undefined;
  /** Whether this node has a session with a manager on another host. */
  readonly hasRemoteManager: () => boolean;
  /** Called when `faults` changes. */
  readonly changed: () => void;
}

export class DataPathWatch {
  readonly #options: DataPathWatchOptions;
  #chosen: { readonly path: DataPath | undefined } | undefined;
  /** The peer that answered last. Asking peers in turn would cause a full round for each dead one. */
  #responder: string | undefined;
  #silentRounds = 0;
  #cutPort: number | undefined;

  constructor(options: DataPathWatchOptions) {
    this.#options = options;
  }

  get faults(): readonly HostFault[] {
    return this.#cutPort === undefined
      ? []
      : [{ kind: "data-path", detail: `${this.#cutPort}/udp` }];
  }

  /** Call it when the endpoint map changes. */
  invalidate(): void {
    this.#chosen = undefined;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { changed, choose, clock } = this.#options;
    for (;;) {
      await pause(clock, this.#cutPort === undefined ? intervalMs : cutIntervalMs, signal);
      if (signal.aborted) return;
      this.#chosen ??= { path: choose() };
      const { path } = this.#chosen;
      // A probe that cannot be sent says nothing about the path.
      const isSilent = path !== undefined && (await this.#isSilent(path).catch(() => false));
      this.#silentRounds = isSilent ? this.#silentRounds + 1 : 0;
      const isCut =
        isSilent && (this.#cutPort === path.port || (await this.#confirm(path).catch(() => false)));
      const port = isCut ? path.port : undefined;
      if (port === this.#cutPort || signal.aborted) continue;
      this.#cutPort = port;
      changed();
    }
  }

  async #isSilent({ networkId, peers }: DataPath): Promise<boolean> {
    const { probes } = this.#options;
    const ask = async (asked: readonly string[]): Promise<string | undefined> => {
      const answers = await Promise.all(
        asked.map((address) => probes.askSwarmd(networkId, address)),
      );
      return asked[answers.indexOf(true)];
    };
    const last = peers.filter((address) => address === this.#responder);
    this.#responder = (await ask(last)) ?? (await ask(peers));
    return this.#responder === undefined;
  }

  /** Rules out the other causes of silence: the peers' hosts are dead, or their swarmd is stopped or starved. */
  async #confirm({ networkId, peers, witnesses }: DataPath): Promise<boolean> {
    const { hasRemoteManager, probes } = this.#options;
    const hasLivePeer =
      (this.#silentRounds >= unwitnessedRoundsMin && hasRemoteManager()) ||
      (await probes.askHosts(witnesses));
    return hasLivePeer && !(await probes.askKernels(networkId, peers));
  }
}
