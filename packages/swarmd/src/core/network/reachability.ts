// Decides which paths to probe in each round, and which of them this node stops using. Managers take 15 seconds to notice
// a lost node, and never notice one whose link fails for a few seconds at a time.
import { backOffDelayMs } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";
import type { Avoidance } from "./endpoint-map.ts";
import type { Path } from "./paths.ts";

export const roundMs: Millis = 500;
const idleRoundMs: Millis = 1500;
/** Bounds what a host's kernel returns when a large swarm routes to few hosts. */
const echoesPerSecondMax = 2000;
/** Bounds the cost, whatever the size of the swarm. */
const pathsPerRoundMax = 20;
const sampledPerRoundMax = 2;
/**
 * Rounds are counted instead of time, so that a stall of this node is not mistaken for the silence of others. A new peer
 * may not have heard of this node yet.
 */
const missedRoundsMax = { known: 4, new: 10 } as const;
const doubtRoundsMin = 2;
/** How long a path must answer before it is used again. The time doubles with each failure. */
const holds = { firstMs: 10_000, maxMs: 60_000 };
/** A path that has answered for this long starts with the first hold again. */
const memoryMs: Millis = 300_000;

interface PathState {
  path: Path;
  hasAnswered: boolean;
  missedRounds: number;
  /** Selects the target of the second probe. */
  detours: number;
  isSilent: boolean;
  failures: number;
  /** Infinite if the next answer starts a hold. */
  usableAt: Millis;
}

export class Reachability {
  #states = new Map<string, PathState>();
  /** The paths to tasks and the sampled paths, each with the least recently probed first. */
  readonly #routed = new Set<PathState>();
  readonly #sampled = new Set<PathState>();
  /** The avoided paths have their own queue, so that their return does not wait for a sweep of all paths. */
  readonly #awaited = new Set<PathState>();
  /** The paths whose probe of the current round is unanswered. */
  readonly #pending = new Set<PathState>();
  readonly #avoided = new Map<string, Avoidance>();

  /** By path ID. */
  get avoided(): ReadonlyMap<string, Avoidance> {
    return this.#avoided;
  }

