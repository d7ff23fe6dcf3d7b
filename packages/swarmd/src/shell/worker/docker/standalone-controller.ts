// Controls the task that connects a container of the Docker API to a swarm network. The engine runs the container. This
// controller keeps the network available, publishes the container's DNS names, and completes when it is removed.
import type { Task } from "@swarmkit/proto/types";
import { attachedContainerId } from "@swarmkit/spec/container-attachment";
import type { ContainerInspectInfo } from "dockerode";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Logger } from "../../base/log.ts";
import type { Controller, TaskExit } from "../executor/port.ts";
import type { OverlayNetworks } from "../network/overlay-networks.ts";
import type { Engine } from "./engine.ts";
import type { EngineEvents } from "./engine-events.ts";
import { dnsNamesOf } from "./networks/container-names.ts";
import type { LocalNetworks } from "./networks/local-networks.ts";
import { attachedNetworks } from "./networks/networks.ts";

export interface StandaloneControllerOptions {
  readonly engine: Pick<
    Engine,
    "disconnectNetwork" | "findContainer" | "listContainers" | "startContainer"
  >;
  /** Watches containers by ID. */
  readonly events: Pick<EngineEvents, "watch">;
  readonly networks: Pick<LocalNetworks, "endpoints" | "hold" | "release">;
  readonly overlays: Pick<OverlayNetworks, "attached" | "reserve"> | undefined;
  readonly log: Logger;
}

/** Matches the engine's errors for a missing network driver, and for a failed call to it. */
const networkFailure = /swarmkit|NetworkDriver|endpoint \S+ on network/;

export class StandaloneController implements Controller {
  readonly #task: Task;
  readonly #options: StandaloneControllerOptions;
  readonly #containerId: string;
  readonly #networkName: string;
  readonly #holds: readonly (() => void)[];
  /** Undefined until the first report, because the manager may still have names from before swarmd restarted. */
  #reportedNames: readonly string[] | undefined;
  /** True if swarmd restarted while the container existed, until this controller has tried to restart it. */
  #isResumed: boolean;

  constructor(task: Task, options: StandaloneControllerOptions) {
    this.#task = task;
    this.#options = options;
    this.#containerId = attachedContainerId(task);
    this.#networkName = attachedNetworks(task)[0]?.name ?? "";
    this.#isResumed = task.status.state === "RUNNING";
    if (!this.#isResumed) this.#reportedNames = [];
    const reservation = options.overlays?.reserve(task);
    this.#holds = [options.networks.hold(task), ...(reservation ? [reservation] : [])];
  }

  /** Only the names change, and they come from this controller. */
  async update(): Promise<void> {}

  async prepare(signal: AbortSignal): Promise<void> {
    await this.#options.networks.endpoints(this.#task, signal);
  }

  async start(): Promise<void> {}

  async wait(signal: AbortSignal): Promise<TaskExit> {
    const { engine, events, log } = this.#options;
    const watch = events.watch(this.#containerId);
    try {
      for (;;) {
        try {
          const info = await engine.findContainer(this.#containerId, signal);
          if (info === undefined) return { exitCode: 0 };
          if (this.#isResumed) await this.#finishRestart(info, signal);
          await this.#reportNames(info);
        } catch (error) {
          signal.throwIfAborted();
          const fields = { container: this.#containerId, error: String(error) };
          log.debug("cannot update an attached container; retrying", fields);
          watch.hintLater();
        }
        await watch.next(signal);
      }
    } finally {
      watch.close();
    }
  }

  /** A running container must leave the network, because its address is about to be released. */
  async shutdown(signal: AbortSignal): Promise<void> {
    const { engine } = this.#options;
    const info = await engine.findContainer(this.#containerId, signal);
    const endpoint = info?.State.Running && info.NetworkSettings.Networks[this.#networkName];
    if (!endpoint) return;
    const own = this.#task.networks[0]?.addresses.map((address) => address.split("/")[0]) ?? [];
    if (!own.includes(endpoint.IPAddress) && !own.includes(endpoint.GlobalIPv6Address)) return;
    await engine.disconnectNetwork(endpoint.NetworkID, this.#containerId, signal);
  }

  async terminate(signal: AbortSignal): Promise<void> {
    await this.shutdown(signal);
  }

  async remove(signal: AbortSignal): Promise<void> {
    await this.shutdown(signal);
    this.close();
    await this.#options.networks.release(this.#task, signal);
  }

  async containerStatus(): Promise<undefined> {}

  async portStatus(): Promise<undefined> {}

  close(): void {
    for (const release of this.#holds) release();
  }

  /**
   * While swarmd is down, as after a reboot, the engine cannot apply a restart policy and does not try again. Its attempt
   * may also fail only after swarmd is back, because it waits for the network driver.
   */
  async #finishRestart(info: ContainerInspectInfo, signal: AbortSignal): Promise<void> {
    const { engine, log, networks } = this.#options;
    if (!hasFailedRestart(info) || !networkFailure.test(info.State.Error)) return;
    await networks.endpoints(this.#task, signal);
    this.#isResumed = false;
    try {
      await engine.startContainer(info.Id, signal);
      await this.#restartSidecars(info, signal);
    } catch (error) {
      signal.throwIfAborted();
      const fields = { container: info.Name, error: String(error) };
      log.info("cannot restart a container; another of its networks may not be ready", fields);
    }
  }

  /** Containers that share this one's network namespace could not restart without it. */
  async #restartSidecars({ Id, Name }: ContainerInspectInfo, signal: AbortSignal): Promise<void> {
    const { engine } = this.#options;
    for (const listed of await engine.listContainers([], signal)) {
      const [, parent] = /^container:(.+)$/.exec(listed.HostConfig.NetworkMode) ?? [];
      if (parent === undefined || !(Id.startsWith(parent) || Name === `/${parent}`)) continue;
      const info = await engine.findContainer(listed.Id, signal);
      if (info !== undefined && hasFailedRestart(info))
        await engine.startContainer(info.Id, signal);
    }
  }

  async #reportNames(info: ContainerInspectInfo): Promise<void> {
    const { Restarting, Running } = info.State;
    const endpoint = info.NetworkSettings.Networks[this.#networkName];
    const names = Running && !Restarting && endpoint ? dnsNamesOf(info, endpoint.Aliases) : [];
    if (isEqual(names, this.#reportedNames)) return;
    // If the response is lost, the manager may have either list.
    this.#reportedNames = undefined;
    await this.#options.overlays?.attached.reportNames({ taskId: this.#task.id, names });
    this.#reportedNames = names;
  }
}

function hasFailedRestart({ HostConfig, State }: ContainerInspectInfo): boolean {
  const hasPolicy = !["", "no"].includes(HostConfig.RestartPolicy?.Name ?? "");
  return hasPolicy && State.Status === "exited" && State.Error !== "";
}
