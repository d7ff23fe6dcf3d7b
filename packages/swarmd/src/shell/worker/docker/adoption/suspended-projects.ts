// Keeps Compose projects stopped while their stacks start. The node holds this state, so that neither the loss of the
// client nor a reboot can leave both the project and its stack down.
import { mkdir, readdir, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import {
  containerName,
  isActive,
  listWrittenData,
  type ProjectResult,
  suspensionLeaseMs,
} from "@swarmkit/spec/local-data-operations";
import { stackLabel } from "@swarmkit/spec/stack";
import type { ContainerInfo } from "dockerode";
import { atomicWrite, readFileIfAny } from "../../../base/atomic-file.ts";
import type { CancelTimer, Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { messageOf } from "../../../base/message-of.ts";
import { Semaphore } from "../../../base/semaphore.ts";
import type { ProjectHost } from "../../executor/port.ts";
import type { VolumeKeeper } from "../../executor/volume-engine.ts";
import { taskLabels } from "../container-config.ts";
import type { ImagePuller } from "../images/image-puller.ts";
import {
  listNamesToReserve,
  listProject,
  type ProjectState,
  readProject,
  setBlocked,
  startProject,
  stopProject,
} from "./compose-project.ts";
import { findOwnFiles, type Keeping, keepOwnFiles } from "./own-files.ts";
import type { ReservedNames } from "./reserved-names.ts";

/** The client may have died while it was removing a failed stack, whose tasks take a while to stop. */
const watchedPeriods = 8;

export interface Suspension extends ProjectState {
  readonly version: 1;
  /** The stack has run without a client. It may have moved its data since, so only a request resumes the project. */
  readonly isReplaced: boolean;
}

interface Options extends Keeping {
  readonly directory: string;
  readonly images: ImagePuller;
  readonly keeper: VolumeKeeper;
  readonly names: ReservedNames;
  readonly clock: Clock;
  readonly log: Logger;
}

export class SuspendedProjects implements ProjectHost {
  readonly #options: Options;
  readonly #lock = new Semaphore(1);
  readonly #stopping = new Set<string>();
  readonly #leases = new Map<string, CancelTimer>();

  private constructor(options: Options) {
    this.#options = options;
    options.signal.addEventListener("abort", () => {
      for (const cancel of this.#leases.values()) cancel();
    });
  }

  static async open(options: Options): Promise<SuspendedProjects> {
    const projects = new SuspendedProjects(options);
    const files = await readdir(options.directory).catch(() => []);
    for (const file of files)
      if (file.endsWith(".json")) await projects.renew(basename(file, ".json"));
    return projects;
  }

  async files(name: string): Promise<ProjectResult> {
    const { engine } = this.#options;
    const files = [];
    for (const container of await listProject(engine, name))
      for (const { paths: _, ...directory } of await findOwnFiles(engine, container))
        files.push(directory);
    return { files };
  }

  async pull(image: string, registryAuth: string): Promise<void> {
    await this.#options.images.ensure(image, registryAuth);
  }

  async suspend(name: string): Promise<void> {
    const { engine, names } = this.#options;
    await this.#lock.run(async () => {
      const current = await readProject(engine, name);
      const saved = await this.#load(name);
      // A repeated request finds the project stopped, and must not record that as the state to return to.
      const state = saved && listIds(saved) === listIds(current) ? saved : current;
      await this.#save(name, { ...state, version: 1, isReplaced: false });
      await this.#stop(name, current).finally(() => void this.renew(name));
      // The application is down, so the stack does not wait for the reservations.
      void names.update({});
    });
  }

  async renew(name: string, periodsLeft: number = watchedPeriods): Promise<void> {
    const { clock, log, signal } = this.#options;
    this.#leases.get(name)?.();
    if (signal.aborted) return;
    const expire = (): void => {
      this.#leases.delete(name);
      this.#lock
        .run(() => this.#expire(name, periodsLeft))
        .catch((error: unknown) => {
          log.warn("cannot start or remove a suspended Compose project; retrying", {
            project: name,
            reason: messageOf(error),
          });
          return this.renew(name);
        });
    };
    this.#leases.set(name, clock.setTimer(clock.now() + suspensionLeaseMs, expire));
  }

  async resume(name: string): Promise<void> {
    await this.#lock.run(async () => {
      if ((await this.#listTasks(name)).some(isActive))
        throw new Error(`tasks of stack ${name} are still running`);
      if ((await listProject(this.#options.engine, name)).length === 0)
        throw new Error("its containers have been removed");
      await this.#start(name, await this.#load(name));
    });
  }

  async remove(name: string): Promise<ProjectResult> {
    const { kept, warnings } = await this.#lock.run(() => this.#remove(name));
    const open = await this.#options.names.listUnreserved(name);
    if (open.length > 0)
      warnings.push(
        `cannot reserve ${open.join(", ")}, so 'docker compose up' could corrupt the stack's data; look for containers with those names, and see swarmd's log`,
      );
    return { kept, warning: warnings.join("; ") || undefined };
  }

  async release(name: string): Promise<void> {
    const { names } = this.#options;
    names.unpin(name);
    if (names.stacks.includes(name) || names.exists(name)) await names.update({ [name]: false });
  }

  async #stop(name: string, state: ProjectState): Promise<void> {
    const { engine, names } = this.#options;
    const reserved = listNamesToReserve(name, await listProject(engine, name));
    await names.pin(name, reserved);
    await stopProject(engine, state, this.#stopping);
    if (reserved.length > 0) await setBlocked(engine, name, true);
  }

  /** A container whose own files cannot be kept stays, blocked. */
  async #remove(
    name: string,
  ): Promise<Required<Pick<ProjectResult, "kept">> & { warnings: string[] }> {
    const { engine, keeper, log, names, signal } = this.#options;
    const state = await readProject(engine, name);
    await this.#save(name, { ...state, version: 1, isReplaced: true });
    await this.#stop(name, state);
    await names.update({ [name]: true });
    names.unpin(name);
    const kept = [];
    const warnings: string[] = [];
    for (const container of await listProject(engine, name)) {
      const copies = await keepOwnFiles(this.#options, name, container).catch((error: unknown) => {
        const [own, reason] = [containerName(container), messageOf(error)];
        log.warn("cannot keep the files of a Compose container", { container: own, reason });
        warnings.push(
          `container ${own} stays, because its files outside mounts could not be kept: ${reason}; save them with 'docker cp', and then remove it`,
        );
      });
      if (copies === undefined) continue;
      // No prune could remove the files while their container was running.
      if (copies.length > 0)
        await keeper.update(
          copies.map((it) => it.name),
          [],
        );
      kept.push(...copies);
      await engine.removeContainer(container.Id, signal, { keepsVolumes: true });
    }
    await rm(this.#pathOf(name), { force: true });
    return { kept, warnings };
  }

  async #expire(name: string, periodsLeft: number): Promise<void> {
    const { engine, log, names } = this.#options;
    const saved = await this.#load(name);
    if (saved === undefined || this.#leases.has(name)) return;
    const tasks = await this.#listTasks(name);
    // The user may have returned to Compose since.
    const isStopped = !(await listProject(engine, name)).some(isActive);
    if (isStopped && names.exists(name) !== false && hasTakenOver(tasks, saved)) {
      log.warn("removing the containers of a Compose project whose adoption was interrupted", {
        project: name,
      });
      await this.#remove(name);
      return;
    }
    if (tasks.length > 0) {
      if (periodsLeft === 0) await this.#save(name, { ...saved, isReplaced: true });
      return await this.renew(name, periodsLeft - 1);
    }
    if (saved.isReplaced) return names.unpin(name);
    log.warn("starting a Compose project whose adoption was interrupted", {
      project: name,
    });
    await this.#start(name, saved);
  }

  async #start(name: string, saved: Suspension | undefined): Promise<void> {
    await this.#options.names.giveBack(name);
    if (saved !== undefined)
      await startProject(this.#options.engine, saved, this.#stopping, this.#options.signal);
    await rm(this.#pathOf(name), { force: true });
  }

  #listTasks(stack: string): Promise<readonly ContainerInfo[]> {
    return this.#options.engine.listContainers([taskLabels.mark, `${stackLabel}=${stack}`]);
  }

  async #load(name: string): Promise<Suspension | undefined> {
    const bytes = await readFileIfAny(this.#pathOf(name));
    return bytes && JSON.parse(Buffer.from(bytes).toString());
  }

  async #save(name: string, suspension: Suspension): Promise<void> {
    await mkdir(this.#options.directory, { recursive: true, mode: 0o700 });
    await atomicWrite(this.#pathOf(name), JSON.stringify(suspension), 0o600);
  }

  #pathOf(name: string): string {
    return join(this.#options.directory, `${name}.json`);
  }
}

/** The stopped containers are the way back from a stack that fails, so they stay until it has replaced them. */
export function hasTakenOver(
  tasks: readonly ContainerInfo[],
  { isReplaced, stages }: Suspension,
): boolean {
  const healthy = tasks.filter((it) => isActive(it) && !/starting|unhealthy/.test(it.Status));
  // Extra replicas do not stand in for another service, and a crash loop leaves stopped containers.
  const services = Map.groupBy(tasks, ({ Labels }) => Labels[taskLabels.serviceName]);
  const stable = [...services.values()].filter((all) => all.every((it) => healthy.includes(it)));
  const isComplete = stable.length >= stages.flat().filter((it) => it.isRunning).length;
  return (isComplete || isReplaced) && healthy.some((it) => listWrittenData(it).size > 0);
}

function listIds({ stages }: ProjectState): string {
  return stages
    .flat()
    .map(({ id }) => id)
    .sort()
    .join();
}
