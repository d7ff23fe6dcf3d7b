// The markers of a simulated host's volumes. It calls the same core functions as the agent and the copy service.
import type { Task } from "../../../packages/proto/gen/types.ts";
import {
  isSuperseded,
  listVolumeMounts,
  versionOf,
} from "../../../packages/spec/src/local-data/index.ts";
import {
  blankMarker,
  type CopyMarker,
  toMarker,
} from "../../../packages/spec/src/records/index.ts";
import {
  type CopyEnd,
  findMarkers,
} from "../../../packages/swarmd/src/core/local-data/copy-jobs.ts";
import { reportCopies } from "../../../packages/swarmd/src/core/local-data/copy-reports.ts";
import {
  admitTask,
  handOver,
  toImported,
  toIncoming,
} from "../../../packages/swarmd/src/core/local-data/markers.ts";
import type { SwarmWorld } from "../../../packages/swarmd/src/testing/swarm-world.ts";
import type { Contents } from "./data-oracle.ts";

type Original = ReturnType<typeof findMarkers>[number];

export class HostMarkers {
  /** Whether a volume has changed since the last report. */
  isChanged = false;
  /** The volumes that the keeper mounts. */
  readonly kept = new Set<string>();
  readonly #hostname: string;
  readonly #volumes: ReadonlyMap<string, Contents>;
  readonly #markers = new Map<string, CopyMarker>();
  readonly #frozenFor = new Map<string, string>();
  #nextId = 1;

  constructor(hostname: string, volumes: ReadonlyMap<string, Contents>) {
    this.#hostname = hostname;
    this.#volumes = volumes;
  }

  /** Returns why the task must not be prepared or started. */
  admit(task: Task, isStart: boolean, now: number): string | undefined {
    for (const mount of listVolumeMounts(task)) {
      const admitted = admitTask(this.#read(mount.name), task, mount, now);
      if (!admitted.ok) return admitted.message;
      if (!isStart) continue;
      if (mount.isWritable) this.#frozenFor.delete(mount.name);
      if (admitted.value.generation > 0) this.#write(mount.name, admitted.value);
    }
    return undefined;
  }

  report(swarm: SwarmWorld, nodeId: string): void {
    this.isChanged = false;
    const copies = [...this.#volumes.keys()].map((name) => ({ name, marker: this.#read(name) }));
    const request = { hostname: this.#hostname, copies };
    const response = swarm.write((tx) =>
      reportCopies({ ...request, directories: {}, stacks: [] }, tx, nodeId),
    );
    if (!response.ok) return;
    if (response.value.changes.length === 0) {
      for (const name of response.value.kept) this.kept.add(name);
      for (const name of response.value.released) this.kept.delete(name);
      return;
    }
    for (const { name, marker, basedOn } of response.value.changes) {
      if (versionOf(this.#read(name)) === basedOn) this.#write(name, toMarker(marker ?? {}));
    }
    this.report(swarm, nodeId);
  }

  static findOriginals(swarm: SwarmWorld, source: CopyEnd): readonly Original[] {
    return findMarkers(swarm.view, source);
  }

  freeze(name: string, moveId: string): void {
    this.#frozenFor.set(name, moveId);
  }

  /** Called before the contents are replaced, by a move, by a restore or else by an import. */
  replace(
    name: string,
    keptAs: string,
    now: number,
    move?: { original: Original; id: string } | { restored: CopyMarker },
  ): void {
    const old = this.#read(name);
    if (isSuperseded(old)) this.#write(keptAs, old);
    if (move === undefined) this.#write(name, toImported(old, this.#newId(), now));
    else if ("restored" in move) this.#write(name, move.restored);
    else if (move.original === undefined) this.remove(name);
    else this.#write(name, toIncoming(move.original, move.id));
  }

  /** Returns false if the source refuses. */
  handOver(name: string, original: Original, moveId: string, successor: string): boolean {
    if (original === undefined) return true;
    const outdated = handOver(this.#read(name), original, { moveId, successor });
    if (outdated === undefined || this.#frozenFor.get(name) !== moveId) return false;
    this.#write(name, outdated);
    return true;
  }

  remove(name: string): void {
    this.#markers.delete(name);
    this.kept.delete(name);
    this.isChanged = true;
  }

  #read(name: string): CopyMarker {
    const contents = this.#volumes.get(name);
    if (contents === undefined) return blankMarker;
    const dataId = `${this.#hostname}-${name}-${contents[0]?.id}`;
    return (
      this.#markers.get(name) ?? {
        ...blankMarker,
        dataId,
        state: contents.length > 0 ? "current" : "blank",
      }
    );
  }

  #write(name: string, marker: CopyMarker): void {
    this.#markers.set(name, marker);
    this.isChanged = true;
  }

  #newId(): string {
    return `${this.#hostname}-${this.#nextId++}`;
  }
}
