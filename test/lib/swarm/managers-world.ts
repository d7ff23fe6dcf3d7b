// A test swarm with several managers and one worker, whose task must keep running whatever happens to the managers.
import { rmSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { expect } from "vitest";
import type { DeepPartial, ServiceSpec } from "../../../packages/proto/gen/types.ts";
import { NetworkLab } from "../../../scripts/lib/hosts/network-lab.ts";
import { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import type { LocalNode, LocalSwarm } from "../../../scripts/lib/swarm/local-swarm.ts";
import { readStore } from "./stored-store.ts";
import { TestSwarm } from "./test-swarm.ts";
import { processWorkload } from "./workload.ts";

const callTimeoutMs = 2000;
const writeTimeoutMs = 10_000;
const manyTimeoutMs = 20_000;
const writesAtOnce = 16;
/** Followers learn of the latest commits within one heartbeat, but a busy machine can take longer. */
const agreementTimeoutMs = 10_000;

export interface ManagersWorldOptions {
  readonly managers: number;
  /** Puts each node in its own network namespace so that it can be partitioned. Requires root. */
  readonly isolated?: boolean;
  /** See `TestSwarmOptions`. */
  readonly heartbeatSeconds?: number;
}

export class ManagersWorld {
  readonly swarm: TestSwarm;
  readonly lab: NetworkLab | undefined;
  readonly #callers: ControlCaller[] = [];
  #steady: { readonly serviceId: string; readonly instance: string } | undefined;

  private constructor(swarm: TestSwarm, lab: NetworkLab | undefined) {
    this.swarm = swarm;
    this.lab = lab;
  }

  /** Starts `manager-1` to `manager-N` and `worker-1`. Waits until all managers are reachable and the task runs. */
  static async start({
    managers,
    isolated,
    heartbeatSeconds,
  }: ManagersWorldOptions): Promise<ManagersWorld> {
    const lab = isolated === true ? await NetworkLab.create("m") : undefined;
    const place = lab === undefined ? {} : { place: (name: string) => lab.add(name) };
    let world: ManagersWorld | undefined;
    try {
      const options = { managers, workers: 1, heartbeatSeconds, ...place };
      world = new ManagersWorld(await TestSwarm.startMany(processWorkload, options), lab);
      await world.local.waitUntilReachable(managers);
      await world.#startSteadyTask();
      return world;
    } catch (error) {
      await world?.swarm.destroy();
      await lab?.destroy();
      throw error;
    }
  }

  get local(): LocalSwarm {
    return this.swarm.local;
  }

  get managers(): readonly LocalNode[] {
    return this.local.managers;
  }

  /** Returns a manager by its number, starting at 1. */
  manager(number: number): LocalNode {
    const node = this.managers[number - 1];
    if (node === undefined) throw new Error(`there is no manager ${number}`);
    return node;
  }

  /** Opens a connection to a manager's control socket. `destroy` closes it. */
  caller(node: LocalNode, timeoutMs: number = callTimeoutMs): ControlCaller {
    const caller = new ControlCaller({ socketPath: node.controlSocket, timeoutMs });
    this.#callers.push(caller);
    return caller;
  }

  /** Creates a service with no replicas through a manager, retrying until it succeeds. */
  async write(node: LocalNode, name: string, timeoutMs: number = writeTimeoutMs): Promise<void> {
    const caller = this.caller(node);
    const check = async (): Promise<true | undefined> => {
      const end = await caller.call("CreateService", { spec: emptyService(name) });
      // An earlier attempt whose response was lost may have created the service.
      const isDone =
        end.kind === "ok" || (end.kind === "refused" && end.status === "ALREADY_EXISTS");
      return isDone ? true : undefined;
    };
    await this.swarm.until(`${node.name} to create ${name}`, check, timeoutMs);
  }

  /** Creates many services with limited concurrency. Every request must succeed on the first attempt. */
  async writeMany(node: LocalNode, prefix: string, count: number): Promise<readonly string[]> {
    const caller = this.caller(node, manyTimeoutMs);
    const names = Array.from({ length: count }, (_, number) => `${prefix}-${number + 1}`);
    const rest = [...names];
    const run = async (): Promise<void> => {
      for (let name = rest.pop(); name !== undefined; name = rest.pop()) {
        await caller.must("CreateService", { spec: emptyService(name) });
      }
    };
    await Promise.all(Array.from({ length: writesAtOnce }, run));
    return names;
  }

  /** Lists the service names that a manager reports, sorted, excluding the worker's service. */
  async names(node: LocalNode): Promise<readonly string[]> {
    const { services } = await this.caller(node).must("ListServices", {});
    return services
      .map(({ spec }) => spec.annotations.name)
      .filter((name) => name !== "steady")
      .sort();
  }

  /** Waits until the managers' stores match on disk, then kills the managers and compares the stores again. */
  async expectSameStores(): Promise<void> {
    const { managers } = this;
    const read = (): Promise<readonly (readonly string[])[]> =>
      Promise.all(managers.map(readStore));
    const check = async (): Promise<true | undefined> => {
      // Reading can fail while a manager is writing.
      const [first, ...others] = await read().catch(() => []);
      const isSame =
        first !== undefined && others.every((store) => isDeepStrictEqual(store, first));
      return isSame ? true : undefined;
    };
    // Ignore a timeout, because the comparison below shows the difference.
    await this.swarm.until("the disks to agree", check, agreementTimeoutMs).catch(() => undefined);
    await this.kill(...managers);
    const [first, ...others] = await read();
    for (const [position, store] of others.entries()) {
      const who = `${managers[0]?.name} and ${managers[position + 1]?.name}`;
      expect(store, `the stores of ${who}`).toEqual(first);
    }
  }

  /** Makes the managers compact their logs every 50 entries. */
  async takeSnapshotsOften(node: LocalNode): Promise<void> {
    const caller = this.caller(node);
    const [cluster] = (await caller.must("ListClusters", {})).clusters;
    if (cluster === undefined) throw new Error("there is no cluster");
    const raft = { ...cluster.spec.raft, snapshotInterval: 50, logEntriesForSlowFollowers: 10 };
    await caller.must("UpdateCluster", {
      clusterId: cluster.id,
      clusterVersion: cluster.meta.version,
      spec: { ...cluster.spec, raft },
    });
  }

  async kill(...nodes: readonly LocalNode[]): Promise<void> {
    await Promise.all(nodes.map((node) => node.stop("SIGKILL")));
  }

  /** Kills a node and deletes its state directory, like the loss of its host. */
  async lose(node: LocalNode): Promise<void> {
    await this.kill(node);
    rmSync(node.stateDirectory, { recursive: true });
  }

  /** Returns the cluster's ID, root CA hash and join tokens. */
  async clusterIdentity(): Promise<unknown> {
    const { clusters } = await this.local.api.use((client) => client.call("ListClusters", {}));
    const [{ id, rootCa } = {}] = clusters;
    return { id, certificate: rootCa?.caCertHash, tokens: rootCa?.joinTokens };
  }

  /** Restarts killed managers and waits until their control sockets respond. */
  async restart(...nodes: readonly LocalNode[]): Promise<void> {
    for (const node of nodes) node.start();
    await Promise.all(nodes.map((node) => this.local.waitUntilServing(node)));
  }

  /** Returns the leader, followed by the other running managers. */
  async order(): Promise<readonly [LocalNode, ...LocalNode[]]> {
    const running = this.managers.filter(({ isRunning }) => isRunning);
    const leader = await this.local.waitForLeader(running[0]);
    return [leader, ...running.filter((node) => node !== leader)];
  }

  /** Checks that the worker's task is still running in its original process. */
  async expectSteady(): Promise<void> {
    const seen = await this.swarm.observe();
    const instances = seen.map(({ instance }) => instance);
    expect(instances, "what runs on the worker").toEqual([this.#steady?.instance]);
  }

  /** Like `expectSteady`, and also checks that the swarm reports the task as running. */
  async expectSteadyKnown(): Promise<void> {
    await this.expectSteady();
    await this.swarm.untilRunning(this.#steady?.serviceId ?? "", 1);
    await this.expectSteady();
  }

  /** Kills all nodes without a graceful shutdown and cleans up. */
  async destroy(): Promise<void> {
    for (const caller of this.#callers) caller.close();
    await this.kill(...this.local.nodes);
    await this.swarm.destroy();
    await this.lab?.destroy();
  }

  async #startSteadyTask(): Promise<void> {
    const pinned = ["--constraint", "node.role==worker"];
    const serviceId = await this.swarm.create("steady", 1, ...pinned);
    await this.swarm.untilRunning(serviceId, 1);
    const [running] = await this.swarm.observe();
    this.#steady = { serviceId, instance: running?.instance ?? "" };
  }
}

/** Returns a minimal service spec. */
function emptyService(name: string): DeepPartial<ServiceSpec> {
  return {
    annotations: { name },
    task: { container: { image: "none" } },
    replicated: { replicas: 0 },
  };
}
