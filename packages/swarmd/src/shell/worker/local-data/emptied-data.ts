// Data that had files when its last task stopped, and has none now, is missing. An application may empty its own mount,
// so only the node can tell: it keeps a note for each protected volume, directory and single file that a task has left with contents.

import { createHash } from "node:crypto";
import { dirname, join } from "node:path";
import type { Mount, Task } from "@swarmkit/proto/types";
import { isLogPath, isScratchPath } from "@swarmkit/spec/data-model";
import { hostPathOf, isDataPath, toRequestName } from "@swarmkit/spec/directories";
import { listVolumeMounts, versionOf } from "@swarmkit/spec/local-data";
import { composeLabels, listWrittenData, projectOf } from "@swarmkit/spec/local-data-operations";
import { wireTexts } from "@swarmkit/spec/text";
import { isScratch, readKeepLabel } from "../../../core/container/keep-volumes.ts";
import { isEqual } from "../../../core/lib/equal.ts";
import { admitTask } from "../../../core/local-data/markers.ts";
import { parseObject } from "../../base/json-fields.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { ExecutorError } from "../executor/port.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import type { AnonymousVolumes } from "./anonymous-volumes.ts";
import type { DirectoryGuard } from "./directory-guard.ts";
import type { LocalVolumes } from "./local-volumes.ts";
import { hasFiles } from "./marker-file.ts";

interface Note {
  /** The version of a volume's marker. Choosing the copy changes it, which accepts the volume as it is. */
  readonly version: string;
  /** A volume's directory, which is another one while its disk is not mounted, or a single file's inode. The managers know that of a host directory. */
  readonly identity: string;
  /** Whether no container could write to the data after the files were seen. */
  readonly isStopped: boolean;
}

interface Sighting extends Omit<Note, "isStopped"> {
  /** A volume's name, or a path of the host. */
  readonly name: string;
  readonly isEmpty: boolean;
  readonly notePath: string;
}

export interface EmptiedDataOptions {
  readonly engine: VolumeEngine;
  /** Has the notes about host directories, which belong to the user. If omitted, only volumes are checked. */
  readonly notesDirectory?: string | undefined;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

interface Parts {
  readonly volumes: LocalVolumes;
  readonly anonymous: AnonymousVolumes;
  readonly directories: DirectoryGuard;
}

export class EmptiedData {
  readonly #parts: Parts;
  readonly #options: EmptiedDataOptions;
  /** The note of a task's stop must precede the check of its replacement. */
  readonly #lock = new Semaphore(1);

  constructor(parts: Parts, options: EmptiedDataOptions) {
    this.#parts = parts;
    this.#options = options;
  }

