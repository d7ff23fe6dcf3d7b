// Three hosts on which commands move, restore and revert data.
import { buffer } from "node:stream/consumers";
import type { DeepPartial, Node } from "../../../packages/proto/gen/types.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { listNodes } from "../../../packages/swarmd/src/core/control/nodes.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { unwrap } from "../../../packages/swarmd/src/shell/base/refusal-error.ts";
import { aNode } from "../../../packages/swarmd/src/testing/builders.ts";
import { Random } from "../engine/random.ts";
import { MoveHost } from "../volumes/move-host.ts";
import { BackupHosts } from "./backup-hosts.ts";

export class OldCopyHosts extends BackupHosts {
  readonly #moves = new MoveHost(this, new Random(1, "moves"));

  constructor() {
    super();
    const leader = aNode({
      id: "leader",
      role: "MANAGER",
      spec: { desiredRole: "MANAGER", availability: "PAUSE" },
      description: { hostname: "leader", engine: { labels: this.node("node-1").engineLabels } },
      managerStatus: { leader: true },
    });
    this.swarm.write((tx) => succeed(tx.create("node", leader)));
    this.swarm.addAgent("leader");
    const { onCommit, onStep } = this;
    this.onCommit = (commit) => {
      onCommit(commit);
      this.#moves.handle(commit);
    };
    this.onStep = () => {
      onStep();
      this.#moves.step();
      this.repository.step();
      this.swarm.settle();
    };
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    return {
      ...handlers,
      ListNodes: (request) => ({
        nodes: unwrap(listNodes(request, this.view, this.swarm.controlContext())).nodes.map(
          withEngine,
        ),
      }),
      ListBackups: ({ service }) => ({
        backups: this.repository.catalog.complete.filter((it) =>
          [it.service, ""].includes(service),
        ),
      }),
      callEngine: async ({ nodeId, method, path, upload }) => {
        if (!this.isReachable(nodeId)) throw new RpcError("UNAVAILABLE", "the node is down");
        if (path.startsWith("/swarmd/projects/")) return { body: {} };
        const call = { method, path, headers: {}, ...(upload && { body: upload }) };
        const { body, status } = await this.node(nodeId).call(call);
        return { status, body: await buffer(body) };
      },
    };
  }

  /** Returns the rows as `NAME NODE COPY-OF REASON`, with `ID` for the random part of a name. */
  async listOld(): Promise<readonly string[]> {
    const rows = await this.loadOld();
    return rows
      .map((it) => `${it.name.replace(/-\w{8}$/, "-ID")} ${it.node} ${it.copyOf} ${it.reason}`)
      .sort();
  }

  async loadOld() {
    await this.wait(2000);
    const lines = (await this.ctl("volume ls --old --format json")).split("\n");
    return lines.filter(Boolean).map((line) => JSON.parse(line));
  }

  async findOld(reason: string): Promise<string> {
    return (await this.loadOld()).find((it) => it.reason === reason).name;
  }
}

/** Commands ask only the nodes that have an engine. */
function withEngine(node: Node): DeepPartial<Node> {
  const engine = { ...node.description?.engine, engineVersion: "28.5.0" };
  return node.id === "leader" ? node : { ...node, description: { ...node.description, engine } };
}
