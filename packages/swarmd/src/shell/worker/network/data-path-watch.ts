// Finds out within seconds which peers this node cannot reach over the overlay networks, and whether it is cut off from
// all of them.
import type { HostFault } from "@swarmkit/spec/fitness";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { AvoidedPeers } from "../../../core/network/avoided-peers.ts";
import type { DataPath } from "../../../core/network/paths.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import type { PeerProbes } from "./peer-probes.ts";

const intervalMsMin: Millis = 1500;
/** Bounds the idle cost, whatever the number of peers. */
const msPerProbe: Millis = 500;
/** A node that has lost all connectivity loses its session in fewer rounds. */
const unwitnessedRoundsMin = 5;
/** A link flaps if all peers have twice been silent for this many rounds, and then answered, within the span. */
const dropout = { roundsMin: 2, spanMs: 60_000 } as const;
/** Asking the kernels starts a process. */
const kernelVerdictMs: Millis = 15_000;

export interface DataPathWatchOptions {
  readonly clock: Clock;
  readonly probes: PeerProbes;
  readonly choose: () => DataPath | undefined;
  /** Called when a peer's tasks must leave this node's balancers, or may return. */
  readonly avoid: (nodeId: string, isAvoided: boolean) => void;
  /** Whether this node has a session with a manager on another host. */
  readonly hasRemoteManager: () => boolean;
  /** Called when `faults` changes. */
  readonly changed: () => void;
}

export class DataPathWatch {
  readonly #options: DataPathWatchOptions;
  #chosen: { readonly path: DataPath | undefined } | undefined;
  readonly #peers = new AvoidedPeers();
  /** The addresses that did not answer in the last round. */
  #silent: readonly string[] = [];
  /** The addresses whose swarmd did not answer in the last round, and until when their kernels' verdict holds. */
  #missing: readonly string[] = [];
  #verdictUntil: Millis = 0;
  #avoided: readonly string[] = [];
  #silentRounds = 0;
  #cutPort: number | undefined;
  #dropoutAt: Millis = -Infinity;
  #flapsUntil: Millis = -Infinity;
  faults: readonly HostFault[] = [];

  constructor(options: DataPathWatchOptions) {
    this.#options = options;
  }

  /** Call it when the endpoint map changes. */
  invalidate(): void {
    this.#chosen = undefined;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { changed, choose, clock } = this.#options;
    for (;;) {
      const intervalMs = Math.max(
        intervalMsMin,
        (this.#chosen?.path?.peers.size ?? 0) * msPerProbe,
      );
      await pause(clock, this.#cutPort === undefined ? intervalMs : msPerProbe, signal);
      if (signal.aborted) return;
      this.#chosen ??= { path: choose() };
      const { path } = this.#chosen;
      // A probe that cannot be sent says nothing about the path.
      const silent = path && (await this.#findSilent(path).catch(() => undefined));
      if (signal.aborted) return;
      this.#silent = silent ?? [];
      this.#avoidSilent(silent && path);
      this.#cutPort = (await this.#isCut(path).catch(() => false)) ? path?.port : undefined;
      const faults = this.#findFaults();
      if (isEqual(faults, this.faults) || signal.aborted) continue;
      this.faults = faults;
      changed();
    }
  }

  #findFaults(): readonly HostFault[] {
    if (this.#cutPort !== undefined) return [{ kind: "data-path", detail: `${this.#cutPort}/udp` }];
    const flaps = this.#options.clock.now() < this.#flapsUntil;
    return flaps ? [{ kind: "unstable", detail: "network link" }] : [];
  }

  #noteDropout(): void {
    const now = this.#options.clock.now();
    if (now < this.#dropoutAt + dropout.spanMs) this.#flapsUntil = now + dropout.spanMs;
    this.#dropoutAt = now;
  }

  /** A peer whose swarmd is stopped or starved still forwards traffic, so its kernel has the last word. */
  async #findSilent({ networkId, peers }: DataPath): Promise<readonly string[]> {
    const { clock, probes } = this.#options;
    const addresses = [...peers.keys()];
    const answers = await Promise.all(addresses.map((it) => probes.askSwarmd(networkId, it)));
    const missing = addresses.filter((_, index) => !answers[index]);
    const known = clock.now() < this.#verdictUntil ? this.#missing : [];
    this.#missing = missing;
    if (missing.every((address) => known.includes(address)))
      return missing.filter((address) => this.#silent.includes(address));
    this.#verdictUntil = clock.now() + kernelVerdictMs;
    return await probes.askKernels(networkId, missing);
  }

  #avoidSilent(path: DataPath | undefined): void {
    const { avoid, clock } = this.#options;
    const answers = [...(path?.peers ?? [])].map(
      ([address, id]) => [id, !this.#silent.includes(address)] as const,
    );
    const before = this.#avoided;
    this.#avoided = this.#peers.note(new Map(answers), clock.now());
    for (const id of before) if (!this.#avoided.includes(id)) avoid(id, false);
    for (const id of this.#avoided) if (!before.includes(id)) avoid(id, true);
  }

  async #isCut(path: DataPath | undefined): Promise<boolean> {
    const { hasRemoteManager, probes } = this.#options;
    const { length } = this.#silent;
    // Either end of a single path can be at fault.
    const isAlone = length > 1 && length === path?.peers.size;
    if (!isAlone && this.#silentRounds >= dropout.roundsMin) this.#noteDropout();
    this.#silentRounds = isAlone ? this.#silentRounds + 1 : 0;
    if (!isAlone || this.#cutPort === path.port) return isAlone;
    const hasLivePeer =
      (this.#silentRounds >= unwitnessedRoundsMin && hasRemoteManager()) ||
      (await probes.askHosts(path.witnesses));
    // The host may have answered only because the link has just come back.
    return hasLivePeer && (await probes.askKernels(path.networkId, this.#silent)).length === length;
  }
}
