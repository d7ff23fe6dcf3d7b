// Turns requests into what the rules judge: each object as it is, and as the requests would leave it.

import { getCodec } from "@swarmkit/proto";
import type {
  AddLoginRuleRequest,
  AddUserRequest,
  ChangeIntent,
  Message,
  NetworkSpec,
  Node,
  NodeSpec,
  PlannedChange,
  PlannedTask,
  PortConfig,
  PromoteUpdateRequest,
  Resource,
  SecretSpec,
  Service,
  ServiceSpec,
  Task,
  UpdateLoginRuleRequest,
  UpdateUserRequest,
  UserGrant,
} from "@swarmkit/proto/types";
import type { SpecRefusal } from "../checks/refusal.ts";
import { meetsConstraints, NodeSelector } from "../constraint.ts";
import { withKeptMounts } from "../local-data/anonymous-volumes.ts";
import { findHomeOf, homeRecords } from "../local-data/directories.ts";
import { hasMarkedMounts } from "../local-data/kept-mounts.ts";
import type { ReasonCode } from "../placement/reasons.ts";
import type { FileReference } from "../pods/file-targets.ts";
import { isPending } from "../problems/membership.ts";
import type { BudgetWait } from "../releases/budget-wait.ts";
import { stackOf } from "../stack/labels.ts";
import { cacheByIdentity, groupByEach, type SwarmState, toSwarmState } from "../swarm-state.ts";
import type { GivenRemedy } from "../text/action.ts";

/** One request, in the field that is named after its RPC. */
export interface AdmittedChange extends Partial<PlannedChange> {
  readonly promoteUpdate?: PromoteUpdateRequest;
  readonly addUser?: AddUserRequest;
  readonly updateUser?: UpdateUserRequest;
  readonly addLoginRule?: AddLoginRuleRequest;
  readonly updateLoginRule?: UpdateLoginRuleRequest;
}

export type AdmittedRpc = Capitalize<Exclude<keyof AdmittedChange, "createdId" | keyof Message>>;

export function toAdmittedChange(name: AdmittedRpc, request: object): AdmittedChange {
  return { [name.charAt(0).toLowerCase() + name.slice(1)]: request };
}

/** What the rules know beyond the store. */
export interface AdmissionFacts {
  /** Undefined for a client that does not know about findings. */
  readonly intent?: ChangeIntent | undefined;
  /** Set for a reviewed step that is being written, unless its transaction replaces the service. */
  readonly mayBeOvertaken?: boolean | undefined;
  /** The digests of pushed images whose data no manager has. Needed only for rollbacks. */
  readonly missingImages?: readonly string[] | undefined;
  /** The nodes that have not answered when asked whether their unused mounts are still empty. */
  readonly silentNodeIds?: readonly string[] | undefined;
  /** What the nodes have at the paths that services gain. */
  readonly pathAnswers?: readonly PathAnswer[] | undefined;
  /** The new host ports that containers and programs outside the swarm hold. */
  readonly heldPorts?: readonly HeldPort[] | undefined;
  /** The routes whose new ports the running tasks refuse. */
  readonly closedRoutes?: readonly MovedRoute[] | undefined;
  /** A deployer's stacks. Its findings must not name the services of any other. */
  readonly stacks?: readonly string[] | undefined;
  /** The leader's time. */
  readonly nowMs?: number | undefined;
  /** Runs only the rules that can refuse. */
  readonly skipsWarnings?: boolean;
  /** The effect on tasks, which takes too long to compute for every write. */
  readonly tasks?: readonly PlannedTask[] | undefined;
  /** The updates that would be left waiting for their availability budgets, by service name. Only a plan knows them. */
  readonly budgetWaits?: ReadonlyMap<string, BudgetWait> | undefined;
  /** The stored variables that a deployment changes. Only the leader can compare their values. */
  readonly variables?: readonly ProposedVariable[] | undefined;
  /** The scheduler's judgment, which only a leader has. */
  readonly findObstacles?: FindObstacles | undefined;
}

/** Returns the nodes that run a task of the service, or could once they are available, but could not start one with the spec. */
export type FindObstacles = (
  service: Service,
  spec: ServiceSpec,
  proposal: Proposal,
) => readonly Obstacle[];

