// Observes the processes or containers of a test swarm directly, without relying on swarmd's reports.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { systemClock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import { ProcessExecutor } from "../../../packages/swarmd/src/shell/worker/process/process-executor.ts";
import { callEngine } from "../../../scripts/lib/engine/engine-api.ts";
import { ensureTestImage } from "../../../scripts/lib/images/test-image.ts";

/** A task's process or container. */
export interface Running {
  readonly taskId: string;
  /** Identifies one run: the PID or container ID together with the start time. */
  readonly instance: string;
}

/** An executor and the means to run and observe tasks on it. */
export interface Workload {
  readonly name: "process" | "docker";
  /** Flags for every swarmd. */
  readonly flags: readonly string[];
  /** Two different images that both run. */
  readonly images: readonly [string, string];
  /** Lists a swarm's running processes or containers, identified by its directory and node IDs. */
  observe(swarm: SwarmTraces): Promise<readonly Running[]>;
  /** Kills a task's process or container with SIGKILL. */
  kill(swarm: SwarmTraces, taskId: string): Promise<void>;
  /** Removes all of a swarm's processes or containers. */
  destroy(swarm: SwarmTraces): Promise<void>;
}

export interface SwarmTraces {
  readonly directory: string;
  readonly nodeIds: readonly string[];
}

/** The `service create` flags for tasks that run until they are stopped. */
export const lasting = ["--command", "sh,-c", "--args", "trap 'exit 0' TERM; sleep 100000 & wait"];

/** Runs tasks as local processes. */
export const processWorkload: Workload = {
  name: "process",
  flags: ["--executor", "process"],
  images: ["none", "other"],
  observe: async ({ directory }) => findTaskProcesses(directory),
  kill: async ({ directory }, taskId) => {
    const found = findTaskProcesses(directory).find((process) => process.taskId === taskId);
    if (found === undefined) throw new Error(`task ${taskId} does not run`);
    process.kill(found.pid, "SIGKILL");
  },
  destroy: async ({ directory }) => {
    for (const name of readdirSync(directory)) {
      const tasks = join(directory, name, "worker/processes");
      if (existsSync(tasks)) await removeTasks(tasks);
    }
  },
};

/** Runs tasks as containers on the engine at `socketPath`. */
export async function dockerWorkload(socketPath: string): Promise<Workload> {
  const images = ["swarmkit-test:latest", "swarmkit-test:2"] as const;
  for (const image of images) await ensureTestImage(socketPath, image);
  return {
    name: "docker",
    flags: ["--engine-addr", `unix://${socketPath}`],
    images,
    observe: async (swarm) => {
      const containers = await listContainers(socketPath, swarm.nodeIds);
      const running = containers.filter(({ State }) => State === "running");
      return Promise.all(running.map((container) => observeContainer(socketPath, container)));
    },
    kill: async (swarm, taskId) => {
      const containers = await listContainers(socketPath, swarm.nodeIds);
      const found = containers.find(({ Labels }) => Labels["com.docker.swarm.task.id"] === taskId);
      const path = `/containers/${found?.Id}/kill`;
      await callEngine(socketPath, { method: "POST", path });
    },
    destroy: async (swarm) => {
      for (const { Id } of await listContainers(socketPath, swarm.nodeIds)) {
        await callEngine(socketPath, { method: "DELETE", path: `/containers/${Id}?force=1&v=1` });
      }
    },
  };
}

/** A container as the engine lists it. */
export interface Container {
  readonly Id: string;
  readonly Image: string;
  readonly State: string;
  readonly Labels: Readonly<Record<string, string>>;
}

/** Lists the task containers of the given nodes, including stopped ones. */
export async function listContainers(
  socketPath: string,
  nodeIds: readonly string[],
): Promise<readonly Container[]> {
  const filters = encodeURIComponent(JSON.stringify({ label: ["com.docker.swarm.task"] }));
  const path = `/containers/json?all=1&filters=${filters}`;
  const all: Container[] = JSON.parse(await callEngine(socketPath, { method: "GET", path }));
  return all.filter(({ Labels }) => nodeIds.includes(Labels["com.docker.swarm.node.id"] ?? ""));
}

async function observeContainer(socketPath: string, { Id, Labels }: Container): Promise<Running> {
  const path = `/containers/${Id}/json`;
  const { State } = JSON.parse(await callEngine(socketPath, { method: "GET", path }));
  const taskId = Labels["com.docker.swarm.task.id"] ?? "";
  return { taskId, instance: `${Id} since ${State.StartedAt}` };
}

/** Finds each task's main process: the process group leader with the task's directory in its environment. */
function findTaskProcesses(directory: string): readonly (Running & { readonly pid: number })[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const environment = readIfThere(`/proc/${pid}/environ`).split("\0");
      const path = environment.find((entry) => entry.startsWith(`SWARMKIT_TASK=${directory}/`));
      const [, taskId] = /\/worker\/processes\/([^/]+)$/.exec(path ?? "") ?? [];
      const stat = readIfThere(`/proc/${pid}/stat`)
        .replace(/^.*\) /s, "")
        .split(" ");
      const [state, , groupId] = stat;
      if (taskId === undefined || groupId !== pid) return [];
      if (state === undefined || "ZX".includes(state)) return [];
      return [{ taskId, pid: Number(pid), instance: `${pid} since ${stat[19]}` }];
    });
}

/** Stops the tasks of a swarmd that has exited, and removes their files. */
async function removeTasks(directory: string): Promise<void> {
  const executor = new ProcessExecutor({ directory, clock: systemClock, log: silentLogger });
  const traces = await executor.list();
  await Promise.all(traces.map(({ taskId }) => executor.removeOrphan(taskId)));
  await executor.close();
}

function readIfThere(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    // The process may have exited since it was listed.
    return "";
  }
}
