// Keeps a database that is in no mount as an old copy once its container has stopped. A file notes each finding, because
// a task's status loses it with the next error, and a stopped container shows no working directory.

import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Task } from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";
import type { ContainerInspectInfo } from "dockerode";
import type { Millis } from "../../../../core/lib/time.ts";
import { atomicWrite, readFileIfAny } from "../../../base/atomic-file.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { messageOf } from "../../../base/message-of.ts";
import { ExecutorError } from "../../executor/port.ts";
import type { KeepFiles, VolumeKeeper } from "../../executor/volume-engine.ts";
import type { Engine } from "../engine.ts";

/**
 * How long a container must have lived to leave a replica's first, second and further copies. The first has the user's
 * data, and the successors in a crash loop start empty. No copy is ever deleted to make room.
 */
const lifetimesMsMin: readonly Millis[] = [0, 10, 60, 24 * 60, 7 * 24 * 60].map(
  (it) => it * 60_000,
);
/** Each attempt may fill what is left of the disk. */
const retryMs: Millis = 5 * 60_000;

interface Finding {
  readonly containerId: string;
  readonly path: string;
  readonly service: string;
  readonly slot: number;
}

interface Options {
  readonly directory: string;
  readonly engine: Engine;
  readonly keeper: VolumeKeeper;
  readonly keepFiles: KeepFiles;
  readonly clock: Clock;
  readonly log: Logger;
}

export class DatabaseCopies {
  readonly #options: Options;
  /** By the name of a copy that has failed. Its container stays, and counts as that copy. */
  readonly #retryAt = new Map<string, Millis>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Never rejects. */
  async note(task: Task, containerId: string, path: string): Promise<void> {
    const { directory, log } = this.#options;
    const { id: taskId, serviceAnnotations, slot } = task;
    const finding: Finding = { containerId, path, service: serviceAnnotations.name, slot };
    await mkdir(directory, { recursive: true, mode: 0o700 })
      .then(() => atomicWrite(join(directory, taskId), JSON.stringify(finding), 0o600))
      .catch((error) => log.warn("cannot note a database", { taskId, reason: messageOf(error) }));
  }

  /** Never rejects. */
  async forget(taskId: string): Promise<void> {
    await rm(join(this.#options.directory, taskId)).catch(() => undefined);
  }

  /** Does nothing while the container runs. The container must stay if this throws. */
  async keep(taskId: string, signal: AbortSignal): Promise<void> {
    const { directory, engine } = this.#options;
    const bytes = await readFileIfAny(join(directory, taskId));
    if (bytes === undefined) return;
    const finding: Finding = JSON.parse(Buffer.from(bytes).toString());
    const info = await engine.findContainer(finding.containerId, signal);
    if (info?.State.Running) return;
    const prefix = `${finding.service}-database.${finding.slot}.replaced-`;
    const name = prefix + finding.containerId.slice(0, 8);
    const all = new Set([...(await engine.listVolumes(prefix, signal)), ...this.#retryAt.keys()]);
    const others = [...all].filter((it) => it.startsWith(prefix) && it !== name);
    const lifetimeMs = info ? Date.parse(info.State.FinishedAt) - Date.parse(info.Created) : 0;
    const isDue =
      all.has(name) || Math.max(lifetimeMs, 0) >= (lifetimesMsMin[others.length] ?? Infinity);
    if (info && isDue) await this.#copy(name, finding, info, signal);
    this.#retryAt.delete(name);
    await this.forget(taskId);
  }

  async #copy(
    name: string,
    { containerId, path, service, slot }: Finding,
    { Config, Name }: ContainerInspectInfo,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, engine, keeper, keepFiles, log } = this.#options;
    const problem = `container ${Name.slice(1)} stays, because its database in ${path} cannot be kept as an old copy; free some disk space, or save it with 'docker cp' and remove the container`;
    if (clock.now() < (this.#retryAt.get(name) ?? 0))
      throw new ExecutorError("unavailable", problem);
    const member = Config.Labels[otherMarkers.member];
    const copyOf = `${service}:${member ? `@${member}:` : ""}${path}`;
    // Part of a database may come from the image, but a Redis in the root directory does not own all of that.
    const changes = path === "/" ? await engine.listChanges(containerId) : undefined;
    const entries = (changes?.map(({ Path }) => Path) ?? [path]).map((it) => it.slice(1));
    const openArchive = () => engine.exportContainer(containerId, signal);
    const origin = { copyOf, reason: "database", slot };
    const files = { name, origin, entries, isRecursive: !changes, guardian: keeper, openArchive };
    // The files of an earlier attempt, or of the run before a local restart, must not mix with these.
    const discard = () => keeper.without(name, () => engine.removeVolume(name));
    try {
      await discard();
      await keepFiles(engine, files, signal);
    } catch (error) {
      await discard().catch(() => undefined);
      signal.throwIfAborted();
      this.#retryAt.set(name, clock.now() + retryMs);
      log.warn(problem, { reason: messageOf(error) });
      throw new ExecutorError("unavailable", problem);
    }
    await keeper.update([name], []);
    await keeper.unguard(name);
  }
}
