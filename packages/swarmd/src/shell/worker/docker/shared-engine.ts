// Several nodes can share one engine: the nodes of a quickstart, a node that rejoined under a new ID, or swarmd next to
// a dockerd in swarm mode. Container labels identify the owning node.

import { type Revision, RevisionCache } from "../../base/revision-cache.ts";
import { removeFiles } from "../executor/memory-files.ts";
import type { ForeignTrace, SharedHost } from "../executor/port.ts";
import { taskLabels } from "./container-config.ts";
import { isRunning } from "./container-state.ts";
import type { Engine } from "./engine.ts";
import { removeVolumes } from "./local-data/task-volumes.ts";
import { removeHostsFile } from "./networks/hosts-file.ts";
import { findLanEndpoints } from "./networks/lan-endpoints.ts";

/** The `docker` command's default socket. */
const socketPathDefault = "/var/run/docker.sock";

export class SharedEngine implements SharedHost {
  readonly #engine: Engine;
  readonly #ownNodeId: () => string | undefined;
  readonly #revision: () => Revision;
  readonly #traces = new RevisionCache<readonly ForeignTrace[]>();

  constructor(
    engine: Engine,
    ownNodeId: () => string | undefined,
    revision: () => Revision = () => undefined,
  ) {
    this.#revision = revision;
    this.#engine = engine;
    this.#ownNodeId = ownNodeId;
  }

  /** Lists the tasks of other nodes, except those of the engine's own swarm mode. */
  async list(): Promise<readonly ForeignTrace[]> {
    const own = this.#ownNodeId();
    if (own === undefined) return [];
    const traces = await this.#traces.get(this.#revision(), () => this.#listAll());
    const others = traces.filter(({ nodeId, taskId }) => ![own, ""].includes(nodeId) && taskId);
    if (others.length === 0) return [];
    const { Swarm } = await this.#engine.info();
    // A task with sidecars has several containers, and concurrent removals of one task would conflict.
    const byTask = new Map<string, ForeignTrace>();
    for (const trace of others)
      if (!byTask.get(trace.taskId)?.isRunning) byTask.set(trace.taskId, trace);
    return [...byTask.values()].filter(({ nodeId }) => nodeId !== Swarm?.NodeID);
  }

  async #listAll(): Promise<readonly ForeignTrace[]> {
    const containers = await this.#engine.listContainers([]);
    const traces = containers
      .filter(({ Labels }) => taskLabels.mark in Labels)
      .map(({ Labels, State }) => ({
        taskId: Labels[taskLabels.taskId] ?? "",
        nodeId: Labels[taskLabels.nodeId] ?? "",
        isRunning: isRunning(State),
      }));
    // An attachment does not count as running, because `stopCommand` does not apply to it.
    for (const { nodeId, taskId } of await findLanEndpoints(this.#engine, containers))
      traces.push({ nodeId, taskId, isRunning: false });
    return traces;
  }

  async remove({ nodeId, taskId }: ForeignTrace): Promise<void> {
    const labels = [`${taskLabels.taskId}=${taskId}`, `${taskLabels.nodeId}=${nodeId}`];
    const containers = await this.#engine.listContainers(labels);
    if (containers.length === 0) await this.#disconnect(taskId);
    for (const { Id } of containers) {
      // The engine uses the grace period that the container was created with.
      await this.#engine.stopContainer(Id, undefined);
      await this.#engine.removeContainer(Id);
    }
    const owner = { id: taskId, nodeId };
    await removeVolumes(this.#engine, owner);
    removeFiles(owner);
    removeHostsFile(owner);
  }

  /** A standalone container belongs to the user, so it loses only its address. */
  async #disconnect(taskId: string): Promise<void> {
    for (const it of await findLanEndpoints(this.#engine, await this.#engine.listContainers([]))) {
      if (it.taskId === taskId) await this.#engine.disconnectNetwork(it.networkId, it.containerId);
    }
  }

  stopCommand(nodeId: string): string {
    const { socketPath } = this.#engine;
    const docker =
      socketPath === socketPathDefault ? "docker" : `docker --host unix://${socketPath}`;
    const filter = `--filter label=${taskLabels.nodeId}=${nodeId}`;
    return `${docker} stop $(${docker} ps --quiet ${filter})`;
  }
}
