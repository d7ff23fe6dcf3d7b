// The last phase of some runs. A node group follows its limits and its load while machines die, get data, are promoted
// and lose their network, and while the provider and the managers fail.
import { nodeMarkers } from "../../packages/spec/src/labels.ts";
import { removeNode } from "../../packages/swarmd/src/core/control/node-removal.ts";
import { succeed } from "../../packages/swarmd/src/core/lib/outcome.ts";
import {
  listNodeGroups,
  removeNodeGroup,
  scaleNodeGroup,
} from "../../packages/swarmd/src/core/node-groups/requests.ts";
import { groupRecords, newGroup } from "../../packages/swarmd/src/core/records/node-groups.ts";
import { putRecord } from "../../packages/swarmd/src/core/records/records.ts";
import { machineOf } from "./check/group-check.ts";
import { Random } from "./engine/random.ts";
import { Violation } from "./engine/world.ts";
import { type Change, find, findTrouble, NamedServices, update } from "./machine/named-services.ts";
import type { MaintenanceOptions } from "./maintenance.ts";

const name = "pool";
const stepMs = 8000;
const stepsCount = 24;
/** Faults pause in between, because a group waits for a stable leader. */
const stepsPerBurst = 8;
const settlingMsMax = 600_000;
/** Longer than a late request and the interval between listings together. */
const quietMs = 100_000;
const tasksPerNode = 2;

export class NodeGroups {
  readonly #options: MaintenanceOptions;
  readonly #random: Random;
  readonly #services: NamedServices;
  readonly #max: number;

  constructor(options: MaintenanceOptions) {
    this.#options = options;
    this.#random = new Random(options.seed, "node groups");
    this.#services = new NamedServices((label, change) => this.#request(label, change));
    this.#max = this.#random.whole(3, 6);
  }