export interface Obstacle {
  readonly nodeId: string;
  readonly slot: number;
  readonly code: ReasonCode;
  readonly diagnosis: string;
  /** The services whose tasks take the room or the port. */
  readonly rivals?: readonly ServiceSpec["annotations"][];
  /** The holders of the port outside the swarm. */
  readonly holders?: readonly string[];
}

/** A route that gets another port, and a task that would serve it. */
export interface MovedRoute {
  readonly key: string;
  readonly port: number;
  readonly oldPort: number;
  readonly task: Task;
}

export interface HeldPort {
  readonly nodeId: string;
  readonly port: PortConfig;
  /** Such as `container plain` or `program sshd`. */
  readonly holder: string;
}

export interface PathAnswer {
  readonly path: string;
  readonly nodeId: string;
  readonly files: "empty" | "local" | "shared" | "unknown";
  /** Unlike `files`, also tells a share with files from one without, and ignores an empty file, such as an engine's mount point. */
  readonly hasFiles?: boolean | undefined;
  readonly identity?: string | undefined;
  readonly exportPath?: string | undefined;
}

export interface ProposedService {
  readonly name: string;
  /** `rollback` returns to the previous spec, and `restore` to any earlier one. */
  readonly action: "write" | "stage" | "rollback" | "restore" | "resume" | "promote";
  /** Whether the service is removed and created again. */
  readonly isReplaced: boolean;
  readonly before: Service | undefined;
  readonly after: ServiceSpec;
  /** The stored spec, if that has not run yet and `before` is the version that does. */
  readonly staged?: ServiceSpec;
  /** The services that are removed immediately before, to make room. */
  readonly displaced: readonly Service[];
}

export interface ProposedVariable {
  readonly stack: string;
  readonly name: string;
  /** Who has last set or removed it. */
  readonly author: string;
  /** Whether it has had the new value before. */
  readonly wasReplaced: boolean;
  readonly wasRemoved: boolean;
  readonly isCleared: boolean;
}

export interface ProposedNode {
  readonly before: Node;
  readonly after: NodeSpec;
}

type ListKeys = (spec: ServiceSpec) => readonly string[];

export class Proposal {
  /** The swarm before the first request, with the home that a deployment records first. */
  readonly state: SwarmState;
  readonly facts: AdmissionFacts;
  /** By name. Several requests for one service count as one, at the position of the last. */
  readonly services: Map<string, ProposedService> = new Map();
  readonly removedServices: Map<string, Service> = new Map();
  /** By ID. */
  readonly nodes: Map<string, ProposedNode> = new Map();
  readonly removedNodes: Node[] = [];
  readonly networks: NetworkSpec[] = [];
  readonly grants: Map<string, UserGrant> = new Map();
  readonly createdFiles: Record<"config" | "secret", Pick<SecretSpec, "annotations">[]> = {
    config: [],
    secret: [],
  };
  readonly #createdData = new Map<string, Uint8Array>();
  readonly #wholeState: SwarmState;
  readonly #displaced: Service[] = [];
  readonly #eligible = new Map<string, ReadonlySet<Node>>();
  readonly #indexes = new Map<ListKeys, ReadonlyMap<string, readonly ServiceSpec[]>>();
  readonly #wholeIndexes = new Map<ListKeys, ReadonlyMap<string, readonly ServiceSpec[]>>();
  #specs: readonly ServiceSpec[] | undefined;
  #unconfinedSpecs: readonly ServiceSpec[] | undefined;
  #orphans: readonly ServiceSpec[] | undefined;
  #selector: NodeSelector | undefined;

  /** Ignores requests for objects that do not exist, which their handlers refuse. */
  constructor(state: SwarmState, changes: readonly AdmittedChange[], facts: AdmissionFacts) {
    this.state =
      facts.stacks === undefined
        ? withResource(state, findProposedHome(facts))
        : confine(state, facts.stacks);
    this.#wholeState = state;
    this.facts = facts;
    for (const change of changes) {
      this.#addService(change);
      this.#addOther(change);
    }
  }

  /** The specs of all services after the last request. */
  get specs(): readonly ServiceSpec[] {
    this.#specs ??= this.#listSpecs(this.state);
    return this.#specs;
  }

  /** Includes the services that a deployer cannot see, which no finding may name. */
  get unconfinedSpecs(): readonly ServiceSpec[] {
    this.#unconfinedSpecs ??= this.#listSpecs(this.#wholeState);
    return this.#unconfinedSpecs;
  }

