import type { Mount, Task, Volume } from "@swarmkit/proto/types";
import { splitMark } from "@swarmkit/spec/pods";
import { addTo, removeFrom } from "../lib/keyed.ts";
import { isGroup, sourcesOf } from "../model/volume-sources.ts";
import type { NodeInfo } from "./node-info.ts";
import { findObstacle, type VolumeUse } from "./volume-fitness.ts";

/** The volumes chosen for a task's mounts on one node, or the reason why there are none. */
export type VolumeChoice =
  | { readonly ok: true; readonly attachments: Task["volumes"] }
  | { readonly ok: false; readonly obstacle: string };

/** Tracks cluster volumes and the tasks that use them. A task uses its volumes from assignment until termination. */
export class VolumeSet {
  readonly #volumes = new Map<string, Volume>();
  /** The volume IDs that each mount source refers to. Names and groups are immutable. */
  readonly #bySource = new Map<string, Set<string>>();
  /** Mounts, keyed by volume ID and then by task ID. */
  readonly #uses = new Map<string, Map<string, readonly VolumeUse[]>>();
  /** The volumes that each task uses. */
  readonly #volumesOf = new Map<string, ReadonlySet<string>>();
  /** Volumes that may have become available, or idle on some node, since the last pass. */
  #changed = new Set<string>();

  get hasChanged(): boolean {
    return this.#changed.size > 0;
  }

