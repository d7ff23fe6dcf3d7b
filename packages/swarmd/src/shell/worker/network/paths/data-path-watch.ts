// Probes the paths to other nodes. The results decide which tasks this node routes to, which paths it reports as broken,
// and whether it reports itself as cut off or degraded.
import type { HostFault } from "@swarmkit/spec/fitness";
import type { PathFault } from "@swarmkit/spec/overlay";
import { isEqual } from "../../../../core/lib/equal.ts";
import type { Millis } from "../../../../core/lib/time.ts";
import type { Avoidance, EndpointMap } from "../../../../core/network/endpoint-map.ts";
import { LossMeter, meteredPathsMax } from "../../../../core/network/loss-meter.ts";
import {
  chooseDataPath,
  choosePaths,
  type DataPath,
  type Path,
  PathTracker,
} from "../../../../core/network/paths.ts";
import { Reachability, roundMs } from "../../../../core/network/reachability.ts";
import { untilBeat } from "../../../base/beat.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { pause } from "../../../base/pause.ts";
import type { PeerProbes } from "./peer-probes.ts";

const reportIntervalMs: Millis = 20_000;
const recheckMs: Millis = 2000;
/** The use of the conntrack table is read at the pace of a node without paths to tasks. */
const conntrackPeriodMs: Millis = 1500;
/** Shares of the conntrack table. The fault stays until the use is below the lower one. */
const conntrackLimits = { high: 0.9, low: 0.75 } as const;
/** A node that has lost all connectivity loses its session in fewer rounds. */
const unwitnessedRoundsMin = 40;
/** A host may have answered only because the link has just come back, so the paths must stay silent afterward. */
const witnessedRoundsMin = 3;
/** A link flaps if all peers have twice been silent for this many rounds, and then answered, within the span. */
const dropout = { roundsMin: 4, spanMs: 60_000 } as const;

export interface DataPathWatchOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly probes: PeerProbes;
  readonly endpoints: { readonly map: EndpointMap; readonly nodeId: string };
  /** Called when the paths that the map avoids have changed. */
  readonly rerouted: () => void;
  /** Whether this node has a session with a manager on another host. */
  readonly hasRemoteManager: () => boolean;
  /** Called when `faults` or `pathFaults` changes. */
  readonly changed: () => void;
}

/** A period in which no peer answers. */
interface Isolation {
  rounds: number;
  isAsking: boolean;
  /** The round in which a peer was found alive outside the overlay network. */
  witnessedIn: number;
}

export class DataPathWatch {
  readonly #options: DataPathWatchOptions;
  readonly #reachability = new Reachability();
  readonly #tracker = new PathTracker();
  readonly #loss = new LossMeter();
  #dataPath: DataPath | undefined;
  /** The paths whose faults this node reports. */
  #reported: readonly Path[] = [];
  #nodeCount = 0;
  #avoidedIds: readonly string[] = [];
  #isolation: Isolation | undefined;
  #cutPort: number | undefined;
  #conntrack = { count: 0, limit: 0 };
  #conntrackDueAt: Millis = -Infinity;
  #dropoutAt: Millis = -Infinity;
  #flapsUntil: Millis = -Infinity;
  faults: readonly HostFault[] = [];
  /** The number of nodes that this one probes, if none has answered for a second. Otherwise 0. */
  silentNodes = 0;

  constructor(options: DataPathWatchOptions) {
    this.#options = options;
  }

  /** The lasting faults, by ID of the other node. */
  get pathFaults(): ReadonlyMap<string, PathFault> {
    return this.#tracker.faults;
  }

  /** Call it when the endpoint map changes. */
  invalidate(): void {
    this.#dataPath = undefined;
  }

  /** Takes a returned probe. Returns false if the path is unknown. */
  hear(pathId: string): boolean {
    this.#loss.hear(pathId);
    return this.#reachability.hear(pathId, this.#options.clock.now());
  }

  async run(signal: AbortSignal): Promise<void> {
    const { changed, clock } = this.#options;
    void this.#reportPaths(signal);
    while (!signal.aborted) {
      this.#dataPath ??= this.#choosePaths();
      const { paths } = this.#dataPath;
      this.#probe(paths);
      this.#cutPort = this.#isCut(this.#dataPath) ? this.#dataPath.port : undefined;
      this.silentNodes = this.#countSilent(paths);
      this.#reroute();
      const before = this.faults;
      this.faults = this.#findFaults(paths);
      if (!isEqual(before, this.faults)) changed();
      const isUrgent = this.#loss.isMeasuring && !paths.some((it) => it.hasTasks);
      const periodMs = isUrgent ? roundMs : this.#reachability.roundMsFor(this.#nodeCount);
      // The probes of a round that began late still need time to return.
      await pause(clock, Math.max(untilBeat(clock, periodMs), roundMs / 2), signal);
    }
  }