  get orphans(): readonly ServiceSpec[] {
    this.#orphans ??= this.specs.filter((spec) => this.isOrphan(spec));
    return this.#orphans;
  }

  /**
   * Returns the `specs` that have a key, in order. A rule that scanned them instead would be quadratic in the size of a
   * stack. `listKeys` identifies the index, so it must not be a closure.
   */
  findSpecs(listKeys: ListKeys, key: string): readonly ServiceSpec[] {
    const index = this.#indexes.get(listKeys) ?? groupByEach(this.specs, listKeys);
    this.#indexes.set(listKeys, index);
    return index.get(key) ?? [];
  }

  /** Like `findSpecs`, for `unconfinedSpecs`. */
  findUnconfined(listKeys: ListKeys, key: string): readonly ServiceSpec[] {
    if (this.facts.stacks === undefined) return this.findSpecs(listKeys, key);
    const index = this.#wholeIndexes.get(listKeys) ?? groupByEach(this.unconfinedSpecs, listKeys);
    this.#wholeIndexes.set(listKeys, index);
    return index.get(key) ?? [];
  }

  /** Returns undefined if the content is withheld: a client cannot read secrets, and an earlier one's dry run has one byte. */
  readFile({ id, kind }: FileReference): Uint8Array | undefined {
    const data = this.#createdData.get(id) ?? this.state.get(kind, id)?.spec.data;
    return data && data.length > 1 ? data : undefined;
  }

  sees(stack: string | undefined): boolean {
    return this.facts.stacks?.includes(stack ?? "") ?? true;
  }

  #listSpecs(state: SwarmState): readonly ServiceSpec[] {
    const isUnchanged = ({ annotations: { name } }: ServiceSpec): boolean =>
      !this.services.has(name) && !this.removedServices.has(name);
    return [
      ...Array.from(this.services.values(), ({ after }) => after),
      ...state
        .find("service", { by: "all" })
        .map(({ spec }) => spec)
        .filter(isUnchanged),
    ];
  }

  get isDeployment(): boolean {
    return Boolean(this.facts.intent?.stack);
  }

  /** Returns the nodes that meet the service's constraints. Services that share a volume usually have the same ones. */
  eligibleNodes(spec: ServiceSpec): ReadonlySet<Node> {
    const home = findHomeOf(this.state, spec);
    const own = spec.task.placement?.constraints ?? [];
    const constraints = home === undefined ? own : [...own, `node.id==${home.nodeId}`];
    const known = this.#eligible.get(constraints.join());
    if (known !== undefined) return known;
    this.#selector ??= new NodeSelector(this.state.find("node", { by: "all" }));
    const nodes = new Set(this.#selector.select(constraints).filter((node) => !isPending(node)));
    this.#eligible.set(constraints.join(), nodes);
    return nodes;
  }

  /** Unlike `eligibleNodes`, ignores the home that a deployment is about to record. */
  wasEligible({ spec }: Service, node: Node): boolean {
    const home = findHomeOf(this.#wholeState, spec);
    return meetsConstraints(spec.task, node) && (home?.nodeId ?? node.id) === node.id;
  }

  isOrphan({ annotations }: ServiceSpec): boolean {
    return this.facts.intent?.orphans.includes(annotations.name) === true;
  }

  #addService(change: AdmittedChange): void {
    const {
      createService,
      promoteUpdate,
      removeService,
      restoreService,
      resumeUpdate,
      stageService,
      updateService,
    } = change;
    const write = this.facts.intent?.isRollback ? "restore" : "write";
    if (createService) this.#put(write, "", () => createService.spec);
    if (updateService?.rollback === "PREVIOUS")
      this.#put("rollback", updateService.serviceId, (old) => old?.previousSpec);
    else if (updateService) this.#put(write, updateService.serviceId, () => updateService.spec);
    if (restoreService) this.#put("restore", restoreService.serviceId, () => restoreService.spec);
    if (stageService) this.#put("stage", stageService.serviceId, () => stageService.spec);
    if (resumeUpdate) this.#put("resume", resumeUpdate.serviceId, (old) => old?.spec);
    if (promoteUpdate) this.#put("promote", promoteUpdate.serviceId, (old) => old?.spec);
    const removed = removeService && this.state.get("service", removeService.serviceId);
    if (removed === undefined) return;
    this.services.delete(removed.spec.annotations.name);
    this.removedServices.set(removed.spec.annotations.name, removed);
    this.#displaced.push(removed);
  }

  #put(
    action: ProposedService["action"],
    id: string,
    toSpec: (old?: Service) => ServiceSpec | undefined,
  ): void {
    const stored = id === "" ? undefined : this.state.get("service", id);
    const given = toSpec(stored);
    if (given === undefined || (id !== "" && stored === undefined)) return;
    // The rules that can refuse an ordinary service must work even if other objects cannot be looked up.
    const isPlain = this.facts.skipsWarnings && !hasMarkedMounts(stored?.spec.task ?? {});
    const after = isPlain ? given : withKeptMounts(this.state, given);
    const { name } = after.annotations;
    const replaced = this.removedServices.get(name);
    const displaced = stored === undefined ? this.#displaced.splice(0) : [];
    this.removedServices.delete(name);
    this.services.delete(name);
    this.services.set(name, {
      name,
      action,
      isReplaced: replaced !== undefined,
      before: stored ?? replaced,
      after,
      displaced,
    });
  }

  #addOther(change: AdmittedChange): void {
    const { createConfig, createNetwork, createSecret, removeNode, updateNode } = change;
    const nodeId = (updateNode ?? removeNode)?.nodeId;
    const before = nodeId ? this.state.get("node", nodeId) : undefined;
    if (before && updateNode?.spec) this.nodes.set(before.id, { before, after: updateNode.spec });
    if (before && removeNode) this.removedNodes.push(before);
    if (createNetwork?.spec) this.networks.push(createNetwork.spec);
    if (createConfig?.spec) this.createdFiles.config.push(createConfig.spec);
    if (createSecret?.spec) this.createdFiles.secret.push(createSecret.spec);
    const file = (createConfig ?? createSecret)?.spec;
    if (file && change.createdId) this.#createdData.set(change.createdId, file.data);
    const grantee =
      change.addUser ?? change.updateUser ?? (change.addLoginRule ?? change.updateLoginRule)?.rule;
    if (grantee?.grant) this.grants.set(grantee.name, grantee.grant);
  }
}

