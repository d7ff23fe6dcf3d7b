// The simulated operator, who joins nodes, demotes managers, and creates and updates services. Each request is retried
// until it is acknowledged.

import type { Node } from "../../../packages/proto/gen/types.ts";
import { applyForMembership } from "../../../packages/swarmd/src/core/ca/admission.ts";
import type { ControlContext } from "../../../packages/swarmd/src/core/control/context.ts";
import { withSpec } from "../../../packages/swarmd/src/core/control/nodes.ts";
import { type Outcome, refuse, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { createNode } from "../../../packages/swarmd/src/core/model/new-node.ts";
import type { WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import { aNode } from "../../../packages/swarmd/src/testing/builders.ts";
import type { Endpoint } from "../engine/network.ts";
import { Random } from "../engine/random.ts";
import type { World } from "../engine/world.ts";
import type { RunConfig } from "../run-config.ts";
import { Caller } from "./caller.ts";
import type { Answer, Call } from "./calls.ts";
import type { Cluster } from "./cluster.ts";
import type { SimManager } from "./manager.ts";
import { requestMove, setMoveVolumes } from "./moves.ts";
import { createSwarmNetwork, networkNames, removeSwarmNetwork } from "./networks.ts";
import { features } from "./node-resources.ts";
import { describeIssuer, firstRoot, renewCertificate, rotateTo } from "./roots.ts";
import {
  networksFor,
  serviceNames,
  setService,
  sizeMax,
  statefulNames,
  type WantedService,
} from "./services.ts";
import { needs } from "./start-order.ts";
import { createSwarmVolume, removeSwarmVolume, volumeNames } from "./volumes.ts";

const callTimeoutMs = 5000;
const retryMs = 700;

/** A request that has not succeeded yet. */
interface Requested {
  readonly label: string;
  readonly perform: Call<unknown>["perform"];
  /** Called with the result of every attempt. */
  readonly tried: (answer: Answer<unknown>) => void;
}

export class Operator implements Endpoint {
  readonly name = "operator";
  readonly address: number;
  readonly epoch = 0;
  readonly pausedUntilMs = 0;
  readonly #cluster: Cluster;
  readonly #world: World;
  readonly #random: Random;
  /** Separate, so that the other choices of a seed do not depend on whether it has stateful services. */
  readonly #moveRandom: Random;
  #caller: Caller | undefined;
  readonly #requests = new Set<Requested>();
  readonly #needs: Readonly<Record<string, string>>;
  /** The Raft IDs of the desired managers. */
  readonly #wanted = new Set<string>(["1"]);
  /** The desired root certificate. */
  wantedRoot: Uint8Array = firstRoot;
  /** The desired availability of each node whose availability has ever been set. */
  readonly #availability = new Map<string, Node["spec"]["availability"]>();
  /** The desired services, by name. */
  readonly services = new Map<string, WantedService>();

  constructor(cluster: Cluster, world: World, config: RunConfig, address: number) {
    this.#cluster = cluster;
    this.#world = world;
    this.#random = new Random(config.seed, this.name);
    this.#moveRandom = new Random(config.seed, "moves");
    this.address = address;
    this.#needs = config.hasStartOrder ? needs : {};
  }

  /** Whether all requests have succeeded. */
  get isContent(): boolean {
    return this.#requests.size === 0;
  }

  /** The Raft IDs of the desired managers. */
  get wantedManagers(): ReadonlySet<string> {
    return this.#wanted;
  }

  handle(kind: string, first: unknown): boolean {
    if (kind === "renew-managers") {
      this.#renewManagers();
      return true;
    }
    if (kind === "try") {
      this.#try(first as Requested);
      return true;
    }
    return this.#callerOf().handle(kind, first);
  }

  joinManager(): void {
    const manager = this.#cluster.addManager();
    this.#wanted.add(manager.raftId);
    this.#requested(
      `join ${manager.name}`,
      (leader, respond) => this.#performJoin(leader, manager, respond),
      (answer) => {
        // After a timeout, the manager may have been added even though no response arrived.
        const isPossible = answer.ok || answer.code === "unavailable";
        if (isPossible && manager.epoch === 0) manager.start();
      },
    );
  }

  /** Requests membership for a worker without a token, accepts the pending node, and then starts its agent. */
  joinAgent(nodeId: string): void {
    const ask = (leader: SimManager, tx: WriteTransaction): Outcome<unknown> =>
      applyForMembership(
        {
          csr: new TextEncoder().encode(nodeId),
          nodeId: "",
          wantsManager: false,
          host: "10.0.0.1",
        },
        tx,
        { now: leader.now(), ids: () => nodeId },
      );
    const accept = (answer: Answer<unknown>): void => {
      if (answer.ok) this.#cluster.addAgent(nodeId);
    };
    this.#requested(
      `ask for ${nodeId}`,
      (leader, respond) => this.#write(leader, (tx) => ask(leader, tx), respond),
      ({ ok }) => {
        if (!ok) return;
        const write: Call<unknown>["perform"] = (leader, respond) =>
          this.#write(leader, (tx) => acceptNode(tx, nodeId), respond);
        this.#requested(`accept ${nodeId}`, write, accept);
      },
    );
  }

  /** Demotes a random manager, but never the last one. */
  demoteManager(): void {
    if (this.#wanted.size < 2 || !this.isContent) return;
    const raftId = this.#random.pick([...this.#wanted]);
    const manager = this.#cluster.findManager(raftId);
    if (manager === undefined) return;
    this.#wanted.delete(raftId);
    this.#requested(`demote ${manager.name}`, (leader, respond) =>
      this.#write(leader, (tx) => demoteNode(tx, manager.nodeId), respond),
    );
  }

  setAvailability(nodeId: string, availability: Node["spec"]["availability"]): void {
    this.#availability.set(nodeId, availability);
    this.requestWrite(`${nodeId} in ${availability}`, (tx) => {
      const node = tx.get("node", nodeId);
      if (node === undefined) return succeed(undefined);
      const wanted = this.#availability.get(nodeId) ?? "ACTIVE";
      const made = tx.update("node", { ...node, spec: { ...node.spec, availability: wanted } });
      return made.ok ? succeed(undefined) : refuse("aborted", made.message);
    });
  }

  activateNodes(): void {
    for (const nodeId of this.#availability.keys()) this.setAvailability(nodeId, "ACTIVE");
  }

  transferLeadership(): void {
    const leader = this.#cluster.leader();
    if (leader === undefined) return;
    const { voters } = leader.replica.status();
    leader.replica.transferLeadership(this.#random.pick(voters));
    leader.afterStep();
  }

  rotateRoot(): void {
    const isFirst = this.wantedRoot === firstRoot;
    this.wantedRoot = new Uint8Array([(this.wantedRoot[0] ?? 0) + 1]);
    this.#requested("rotate the root", (leader, respond) =>
      this.#write(leader, (tx) => rotateTo(tx, this.wantedRoot), respond),
    );
    if (isFirst) this.#renewManagers();
  }

  changeServices(): void {
    const name = this.#random.pick(serviceNames);
    const isRemoval = this.services.has(name) && this.#random.chance(0.2);
    const size = this.#random.whole(0, sizeMax);
    const image = `image:${this.#random.whole(1, 2)}`;
    const network = this.#random.pick(networksFor(name));
    if (isRemoval) this.services.delete(name);
    else this.services.set(name, { size, image, network, needs: this.#needs[name] ?? "" });
    this.#requestService(name);
  }

  /** Changes a service with local volumes, requests a move, and sets whether a node's drain moves volumes. */
  changeStateful(): void {
    const random = this.#moveRandom;
    const name = random.pick([...statefulNames, "sticky"]);
    if (!this.services.has(name) || random.chance(0.15)) {
      const image = `image:${random.whole(1, 2)}`;
      if (random.chance(0.1)) this.services.delete(name);
      else this.services.set(name, { size: random.whole(1, 5), image, network: "", needs: "" });
      this.#requestService(name);
    }
    if (this.#cluster.agents.length === 0) return;
    const targetId = random.pick(this.#cluster.agents).name;
    const ifBusy = random.pick(["leave", "cancel", "remove"] as const);
    const moved = random.chance(0.8) ? name : random.pick(["service-1", "start-first"]);
    const move = { name: moved, slot: random.whole(1, 3), targetId, ifBusy };
    this.requestWrite(`move ${moved}.${move.slot} to ${targetId}`, (tx) => requestMove(tx, move));
    const isOn = random.chance(0.5);
    this.requestWrite(`${targetId} moves volumes: ${isOn}`, (tx) =>
      setMoveVolumes(tx, targetId, isOn),
    );
  }

  /** Creates a network and the volumes, or removes them if they are unused. */
  changeNetworksAndVolumes(): void {
    this.#change(this.#random.pick(networkNames), createSwarmNetwork, removeSwarmNetwork);
    for (const name of volumeNames) this.#change(name, createSwarmVolume, removeSwarmVolume);
  }

  #change(
    name: string,
    create: typeof createSwarmNetwork,
    remove: typeof removeSwarmNetwork,
  ): void {
    if (this.#random.chance(0.7)) {
      this.requestWrite(`make ${name}`, (tx, context) => create(tx, name, context));
      return;
    }
    this.requestWrite(`remove ${name} if nobody has it`, (tx) => {
      const removed = remove(tx, name);
      return removed.ok || removed.code === "failed-precondition" ? succeed(undefined) : removed;
    });
  }

  removeAll(): void {
    this.services.clear();
    for (const name of [...serviceNames, ...statefulNames]) this.#requestService(name);
    for (const name of networkNames) {
      this.requestWrite(`no network ${name}`, (tx) => removeSwarmNetwork(tx, name));
    }
    for (const name of volumeNames) {
      this.requestWrite(`no volume ${name}`, (tx) => removeSwarmVolume(tx, name));
    }
  }

  /** Applies the service's desired state as of the time when the leader handles the request. */
  #requestService(name: string): void {
    const { size, image, network } = this.services.get(name) ?? {};
    const label = size === undefined ? `no ${name}` : `${name} x ${size} of ${image} on ${network}`;
    this.requestWrite(label, (tx, context) =>
      setService(tx, { name, wanted: this.services.get(name) }, context),
    );
  }

  /** Repeats a change on the leader until it succeeds. */
  requestWrite(
    label: string,
    change: (tx: WriteTransaction, context: ControlContext) => Outcome<unknown>,
  ): void {
    this.#requested(label, (leader, respond) =>
      this.#write(leader, (tx) => change(tx, this.#controlContext(leader)), respond),
    );
  }

  #requested(
    label: string,
    perform: Call<unknown>["perform"],
    tried: (answer: Answer<unknown>) => void = () => undefined,
  ): void {
    const requested = { label, perform, tried };
    this.#requests.add(requested);
    this.#try(requested);
  }

  #try(requested: Requested): void {
    const managers = this.#cluster.known();
    const { label, perform } = requested;
    const target = this.#random.pick(managers);
    this.#callerOf().call(target, { label, perform, timeoutMs: callTimeoutMs }, (answer) => {
      requested.tried(answer);
      if (answer.ok) this.#requests.delete(requested);
      else this.#world.post(retryMs, this, "try", requested);
    });
  }

  /** Simulated managers have no agents, so the operator renews their certificates and reports the new issuer. */
  #renewManagers(): void {
    const target = this.#random.pick(this.#cluster.known());
    const perform: Call<unknown>["perform"] = (leader, respond) =>
      this.#write(leader, (tx) => renewManagers(tx), respond);
    const options = { label: "renew managers", perform, timeoutMs: callTimeoutMs };
    this.#callerOf().call(target, options, () => this.#world.post(retryMs, this, "renew-managers"));
  }

  /** Like the CA and RaftMembership, creates the node object first and then adds the Raft member. */
  #performJoin(
    leader: SimManager,
    manager: SimManager,
    respond: (answer: Answer<unknown>) => void,
  ): void {
    const { raftId, nodeId } = manager;
    const member = manager.member();
    this.#write(
      leader,
      (tx) => addNode(tx, nodeId, "MANAGER"),
      (answer) => {
        if (!answer.ok) return respond(answer);
        const isThere = leader.replica.membership.find(raftId) !== undefined;
        if (isThere) return respond(succeed(undefined));
        leader.core.changeMembership({ type: "add-node", raftId, member }, respond);
      },
    );
  }

  #write(
    leader: SimManager,
    change: (transaction: WriteTransaction) => Outcome<unknown>,
    respond: (answer: Answer<unknown>) => void,
  ): void {
    leader.core.store.write(leader.now(), change, respond);
  }

  #controlContext(leader: SimManager): ControlContext {
    return {
      now: leader.now(),
      ids: leader.ids,
      members: leader.core.members(),
      findCertificateExpiry: () => undefined,
      checkRoot: () => refuse("invalid-argument", "there are no certificates here"),
      randomBytes: (count: number) => new Uint8Array(count),
    };
  }

  /** Created lazily, so that it does not depend on the order in which the cluster is constructed. */
  #callerOf(): Caller {
    this.#caller ??= new Caller(this.#world, this.#cluster.network, this);
    return this.#caller;
  }
}