  /** Nodes that are down are not probed, but their silence must not end with the managers' verdict. */
  #countSilent(paths: readonly Path[]): number {
    if (paths.length === 0) return Number(this.#reported.some((it) => it.isLost));
    return paths.every((it) => this.#reachability.isInDoubt(it)) ? paths.length : 0;
  }

  #probe(paths: readonly Path[]): void {
    const { clock, probes } = this.#options;
    const due = this.#reachability.nextRound(clock.now(), probes.canProbe);
    const metered = paths
      .filter((it) => probes.canProbe(it) && this.#reachability.isAnswering(it))
      .slice(0, meteredPathsMax);
    const count = this.#loss.nextRound(metered.map(({ id }) => id));
    for (const path of [...due, ...metered.flatMap((it) => Array<Path>(count).fill(it))]) {
      this.#loss.noteSent(path.id);
      probes.sendEcho(path);
    }
  }

  #choosePaths(): DataPath {
    const { map, nodeId } = this.#options.endpoints;
    const paths = choosePaths(map, nodeId);
    this.#reachability.setPaths(paths);
    this.#nodeCount = new Set([...map.endpoints.values()].map((it) => it.nodeId)).size;
    this.#reported = paths.filter(({ isLost, isSampled }) => isSampled || isLost);
    return chooseDataPath(
      map,
      paths.filter(({ isSampled }) => isSampled),
    );
  }

  #reroute(): void {
    const { endpoints, log, rerouted } = this.#options;
    // Without a quorum, no leader withdraws the tasks of a node that loses packets.
    const lossy = this.#loss.lossyIds.map((id): [string, Avoidance] => [id, "recovering"]);
    const avoided = new Map([...lossy, ...this.#reachability.avoided]);
    const before = this.#avoidedIds;
    this.#avoidedIds = [...avoided.keys()];
    const changedIds = [...before, ...this.#avoidedIds].filter((id) =>
      endpoints.map.avoid(id, avoided.get(id)),
    );
    for (const id of changedIds.filter((it) => avoided.get(it) === "dead")) {
      const [node, port] = id.split(":");
      log.warn("a node does not answer, so connections avoid its tasks", { node, port });
    }
    if (changedIds.length > 0) rerouted();
  }

  async #reportPaths(signal: AbortSignal): Promise<void> {
    const { changed, clock } = this.#options;
    while (!signal.aborted) {
      const checks = this.#reported.map(async (path): Promise<[string, PathFault][]> => {
        const kind = await this.#findPathFault(path);
        return kind ? [[path.nodeId, { kind, networkId: path.networkId }]] : [];
      });
      // If a node has several faults, the first is reported.
      const found = new Map((await Promise.all(checks)).flat().reverse());
      if (!signal.aborted && this.#tracker.note(found)) changed();
      await pause(clock, this.#tracker.isInDoubt ? recheckMs : reportIntervalMs, signal);
    }
  }

  /** The silence of a node that is known to be down needs no report. */
  async #findPathFault(path: Path): Promise<PathFault["kind"] | undefined> {
    if (this.#reachability.isSilent(path)) return path.isLost ? undefined : "silent";
    if (this.#loss.lossyIds.includes(path.id)) return "lossy";
    return (await this.#options.probes.dropsLargePackets(path)) ? "large" : undefined;
  }

  #findFaults(paths: readonly Path[]): readonly HostFault[] {
    const { clock, probes } = this.#options;
    if (clock.now() >= this.#conntrackDueAt) {
      this.#conntrack = probes.readConntrack();
      this.#conntrackDueAt = clock.now() + conntrackPeriodMs - roundMs / 2;
    }
    const { count, limit } = this.#conntrack;
    const wasFull = this.faults.some(({ kind }) => kind === "conntrack-full");
    const { faults } = this.#tracker;
    const live = paths.filter((it) => !this.#reachability.isSilent(it));
    const isCut = this.#cutPort !== undefined;
    const found: readonly (HostFault | false)[] = [
      count > limit * conntrackLimits[wasFull ? "low" : "high"] &&
        limit > 0 && { kind: "conntrack-full", detail: String(limit) },
      isCut && { kind: "data-path", detail: `${this.#cutPort}/udp` },
      this.#loss.isOwnLoss && { kind: "packet-loss", detail: "" },
      live.length >= 2 &&
        live.every((it) => faults.get(it.nodeId)?.kind === "large") && {
          kind: "mtu-black-hole",
          detail: "",
        },
      !isCut && clock.now() < this.#flapsUntil && { kind: "unstable", detail: "network link" },
    ];
    return found.filter((it) => it !== false);
  }

  #noteDropout(): void {
    const now = this.#options.clock.now();
    if (now < this.#dropoutAt + dropout.spanMs) this.#flapsUntil = now + dropout.spanMs;
    this.#dropoutAt = now;
  }

  #isCut({ paths, port, witnesses }: DataPath): boolean {
    const { hasRemoteManager, probes } = this.#options;
    // Either end of a single path can be at fault.
    if (paths.length < 2 || !paths.every((path) => this.#reachability.isSilent(path))) {
      if ((this.#isolation?.rounds ?? 0) >= dropout.roundsMin) this.#noteDropout();
      this.#isolation = undefined;
      return false;
    }
    this.#isolation ??= { rounds: 0, isAsking: false, witnessedIn: Infinity };
    const isolation = this.#isolation;
    isolation.rounds += 1;
    if (this.#cutPort === port) return true;
    if (isolation.witnessedIn < Infinity)
      return isolation.rounds >= isolation.witnessedIn + witnessedRoundsMin;
    if (isolation.rounds >= unwitnessedRoundsMin && hasRemoteManager())
      isolation.witnessedIn = isolation.rounds;
    else if (!isolation.isAsking) {
      isolation.isAsking = true;
      void probes.askHosts(witnesses).then((isAlive) => {
        isolation.isAsking = false;
        if (isAlive) isolation.witnessedIn = isolation.rounds;
      });
    }
    return false;
  }
}