  /** Throws an `ExecutorError` if the task must not start. Must precede the container, for which the engine fills an empty volume. */
  async admit(task: Task): Promise<void> {
    const mounts = listMounts(task).filter((it) => !isScratch(task, it));
    if (!isGuarded(task) || mounts.length === 0) return;
    await this.#lock.run(async () => {
      for (const mount of mounts) {
        const path = hostPathOf(mount);
        // The managers accept a directory as it is by dropping their claim.
        if (path !== "" && !this.#parts.directories.isClaimed(task, path)) continue;
        const found = await this.#look(task, mount);
        const note = found && (await this.#read(found));
        if (found === undefined || !isMissing(found, note)) continue;
        if (note?.identity === found.identity && (await this.#isLeftByCompose(found))) continue;
        const kind = path === "" ? "volume" : "bind source path";
        throw new ExecutorError("rejected", wireTexts.dataEmptied.format(kind, found.name));
      }
    });
  }

  /** Whether a Compose container has used the data since the note. An adoption takes over what that has left. */
  async #isLeftByCompose({ name, notePath }: Sighting): Promise<boolean> {
    const { engine, signal } = this.#options;
    const { mtimeMs: notedAt } = await this.#parts.volumes.disk.stat(notePath);
    for (const container of await engine.listContainers([composeLabels.project], signal)) {
      if (!projectOf(container) || ![...listWrittenData(container).values()].includes(name))
        continue;
      const { State } = (await engine.findContainer(container.Id, signal)) ?? {};
      if (Date.parse(State?.FinishedAt ?? "") > notedAt) return true;
    }
    return false;
  }

  /** Notes what the task's mounts contain. Never rejects. */
  async note(
    task: Task,
    { isStarting = false }: { readonly isStarting?: boolean } = {},
  ): Promise<void> {
    const { log, signal } = this.#options;
    const mounts = listMounts(task).filter((it) => !it.readonly);
    if (mounts.length === 0) return;
    await this.#lock.run(async () => {
      for (const mount of mounts)
        await this.#noteMount(task, mount, isStarting).catch((error: unknown) => {
          const fields = { taskId: task.id, error: messageOf(error) };
          if (!signal.aborted) log.warn("cannot note whether a task's mount has files", fields);
        });
    });
  }

  async #noteMount(task: Task, mount: Mount, isStarting: boolean): Promise<void> {
    const { volumes } = this.#parts;
    const { disk } = volumes;
    const pathNote = this.#locatePathNote(mount);
    if (isStarting && pathNote !== undefined) return await this.#noteStart(task, mount, pathNote);
    const found = await this.#look(task, mount);
    if (found === undefined) return;
    const { identity, isEmpty, name, notePath, version } = found;
    const old = await this.#read(found);
    if (old === undefined && (isEmpty || readKeepLabel(task) === undefined)) return;
    if (!isGuarded(task) || isScratch(task, mount)) return await disk.removeFileIfAny(notePath);
    const isStopped =
      !isStarting &&
      (await volumes.listWriters([toRequestName(name)], this.#options.signal)).length === 0;
    const note: Note = { version, identity, isStopped };
    if (!isEmpty && !isEqual(note, old)) {
      await disk.makeDirectory(dirname(notePath));
      await disk.writeFile(notePath, JSON.stringify(note));
    }
    // A task is removed long after its stop, when its data may be missing already.
    if (isEmpty && !isMissing(found, old && { ...old, isStopped: old.isStopped && isStopped }))
      await disk.removeFileIfAny(notePath);
  }

  /** A task can empty its single file, but cannot replace it, so another empty file means that its writes are lost. */
  async #noteStart(task: Task, mount: Mount, notePath: string): Promise<void> {
    const { directories, volumes } = this.#parts;
    const [{ disk }, path] = [volumes, hostPathOf(mount)];
    const isData = readKeepLabel(task) !== undefined && !isScratch(task, mount) && !isLog(mount);
    if (!isData || !(await directories.isLocalFile(path)))
      return await disk.removeFileIfAny(notePath);
    const note: Note = { version: "", identity: await disk.identify(path), isStopped: false };
    await disk.makeDirectory(dirname(notePath));
    await disk.writeFile(notePath, JSON.stringify(note));
  }

  /** Returns undefined if other hosts can write to the mount, or the node cannot see its files. */
  async #look(task: Task, mount: Mount): Promise<Sighting | undefined> {
    const { directories, volumes } = this.#parts;
    const [name, notePath] = [hostPathOf(mount), this.#locatePathNote(mount)];
    if (name === "") return await this.#lookAtVolume(task, mount);
    if (notePath === undefined || !directories.localPaths[name]) return undefined;
    const { disk } = volumes;
    try {
      const info = await disk.stat(name);
      const isEmpty = info.isDirectory()
        ? !(await hasFiles(disk, name))
        : info.size === 0 && !isLog(mount);
      const identity = info.isFile() ? await disk.identify(name) : "";
      return { name, notePath, isEmpty, version: "", identity };
    } catch {
      // The engine rejects a missing path, which needs another remedy than an empty one.
      return undefined;
    }
  }

  #locatePathNote(mount: Mount): string | undefined {
    const { notesDirectory } = this.#options;
    const path = hostPathOf(mount);
    if (notesDirectory === undefined || !isDataPath(path) || isScratchPath(path, true))
      return undefined;
    return join(notesDirectory, createHash("sha256").update(path).digest("hex"));
  }

  async #lookAtVolume(task: Task, { source }: Mount): Promise<Sighting | undefined> {
    const { anonymous, volumes } = this.#parts;
    const { disk, markers } = volumes;
    const mount = listVolumeMounts(task).find((it) => it.source === source);
    const found = mount && (await markers.findPlain(mount.name, this.#options.signal));
    if (mount === undefined || found === undefined) return undefined;
    if (await anonymous.isPledged(mount.name)) return undefined;
    const { directory, marker } = found;
    // The task's claim may bring a choice that the marker does not show yet.
    const admitted = admitTask(marker, task, mount, 0);
    return {
      name: mount.name,
      notePath: join(dirname(directory), "swarmkit-files.json"),
      isEmpty: !(await hasFiles(disk, directory)),
      version: versionOf(admitted.ok ? admitted.value : marker),
      identity: await disk.identify(directory).catch(() => ""),
    };
  }

  async #read({ notePath }: Sighting): Promise<Note | undefined> {
    const bytes = await this.#parts.volumes.disk.readFileIfAny(notePath);
    return parseObject(Buffer.from(bytes ?? [])) as Note | undefined;
  }
}

function isMissing(found: Sighting, note: Note | undefined): boolean {
  if (!found.isEmpty || note?.version !== found.version) return false;
  return note.isStopped || note.identity !== found.identity;
}

/** logrotate truncates a log while its task is stopped too, as during a boot. */
function isLog(mount: Mount): boolean {
  return [hostPathOf(mount), mount.target].some(isLogPath);
}

/** A job has no label that says whether it is protected, so it follows the notes of the replicas. */
function isGuarded(task: Task): boolean {
  return readKeepLabel(task) !== undefined || task.jobIteration !== undefined;
}

function listMounts({ spec }: Task): readonly Mount[] {
  return spec.container?.mounts ?? [];
}
