// A whole leader with its dispatcher, and nodes that can be cut off or report faults.

import { expect } from "vitest";
import type {
  ContainerSpec,
  DeepPartial,
  EngineDescription,
  NodeSpec,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
} from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import {
  type HostFault,
  withHostFaults,
  withoutHostFaults,
} from "../../../packages/spec/src/fitness/index.ts";
import { compareTaskStates } from "../../../packages/spec/src/index.ts";
import { leaderFeatures } from "../../../packages/spec/src/policies/index.ts";
import type { ControlContext } from "../../../packages/swarmd/src/core/control/context.ts";
import { createNetwork } from "../../../packages/swarmd/src/core/control/networks.ts";
import {
  createService,
  updateService,
} from "../../../packages/swarmd/src/core/control/services.ts";
import { EndpointIndex } from "../../../packages/swarmd/src/core/endpoints/endpoint-index.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { ProblemScan } from "../../../packages/swarmd/src/core/problems/problem-scan.ts";
import type { WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import { aCluster, aNode } from "../../../packages/swarmd/src/testing/builders.ts";
import type { FakeAgent } from "../../../packages/swarmd/src/testing/fake-agent.ts";
import { toPolicyLabels } from "../../../packages/swarmd/src/testing/stateful-world.ts";
import { SwarmWorld } from "../../../packages/swarmd/src/testing/swarm-world.ts";
import { present } from "../engine/present.ts";

export const second = 1000;
export const minute = 60 * second;
export const workers = ["a", "b", "c"];
export const volume = { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] };
export const onA = { placement: { constraints: ["node.id==a"] } };

interface ServiceParts {
  readonly replicas?: number;
  readonly policies?: Readonly<Record<string, string>>;
  readonly container?: DeepPartial<ContainerSpec>;
  readonly task?: DeepPartial<TaskSpec>;
  readonly mode?: DeepPartial<ServiceSpec>;
}

/** A drained manager and three workers, of which `a` and `b` share a zone. */
export class Swarm {
  readonly endpoints = new EndpointIndex();
  readonly world: SwarmWorld;

  constructor(seed = 1) {
    this.world = new SwarmWorld(createPrng(seed), (commit) =>
      this.endpoints.handle(commit, this.world.view),
    );
    this.world.changeLeader();
    this.write((tx) => succeed(tx.create("cluster", aCluster())));
    const engine = {
      labels: toPolicyLabels({ features: leaderFeatures.join() }),
      plugins: [{ type: "Network", name: "overlay" }],
    };
    for (const id of ["manager", ...workers]) {
      const role = id === "manager" ? "MANAGER" : "WORKER";
      const annotations = { labels: { zone: id === "c" ? "west" : "east" } };
      const spec = {
        annotations,
        desiredRole: role,
        availability: id === "manager" ? "DRAIN" : "ACTIVE",
      } as const;
      this.write((tx) =>
        succeed(
          tx.create("node", aNode({ id, role, spec, description: { hostname: id, engine } })),
        ),
      );
      this.#checkDesiredStates(this.world.addAgent(id));
    }
    this.world.advance(15 * second);
  }

  /** Docker's agent ignores a desired state that moves backward, and so does ours. */
  #checkDesiredStates(agent: FakeAgent): void {
    const take = agent.take.bind(agent);
    agent.take = (message) => {
      for (const task of message.changes.flatMap(
        (it) => (it.action === "UPDATE" && it.assignment?.task) || [],
      )) {
        const known = agent.tasks.get(task.id)?.task ?? task;
        expect(compareTaskStates(task.desiredState, known.desiredState)).toBeGreaterThanOrEqual(0);
      }
      take(message);
    };
  }

  write<T>(change: (tx: WriteTransaction, context: ControlContext) => Outcome<T>): T {
    const outcome = this.world.write((tx) => change(tx, this.world.controlContext()));
    if (!outcome.ok) throw new Error(outcome.message);
    this.world.advance(second);
    return outcome.value;
  }

  create(
    name: string,
    {
      replicas = 1,
      policies = {},
      container,
      task,
      mode = { replicated: { replicas } },
    }: ServiceParts = {},
  ): void {
    const spec = getCodec("ServiceSpec").create({
      ...mode,
      annotations: { name, labels: toPolicyLabels(policies) },
      task: { container: { image: "app:1", ...container }, ...task },
    });
    this.write((tx, context) => createService({ spec }, tx, context));
  }

  createNetwork(): string | undefined {
    const spec = getCodec("NetworkSpec").create({
      annotations: { name: "net" },
      driverConfig: { name: "overlay" },
      ipam: { configs: [{ subnet: "10.9.0.0/24" }] },
    });
    return this.write((tx, context) => createNetwork({ spec }, tx, context)).network?.id;
  }

  service(name: string): Service | undefined {
    return this.world.view.find("service", { by: "name", name })[0];
  }

  update(name: string, step = 1): void {
    const { id: serviceId, meta, spec } = present(this.service(name), name);
    const task = { ...spec.task, forceUpdate: spec.task.forceUpdate + step };
    const request = {
      serviceId,
      serviceVersion: meta.version,
      spec: { ...spec, task },
      rollback: "NONE",
    } as const;
    this.write((tx, context) => updateService(request, tx, context));
  }

  /** What the agents run, whatever the store says. */
  running(): readonly Task[] {
    return workers.flatMap((id) =>
      [...this.agent(id).tasks.values()]
        .filter(({ state }) => state === "RUNNING")
        .map(({ task }) => task),
    );
  }

  ids() {
    return this.running()
      .map(({ id }) => id)
      .sort();
  }

  places() {
    return this.running()
      .map(({ nodeId }) => nodeId)
      .join("");
  }

  states() {
    return workers.map((id) => this.world.view.get("node", id)?.status.state);
  }

  agent(id: string): FakeAgent {
    return present(this.world.agents.get(id), `the agent of ${id}`);
  }

  cut(ids: readonly string[], spanMs: number): void {
    for (const id of workers) this.agent(id).isCutOff = ids.includes(id);
    this.world.advance(spanMs);
  }

  describe(id: string, change: (engine: EngineDescription) => EngineDescription): void {
    this.write((tx) => {
      const node = present(tx.get("node", id), id);
      const old = present(node.description, `the description of ${id}`);
      const description = { ...old, engine: change(present(old.engine, `the engine of ${id}`)) };
      return succeed(tx.update("node", { ...node, description }));
    });
  }

  setAvailability(id: string, availability: NodeSpec["availability"]): void {
    this.write((tx) => {
      const node = present(tx.get("node", id), id);
      return succeed(tx.update("node", { ...node, spec: { ...node.spec, availability } }));
    });
  }

  setFaults(id: string, ...kinds: readonly HostFault["kind"][]): void {
    this.describe(id, (engine) =>
      withHostFaults(
        withoutHostFaults(engine),
        kinds.map((kind) => ({ kind, detail: "" })),
      ),
    );
  }

  problems(members: Parameters<ProblemScan["step"]>[3] = []): readonly string[] {
    const verdicts = new ProblemScan().step(this.world.view, 0, this.world.now, members);
    return [...present(verdicts, "the result of the scan").values()].flatMap((verdict) =>
      verdict === "undecided" ? [] : verdict.title,
    );
  }
}