  run(): void {
    const { checks, cluster, faults, world } = this.#options;
    const { cloud } = cluster;
    checks.groups.sizeMax = this.#max;
    cloud.troubleShare = this.#random.pick([0, 0.05, 0.2]);
    cloud.hiddenDataShare = this.#random.pick([0, 0, 0.3]);
    this.#create();
    for (let step = 0; step < stepsCount; step += 1) {
      if (step % stepsPerBurst === 0) faults.start(2 * stepMs);
      if (step % stepsPerBurst === 2) faults.heal();
      this.#change();
      if (this.#random.chance(0.1)) cluster.operator.transferLeadership();
      world.runUntil(world.nowMs + stepMs);
    }
    faults.heal();
    cloud.troubleShare = 0;
    cloud.hiddenDataShare = 0;
    this.#await("progress", () => undefined);
    this.#releaseMachines();
    this.#expectSize(this.#max * tasksPerNode - 1);
    this.#expectSize(3);
    if (this.#random.chance(0.3)) for (const machine of cloud.machines.keys()) cloud.crash(machine);
    checks.groups.isRemoving = true;
    this.#request("remove the group", (tx) => removeNodeGroup({ name, keepMachines: false }, tx));
    this.#await("progress", () => this.#status() && "the group still exists", true);
    world.runUntil(world.nowMs + quietMs);
    if (cloud.machines.size > 0)
      throw new Violation("no leaked machine", [...cloud.machines.keys()].join());
  }

  #create(): void {
    const periods = { replaceAfterMs: 10_000, joinTimeoutMs: 40_000, shrinkAfterMs: 10_000 };
    const group = { ...newGroup, ...periods, id: "group-1", name, min: this.#max, max: this.#max };
    this.#request("create the group", (tx) =>
      succeed(putRecord(tx, groupRecords, group.id, group)),
    );
    this.#services.create(name, {
      policies: {},
      update: { order: "START_FIRST", parallelism: 2 },
      task: {
        placement: { constraints: [`node.labels.${nodeMarkers.nodeGroup}==${name}`] },
        resources: { reservations: { nanoCpus: 4e9 / tasksPerNode } },
      },
    });
  }

  #change(): void {
    const { checks, cluster } = this.#options;
    const { agents, cloud } = cluster;
    const random = this.#random;
    if (random.chance(0.2)) {
      const max = random.whole(1, this.#max);
      this.#scale(random.pick([0, 1, max]), random.pick([max, this.#max]));
    }
    if (random.chance(0.2)) this.#setReplicas(random.whole(0, this.#max * tasksPerNode));
    const active = [...checks.groups.nodes.values()].filter(
      ({ description, spec }) => description && spec.availability === "ACTIVE",
    );
    if (active.length === 0) return;
    const node = random.pick(active);
    if (random.chance(0.08)) this.#setRole(node.id, random.pick(["MANAGER", "WORKER"] as const));
    if (random.chance(0.08))
      this.#request(`write data on ${node.id}`, (tx) => {
        if (tx.get("node", node.id)?.spec.availability === "ACTIVE")
          checks.groups.withData.add(node.id);
        return cloud.report(tx, node.id);
      });
    if (random.chance(0.12)) cloud[random.pick(["crash", "destroy"] as const)](machineOf(node));
    if (random.chance(0.05))
      for (const agent of agents.filter(() => random.chance(0.7))) agent.crash("killed");
  }

  /** Does what the group's messages advise, for the machines that it leaves to the user. */
  #releaseMachines(): void {
    const { checks, cluster } = this.#options;
    const nodes = [...checks.groups.nodes.values()];
    const dead = nodes.filter(({ id }) => !cluster.agents.some((agent) => agent.name === id));
    // A demoted manager has no agent, and would count as a worker that is down.
    for (const { nodeId } of cluster.managers) cluster.operator.setAvailability(nodeId, "DRAIN");
    for (const node of nodes) {
      const hadData = checks.groups.withData.delete(node.id);
      this.#setRole(node.id, "WORKER");
      if (!dead.includes(node))
        this.#request(`remove the data on ${node.id}`, (tx) => cluster.cloud.report(tx, node.id));
      else if (hadData || dead.length > 1) {
        checks.groups.removedByUser.add(node.id);
        cluster.cloud.destroy(machineOf(node));
        this.#request(`remove ${node.id}`, (tx, context) =>
          removeNode({ nodeId: node.id, force: true }, tx, context),
        );
      }
    }
  }

  #expectSize(replicas: number): void {
    const { cluster } = this.#options;
    const size = Math.ceil(replicas / tasksPerNode);
    this.#setReplicas(replicas);
    this.#scale(1, this.#max);
    this.#await("group size", () => {
      const [view, status] = [cluster.leader()?.view(), this.#status()];
      const service = view && find(view, name);
      if (!view || !service || status?.state !== "stable" || status.machines.length !== size)
        return `expected ${size} machines`;
      return findTrouble(view, service, []);
    });
    this.#await("no leaked machine", () =>
      cluster.cloud.machines.size === size ? undefined : [...cluster.cloud.machines.keys()].join(),
    );
  }

  #scale(min: number, max: number): void {
    this.#request(`scale to ${min}-${max}`, (tx) => scaleNodeGroup({ name, min, max }, tx));
  }

  #setReplicas(replicas: number): void {
    this.#services.request("scale", name, (service, ...rest) =>
      update(service, { replicated: { replicas } })(...rest),
    );
  }

  #setRole(nodeId: string, desiredRole: "MANAGER" | "WORKER"): void {
    this.#request(`make ${nodeId} a ${desiredRole}`, (tx) => {
      const node = tx.get("node", nodeId);
      return succeed(node && tx.update("node", { ...node, spec: { ...node.spec, desiredRole } }));
    });
  }

  /** A refused request is not repeated. */
  #request(label: string, change: Change): void {
    this.#options.cluster.operator.requestWrite(label, (...words) => succeed(change(...words)));
  }

  #status() {
    const view = this.#options.cluster.leader()?.view();
    const listed = view && listNodeGroups({}, view);
    return listed?.ok ? listed.value.groups[0] : undefined;
  }

  /** `skipsTime` shortens the wait for a drain's deadline. */
  #await(property: string, findTrouble: () => string | undefined, skipsTime = false): void {
    const { cluster, findManagerTrouble, world } = this.#options;
    for (const untilMs = world.nowMs + settlingMsMax; ;) {
      world.runUntil(world.nowMs + stepMs);
      const trouble = cluster.operator.isContent
        ? (findManagerTrouble() ?? findTrouble())
        : "a request fails";
      if (trouble === undefined) return;
      if (world.nowMs >= untilMs)
        throw new Violation(property, `${trouble}: ${JSON.stringify(this.#status())}`);
      if (skipsTime) cluster.skipTime(120_000);
    }
  }
}
