// Reads and watches a local swarm from this process. Starting swarmctl for each poll would take the CPU from the swarm.
import type { Node, Service, Task } from "../../../packages/proto/gen/types.ts";
import type { ControlClient } from "../../../packages/swarmctl/src/client/control-client.ts";
import { createGrpcClient } from "../../../packages/swarmctl/src/client/grpc-client.ts";
import { describeError, waitUntil } from "../base/run.ts";

export interface SwarmState {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  /** Includes stopped tasks. */
  readonly tasks: readonly Task[];
}

type Check<Value> = (client: ControlClient) => Promise<Value | undefined>;

const callTimeoutMs = 10_000;
const waitTimeoutMs = 60_000;
const createUpdateAndRemove = 7;
const entries = ["cluster", "network", "node", "service", "task", "volume"].map((kind) => ({
  kind,
  action: createUpdateAndRemove,
}));

export class SwarmApi {
  readonly #listSockets: () => readonly string[];

  /** `listSockets` returns the control sockets of the managers that are running, in order of preference. */
  constructor(listSockets: () => readonly string[]) {
    this.#listSockets = listSockets;
  }

  /** Calls `use` with the client of one manager after another until it succeeds, so it must be idempotent. */
  async use<Value>(use: (client: ControlClient) => Promise<Value>): Promise<Value> {
    return await this.#use(use, new AbortController().signal);
  }

  read(): Promise<SwarmState> {
    return this.use(readState);
  }

  /** Waits until `check` returns a value for the swarm's state. */
  until<Value>(
    what: string,
    check: (state: SwarmState) => Value | undefined,
    timeoutMs?: number,
  ): Promise<Value> {
    return this.watch(what, async (client) => check(await readState(client)), timeoutMs);
  }

  /**
   * Calls `check` at first and after each change of the store, until it returns a value. An error, such as the loss of
   * the leader, restarts the watch.
   */
  async watch<Value>(
    what: string,
    check: Check<Value>,
    timeoutMs: number = waitTimeoutMs,
  ): Promise<Value> {
    const deadline = AbortSignal.timeout(timeoutMs);
    let lastError = "";
    const attempt = (): Promise<Value | undefined> =>
      this.#use((client) => followChanges(client, check), deadline).catch((error: unknown) => {
        if (!deadline.aborted) lastError = `; last error: ${describeError(error)}`;
        return undefined;
      });
    return await waitUntil(attempt, { what, timeoutMs }).catch((error: unknown) => {
      throw new Error(`${describeError(error)}${lastError}`);
    });
  }

  /** Nodes adopt the period with their next heartbeat. */
  async setHeartbeat(seconds: number): Promise<void> {
    // Repeated after a conflict with the leader, which also writes to a new cluster object.
    await this.watch("the heartbeat period to be set", async (client) => {
      const [cluster] = (await client.call("ListClusters", {})).clusters;
      if (cluster === undefined) return undefined;
      const dispatcher = { heartbeatPeriod: { seconds, nanos: 0 } };
      return await client.call("UpdateCluster", {
        clusterId: cluster.id,
        clusterVersion: cluster.meta.version,
        spec: { ...cluster.spec, dispatcher },
      });
    });
  }

  async #use<Value>(
    use: (client: ControlClient) => Promise<Value>,
    signal: AbortSignal,
  ): Promise<Value> {
    let failure: unknown = new Error("no manager is running");
    for (const socketPath of this.#listSockets()) {
      const client = createGrpcClient({ socketPath, timeoutMs: callTimeoutMs, signal });
      try {
        return await use(client);
      } catch (error) {
        failure = error;
      } finally {
        client.close();
      }
    }
    throw failure;
  }
}

async function readState(client: ControlClient): Promise<SwarmState> {
  const [{ nodes }, { services }, { tasks }] = await Promise.all([
    client.call("ListNodes", {}),
    client.call("ListServices", {}),
    client.call("ListTasks", {}),
  ]);
  return { nodes, services, tasks };
}

/** Changes that arrive during a check cause one more check, however many they are. */
async function followChanges<Value>(client: ControlClient, check: Check<Value>): Promise<Value> {
  let changed = Promise.withResolvers<void>();
  const receive = async (): Promise<never> => {
    // The first message confirms the watch, so the first check cannot miss a change.
    for await (const _ of client.watch({ entries })) changed.resolve();
    throw new Error("the watch stream closed");
  };
  const closed = receive();
  while (true) {
    await Promise.race([closed, changed.promise]);
    changed = Promise.withResolvers();
    const value = await check(client);
    if (value !== undefined) return value;
  }
}
