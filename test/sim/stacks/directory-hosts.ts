// Three hosts that run the node's real code on their bind sources.
import { buffer } from "node:stream/consumers";
import { expect } from "vitest";
import { leaderFeatures } from "../../../packages/spec/src/policies/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type {
  EngineCall,
  EngineReply,
} from "../../../packages/swarmd/src/shell/manager/api/engine-api.ts";
import { aNode } from "../../../packages/swarmd/src/testing/builders.ts";
import { SimulatedNode } from "../node/simulated-node.ts";
import { SurveyHost } from "../volumes/survey-host.ts";
import { DeployWorld } from "./deploy-world.ts";

export const server = { dir: "/srv/shop", hostname: "node-2", addresses: ["10.9.0.2"] };
export const colleague = { dir: "/opt/ci/shop", hostname: "node-3", addresses: ["10.9.0.3"] };
export const namesake = { dir: "/Users/me/shop", hostname: "node-3", addresses: ["192.168.1.5"] };

export class Hosts extends DeployWorld {
  /** The directories on which tasks have started, as `HOST:PATH`. */
  readonly seen = new Set<string>();
  /** By hostname. */
  readonly nodes = new Map<string, SimulatedNode>();

  constructor(seed = 1) {
    super(seed, []);
    const surveys = new SurveyHost(this);
    this.onCommit = (commit) => surveys.handle(commit);
    this.onStep = () => {
      for (const node of this.nodes.values()) node.tick();
      surveys.step();
    };
    for (const number of [1, 2, 3]) this.join(`node-${number}`, number);
    this.advance(10_000);
  }

  /** A host that has been in the swarm before still has its files. */
  join(id: string, number: number): void {
    const node = this.node(`node-${number}`);
    const engineLabels = { ...node.engineLabels, "swarmkit.ts.advertise-addr": `10.9.0.${number}` };
    this.addNode({ id, hostname: node.hostname, engineLabels });
    const agent = this.agent(id);
    node.attach(this.swarm, agent);
    const { enter } = agent;
    agent.enter = (task, state) =>
      state !== "READY"
        ? enter(task, state)
        : node.enter(task, state).then((refusal) => {
            for (const { source } of refusal === undefined ? node.dataOf(task) : [])
              if (source.startsWith("/")) this.seen.add(`${node.hostname}:${source}`);
            return refusal;
          });
  }

  node(hostname: string): SimulatedNode {
    const node =
      this.nodes.get(hostname) ?? new SimulatedNode({ hostname, now: () => this.swarm.now });
    this.nodes.set(hostname, node);
    return node;
  }

  isReachable(id: string): boolean {
    return !this.agent(id).isCutOff;
  }

  callNode(id: string, call: EngineCall, signal: AbortSignal): Promise<EngineReply> {
    return this.node(id).call(call, signal);
  }

  /** The user copies files to the host. */
  copyTo(hostname: string, path: string): void {
    this.node(hostname).write(path, { file: "copied" });
  }

  listHostsWith(path: string): readonly string[] {
    return [...this.nodes].flatMap(([hostname, node]) => (node.read(path) ? hostname : []));
  }

  /** The running tasks write to the path, and their nodes notice that. */
  async writeFiles(path: string): Promise<void> {
    for (const id of this.runningOn) this.node(id).write(path, { file: "written" });
    await this.wait(4000);
  }

  agent(id: string) {
    const agent = this.swarm.agents.get(id);
    if (agent === undefined) throw new Error(`${id} has no agent`);
    return agent;
  }

  get tasks() {
    return this.view.find("task", { by: "all" }).filter((it) => it.desiredState === "RUNNING");
  }

  get runningOn(): readonly string[] {
    return this.tasks
      .filter((it) => it.status.state === "RUNNING")
      .map((it) => it.nodeId)
      .sort();
  }

  async setPower(id: string, isOn: boolean): Promise<void> {
    if (!isOn) this.agent(id).loseAll();
    this.agent(id).isCutOff = !isOn;
    if (isOn) this.node(id).restart();
    await this.wait(120_000);
  }

  async ctl(line: string, compose = "", checkout = server, exitCode = 0): Promise<string> {
    const result = await this.run({ line, checkout, files: { "compose.yaml": compose } });
    expect(result.exitCode, `${line}\n${result.stderr}`).toBe(exitCode);
    return result.stdout + result.stderr;
  }
}

/** Hosts with a current leader, which also answer swarmctl's questions about their paths and volumes. */
export class AnsweringHosts extends Hosts {
  constructor() {
    super();
    const labels = { "swarmkit.ts.features": leaderFeatures.join(), "swarmkit.ts.version": "1" };
    const leader = aNode({
      id: "leader",
      role: "MANAGER",
      spec: { desiredRole: "MANAGER", availability: "PAUSE" },
      description: { hostname: "leader", engine: { labels } },
      managerStatus: { leader: true },
    });
    this.swarm.write((tx) => succeed(tx.create("node", leader)));
    this.swarm.addAgent("leader");
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    return answerEngineCalls(this, handlers);
  }
}

export function answerEngineCalls(hosts: Hosts, handlers: Handlers): Handlers {
  return {
    ...handlers,
    callEngine: async ({ nodeId, method, path }) => {
      if (!hosts.isReachable(nodeId))
        throw new RpcError("UNAVAILABLE", "the node is not connected");
      const { body, status } = await hosts.node(nodeId).call({ method, path, headers: {} });
      return { status, body: await buffer(body) };
    },
  };
}

export function web(source: string, more = ""): string {
  return `services: {web: {image: web, volumes: ['${source}:/data'], ${more}}}\nvolumes: {plain: {}}`;
}