  /** Returns the length of the current round, if this many nodes probe the same tasks. */
  roundMsFor(nodeCount: number): Millis {
    if ([...this.#pending].some((it) => it.missedRounds > 0 && !it.isSilent)) return roundMs;
    if (this.#routed.size === 0)
      return [...this.#pending].some((it) => it.isSilent) ? roundMs : idleRoundMs;
    const probesPerHost = nodeCount * Math.min(1, pathsPerRoundMax / this.#routed.size);
    return Math.max(roundMs, (1000 * probesPerHost) / echoesPerSecondMax);
  }

  isSilent({ id }: Path): boolean {
    return this.#states.get(id)?.isSilent ?? false;
  }

  isAnswering({ id }: Path): boolean {
    const { hasAnswered = false, isSilent } = this.#states.get(id) ?? {};
    return hasAnswered && !isSilent;
  }

  /** An early sign of silence, for decisions that have other evidence too. */
  isInDoubt({ id }: Path): boolean {
    return (this.#states.get(id)?.missedRounds ?? 0) >= doubtRoundsMin;
  }

  /** Known paths keep their state and their turn. */
  setPaths(paths: readonly Path[]): void {
    const before = this.#states;
    this.#states = new Map();
    for (const path of paths) {
      const state = before.get(path.id) ?? createState(path);
      before.delete(path.id);
      // The peer may not have set up a new network yet, so probes stay in the one that they use.
      const kept = path.targets.find(({ networkId }) => networkId === state.path.networkId);
      if (state.path.address !== (kept ?? path).address) state.hasAnswered = false;
      state.path = { ...path, ...kept };
      this.#states.set(path.id, state);
      this.#routed[path.hasTasks ? "add" : "delete"](state);
      this.#sampled[path.isSampled ? "add" : "delete"](state);
      if (state.isSilent && path.hasTasks) this.#avoid(state, "dead");
    }
    for (const state of before.values()) {
      for (const set of [this.#routed, this.#sampled, this.#pending]) set.delete(state);
      this.#avoid(state, undefined);
    }
  }

  /** An answer counts however late it is. Returns false if the path is unknown. */
  hear(pathId: string, now: Millis): boolean {
    const state = this.#states.get(pathId);
    if (state === undefined) return false;
    this.#pending.delete(state);
    state.hasAnswered = true;
    state.missedRounds = 0;
    state.isSilent = false;
    if (state.usableAt === Infinity)
      state.usableAt = now + backOffDelayMs(holds, state.failures - 1);
    this.#avoid(state, state.usableAt > now ? "recovering" : undefined);
    return true;
  }

  /** Ends a round, and returns the probes of the next. A probe that cannot be sent says nothing about its path. */
  nextRound(now: Millis, canProbe: (path: Path) => boolean): readonly Path[] {
    const suspects = [...this.#pending].filter((state) => this.#miss(state, now, canProbe));
    const chosen = new Set(suspects);
    rotate(this.#awaited, chosen, Math.min(suspects.length + 1, pathsPerRoundMax));
    rotate(this.#sampled, chosen, Math.min(suspects.length + sampledPerRoundMax, pathsPerRoundMax));
    rotate(this.#routed, chosen, pathsPerRoundMax);
    this.#pending.clear();
    for (const state of chosen) if (canProbe(state.path)) this.#pending.add(state);
    // Suspects get a second probe, so that ordinary packet loss rarely adds up to a verdict.
    const repeats = suspects.filter((it) => this.#pending.has(it)).map(detour);
    return [...[...this.#pending].map(({ path }) => path), ...repeats.filter(canProbe)];
  }

  #avoid(state: PathState, avoidance: Avoidance | undefined): void {
    this.#awaited[avoidance ? "add" : "delete"](state);
    if (avoidance) this.#avoided.set(state.path.id, avoidance);
    else this.#avoided.delete(state.path.id);
  }

  /** Returns true while the verdict is open. */
  #miss(state: PathState, now: Millis, canProbe: (path: Path) => boolean): boolean {
    const { hasAnswered, path } = state;
    if (state.isSilent) {
      // The peer may return with only some of its networks.
      const next = detour(state);
      if (canProbe(next)) state.path = next;
      return false;
    }
    state.missedRounds += 1;
    if (state.missedRounds < missedRoundsMax[hasAnswered ? "known" : "new"]) return true;
    // Nothing guarantees that a Docker Engine node returns probes.
    state.isSilent = hasAnswered || !path.isForeign;
    // A node without tasks removes its networks when swarmd stops, which must not count against it.
    if (!state.isSilent || !path.hasTasks) return false;
    this.#avoid(state, "dead");
    if (hasAnswered) {
      state.failures = now > state.usableAt + memoryMs ? 1 : state.failures + 1;
      state.usableAt = Infinity;
    }
    return false;
  }
}

/** Returns the path through the next shared network, or through the last one again if that was answered. */
function detour(state: PathState): Path {
  const { missedRounds, path } = state;
  if (missedRounds > 1) state.detours += 1;
  return { ...path, ...path.targets[state.detours % path.targets.length] };
}

function createState(path: Path): PathState {
  return {
    path,
    hasAnswered: false,
    missedRounds: 0,
    detours: 1,
    isSilent: false,
    failures: 0,
    usableAt: 0,
  };
}

/** Fills `chosen` from the front of the queue, and moves those paths to its end. */
function rotate(queue: Set<PathState>, chosen: Set<PathState>, sizeMax: number): void {
  let left = queue.size;
  for (const state of queue) {
    if (left === 0 || chosen.size >= sizeMax) return;
    left -= 1;
    chosen.add(state);
    queue.delete(state);
    queue.add(state);
  }
}
