// Keeps Compose projects stopped while their stacks start. The node holds this state, so that neither the loss of the
// client nor a reboot can leave both the project and its stack down.
import { mkdir, readdir, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { isActive, suspensionLeaseMs } from "@swarmkit/spec/local-data-operations";
import { stackLabel } from "@swarmkit/spec/stack";
import type { ContainerInfo } from "dockerode";
import { atomicWrite, readFileIfAny } from "../../base/atomic-file.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { Semaphore } from "../../base/semaphore.ts";
import type { ProjectHost } from "../executor/port.ts";
import { type ProjectState, readProject, startProject, stopProject } from "./compose-project.ts";
import { taskLabels } from "./container-config.ts";
import type { Engine } from "./engine.ts";
import type { ImagePuller } from "./image-puller.ts";

/** The client may have died while it was removing a failed stack, whose tasks take a while to stop. */
const watchedPeriods = 8;

interface Suspension extends ProjectState {
  readonly version: 1;
  /** The stack has run without a client. It may have moved its data since, so only a request resumes the project. */
  readonly isReplaced: boolean;
}

interface Options {
  readonly directory: string;
  readonly engine: Engine;
  readonly images: ImagePuller;
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

export class SuspendedProjects implements ProjectHost {
  readonly #options: Options;
  readonly #lock = new Semaphore(1);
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

  async pull(image: string, registryAuth: string): Promise<void> {
    await this.#options.images.ensure(image, registryAuth);
  }

  async suspend(name: string): Promise<void> {
    const { engine } = this.#options;
    await this.#lock.run(async () => {
      const current = await readProject(engine, name);
      const saved = await this.#load(name);
      // A repeated request finds the project stopped, and must not record that as the state to return to.
      const state = saved && listIds(saved) === listIds(current) ? saved : current;
      await this.#save(name, { ...state, version: 1, isReplaced: false });
      await stopProject(engine, current).finally(() => void this.renew(name));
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
          log.warn("cannot start a suspended Compose project; retrying", {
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
      await this.#start(name, await this.#load(name));
    });
  }

  async remove(name: string): Promise<void> {
    const { engine, signal } = this.#options;
    await this.#lock.run(async () => {
      await rm(this.#pathOf(name), { force: true });
      const state = await readProject(engine, name);
      await stopProject(engine, state);
      for (const { id } of state.stages.flat())
        await engine.removeContainer(id, signal, { keepsVolumes: true });
    });
  }

  async #expire(name: string, periodsLeft: number): Promise<void> {
    const saved = await this.#load(name);
    if (saved === undefined || saved.isReplaced || this.#leases.has(name)) return;
    if ((await this.#listTasks(name)).length > 0)
      return await (periodsLeft > 0
        ? this.renew(name, periodsLeft - 1)
        : this.#save(name, { ...saved, isReplaced: true }));
    this.#options.log.warn("starting a Compose project whose adoption was interrupted", {
      project: name,
    });
    await this.#start(name, saved);
  }

  async #start(name: string, saved: Suspension | undefined): Promise<void> {
    if (saved !== undefined) await startProject(this.#options.engine, saved, this.#options.signal);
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

function listIds({ stages }: ProjectState): string {
  return stages
    .flat()
    .map(({ id }) => id)
    .sort()
    .join();
}