function addNode(tx: WriteTransaction, id: string, role: Node["role"]): Outcome<unknown> {
  if (tx.get("node", id) !== undefined) return succeed(undefined);
  const node = createNode({ id, desiredRole: role, availability: "ACTIVE" });
  const certificate = { ...node.certificate, status: { state: "ISSUED" as const, err: "" } };
  const made = tx.create("node", { ...node, role, certificate });
  return made.ok ? succeed(undefined) : refuse("internal", made.message);
}

/** Accepts a pending node as an operator would, then issues its certificate as the CA would. */
function acceptNode(tx: WriteTransaction, id: string): Outcome<unknown> {
  const node = tx.get("node", id);
  if (node === undefined) return refuse("aborted", `node ${id} does not wait`);
  if (node.spec.membership === "ACCEPTED") return succeed(undefined);
  const accepted = withSpec(node, { ...node.spec, membership: "ACCEPTED" });
  if (!accepted.ok) return accepted;
  const certificate = { ...node.certificate, status: { state: "ISSUED" as const, err: "" } };
  const made = tx.update("node", { ...accepted.value, certificate });
  return made.ok ? succeed(undefined) : refuse("aborted", made.message);
}

function renewManagers(tx: WriteTransaction): Outcome<unknown> {
  const told = tx
    .find("node", { by: "all" })
    .filter(({ id, certificate }) => id.startsWith("manager") && isTold(certificate));
  for (const { id } of told) {
    const root = renewCertificate(tx, id);
    const node = tx.get("node", id);
    if (!root.ok || node === undefined) return root;
    const { description } = aNode({
      id,
      description: { engine: { labels: features }, tlsInfo: describeIssuer(root.value) },
    });
    tx.update("node", { ...node, description });
  }
  return succeed(undefined);
}

function isTold({ status }: Node["certificate"]): boolean {
  return status.state === "ROTATE";
}

function demoteNode(tx: WriteTransaction, id: string): Outcome<unknown> {
  const node = tx.get("node", id);
  if (node === undefined || node.spec.desiredRole === "WORKER") return succeed(undefined);
  const spec = { ...node.spec, desiredRole: "WORKER" as const };
  const made = tx.update("node", { ...node, spec });
  return made.ok ? succeed(undefined) : refuse("aborted", made.message);
}