/** For what many services or tasks of one proposal ask alike, such as the users of a path. */
export function cachePerProposal<Keys extends readonly (string | boolean | undefined)[], T>(
  compute: (proposal: Proposal, ...keys: Keys) => T,
): (proposal: Proposal, ...keys: Keys) => T {
  const cacheOf = cacheByIdentity((_: Proposal) => new Map<string, T>());
  return (proposal, ...keys) => {
    const [cache, key] = [cacheOf(proposal), JSON.stringify(keys)];
    if (!cache.has(key)) cache.set(key, compute(proposal, ...keys));
    return cache.get(key) as T;
  };
}

/** Only an administrator can record a home. */
export function findProposedHome({ intent, stacks }: AdmissionFacts): Resource | undefined {
  if (!intent?.stack || stacks !== undefined || Object.keys(intent.home).length === 0)
    return undefined;
  const annotations = { name: homeRecords.namePrefix + intent.stack, labels: intent.home };
  return getCodec("Resource").create({ kind: homeRecords.kind, annotations });
}

/** Replaces the resource in lookups by name. */
function withResource(state: SwarmState, resource: Resource | undefined): SwarmState {
  if (resource === undefined) return state;
  const own = toSwarmState({ resource: [resource] });
  return {
    get: (table, id) => state.get(table, id),
    find: (table, query) => {
      const found = query.by === "name" ? own.find(table, query) : [];
      return found.length > 0 ? found : state.find(table, query);
    },
  };
}

function confine(state: SwarmState, stacks: readonly string[]): SwarmState {
  return {
    get: (table, id) => state.get(table, id),
    find: (table, query) =>
      state
        .find(table, query)
        .filter((it) => table !== "service" || stacks.includes(stackOf(it as Service) ?? "")),
  };
}

/** What a rule has found. The table adds the code and the severity. */
export interface Objection extends GivenRemedy {
  readonly reason: string;
  /** By default, the object that the rule was given. */
  readonly subject?: string;
  /** Refuses the request of any client that does not accept this name. */
  readonly risk?: string | undefined;
  /** The status of a refusal, where SwarmKit or an earlier release has fixed one. */
  readonly status?: SpecRefusal["code"];
}

export type Objections = Objection | readonly Objection[] | undefined;
