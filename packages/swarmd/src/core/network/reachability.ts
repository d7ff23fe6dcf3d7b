// Decides which paths to probe in each round, and which of them this node stops using. Managers take 15 seconds to notice
// a lost node, and never notice one whose link fails for a few seconds at a time.
import { backOffDelayMs } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";
import type { Avoidance } from "./endpoint-map.ts";
import type { Path } from "./paths.ts";

export const roundMs: Millis = 500;
/** Bounds the cost, whatever the size of the swarm. */
const pathsPerRoundMax = 20;
const sampledPerRoundMax = 2;
/**
 * Rounds are counted instead of time, so that a stall of this node is not mistaken for the silence of others. A new peer
 * may not have heard of this node yet.
 */
const missedRoundsMax = { known: 4, new: 10 } as const;
/** How long a path must answer before it is used again. The time doubles with each failure. */
const holds = { firstMs: 10_000, maxMs: 60_000 };
/** A path that has answered for this long starts with the first hold again. */
const memoryMs: Millis = 300_000;

interface PathState {
  path: Path;
  hasAnswered: boolean;
  missedRounds: number;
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
  /** The paths whose probe of the current round is unanswered. */
  readonly #pending = new Set<PathState>();
  readonly #avoided = new Map<string, Avoidance>();

  /** By path ID. */
  get avoided(): ReadonlyMap<string, Avoidance> {
    return this.#avoided;
  }

  /** Whether no request depends on the next round, and no path is in doubt. */
  get isIdle(): boolean {
    return this.#routed.size === 0 && ![...this.#pending].some((it) => it.missedRounds > 0);
  }

  isSilent({ id }: Path): boolean {
    return this.#states.get(id)?.isSilent ?? false;
  }

  /** Known paths keep their state and their turn. */
  setPaths(paths: readonly Path[]): void {
    const before = this.#states;
    this.#states = new Map();
    for (const path of paths) {
      const state = before.get(path.id) ?? createState(path);
      before.delete(path.id);
      if (state.path.address !== path.address) state.hasAnswered = false;
      state.path = path;
      this.#states.set(path.id, state);
      this.#routed[path.hasTasks ? "add" : "delete"](state);
      this.#sampled[path.isSampled ? "add" : "delete"](state);
      if (state.isSilent && path.hasTasks) this.#avoided.set(path.id, "dead");
    }
    for (const [id, state] of before) {
      for (const set of [this.#routed, this.#sampled, this.#pending]) set.delete(state);
      this.#avoided.delete(id);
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
    if (state.usableAt > now) this.#avoided.set(pathId, "recovering");
    else this.#avoided.delete(pathId);
    return true;
  }

  /** Ends a round, and returns the probes of the next. A probe that cannot be sent says nothing about its path. */
  nextRound(now: Millis, canProbe: (path: Path) => boolean): readonly Path[] {
    const suspects = [...this.#pending].filter((state) => this.#miss(state, now));
    const chosen = new Set(suspects);
    rotate(this.#sampled, chosen, Math.min(chosen.size + sampledPerRoundMax, pathsPerRoundMax));
    rotate(this.#routed, chosen, pathsPerRoundMax);
    this.#pending.clear();
    for (const state of chosen) if (canProbe(state.path)) this.#pending.add(state);
    // Suspects get a second probe, so that ordinary packet loss rarely adds up to a verdict.
    return [...chosen, ...suspects].filter((it) => this.#pending.has(it)).map(({ path }) => path);
  }

  /** Returns true while the verdict is open. */
  #miss(state: PathState, now: Millis): boolean {
    const { hasAnswered, path } = state;
    if (state.isSilent) return false;
    state.missedRounds += 1;
    if (state.missedRounds < missedRoundsMax[hasAnswered ? "known" : "new"]) return true;
    // Nothing guarantees that a Docker Engine node returns probes.
    state.isSilent = hasAnswered || !path.isForeign;
    // A node without tasks removes its networks when swarmd stops, which must not count against it.
    if (!state.isSilent || !path.hasTasks) return false;
    this.#avoided.set(path.id, "dead");
    if (hasAnswered) {
      state.failures = now > state.usableAt + memoryMs ? 1 : state.failures + 1;
      state.usableAt = Infinity;
    }
    return false;
  }
}

function createState(path: Path): PathState {
  return { path, hasAnswered: false, missedRounds: 0, isSilent: false, failures: 0, usableAt: 0 };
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
