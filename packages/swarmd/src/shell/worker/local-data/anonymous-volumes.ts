// Keeps the anonymous volumes of this node's tasks for their slots.
//
// A task that was created before its data was protected has volumes of its own, and its container cannot get others.
// Each is therefore *pledged* to the kept volume of its path, which stands in for it in the index, and which gets its
// directory once the task has stopped.
import { dirname, join } from "node:path";
import type { ImageVolumes, Mount, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import {
  hasMarkedMounts,
  isKeptMount,
  keptOriginOf,
  pathKeyOf,
  serviceOfKeptVolume,
  takenOverBy,
  withMounts,
} from "@swarmkit/spec/kept-mounts";
import { otherMarkers } from "@swarmkit/spec/labels";
import { anonymousVolumeName } from "@swarmkit/spec/local-data";
import {
  isActive,
  isSameSlot,
  type ListedContainer,
  taskIdOfContainer,
} from "@swarmkit/spec/local-data-operations";
import { listContainers } from "@swarmkit/spec/pods";
import {
  areValidImageVolumes,
  findKeeper,
  keepVolumes,
  readKeepLabel,
  toTarget,
} from "../../../core/container/keep-volumes.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { fieldOf, parseObject } from "../../base/json-fields.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { ExecutorError } from "../executor/port.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import type { Disk } from "./disk.ts";
import { type LocalVolumes, taskVolumeName } from "./local-volumes.ts";
import { hasFiles, markerPath } from "./marker-file.ts";
import { admitDatabase } from "./moved-database.ts";
import { admitNewVolumes, type Declarations } from "./new-volumes.ts";
import { replaceFiles } from "./take-over.ts";
import { VolumeError } from "./volume-error.ts";

const checkMs: Millis = 1000;
const labelCheckMs: Millis = 100;
/** With this file, the kept volume counts as used, and the engine does not fill it from the image. */
const placeholder = "swarmkit-placeholder.txt";

interface Pledge {
  readonly taskId: string;
  /** The task's own volume. */
  readonly volume: string;
}

export interface AnonymousVolumesOptions {
  readonly engine: VolumeEngine;
  readonly disk: Disk;
  readonly notesDirectory?: string | undefined;
  readonly tasks: () => readonly Task[];
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

export class AnonymousVolumes {
  readonly #volumes: LocalVolumes;
  readonly #options: AnonymousVolumesOptions;
  readonly #lock = new Semaphore(1);
  /** By task, the label with which its containers were examined, and the volumes of its images. */
  readonly #seen = new Map<string, { label: string | undefined; targets: readonly string[] }>();
  /** By kept volume. Undefined until they have been read from the disk. */
  #pledges: Map<string, Pledge> | undefined;
  #isCheckDue = false;

  constructor(volumes: LocalVolumes, options: AnonymousVolumesOptions) {
    this.#volumes = volumes;
    this.#options = options;
  }

  /** Returns the volumes of images that the tasks' specs do not have yet. */
  listUnknown(): readonly ImageVolumes[] {
    if (this.#seen.size === 0) return [];
    return this.#options.tasks().flatMap((task) => {
      const targets = (this.#seen.get(task.id)?.targets ?? []).filter((it) => !mounts(task, it));
      // The leader would refuse the whole report.
      return targets.length > 0 && areValidImageVolumes(targets)
        ? { taskId: task.id, targets }
        : [];
    });
  }

  /** A hook or a one-off task runs beside its replica, so it mounts the volumes that still have that replica's files. */
  async redirect(task: Task): Promise<Task> {
    if (task.jobIteration === undefined || !hasMarkedMounts(task.spec)) return task;
    return await this.#withPledges(async (pledges) => {
      await this.#redeemStopped(pledges);
      const given = task.spec.container?.mounts ?? [];
      if (!given.some(({ source }) => pledges.has(source))) return task;
      const own = given.map((it) => ({
        ...it,
        source: pledges.get(it.source)?.volume ?? it.source,
      }));
      return { ...task, spec: withMounts(task.spec, own) };
    });
  }

  /** Returns the task with the kept volumes of its images. Throws an `ExecutorError` if it has to wait for their files. */
  async admit(task: Task, signal: AbortSignal): Promise<Task> {
    if (readKeepLabel(task) === undefined && !hasMarkedMounts(task.spec)) return task;
    return await this.#withPledges(async (pledges) => {
      // A task can be told to keep its volumes and to stop in one message.
      for (const other of this.#options.tasks())
        if (!isWanted(other) && isSameSlot(task, other))
          await this.#examine(other, pledges, signal);
      // The engine's disk may have been mounted since the pledges were read.
      if (await this.#options.disk.keepsMarkers(this.#options.engine))
        await this.#read(listNeeded(task), pledges);
      await this.#redeemStopped(pledges);
      const targets = await this.#pledgeAll(task, pledges, signal);
      if (!areValidImageVolumes(targets)) {
        const remedy =
          "mount a named volume at each path that has data, and mark the others as scratch";
        throw new ExecutorError(
          "rejected",
          `the image's volumes are too many to keep, or their paths are too long; ${remedy}`,
        );
      }
      const kept = keepVolumes(task, targets);
      const awaited = listNeeded(kept).find(
        (name) => (pledges.get(name)?.taskId ?? task.id) !== task.id,
      );
      if (awaited !== undefined) {
        const why = `volume ${awaited} gets its files when task ${pledges.get(awaited)?.taskId} has stopped`;
        throw new ExecutorError("unavailable", why);
      }
      await admitNewVolumes(this.#volumes, kept, () => this.#compareImages(task, signal), signal);
      await admitDatabase(this.#volumes, kept, () => this.#readEnv(task, signal), signal);
      // The leader must not learn of a rejected task's volumes, because they would stay mounted after a rollback.
      this.#seen.set(task.id, { label: readKeepLabel(task), targets });
      return kept;
    });
  }

  /** Returns the task with those kept volumes of its images that have been found. */
  withKept(task: Task): Task {
    return keepVolumes(task, this.#seen.get(task.id)?.targets ?? []);
  }

  /** Called for a running task, and again after each change to it. Never rejects. */
  async watch(task: Task): Promise<void> {
    const { clock, log, signal, tasks } = this.#options;
    if (readKeepLabel(task) === undefined) return;
    try {
      if (readKeepLabel(task) !== this.#seen.get(task.id)?.label) {
        await this.#withPledges((pledges) => this.#examine(task, pledges, signal));
        this.#volumes.reports.changed();
      }
      await this.#noteDeclared(task, signal);
    } catch (error) {
      if (signal.aborted) return;
      log.warn("cannot keep a task's anonymous volumes", {
        taskId: task.id,
        error: messageOf(error),
      });
      clock.setTimer(clock.now() + checkMs, () => {
        const latest = tasks().find(({ id }) => id === task.id);
        if (latest !== undefined) void this.watch(latest);
      });
    }
  }

  /** The leader's request can overtake the assignments that tell the tasks to keep their volumes. */
  async examineProtected(taskIds: readonly string[], signal: AbortSignal): Promise<void> {
    const { clock, signal: stopping, tasks } = this.#options;
    const list = (): readonly Task[] => tasks().filter(({ id }) => taskIds.includes(id));
    while (list().some((task) => isWanted(task) && readKeepLabel(task) === undefined)) {
      await pause(clock, labelCheckMs, signal);
      signal.throwIfAborted();
    }
    await this.#withPledges(async (pledges) => {
      for (const task of list()) await this.#examine(task, pledges, stopping);
    });
  }

  /** A task can be told to keep its volumes and to stop in one message, without a successor that would examine it. Never rejects. */
  async examineStopping(taskId: string): Promise<void> {
    const { log, signal, tasks } = this.#options;
    const task = tasks().find(({ id }) => id === taskId);
    if (task === undefined || readKeepLabel(task) === this.#seen.get(taskId)?.label) return;
    try {
      await this.#withPledges((pledges) => this.#examine(task, pledges, signal));
    } catch (error) {
      if (!signal.aborted)
        log.warn("cannot keep a stopping task's anonymous volumes", {
          taskId,
          error: messageOf(error),
        });
    }
  }

  /** Must succeed before the task's volumes are removed. A container that still runs follows its renamed directory. */
  async release(taskId: string): Promise<void> {
    const { signal, tasks } = this.#options;
    await this.#withPledges(async (pledges) => {
      const task = tasks().find(({ id }) => id === taskId);
      if (task !== undefined) await this.#examine(task, pledges, signal);
      for (const [name, pledge] of pledges)
        if (pledge.taskId === taskId) await this.#redeem(name, pledge, pledges);
    });
    this.#seen.delete(taskId);
  }

  /** Whether the volume still waits for the files of a running task. */
  async isPledged(name: string): Promise<boolean> {
    if (serviceOfKeptVolume(name) === undefined) return false;
    return await this.#withPledges(async (pledges) => {
      await this.#redeemStopped(pledges);
      return pledges.has(name);
    });
  }

  /** Throws unless the volume has its own files. */
  async checkFilled(name: string): Promise<void> {
    if (!(await this.isPledged(name))) return;
    const why = `the files of volume ${name} are still in the anonymous volume of a task that started before they were protected`;
    // On a drained or paused node, the restart would stop the replica and never start it again.
    const activate = `swarmctl node activate ${this.#options.tasks()[0]?.nodeId ?? "NODE"}`;
    const remedy = `if its node is drained or paused, first run '${activate}'; restart it once with 'swarmctl service update --force ${serviceOfKeptVolume(name)}', which keeps them, and then try again`;
    throw new VolumeError(409, `${why}; ${remedy}`);
  }

  #withPledges<T>(work: (pledges: Map<string, Pledge>) => Promise<T>): Promise<T> {
    return this.#lock.run(async () => {
      this.#pledges ??= await this.#load();
      try {
        return await work(this.#pledges);
      } finally {
        if (this.#pledges.size > 0) this.#checkLater();
      }
    });
  }

  async #load(): Promise<Map<string, Pledge>> {
    const { disk, engine, signal } = this.#options;
    const pledges = new Map<string, Pledge>();
    if (await disk.keepsMarkers(engine))
      await this.#read(await engine.listVolumes("", signal), pledges);
    return pledges;
  }

  async #read(names: readonly string[], pledges: Map<string, Pledge>): Promise<void> {
    const { disk, engine, signal } = this.#options;
    for (const name of names.filter(serviceOfKeptVolume)) {
      const directory = (await engine.findVolume(name, signal))?.Mountpoint;
      const bytes = directory && (await disk.readFileIfAny(pledgePath(directory)));
      const pledge = parseObject(Buffer.from(bytes || []));
      const [taskId, volume] = [fieldOf(pledge, "taskId"), fieldOf(pledge, "volume")];
      if (typeof taskId === "string" && typeof volume === "string")
        pledges.set(name, { taskId, volume });
    }
  }

  #checkLater(): void {
    const { clock, log, signal } = this.#options;
    if (this.#isCheckDue || signal.aborted) return;
    this.#isCheckDue = true;
    clock.setTimer(clock.now() + checkMs, () => {
      this.#isCheckDue = false;
      if (signal.aborted) return;
      this.#withPledges((pledges) => this.#redeemStopped(pledges)).catch((error: unknown) =>
        log.warn("cannot keep a stopped task's anonymous volumes", { error: messageOf(error) }),
      );
    });
  }

  async #examine(task: Task, pledges: Map<string, Pledge>, signal: AbortSignal): Promise<void> {
    const label = readKeepLabel(task);
    if (label === undefined || label === this.#seen.get(task.id)?.label) return;
    const containers = await this.#listContainers(task.id, signal);
    // A container that has never started has no files of its own.
    if (containers.every(({ State }) => State === "created")) return;
    this.#seen.set(task.id, { label, targets: await this.#pledgeAll(task, pledges, signal) });
  }

  /** Pledges the volumes that do not have their kept name, and returns the targets of those of the task's images. */
  async #pledgeAll(
    task: Task,
    pledges: Map<string, Pledge>,
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    if (readKeepLabel(task) === undefined) return [];
    const mounted = await this.#listAnonymous(task, signal);
    const kept = keepVolumes(task, [...mounted.keys()]);
    const all = (kept.spec.container?.mounts ?? []).filter(isKeptMount);
    for (const mount of all) {
      const volume = mounted.get(pathKeyOf(mount.target)) ?? mount.source;
      if (volume === mount.source) continue;
      // An earlier swarmd may have taken the files of a stopped task already.
      const mayWrite =
        isWanted(task) || (await this.#listContainers(task.id, signal)).some(isActive);
      if (mayWrite || (await this.#volumes.hasData(volume, signal)))
        await this.#pledge(task, mount, volume, pledges);
    }
    return all.filter((it) => keptOriginOf(it) === "image").map(({ target }) => target);
  }

  /** Returns the names of the containers' anonymous volumes, kept or not, by target. */
  async #listAnonymous(task: Task, signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
    const mounted = new Map<string, string>();
    for (const { container, member } of await this.#listMembers(task, signal)) {
      for (const { Destination, Name = "" } of container.Mounts ?? []) {
        const isAnonymous =
          taskVolumeName.test(Name) || anonymousVolumeName.test(Name) || serviceOfKeptVolume(Name);
        // `volumes_from` shows a volume in the later containers too.
        if (isAnonymous && ![...mounted.values()].includes(Name))
          mounted.set(pathKeyOf(toTarget(member, Destination)), Name);
      }
    }
    return mounted;
  }

  async #compareImages(task: Task, signal: AbortSignal): Promise<Declarations> {
    const path = this.#locateNote(task);
    const bytes = path && (await this.#options.disk.readFileIfAny(path));
    const former = Object.values(parseObject(Buffer.from(bytes || [])) ?? []);
    return { declared: await this.#listDeclared(task, signal), former };
  }

  /** The slot's next image is compared with this one, also after its task has been removed. */
  async #noteDeclared(task: Task, signal: AbortSignal): Promise<void> {
    const { disk } = this.#options;
    const path = this.#locateNote(task);
    if (task.jobIteration !== undefined) return;
    if (path === undefined || !this.withKept(task).spec.container?.mounts.length) return;
    const declared = await this.#listDeclared(task, signal);
    if (declared.length === 0) return;
    await disk.makeDirectory(dirname(path));
    await disk.writeFile(path, JSON.stringify(declared));
  }

  #locateNote(task: Task): string | undefined {
    const { notesDirectory } = this.#options;
    const { name, slot } = findKeeper(task);
    return notesDirectory && join(notesDirectory, `${name}.${slot}.json`);
  }

  async #listDeclared(task: Task, signal: AbortSignal): Promise<readonly string[]> {
    const targets: string[] = [];
    for (const { container, member } of await this.#listMembers(task, signal)) {
      const { Config } = (await this.#options.engine.findContainer(container.Id, signal)) ?? {};
      targets.push(...Object.keys(Config?.Volumes ?? {}).map((it) => toTarget(member, it)));
    }
    return targets.map(pathKeyOf);
  }

  async #readEnv(task: Task, signal: AbortSignal): Promise<readonly string[]> {
    const main = (await this.#listMembers(task, signal)).find((it) => it.member.kind === "MAIN");
    const found = main && (await this.#options.engine.findContainer(main.container.Id, signal));
    return found?.Config?.Env ?? [];
  }

  async #listMembers(task: Task, signal: AbortSignal) {
    const containers = await this.#listContainers(task.id, signal);
    return listContainers(task.spec).flatMap((member) => {
      const name = member.kind === "MAIN" ? undefined : member.name;
      const container = containers.find(({ Labels }) => Labels?.[otherMarkers.member] === name);
      return container ? { container, member } : [];
    });
  }

  async #listContainers(taskId: string, signal: AbortSignal): Promise<readonly ListedContainer[]> {
    const label = `com.docker.swarm.task.id=${taskId}`;
    const listed = await this.#options.engine.listContainers([label], signal);
    return listed.filter((it) => taskIdOfContainer(it) === taskId);
  }

  async #pledge(
    task: Task,
    mount: Mount,
    volume: string,
    pledges: Map<string, Pledge>,
  ): Promise<void> {
    const { clock, disk, signal } = this.#options;
    const { source: name } = mount;
    const { keeper } = this.#volumes;
    // No container has the kept volume, and a prune removes the task's container as soon as that has stopped.
    if (!pledges.has(name)) await keeper?.guard(name, {});
    await keeper?.update([name, volume], []);
    await keeper?.unguard(name);
    const directory = await this.#volumes.provide(name, signal);
    if (!pledges.has(name)) {
      await this.#volumes.checkUnused(name, "any", signal);
      await this.#volumes.markers.setAside(name, directory);
      await disk.writeFile(pledgePath(directory), JSON.stringify({ taskId: task.id, volume }));
      pledges.set(name, { taskId: task.id, volume });
    }
    const text = `The files are in volume ${pledges.get(name)?.volume} until its task stops.\n`;
    await disk.writeFile(join(directory, placeholder), text);
    const user = { ...task, spec: withMounts(task.spec, [mount]) };
    await this.#volumes.markers.start(user, clock.now(), signal);
  }

  /** A task that is still wanted may start again in its container. */
  async #redeemStopped(pledges: Map<string, Pledge>): Promise<void> {
    const { signal, tasks } = this.#options;
    for (const [name, pledge] of pledges) {
      if (tasks().some((task) => task.id === pledge.taskId && isWanted(task))) continue;
      const containers = await this.#listContainers(pledge.taskId, signal);
      if (!containers.some(isActive)) await this.#redeem(name, pledge, pledges);
    }
  }

  /** Can be repeated after an interruption. */
  async #redeem(name: string, { volume }: Pledge, pledges: Map<string, Pledge>): Promise<void> {
    const { disk, engine, signal } = this.#options;
    const directory = await this.#volumes.provide(name, signal);
    const hasArrived =
      (await hasFiles(disk, directory)) &&
      !(await disk.readFileIfAny(join(directory, placeholder)));
    const isLost = !hasArrived && (await engine.findVolume(volume, signal)) === undefined;
    // Without its marker, the empty volume does not pass for the replica's data.
    if (isLost) await disk.removeFileIfAny(markerPath(directory));
    else if (!hasArrived)
      await replaceFiles(disk, directory, await this.#volumes.locate(volume, signal));
    await this.#volumes.keeper?.update([], [volume]);
    await disk.removeFileIfAny(join(directory, placeholder));
    await disk.removeFileIfAny(pledgePath(directory));
    pledges.delete(name);
    this.#volumes.reports.changed();
  }
}

/** Beside the data, where no container can write. */
function pledgePath(directory: string): string {
  return join(dirname(directory), "swarmkit-pledge.json");
}

function mounts({ spec }: Task, target: string): boolean {
  return spec.container?.mounts.some((it) => pathKeyOf(it.target) === target) === true;
}

/** Returns the volumes whose files the task starts with. */
function listNeeded({ spec }: Task): readonly string[] {
  return (spec.container?.mounts ?? []).map((it) => takenOverBy(it) ?? it.source);
}
