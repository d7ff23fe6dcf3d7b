// A habitual `docker compose up` would start a stack's database a second time. No API can veto that, but Compose starts
// nothing if it cannot create a container. Sleeping containers therefore occupy its names while the stack exists.
import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { backOffDelayMs } from "@swarmkit/spec";
import { type Labels, otherMarkers, serviceMarkers } from "@swarmkit/spec/labels";
import { anonymousVolumeName } from "@swarmkit/spec/local-data";
import {
  composeLabels,
  containerName,
  isActive,
  listWrittenData,
} from "@swarmkit/spec/local-data-operations";
import { stackLabel } from "@swarmkit/spec/stack";
import type { ContainerInfo } from "dockerode";
import { atomicWrite, readFileIfAny } from "../../../base/atomic-file.ts";
import { messageOf } from "../../../base/message-of.ts";
import { pause } from "../../../base/pause.ts";
import { Semaphore } from "../../../base/semaphore.ts";
import type { NameKeeper } from "../../executor/volume-engine.ts";
import { taskLabels } from "../container-config.ts";
import { statusCodeOf } from "../engine-error.ts";
import { ensureImage, type KeeperOptions, toKeeperConfig } from "../local-data/keeper-container.ts";
import { setBlocked, vacateNames } from "./compose-project.ts";

/** `docker ps` shows this beside the name. */
const image = "swarmkit-name-reserved-by-stack";
/** A user frees a name by adding this to it. Docker's own advice, to remove or rename the container, must not suffice. */
const releasedSuffix = ".released";
/** The engine's rule. Compose cannot create a container under any other name either. */
const validName = /^[a-zA-Z0-9][\w.-]+$/;
/** One pass covers a burst of events. A failed start causes events too, so failures delay the next pass. */
const passDelays = { firstMs: 250, maxMs: 30_000 };

/** Returns the name that Compose would give a stack's container, if it could create one. */
export function findComposeName(labels: Labels): string | undefined {
  const { [stackLabel]: stack = "", [taskLabels.serviceName]: service = "" } = labels;
  const key = labels[otherMarkers.member] ?? service.slice(stack.length + 1);
  // Each hook, cron run and restore is a service with a new name, which no Compose file has.
  const derived = serviceMarkers.runOf in labels ? "" : `${stack}-${key}-1`;
  const name = labels[otherMarkers.composeName] ?? derived;
  return validName.test(name) ? name : undefined;
}

export class ReservedNames implements NameKeeper {
  onChange: (() => void) | undefined;
  /** Nothing is reserved until the node has registered, or after it has left. */
  #nodeId: string | undefined;
  readonly #options: KeeperOptions;
  readonly #lock = new Semaphore(1);
  /** The stack of each name. Outlives the stack, which can be deployed again on the same data. */
  #names = new Map<string, string>();
  #exists = new Map<string, boolean>();
  readonly #pinned = new Set<string>();
  readonly #unblocked = new Set<string>();
  #examinedIds = new Set<string>();
  #path: string | undefined;
  #isScheduled = false;
  #failures = 0;

  constructor(options: KeeperOptions) {
    this.#options = options;
  }

  async open(path: string): Promise<void> {
    const bytes = await readFileIfAny(path);
    if (bytes) this.#names = new Map(JSON.parse(Buffer.from(bytes).toString()).names);
    this.#path = path;
  }

