// A complete test swarm of the built programs, with common queries and wait helpers.
import { rmSync } from "node:fs";
import type { Node, Service, Task, TaskState } from "../../../packages/proto/gen/types.ts";
import { describeError, type RunResult, waitUntil } from "../../../scripts/lib/base/run.ts";
import {
  type LocalNode,
  LocalSwarm,
  type NodePlace,
  testHeartbeatSeconds,
} from "../../../scripts/lib/swarm/local-swarm.ts";
import type { SwarmState } from "../../../scripts/lib/swarm/swarm-api.ts";
import { makeTestDir, type TestDir } from "../../../scripts/lib/swarm/swarmd-run.ts";
import { lasting, type Running, type SwarmTraces, type Workload } from "./workload.ts";

const waitTimeoutMs = 30_000;

/** The states of a task that is running or about to run. */
const liveStates: readonly TaskState[] = [
  ...(["NEW", "PENDING", "ASSIGNED", "ACCEPTED", "PREPARING", "READY", "STARTING"] as const),
  "RUNNING",
];

export interface TestSwarmOptions {
  readonly workers: number;
  /** Defaults to one. */
  readonly managers?: number;
  /** Only for tests that wait for a node to be DOWN, or for a node to notice a silent manager. */
  readonly heartbeatSeconds?: number | undefined;
  /** Chooses where each node runs. The default is the loopback interface. */
  readonly place?: (name: string) => Promise<NodePlace>;
}

export class TestSwarm {
  readonly local: LocalSwarm;
  readonly workload: Workload;
  readonly #dir: TestDir;
  /** Includes removed nodes, so that their orphaned containers and files are found. */
  readonly #nodeIds = new Set<string>();
  #isKept = false;

  private constructor(workload: Workload, options: TestSwarmOptions) {
    const { place, heartbeatSeconds = testHeartbeatSeconds } = options;
    this.workload = workload;
    this.#dir = makeTestDir();
    const { flags } = workload;
    const where = place === undefined ? {} : { place };
    this.local = new LocalSwarm({
      directory: this.#dir.path,
      flags,
      heartbeatSeconds,
      ...where,
    });
  }

  /** Starts one manager and the workers, and waits until all are READY. */
  static start(workload: Workload, workers: number): Promise<TestSwarm> {
    return TestSwarm.startMany(workload, { workers });
  }

  /** Starts managers and workers, and waits until all are READY. Cleans up on failure. */
  static async startMany(workload: Workload, options: TestSwarmOptions): Promise<TestSwarm> {
    const swarm = new TestSwarm(workload, options);
    const { managers = 1, workers } = options;
    try {
      for (let number = 1; number <= managers; number += 1) await swarm.local.startManager();
      for (let number = 1; number <= workers; number += 1) {
        await swarm.local.startWorker(`worker-${number}`);
      }
      await swarm.untilNodesReady();
      return swarm;
    } catch (error) {
      await swarm.destroy();
      throw error;
    }
  }

  get directory(): string {
    return this.#dir.path;
  }

  ctl(...words: readonly string[]): Promise<RunResult> {
    return this.local.ctl(...words);
  }

  /** Creates a service with long-running tasks and returns its ID. */
  async create(name: string, replicas: number, ...more: readonly string[]): Promise<string> {
    const output = await this.local.mustCtl(...this.createWords(name, replicas), ...more);
    return output.trim();
  }

  createWords(name: string, replicas: number): readonly string[] {
    const [image] = this.workload.images;
    const flags = ["--name", name, "--replicas", String(replicas), "--image", image];
    return ["service", "create", "--detach", ...flags, ...lasting];
  }

  async nodes(): Promise<readonly Node[]> {
    return (await this.#read()).nodes;
  }

  async services(): Promise<readonly Service[]> {
    return (await this.#read()).services;
  }

  /** Lists all tasks, or those of one service, including stopped tasks. */
  async tasks(serviceId?: string): Promise<readonly Task[]> {
    const { tasks } = await this.#read();
    return tasks.filter((task) => serviceId === undefined || task.serviceId === serviceId);
  }

  async #read(): Promise<SwarmState> {
    return this.#noteNodes(await this.local.api.read());
  }

  #noteNodes(state: SwarmState): SwarmState {
    for (const { id } of state.nodes) this.#nodeIds.add(id);
    return state;
  }

  /** Lists the swarm's running processes or containers without querying swarmd. */
  observe(): Promise<readonly Running[]> {
    return this.workload.observe(this.traces);
  }

  /** Polls for something outside the store, such as a process or a file. Errors include the swarm's tasks and logs. */
  until<Value>(
    what: string,
    check: () => Promise<Value | undefined>,
    timeoutMs: number = waitTimeoutMs,
  ): Promise<Value> {
    return this.#explain(waitUntil(check, { what, timeoutMs }));
  }

  /** Watches the store until `check` returns a value. Errors include the swarm's tasks and logs. */
  untilState<Value>(
    what: string,
    check: (state: SwarmState) => Value | undefined,
    timeoutMs: number = waitTimeoutMs,
  ): Promise<Value> {
    const { api } = this.local;
    return this.#explain(api.until(what, (state) => check(this.#noteNodes(state)), timeoutMs));
  }

