// Several nodes can share one engine: the nodes of a quickstart, a node that rejoined under a new ID, or swarmd next to
// a dockerd in swarm mode. Container labels identify the owning node.
import { removeFiles } from "../executor/memory-files.ts";
import type { ForeignTrace, SharedHost } from "../executor/port.ts";
import { taskLabels } from "./container-config.ts";
import { isRunning } from "./container-state.ts";
import type { Engine } from "./engine.ts";
import { removeHostsFile } from "./hosts-file.ts";
import { removeVolumes } from "./task-volumes.ts";

/** The `docker` command's default socket. */
const socketPathDefault = "/var/run/docker.sock";

export class SharedEngine implements SharedHost {
  readonly #engine: Engine;
  readonly #ownNodeId: () => string | undefined;

  constructor(engine: Engine, ownNodeId: () => string | undefined) {
    this.#engine = engine;
    this.#ownNodeId = ownNodeId;
  }

  /** Lists the tasks of other nodes, except those of the engine's own swarm mode. */
  async list(): Promise<readonly ForeignTrace[]> {
    const own = this.#ownNodeId();
    if (own === undefined) return [];
    const traces = (await this.#engine.listContainers([taskLabels.mark])).map(
      ({ Labels, State }) => ({
        taskId: Labels[taskLabels.taskId] ?? "",
        nodeId: Labels[taskLabels.nodeId] ?? "",
        isRunning: isRunning(State),
      }),
    );
    const others = traces.filter(({ nodeId, taskId }) => ![own, ""].includes(nodeId) && taskId);
    if (others.length === 0) return [];
    const { Swarm } = await this.#engine.info();
    return others.filter(({ nodeId }) => nodeId !== Swarm?.NodeID);
  }

  async remove({ nodeId, taskId }: ForeignTrace): Promise<void> {
    const labels = [`${taskLabels.taskId}=${taskId}`, `${taskLabels.nodeId}=${nodeId}`];
    for (const { Id } of await this.#engine.listContainers(labels)) {
      // The engine uses the grace period that the container was created with.
      await this.#engine.stopContainer(Id, undefined);
      await this.#engine.removeContainer(Id);
    }
    const owner = { id: taskId, nodeId };
    await removeVolumes(this.#engine, owner);
    removeFiles(owner);
    removeHostsFile(owner);
  }

  stopCommand(nodeId: string): string {
    const { socketPath } = this.#engine;
    const docker =
      socketPath === socketPathDefault ? "docker" : `docker --host unix://${socketPath}`;
    const filter = `--filter label=${taskLabels.nodeId}=${nodeId}`;
    return `${docker} stop $(${docker} ps --quiet ${filter})`;
  }
}
