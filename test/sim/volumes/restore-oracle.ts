// Judges restores by what the nodes have swapped, and by what the restores tell the user: their phases, notes and holds.
import type { Task } from "../../../packages/proto/gen/types.ts";
import {
  isRestoreActive,
  isRestoreWatched,
  type RestoreRecord,
  restoreRecords,
} from "../../../packages/spec/src/backups/index.ts";
import type { RestoreJob } from "../../../packages/swarmd/src/core/backups/repository-planner.ts";
import { listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import { DataViolation, historyOf, lastOf, type Write } from "./data-oracle.ts";
import { isHostPath, isPromised, mountsOf, placeOf, streamOf } from "./task-mounts.ts";
import type { Activation, VolumeHost } from "./volume-host.ts";
import type { VolumeWorld } from "./volume-world.ts";

interface Swap extends Pick<Activation, "host" | "source" | "replaced"> {
  readonly stream: string;
  readonly restored: Write | undefined;
  readonly powerOffCount: number;
  isReported: boolean;
  /** Set once another restore has replaced the same files. */
  isSuperseded?: true;
}

interface Restore {
  record: RestoreRecord;
  /** By place. */
  readonly swaps: Map<string, Swap>;
  /** The sources that the service has had while its data was being replaced. */
  readonly mounted: string[];
  /** By stream, where a move has put the data while the restore was running. */
  readonly movedTo: Map<string, string>;
}

/** What a backup has saved in place of the write that a restore loads. */
interface Origin {
  readonly backupId: string;
  readonly saved: Write;
}

/** A restore that has failed can still be canceled. */
const phaseOrder = ["waiting", "loading", "replacing", "done", "failed", "canceled"];
/** A restore needs this long to stop the tasks of a node that is connected. */
const stopMs = 3000;

export class RestoreOracle {
  /** The number of restores that have swapped data and succeeded. */
  doneCount = 0;
  swapCount = 0;
  /** The hosts whose volumes are unrelated to the restored ones, so that their tasks may keep running. */
  readonly separateHosts = new Set<string>();
  readonly #world: VolumeWorld;
  /** By ID. */
  readonly #restores = new Map<string, Restore>();
  readonly #origins = new Map<Write | undefined, Origin>();
  /** By service, the swaps of its restores since the last one that has succeeded or was given up. */
  readonly #unfinished = new Map<string, readonly Swap[]>();
  /** By volume or path. */
  #heldSince = new Map<string, number>();
  /** Since when a volume has been both held and in use, by `HOST/VOLUME`. */
  #usedSince = new Map<string, number>();

  constructor(world: VolumeWorld) {
    this.#world = world;
  }

  hasChangedData(service: string): boolean {
    return this.#unfinished.has(service);
  }

  /** Returns the new write that stands for the saved one, so that restored data differs from all other copies. */
  load(origin: Origin): Write {
    const write = this.#world.oracle.create();
    this.#origins.set(write, origin);
    return write;
  }

  /** Rules: a restore swaps each copy once, for the data of its backup, while no task uses it, and undoes no later move. */
  activated(
    { key, restore: { id, backupId, isRecovery, serviceId } }: RestoreJob,
    activation: Activation,
  ): void {
    const { host, source, replaced, keptAs } = activation;
    const { log, oracle, view } = this.#world;
    const [restored, place] = [host.read(source), placeOf(host.name, source)];
    const { movedTo, swaps } = this.#restores.get(id) ?? fail("restore", `${key} has no restore`);
    if (swaps.has(place) && restored === replaced) return;
    // A host that has restarted may no longer know of the first swap. The previous data is still what that one has kept.
    const first = swaps.get(place);
    // A host that restarts loses its staging volumes, and a new leader then loads the whole backup again.
    const powerOffCount = this.#world.hosts.reduce((sum, it) => sum + it.powerOffCount, 0);
    if (first !== undefined && first.powerOffCount === powerOffCount)
      fail("one swap", `${source} on ${host.name} is replaced again`);
    const origin = this.#origins.get(restored);
    if (restored !== undefined && !isRecovery && origin?.backupId !== backupId)
      fail("restore", `${source} gets other data than that of its backup`);
    const serviceAnnotations = view.get("service", serviceId)?.spec.annotations;
    const slot = activation.slot || Number(/\d+$/.exec(origin?.saved.stream ?? "")?.[0] ?? 1);
    const stream = serviceAnnotations ? streamOf(source, { serviceAnnotations, slot }) : source;
    const swap = { host, source, stream, replaced, restored, powerOffCount, isReported: false };
    const [user] = this.#listUsingHosts(source, swap);
    if (user !== undefined) fail("hold", `${source} is replaced while ${user.name} uses it`);
    const target = movedTo.get(stream) ?? host.name;
    if (placeOf(target, source) !== place)
      fail("effect", `the restore of ${key} undoes the move of ${source} to ${target}`);
    // Until the restore reports the copy, data that is current on another host remains as valid as the backup's.
    const isRepeated = this.#unfinished.get(key)?.some((it) => it.restored === replaced);
    const isInPlace = lastOf(replaced, stream)?.isLatest && !isRepeated;
    oracle.arrive(swap);
    oracle.kept(host, source, replaced, keptAs);
    if (isInPlace) oracle.choose(host, source, stream);
    log.push(`(${host.name} has replaced ${source})`);
    if (isRecovery) log.push(`(${source} has the backup of ${key})`);
    for (const other of this.#restores.values()) {
      const earlier = other.swaps.get(place);
      if (earlier !== undefined) earlier.isSuperseded = true;
    }
    swaps.set(place, swap);
    this.swapCount += 1;
    this.#unfinished.set(key, [...(this.#unfinished.get(key) ?? []), swap]);
  }

  moved(streams: readonly string[], target: string): void {
    for (const { movedTo, record } of this.#restores.values())
      if (isRestoreActive(record)) for (const stream of streams) movedTo.set(stream, target);
  }

  /** Call after each commit. Rule: a restore's phase never moves backward. */
  observe(): void {
    // The data is in place while the leader watches the service, so every rule for a finished restore applies.
    const records = new Map(
      [...listRecords(this.#world.view, restoreRecords)].map(
        ([key, it]): [string, RestoreRecord] => [
          key,
          isRestoreWatched(it) ? { ...it, phase: "done" } : it,
        ],
      ),
    );
    for (const [key, record] of records) {
      const fresh = { record, swaps: new Map(), mounted: [], movedTo: new Map() };
      const restore: Restore = this.#restores.get(record.id) ?? fresh;
      const { phase: before } = restore.record;
      this.#restores.set(record.id, Object.assign(restore, { record }));
      if (phaseOrder.indexOf(record.phase) < phaseOrder.indexOf(before))
        fail("phase", `the restore of ${key} goes back from ${before} to ${record.phase}`);
      if (record.phase === "replacing")
        restore.mounted.push(...this.#listMounted(record.serviceId));
      this.#checkNotes(key, restore);
      if (record.phase === "done" && before !== "done") this.#checkMounted(key, restore);
    }
    const held = [...records.values()].flatMap(({ heldVolumes }) => heldVolumes);
    const { now } = this.#world.swarm;
    this.#heldSince = new Map(held.map((name) => [name, this.#heldSince.get(name) ?? now]));
    for (const key of this.#unfinished.keys()) {
      const { phase, serviceId = "" } = records.get(key) ?? {};
      if (phase === "done") this.doneCount += 1;
      if (phase === "done" || phase === "canceled" || !this.#world.view.get("service", serviceId))
        this.#unfinished.delete(key);
    }
  }

  /** Rules: a restore that has replaced a copy holds it until the restore is done or given up, and no task uses it. */
  checkHolds(): void {
    const restores = listRecords(this.#world.view, restoreRecords);
    for (const [key, swaps] of this.#unfinished) {
      const { phase, heldVolumes = [] } = restores.get(key) ?? {};
      for (const swap of swaps)
        if (
          this.#listUsingHosts(swap.source, swap).length > 0 ||
          !heldVolumes.includes(swap.source)
        )
          fail("hold", `${swap.source} is free, but the restore is ${phase}`);
    }
    const used = [...this.#heldSince.keys()].flatMap((source) =>
      this.#listUsingHosts(source).map(({ name }) => `${name}/${source}`),
    );
    const { now } = this.#world.swarm;
    this.#usedSince = new Map(used.map((key) => [key, this.#usedSince.get(key) ?? now]));
    for (const [key, since] of this.#usedSince)
      if (now - since > stopMs) fail("hold", `a task still runs on ${key}`);
  }

  /** Rule: the tasks that start right after a restore have its data, even at an absolute path. */
  checkStarted({ id, serviceId }: RestoreRecord): void {
    const swaps = [...(this.#restores.get(id)?.swaps.values() ?? [])];
    // A host that is cut off can still have a task from before the restore.
    for (const host of this.#world.hosts.filter(({ isConnected }) => isConnected)) {
      const tasks = host.listRunning().filter((task) => task.serviceId === serviceId);
      for (const { source, stream } of tasks.flatMap(mountsOf)) {
        const { restored } = swaps.find((it) => it.stream === stream && !it.isSuperseded) ?? {};
        if (restored && !isPromised(source) && !historyOf(host.read(source)).includes(restored))
          fail("effect", `${stream} on ${host.name} lacks the restored data`);
      }
    }
  }

  #listMounted(serviceId: string): readonly string[] {
    const { spec } = this.#world.view.get("service", serviceId) ?? {};
    return (spec?.task.container?.mounts ?? []).flatMap((it) => (it.readonly ? [] : it.source));
  }

  /** Rule: a restore that reports success has replaced data that the service mounts. */
  #checkMounted(key: string, { mounted, swaps }: Restore): void {
    for (const { source } of swaps.values())
      if (!isAmong(source, mounted))
        fail("effect", `the restore of ${key} is done, but the service does not mount ${source}`);
  }

  /**
   * Rules: once a restore has reported a copy, its users see the backup's data, even if the restore never finishes. The
   * volume that it reports as having the previous data has that data.
   */
  #checkNotes(key: string, { record, swaps }: Restore): void {
    for (const swap of swaps.values()) {
      const { host, source, stream } = swap;
      // The repetition of a failed restore replaces only what that one has put there.
      const { replaced } =
        this.#unfinished
          .get(key)
          ?.find((it) => placeOf(it.host.name, it.source) === placeOf(host.name, source)) ?? swap;
      const notes = record.notes.split("\n").filter((line) => line.startsWith(`volume ${source} `));
      const note = notes.findLast((line) => line.includes(` on ${host.name}`)) ?? "";
      const isInPlace = note.includes(` is on ${host.name}`);
      if (swap.isReported || (!isInPlace && record.phase !== "done")) continue;
      swap.isReported = true;
      const [, list = ""] =
        /its previous data is in (?:volume|the first .*:) (.*)/.exec(note) ?? [];
      const noteHost = / on (\w+)/.exec(note)?.[1];
      const named = list.split(", ").map((it) => {
        const [volume = "", hostname = noteHost] = it.split(" on ");
        return volume && this.#world.hosts.find(({ name }) => name === hostname)?.read(volume);
      });
      if (named.find(Boolean) !== replaced && replaced !== undefined)
        fail("previous data", `the restore of ${key} says '${note}', which is not where it is`);
      if (isInPlace) this.#world.oracle.choose(host, source, stream);
      else if (![...swaps.values()].some((it) => it !== swap && it.stream === stream))
        fail("effect", `the restore of ${key} is done, but does not report ${source}`);
    }
  }

  /** Whether the host's volume is not a held one: it is separate, or the user has chosen it since the hold began. */
  #isApart(host: VolumeHost, volume: string, swap?: Swap): boolean {
    const choice = this.#world.oracle.choices.get(volume);
    const isChosen =
      choice?.host === host && choice.at >= (this.#heldSince.get(volume) ?? Infinity);
    return this.separateHosts.has(host.name) || (isChosen && swap?.host !== host);
  }

  /**
   * Nothing can stop the tasks of a host that is cut off. A directory's users are known only after its swap: the tasks that
   * reach the same files, and those that mean the same data.
   */
  #listUsingHosts(source: string, swap?: Swap): readonly VolumeHost[] {
    const uses = (host: VolumeHost): boolean => {
      const users = host.findUsers(source, "any");
      if (!isHostPath(source)) return users.length > 0 && !this.#isApart(host, source, swap);
      const isSame = swap && placeOf(host.name, source) === placeOf(swap.host.name, source);
      const meansSame = (task: Task) =>
        isPromised(source) && streamOf(source, task) === swap?.stream;
      return users.some((task) => isSame || meansSame(task));
    };
    return this.#world.hosts.filter((host) => host.isConnected && uses(host));
  }
}

function isAmong(source: string, mounted: readonly string[]): boolean {
  return mounted.includes(source) || mounted.includes(source.replace(/\d+$/, "{{.Task.Slot}}"));
}

function fail(rule: string, message: string): never {
  throw new DataViolation(rule, message);
}
