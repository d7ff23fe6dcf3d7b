// Manages cluster volumes on this node. A volume is mounted when the manager assigns it, and released when the manager
// withdraws it and no local task uses it. The second condition matters because a bind mount outlives its source: the
// plugin could otherwise detach a disk that a container is still writing to.
import type { Assignment, Task, VolumeAssignment } from "@swarmkit/proto/types";
import { earliest, type Millis } from "../lib/time.ts";
import { volumeRetryDelayMs } from "../model/volume-retry.ts";
import type { Dependencies, DependencyState } from "./dependencies.ts";
import type { IsAnyTask, ResourceCall, ResourceOutcome } from "./node-resource.ts";

/** Maximum number of released volumes to remember. Forgetting one costs at most a repeated, idempotent plugin call. */
const releasedVolumesMax = 1024;

interface HeldVolume {
  volume: VolumeAssignment;
  isWanted: boolean;
  /** The call in flight, if any. */
  call: ResourceCall["call"] | undefined;
  path: string | undefined;
  failureCount: number;
  retryAt: Millis | undefined;
  message: string | undefined;
}

export class Volumes {
  readonly #dependencies: Pick<Dependencies, "secretsOf">;
  readonly #held = new Map<string, HeldVolume>();
  /** The IDs of volumes that this process has released and not mounted since, oldest first. */
  readonly #released = new Set<string>();

  constructor(dependencies: Pick<Dependencies, "secretsOf">) {
    this.#dependencies = dependencies;
  }

  get isEmpty(): boolean {
    return this.#held.size === 0;
  }

  give({ volume }: Assignment): void {
    if (volume === undefined) return;
    this.#released.delete(volume.id);
    this.#want(volume, true);
  }

  /**
   * Also releases an unknown volume, which an earlier swarmd process may have mounted. Returns true if the volume is
   * already released: a new session repeats the request unless the manager has stored the confirmation.
   */
  withdraw(volume: VolumeAssignment): boolean {
    if (this.#released.has(volume.id)) return true;
    this.#want(volume, false);
    return false;
  }

  keepOnly(assignments: readonly Assignment[]): void {
    const kept = new Set(assignments.map(({ volume }) => volume?.id));
    for (const [id, { volume }] of this.#held) if (!kept.has(id)) this.#want(volume, false);
  }

  /** Returns true if the call released the volume. */
  finished(volumeId: string, outcome: ResourceOutcome, now: Millis): boolean {
    const held = this.#held.get(volumeId);
    const call = held?.call;
    if (held === undefined || call === undefined) return false;
    held.call = undefined;
    if (!outcome.ok) {
      held.failureCount += 1;
      held.retryAt = now + volumeRetryDelayMs(held.failureCount);
      held.message = outcome.message;
      return false;
    }
    held.failureCount = 0;
    held.message = undefined;
    held.path = call === "publish" ? outcome.path : undefined;
    if (call !== "unpublish" || held.isWanted) return false;
    this.#held.delete(volumeId);
    this.#released.add(volumeId);
    const [oldest = ""] = this.#released;
    if (this.#released.size > releasedVolumesMax) this.#released.delete(oldest);
    return true;
  }

  /** Returns the calls that are due, with at most one in flight per volume. */
  advance(isAnyTask: IsAnyTask, now: Millis): readonly ResourceCall[] {
    const calls: ResourceCall[] = [];
    for (const [id, held] of this.#held) {
      const isSettled = held.isWanted && held.path !== undefined;
      if (held.call !== undefined || isSettled) continue;
      if (held.retryAt !== undefined && now < held.retryAt) continue;
      held.retryAt = undefined;
      const isInUse = (): boolean =>
        isAnyTask(({ volumes }) => volumes.some((volume) => volume.id === id));
      if (!held.isWanted && isInUse()) continue;
      held.call = held.isWanted ? "publish" : "unpublish";
      // Even an unpublish that fails may have unmounted the volume.
      held.path = undefined;
      const { call, volume } = held;
      const secrets = this.#dependencies.secretsOf(volume);
      calls.push({ kind: "volume", id, call, volume, secrets });
    }
    return calls;
  }

  nextDeadline(): Millis | undefined {
    const resting = [...this.#held.values()].filter(({ call }) => call === undefined);
    return earliest(resting.map(({ retryAt }) => retryAt));
  }

  /** The manager assigns a volume only after it has been published to this node. */
  check({ volumes }: Task): DependencyState {
    const missing = volumes.find(({ id }) => this.#pathOf(id) === undefined);
    if (missing === undefined) return { type: "present" };
    const message = this.#held.get(missing.id)?.message;
    const why = message && `volume ${missing.source} cannot be mounted yet: ${message}`;
    return { type: "awaited", message: why };
  }

  /** Returns the mount points of the task's volumes, keyed by volume ID. */
  pathsOf({ volumes }: Task): ReadonlyMap<string, string> {
    const paths = volumes.map(({ id }) => [id, this.#pathOf(id)] as const);
    return new Map(paths.flatMap(([id, path]) => (path === undefined ? [] : [[id, path]])));
  }

  #pathOf(volumeId: string): string | undefined {
    const held = this.#held.get(volumeId);
    return held?.isWanted === true ? held.path : undefined;
  }

  #want(volume: VolumeAssignment, isWanted: boolean): void {
    const held = this.#held.get(volume.id);
    if (held === undefined) {
      this.#held.set(volume.id, {
        volume,
        isWanted,
        call: undefined,
        path: undefined,
        failureCount: 0,
        retryAt: undefined,
        message: undefined,
      });
    } else if (held.isWanted !== isWanted) {
      Object.assign(held, { volume, isWanted, failureCount: 0, retryAt: undefined });
    }
  }
}