  /** Returns the volumes that changed, were removed or lost a user since the last call. */
  takeChanged(): ReadonlySet<string> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  put(volume: Volume): void {
    if (this.#volumes.get(volume.id) === volume) return;
    this.#volumes.set(volume.id, volume);
    for (const source of sourcesOf(volume)) addTo(this.#bySource, source, volume.id);
    this.#changed.add(volume.id);
  }

  delete(id: string): void {
    const volume = this.#volumes.get(id);
    if (volume === undefined) return;
    this.#volumes.delete(id);
    for (const source of sourcesOf(volume)) removeFrom(this.#bySource, source, id);
    this.#changed.add(id);
  }

  /** Marks the volumes published to a removed node as changed. */
  noteLostNode(nodeId: string): void {
    for (const { id, publishStatus } of this.#volumes.values()) {
      if (publishStatus.some((status) => status.nodeId === nodeId)) this.#changed.add(id);
    }
  }

  /** Updates the volumes from `newest`, the complete current list. */
  refresh(newest: readonly Volume[]): void {
    for (const volume of newest) this.put(volume);
    if (newest.length === this.#volumes.size) return;
    const ids = new Set(newest.map(({ id }) => id));
    for (const id of [...this.#volumes.keys()]) if (!ids.has(id)) this.delete(id);
  }

  /** Records the volumes that an assigned task uses. They are fixed at assignment. */
  putTask({ id: taskId, nodeId, volumes, spec }: Task): void {
    if (volumes.length === 0 || this.#volumesOf.has(taskId)) return;
    for (const { id, source, target } of volumes) {
      const mount = spec.container?.mounts.find(
        (candidate) => candidate.source === source && candidate.target === target,
      );
      const users = this.#uses.get(id) ?? new Map<string, readonly VolumeUse[]>();
      const use = { nodeId, isReadonly: mount?.readonly === true };
      this.#uses.set(id, users.set(taskId, [...(users.get(taskId) ?? []), use]));
    }
    this.#volumesOf.set(taskId, new Set(volumes.map(({ id }) => id)));
  }

  deleteTask(taskId: string): void {
    for (const id of this.#volumesOf.get(taskId) ?? []) {
      const users = this.#uses.get(id);
      users?.delete(taskId);
      if (users?.size === 0) this.#uses.delete(id);
      this.#changed.add(id);
    }
    this.#volumesOf.delete(taskId);
  }

  isUsedOn(volumeId: string, nodeId: string): boolean {
    return this.#usesOf(volumeId).some((use) => use.nodeId === nodeId);
  }

  /**
   * Chooses volumes for all mounts together. Mounts of a specific volume go first, then writable group mounts, then
   * read-only ones. Every writable volume is also readable, so this order finds a solution whenever one exists.
   */
  choose(mounts: readonly Mount[], node: NodeInfo): VolumeChoice {
    if (mounts.length === 0) return { ok: true, attachments: [] };
    const taken = new Map<string, readonly VolumeUse[]>();
    const chosen = new Map<Mount, string>();
    const claims = mounts.length > 1 ? toClaims(mounts) : mounts;
    for (const mount of [...new Set(claims)].sort((left, right) => toRank(left) - toRank(right))) {
      const found = this.#findVolume(mount, node, taken);
      if (!found.ok) return found;
      chosen.set(mount, found.id);
      const use = { nodeId: node.id, isReadonly: mount.readonly };
      taken.set(found.id, [...(taken.get(found.id) ?? []), use]);
    }
    const attachments = mounts.map((mount, index) => ({
      id: chosen.get(claims[index] ?? mount) ?? "",
      source: mount.source,
      target: mount.target,
    }));
    return { ok: true, attachments };
  }

  #usesOf(volumeId: string): readonly VolumeUse[] {
    return [...(this.#uses.get(volumeId)?.values() ?? [])].flat();
  }

  #findVolume(
    mount: Mount,
    node: NodeInfo,
    taken: ReadonlyMap<string, readonly VolumeUse[]>,
  ):
    | { readonly ok: true; readonly id: string }
    | { readonly ok: false; readonly obstacle: string } {
    const obstacles = new Set<string>();
    let best: { readonly id: string; readonly useCount: number } | undefined;
    for (const id of this.#bySource.get(mount.source) ?? []) {
      const volume = this.#volumes.get(id);
      if (volume === undefined) continue;
      const uses = [...this.#usesOf(id), ...(taken.get(id) ?? [])];
      const obstacle = findObstacle(volume, { mount, node: node.node, uses });
      if (obstacle !== undefined) obstacles.add(obstacle);
      else if (isBetter({ id, useCount: uses.length }, best)) best = { id, useCount: uses.length };
    }
    if (best !== undefined) return { ok: true, id: best.id };
    return { ok: false, obstacle: `because ${explain(mount.source, obstacles)}` };
  }
}

/**
 * Returns, for each mount, the mount that chooses its volume. The containers of a pod share what they mount under one
 * name, while a container that repeats a name asks for another use.
 */
function toClaims(mounts: readonly Mount[]): readonly Mount[] {
  const owners = mounts.map(({ source, target }) => `${splitMark(target)[0]}/${source}`);
  const repeats = owners.map(
    (owner, at) => owners.slice(0, at).filter((it) => it === owner).length,
  );
  return mounts.map((mount, index) => {
    const peers = mounts.filter(
      (it, at) => it.source === mount.source && repeats[at] === repeats[index],
    );
    return peers.find((it) => !it.readonly) ?? peers[0] ?? mount;
  });
}

/** Prefers the least used volume, which spreads tasks across a group. */
function isBetter(
  one: { readonly id: string; readonly useCount: number },
  other: typeof one | undefined,
): boolean {
  if (other === undefined || one.useCount !== other.useCount) {
    return one.useCount < (other?.useCount ?? Infinity);
  }
  return one.id < other.id;
}

function explain(source: string, obstacles: ReadonlySet<string>): string {
  const title = isGroup(source) ? `volume in ${source}` : `volume ${source}`;
  const [first] = obstacles;
  if (first === undefined) return `there is no ${title}`;
  const reason = obstacles.size === 1 ? first : "is in use or not accessible";
  return `${isGroup(source) ? "each " : ""}${title} ${reason}`;
}

function toRank({ source, readonly }: Mount): number {
  if (!isGroup(source)) return 0;
  return readonly ? 2 : 1;
}
