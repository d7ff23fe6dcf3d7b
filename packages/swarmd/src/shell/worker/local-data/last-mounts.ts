// Remembers the data of each slot's last task, which managers that are restored from a snapshot may not know. The file is
// beside the volumes, so that it outlives the task's container and the node's state directory.

import { join } from "node:path";
import type { LastMounts, Task } from "@swarmkit/proto/types";
import { listData } from "@swarmkit/spec/data-model";
import { hostPathOf } from "@swarmkit/spec/directories";
import { slotKey } from "@swarmkit/spec/local-data";
import { isAdoptedMount } from "@swarmkit/spec/local-data-operations";
import { stackLabel } from "@swarmkit/spec/stack";
import { isScratch, readKeepLabel } from "../../../core/container/keep-volumes.ts";
import { isEqual } from "../../../core/lib/equal.ts";
import { fromTimestamp } from "../../../core/lib/time.ts";
import { lastMountsMax } from "../../../core/local-data/forgotten-copies.ts";
import { parseObject } from "../../base/json-fields.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { Semaphore } from "../../base/semaphore.ts";
import type { LocalVolumes } from "./local-volumes.ts";

/** No volume's name starts with a dot, and the engine ignores files. */
const fileName = ".swarmkit-last-mounts.json";

export class LastMountsFile {
  readonly #volumes: LocalVolumes;
  readonly #log: Logger;
  readonly #lock = new Semaphore(1);
  /** By slot. Undefined until the file has been read. */
  #slots: Readonly<Record<string, LastMounts>> | undefined;

  constructor(volumes: LocalVolumes, log: Logger) {
    this.#volumes = volumes;
    this.#log = log;
  }

  async list(): Promise<readonly LastMounts[]> {
    return Object.values(await this.#load()).map((it) => ({
      ...it,
      serviceId: it.serviceId ?? "",
      subpaths: it.subpaths ?? {},
      adoptedBy: it.adoptedBy ?? "",
      departures: it.departures ?? {},
      image: it.image ?? "",
      specIndex: it.specIndex ?? 0,
    }));
  }

  /** `task` is running, and has its kept mounts. Never rejects. */
  async note(task: Task): Promise<void> {
    const { id: taskId, jobIteration, meta, serviceAnnotations, serviceId, slot } = task;
    if (readKeepLabel(task) === undefined || jobIteration !== undefined) return;
    const createdAt = meta.createdAt ? fromTimestamp(meta.createdAt) : 0;
    const service = serviceAnnotations.name;
    const image = task.spec.container?.image ?? "";
    const specIndex = task.specVersion?.index ?? 0;
    const mounts = {
      service,
      serviceId,
      slot,
      taskId,
      createdAt,
      image,
      specIndex,
      ...listMounts(task),
    };
    await this.#lock
      .run(async () => {
        // Only the managers end a departure, because restored ones may start the task before they have heard of it.
        const { departures = {} } = (await this.#load())[slotKey(service, slot)] ?? {};
        await this.#store({ ...mounts, departures });
      })
      .catch((error: unknown) =>
        this.#log.warn("cannot note a task's mounts", { taskId, error: messageOf(error) }),
      );
  }

  /** Ignores a slot that has started another task here since the report. Never rejects. */
  async noteDepartures(departed: readonly LastMounts[]): Promise<void> {
    for (const { departures, service, slot, taskId } of departed)
      await this.#lock
        .run(async () => {
          const old = (await this.#load())[slotKey(service, slot)];
          if (old?.taskId === taskId) await this.#store({ ...old, departures });
        })
        .catch((error: unknown) =>
          this.#log.warn("cannot note a task's mounts", { taskId, error: messageOf(error) }),
        );
  }

  async #store(mounts: LastMounts): Promise<void> {
    const key = slotKey(mounts.service, mounts.slot);
    const { [key]: old, ...others } = await this.#load();
    const own = Object.keys(mounts.targets).length > 0 ? mounts : undefined;
    if (isEqual(own, old)) return;
    const entries = Object.entries({ ...others, ...(own && { [key]: own }) });
    this.#slots = Object.fromEntries(entries.slice(-lastMountsMax));
    await this.#volumes.disk.writeFile(await this.#locate(), JSON.stringify(this.#slots));
  }

  async #load(): Promise<Readonly<Record<string, LastMounts>>> {
    if (this.#slots !== undefined) return this.#slots;
    const bytes = await this.#volumes.disk.readFileIfAny(await this.#locate());
    this.#slots ??= (parseObject(Buffer.from(bytes ?? [])) ?? {}) as Record<string, LastMounts>;
    return this.#slots;
  }

  async #locate(): Promise<string> {
    return join(await this.#volumes.locateRoot(), fileName);
  }
}

function listMounts(task: Task): Pick<LastMounts, "targets" | "subpaths" | "adoptedBy"> {
  const mounts = (task.spec.container?.mounts ?? []).filter((it) => !isScratch(task, it));
  const [targets, subpaths]: [Record<string, string>, Record<string, string>] = [{}, {}];
  for (const { isWritable, kind, name, source } of listData(task)) {
    const mount = mounts.find((it) => it.source === source || hostPathOf(it) === name);
    if (mount === undefined || !isWritable) continue;
    targets[name] = mount.target;
    if (kind === "volume") subpaths[name] = mount.volumeOptions?.subpath ?? "";
  }
  const adoptedBy = mounts.find(isAdoptedMount)?.volumeOptions?.labels[stackLabel] ?? "";
  return { targets, subpaths, adoptedBy };
}