  async #explain<Value>(waiting: Promise<Value>): Promise<Value> {
    try {
      return await waiting;
    } catch (error) {
      throw new Error(`${describeError(error)}\n${await this.describe()}`, { cause: error });
    }
  }

  /** Waits until every node is READY and returns the nodes by name. */
  untilNodesReady(): Promise<ReadonlyMap<string, Node>> {
    return this.untilState("every node to be READY", ({ nodes }) => {
      const isReady = nodes.every(({ status }) => status.state === "READY");
      if (nodes.length < this.local.nodes.length || !isReady) return undefined;
      return new Map(nodes.map((node) => [node.description?.hostname ?? "", node]));
    });
  }

  /**
   * Waits until a service has exactly `count` live tasks, all RUNNING, and exactly those have a running process or
   * container. Returns the tasks sorted by slot.
   */
  async untilRunning(
    serviceId: string,
    count: number,
    isWanted: (task: Task) => boolean = () => true,
  ): Promise<readonly Task[]> {
    const what = `exactly ${count} tasks to run`;
    const findRunning = (state: SwarmState) => {
      const tasks = state.tasks.filter((task) => task.serviceId === serviceId);
      const live = tasks.filter(({ status }) => liveStates.includes(status.state));
      const running = live.filter((task) => isRunning(task) && isWanted(task));
      return live.length === count && running.length === count ? { tasks, running } : undefined;
    };
    // The store can lag behind the processes, so it is watched again whenever they disagree.
    const check = async (): Promise<readonly Task[] | undefined> => {
      const { tasks, running } = await this.local.api.until(
        what,
        (state) => findRunning(this.#noteNodes(state)),
        waitTimeoutMs,
      );
      const ids = new Set(tasks.map(({ id }) => id));
      const seen = (await this.observe()).map(({ taskId }) => taskId).filter((id) => ids.has(id));
      const expected = running.map(({ id }) => id);
      if (!isSameList(seen, expected)) return undefined;
      return running.sort((left, right) => left.slot - right.slot);
    };
    return await this.until(what, check);
  }

  /** Waits until no tasks, processes or containers remain. */
  async untilEmpty(): Promise<void> {
    await this.untilState(
      "every task to be deleted",
      ({ tasks }) => tasks.length === 0 || undefined,
    );
    await this.until(
      "every task to exit",
      async () => (await this.observe()).length === 0 || undefined,
    );
  }

  /** Resets the swarm: removes all services and tasks, and sets every node to ACTIVE. */
  async clear(): Promise<void> {
    for (const { id } of await this.services()) await this.local.mustCtl("service", "remove", id);
    for (const { id, spec } of await this.nodes()) {
      if (spec.availability !== "ACTIVE") await this.local.mustCtl("node", "activate", id);
    }
    await this.untilEmpty();
  }

  /** Kills a node's process with SIGKILL. */
  kill(node: LocalNode): Promise<void> {
    return node.stop("SIGKILL");
  }

  /** Collects diagnostics for a failed test. */
  async describe(): Promise<string> {
    const tables = await Promise.all(
      ["node", "service", "task"].map(async (noun) => {
        const all = noun === "task" ? ["--all"] : [];
        const { stdout, stderr } = await this.ctl(noun, "ls", ...all);
        return `$ swarmctl ${noun} ls\n${stdout}${stderr}`;
      }),
    );
    const tasks = await this.tasks().catch(() => []);
    const errors = tasks
      .filter(({ status }) => status.err !== "")
      .map(({ id, status }) => `${id}: ${status.err}`);
    const logs = this.local.nodes.map((node) => `${node.name}'s log:\n${node.tail()}`);
    const running = (await this.observe()).map(
      ({ taskId, instance }) => `${taskId} is ${instance}`,
    );
    return [...tables, ...errors, "What runs:", ...running, ...logs].join("\n");
  }

  /** Keeps the directory when the swarm is destroyed, for debugging a failed test. */
  keepDir(): void {
    this.#isKept = true;
  }

  /** Stops the swarm and all its tasks, whatever state they are in. */
  async destroy(): Promise<void> {
    try {
      await this.local.stopAll();
      await this.workload.destroy(this.traces);
      // Remove the in-memory files of tasks that no swarmd cleaned up.
      for (const nodeId of this.traces.nodeIds) {
        rmSync(`/dev/shm/swarmkit-${nodeId}`, { recursive: true, force: true });
      }
    } finally {
      if (this.#isKept) process.stderr.write(`The logs are in ${this.#dir.path}\n`);
      else this.#dir.remove();
    }
  }

  /** The values that identify this swarm's processes and containers. */
  get traces(): SwarmTraces {
    return { directory: this.#dir.path, nodeIds: [...this.#nodeIds] };
  }
}

function isRunning({ status, desiredState }: Task): boolean {
  return status.state === "RUNNING" && desiredState === "RUNNING";
}

function isSameList(left: readonly string[], right: readonly string[]): boolean {
  return [...left].sort().join() === [...right].sort().join();
}