  configure(nodeId: string): void {
    if (this.#nodeId === undefined) void this.changed();
    this.#nodeId = nodeId;
  }

  get stacks(): readonly string[] {
    return [...new Set(this.#names.values())];
  }

  update(exists: Readonly<Record<string, boolean>>): Promise<void> {
    this.#exists = new Map([...this.#exists, ...Object.entries(exists)]);
    return this.#exclusively(() => this.#reconcile());
  }

  /** Undefined until a manager has answered. */
  exists(stack: string): boolean | undefined {
    return this.#exists.get(stack);
  }

  /** Reserves the names even if the stack does not exist, as at the start of an adoption. */
  async pin(stack: string, names: readonly string[]): Promise<void> {
    this.#pinned.add(stack);
    await this.#exclusively(() => this.#record(stack, names));
    await this.update({});
  }

  unpin(stack: string): void {
    this.#pinned.delete(stack);
  }

  /** Lets the project start again. Needs no manager, and throws if it fails. */
  giveBack(stack: string): Promise<void> {
    return this.#lock.run(() => {
      this.unpin(stack);
      this.#exists.delete(stack);
      return this.#unblock(stack);
    });
  }

  /** Reserves a task's name before its container starts. An adoption has blocked Compose already, and must not wait. */
  async reserveFor(containerId: string, stack: string): Promise<void> {
    if (this.#pinned.has(stack)) return;
    await this.#exclusively(async () => {
      if (this.#examinedIds.has(containerId) && !this.stacks.includes(stack)) return;
      this.#exists.set(stack, true);
      await this.#reconcile(containerId);
      const open = this.stacks.includes(stack) ? await this.listUnreserved(stack) : [];
      if (open.length === 0) return;
      // Only a starting task may block a container. Any other pass could overtake the return to Compose.
      await vacateNames(this.#options.engine, stack, open);
      await this.#reconcile();
    });
  }

  async listUnreserved(stack: string): Promise<readonly string[]> {
    const reserved = (await this.#listReservations()).filter(isActive).map(containerName);
    const names = [...this.#names.keys()];
    return names.filter((it) => this.#names.get(it) === stack && !reserved.includes(it));
  }

  /** Called when a task or a reservation may have started or stopped. */
  async changed(): Promise<void> {
    if (this.#isScheduled || this.#path === undefined) return;
    this.#isScheduled = true;
    await pause(
      this.#options.clock,
      backOffDelayMs(passDelays, this.#failures),
      this.#options.signal,
    );
    await this.#exclusively(() => {
      this.#isScheduled = false;
      return this.#reconcile();
    });
    if (this.#names.size > 0) this.onChange?.();
  }

  remove(): Promise<void> {
    this.#nodeId = undefined;
    return this.#exclusively(async () => {
      await this.#release(await this.#listReservations());
      for (const stack of this.stacks) await this.#unblock(stack);
    });
  }

  async #exclusively(work: () => Promise<void>): Promise<void> {
    const { log, signal } = this.#options;
    await this.#lock.run(work).catch((error: unknown) => {
      this.#failures += 1;
      if (!signal.aborted && this.#names.size > 0)
        log.warn("cannot update the names that block 'docker compose up'", {
          error: messageOf(error),
        });
    });
  }

  async #reconcile(startingId?: string): Promise<void> {
    const { engine, signal } = this.#options;
    const nodeId = this.#nodeId;
    if (nodeId === undefined || this.#path === undefined) return;
    const tasks = await engine.listContainers([taskLabels.mark, stackLabel], signal);
    // A container that is still being prepared may lack some of its networks.
    const complete = tasks.filter(({ Id, State }) => State !== "created" || Id === startingId);
    for (const task of complete) if (!this.#examinedIds.has(task.Id)) await this.#examine(task);
    this.#examinedIds = new Set(complete.map(({ Id }) => Id));
    // The tasks of a removed stack write until they have stopped.
    const active = new Set(tasks.filter(isActive).map(({ Labels }) => Labels[stackLabel]));
    const reservations = await this.#listReservations();
    for (const reservation of reservations) {
      const name = containerName(reservation);
      if (name.endsWith(releasedSuffix)) {
        this.#names.delete(name.slice(0, -releasedSuffix.length));
        await this.#save();
        await this.#release([reservation]);
      } else {
        // The state directory may be newer than the containers.
        await this.#record(reservation.Labels[otherMarkers.reservedBy] ?? "", [name]);
      }
    }
    const isNeeded = (stack: string): boolean | undefined =>
      active.has(stack) || this.#pinned.has(stack) || this.#exists.get(stack);
    const errors: unknown[] = [];
    for (const stack of this.#exists.keys())
      if (isNeeded(stack) === false && !this.#unblocked.has(stack))
        await this.#unblock(stack).catch((error: unknown) => errors.push(error));
    for (const [name, stack] of this.#names) {
      const reservation = reservations.find((it) => containerName(it) === name);
      if (!isNeeded(stack) || (reservation && isActive(reservation))) continue;
      try {
        const id = reservation?.Id ?? (await this.#create(name, stack, nodeId));
        if (id !== undefined) await engine.startContainer(id, signal);
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
    this.#failures = 0;
  }

  /** After `docker compose down`, the labels of a volume show that a stack continues a project. Without a closed network, any stack may do so. */
  async #examine(task: ContainerInfo): Promise<void> {
    const { engine, signal } = this.#options;
    const { [stackLabel]: stack = "" } = task.Labels;
    const name = findComposeName(task.Labels);
    if (name === undefined) return;
    const hasNetwork = await this.#hasClosedNetwork(task, stack);
    for (const source of listWrittenData(task).values()) {
      const isAtRisk = hasNetwork
        ? !source.startsWith("/") &&
          (await engine.findVolume(source, signal))?.Labels?.[composeLabels.project] === stack
        : !anonymousVolumeName.test(source);
      if (isAtRisk || this.stacks.includes(stack)) await this.#record(stack, [name]);
    }
  }

  /** Compose uses the stack's network as its own, but its containers start only on an attachable one. */
  async #hasClosedNetwork({ NetworkSettings }: ContainerInfo, stack: string): Promise<boolean> {
    // A hyphen may stand for a dot, and then the names differ.
    const own = Object.keys(NetworkSettings.Networks).filter(
      (it) => it.startsWith(`${stack}_`) && !it.includes("-", stack.length),
    );
    for (const name of own) {
      const pools = (await this.#options.engine.findNetwork(name))?.IPAM?.Config ?? [];
      // The engine has an address range of its own only on an attachable network.
      if (!pools.some(({ IPRange }) => IPRange)) return true;
    }
    return false;
  }

  async #record(stack: string, names: readonly string[]): Promise<void> {
    this.#unblocked.delete(stack);
    if (names.every((it) => this.#names.get(it) === stack)) return;
    for (const name of names) this.#names.set(name, stack);
    await this.#save();
  }

  async #save(): Promise<void> {
    if (this.#path === undefined) return;
    await mkdir(dirname(this.#path), { recursive: true, mode: 0o700 });
    await atomicWrite(this.#path, JSON.stringify({ version: 1, names: [...this.#names] }), 0o600);
  }

  /** Returns undefined if another container has the name. */
  async #create(name: string, stack: string, nodeId: string): Promise<string | undefined> {
    const { engine, signal } = this.#options;
    await ensureImage(engine, image, signal);
    const config = toKeeperConfig(name, [], nodeId);
    const Labels = {
      ...config.Labels,
      [otherMarkers.reservedBy]: stack,
      "org.opencontainers.image.description": `Keeps 'docker compose up' from corrupting the data of stack ${stack}. Use 'swarmctl stack deploy', or first run 'swarmctl stack rm ${stack}'.`,
    };
    return await engine
      .createContainer({ ...config, Image: image, Labels })
      .catch((error: unknown) => {
        if (statusCodeOf(error) !== 409) throw error;
        return undefined;
      });
  }

  async #unblock(stack: string): Promise<void> {
    const reservations = await this.#listReservations();
    const own = reservations.filter(({ Labels }) => Labels[otherMarkers.reservedBy] === stack);
    if (own.length > 0) await this.#release(own);
    await setBlocked(this.#options.engine, stack, false);
    this.#unblocked.add(stack);
  }

  async #release(reservations: readonly ContainerInfo[]): Promise<void> {
    const { engine, signal } = this.#options;
    for (const { Id } of reservations) await engine.removeContainer(Id, signal);
    await engine.removeImage(image);
  }

  #listReservations(): Promise<readonly ContainerInfo[]> {
    const { engine, signal } = this.#options;
    return engine.listContainers([otherMarkers.volumeKeeper, otherMarkers.reservedBy], signal);
  }
}
