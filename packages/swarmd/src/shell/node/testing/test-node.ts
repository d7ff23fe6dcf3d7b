// Complete in-process nodes with the fake executor, for tests of what swarmd does at startup.
import { EventEmitter, once } from "node:events";
import { join } from "node:path";
import { services } from "@swarmkit/proto";
import type { JoinTokens, Node } from "@swarmkit/proto/types";
import { SwarmdError } from "../../base/errors.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import { makeTempDir } from "../../manager/raft/testing/temp-dir.ts";
import { parseFlags } from "../flags.ts";
import { SwarmNode } from "../node.ts";

const callOptions = { timeoutMs: 10_000 };

/** Creates nodes in one temporary directory. */
export class TestNodes {
  readonly #directory = makeTempDir();
  readonly #nodes: TestNode[] = [];

  path(name: string): string {
    return join(this.#directory.path, name);
  }

  /** Creates a node without starting it. Nodes with the same name share a state directory. */
  create(name: string, ...flags: readonly string[]): TestNode {
    const node = new TestNode([
      ...["--state-dir", this.path(name), "--listen-control-api", this.path(`${name}.sock`)],
      ...["--hostname", name, "--listen-remote-api", "127.0.0.1:0", "--executor", "fake"],
      // Every node looks for plugins, and must not find those of this machine.
      ...["--engine-addr", `unix://${this.path("no-engine.sock")}`, "--csi-dir", this.path("csi")],
      ...flags,
    ]);
    this.#nodes.push(node);
    return node;
  }

  async start(name: string, ...flags: readonly string[]): Promise<TestNode> {
    const node = this.create(name, ...flags);
    await node.start();
    return node;
  }

  /** Stops the nodes in reverse order, and removes their files. */
  async destroy(): Promise<void> {
    for (const node of this.#nodes.toReversed()) await node.stop();
    this.#directory.remove();
  }
}

export class TestNode {
  readonly #node: SwarmNode;
  readonly #socket: string;
  readonly #messages: string[] = [];
  readonly #events = new EventEmitter();
  readonly #fatal = Promise.withResolvers<Error>();
  #stopped: Promise<void> | undefined;

  constructor(argv: readonly string[]) {
    const command = parseFlags(argv);
    if (command.kind !== "run") throw new Error("the flags do not run a node");
    const record = (message: string): void => {
      this.#messages.push(message);
      this.#events.emit("message");
    };
    this.#socket = `unix:${command.flags.listenControlApi}`;
    this.#node = new SwarmNode({
      flags: command.flags,
      log: { debug: () => undefined, info: record, warn: record, error: record },
      fatal: this.#fatal.resolve,
      left: () => undefined,
    });
  }

  start(): Promise<void> {
    return this.#node.start();
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#node.stop("restart");
    return this.#stopped;
  }

  /** Starts the node, waits for the error that would make swarmd exit, and returns it as swarmd prints it. */
  async fail(): Promise<string> {
    this.start().catch(this.#fatal.resolve);
    const error = await this.#fatal.promise;
    await this.stop();
    return error instanceof SwarmdError ? `${error.message} [${error.code}]` : String(error);
  }

  async untilLogged(text: string, count = 1): Promise<void> {
    while (this.#messages.filter((message) => message.includes(text)).length < count) {
      await once(this.#events, "message");
    }
  }

  /** Requires a manager. */
  async listNodes(): Promise<readonly Node[]> {
    const { ListNodes } = services.Control;
    return (await this.useClient((client) => client.call(ListNodes, {}, callOptions))).nodes;
  }

  /** Returns what a new node needs to join the swarm of this manager, which must be its only one. */
  async readJoinInfo(): Promise<{ readonly address: string; readonly tokens: JoinTokens }> {
    const { ListClusters } = services.Control;
    const { clusters } = await this.useClient((client) =>
      client.call(ListClusters, {}, callOptions),
    );
    const [status] = (await this.listNodes()).flatMap(({ managerStatus }) => managerStatus ?? []);
    const tokens = clusters[0]?.rootCa.joinTokens;
    if (status === undefined || tokens === undefined) throw new Error("there is no swarm");
    return { address: status.addr, tokens };
  }

  /** Creates a single-use token. Requires a manager. */
  async createToken(role: "worker" | "manager"): Promise<string> {
    const { CreateJoinToken } = services.ExpiringTokens;
    const request = { role, ttl: { seconds: 600, nanos: 0 }, uses: 1, labels: {} };
    return (await this.useClient((client) => client.call(CreateJoinToken, request, callOptions)))
      .token;
  }

  /** Promotes or demotes a node. Requires a manager. */
  async setRole(hostname: string, desiredRole: Node["role"]): Promise<void> {
    const node = (await this.listNodes()).find((it) => it.description?.hostname === hostname);
    if (node === undefined) throw new Error(`there is no node ${hostname}`);
    const { id: nodeId, meta, spec } = node;
    const request = { nodeId, nodeVersion: meta.version, spec: { ...spec, desiredRole } };
    await this.useClient((client) =>
      client.call(services.Control.UpdateNode, request, callOptions),
    );
  }

  /** Requires a manager. */
  async useClient<Value>(use: (client: RpcClient) => Promise<Value>): Promise<Value> {
    const client = new RpcClient(this.#socket, { kind: "local" });
    try {
      return await use(client);
    } finally {
      client.close();
    }
  }
}
