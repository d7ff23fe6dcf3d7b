// Finds the clusters that would lose their majority with one host, although the swarm has enough hosts to prevent that.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { listClusters } from "../../clusters/members.ts";
import { breaksMajority, listMembers, type Member } from "../../clusters/places.ts";
import { takesTasks } from "../../fitness/index.ts";
import { isAvailable } from "../../health.ts";
import { isPlatform } from "../../images/index.ts";
import {
  isTerminal,
  isUpdatePaused,
  isUpdateUnderWay,
  isWanted,
  meetsConstraints,
  restartCondition,
} from "../../index.ts";
import { findHomeOf } from "../../local-data/directories.ts";
import { findLeftPath } from "../../local-data/left-data.ts";
import { findMoveGroup, hasOtherData } from "../../local-data/move-group.ts";
import { isMoveOver, moveRecords } from "../../local-data/records.ts";
import {
  type AffinityRule,
  affinityPolicy,
  findZoneAttribute,
  findZoneLimit,
  isMatched,
  type NodeAttribute,
} from "../../placement/index.ts";
import { readPolicy } from "../../policies/policy.ts";
import { findRecord, type SwarmState } from "../../swarm-state.ts";
import { advise } from "../../text/action.ts";
import { nameSome, nodeName } from "../../text/names.ts";
import { hostPorts } from "../predecessor.ts";
import { type Verdicts, warning } from "../problem.ts";
import type { SwarmFacts } from "../swarm-facts.ts";

type Move = readonly [member: Member, target: Node];

/** While members change, a move would be refused or have to wait, so none is offered, and no notification opens or closes. */
export function detectCrowdedClusters(facts: SwarmFacts): Verdicts<"cluster-on-one-host"> {
  const { nodes, state } = facts;
  return [...listClusters(state)].flatMap(([name, [first]]): Verdicts<"cluster-on-one-host"> => {
    const members = listMembers(state, first);
    const id = `cluster-on-one-host/${name}`;
    const isSteady = members.every((it) => isRunningAlone(it, facts));
    const byNode = Map.groupBy(members, ({ nodeId }) => nodeId);
    const host = nodes.find((it) => breaksMajority(byNode.get(it.id)?.length ?? 0, members.length));
    const needed = host && planMoves(members, nodes, (it, node) => fits(state, it, node));
    if (!host || !needed) return isSteady ? [] : [{ undecided: id }];
    const [move] = planMoves(members, nodes, (it, node) => canMove(state, it, node)) ?? [];
    const keys = byNode.get(host.id)?.map(({ key }) => key) ?? [];
    const further = needed.length > 1 ? `, the first of ${needed.length} moves` : "";
    const advice =
      move && isSteady
        ? advise(
            { kind: "move", name: move[0].key, node: nodeName(move[1]) },
            (it) => `run ${it}${further}`,
          )
        : { remedy: isSteady ? unmovableRemedy : "move a member once all are running and updated" };
    const title = `Cluster ${name} would lose its majority if ${nodeName(host)} failed`;
    const why = `${nodeName(host)} has ${keys.length} of its ${members.length} members: ${nameSome(keys)}`;
    const found = warning("cluster-on-one-host", "cluster", name, title, { why, ...advice });
    return [{ ...found, id, objectId: first?.id ?? "", isQuiet: !isSteady }];
  });
}

const unmovableRemedy =
  "give each member named volumes of its own instead of host directories or shared volumes, and a restart policy, and then use 'swarmctl service move'";

function isRunningAlone({ key, service, tasks }: Member, facts: SwarmFacts): boolean {
  const [task, other] = tasks;
  const move = findRecord(facts.state, moveRecords, key);
  if (!task || other || (move && !isMoveOver(move))) return false;
  const isUp = facts.nodesById.get(task.nodeId)?.status.state === "READY";
  return isUp && isAvailable(task.status) && !isUpdateUnderWay(service) && !isUpdatePaused(service);
}

/** Returns the moves after which no host is critical, or undefined if it finds none. */
function planMoves(
  members: readonly Member[],
  nodes: readonly Node[],
  allows: (member: Member, node: Node) => boolean,
): readonly Move[] | undefined {
  const counts = new Map<string, number>();
  const countOn = (nodeId: string): number => counts.get(nodeId) ?? 0;
  const placed = members.filter(({ nodeId }) => nodeId !== "");
  for (const { nodeId } of placed) counts.set(nodeId, countOn(nodeId) + 1);
  const moves: Move[] = [];
  for (const member of placed.toReversed()) {
    if (!breaksMajority(countOn(member.nodeId), members.length)) continue;
    const target = nodes
      .filter((it) => takesTasks(it) && !breaksMajority(countOn(it.id) + 1, members.length))
      .sort((left, right) => countOn(left.id) - countOn(right.id))
      .find((it) => allows(member, it));
    if (target === undefined) continue;
    counts.set(member.nodeId, countOn(member.nodeId) - 1).set(target.id, countOn(target.id) + 1);
    moves.push([member, target]);
  }
  return counts.values().some((it) => breaksMajority(it, members.length)) ? undefined : moves;
}

/** Whether the node meets the member's constraints, and has room for it. */
function fits(state: SwarmState, member: Member, node: Node): boolean {
  const {
    service,
    tasks: [task],
  } = member;
  const { placement, resources } = service.spec.task;
  const { platform, resources: capacity } = node.description ?? {};
  const others = state
    .find("task", { by: "node", nodeId: node.id })
    .filter(({ status }) => !isTerminal(status.state));
  const hasRoom = (kind: "nanoCpus" | "memoryBytes"): boolean => {
    const own = resources?.reservations?.[kind] ?? 0;
    const used = others.reduce(
      (sum, it) => sum + (it.spec.resources?.reservations?.[kind] ?? 0),
      0,
    );
    return own === 0 || own + used <= (capacity?.[kind] ?? 0);
  };
  const portsOf = (it: Task) => hostPorts(it).map((port) => port.publishedPort + port.protocol);
  const [ports, platforms] = [task ? portsOf(task) : [], placement?.platforms ?? []];
  return (
    meetsConstraints(service.spec.task, node) &&
    (platforms.length === 0 || platforms.some((it) => platform && isPlatform(it, platform))) &&
    obeysRules(state, member, node) &&
    hasRoom("nanoCpus") &&
    hasRoom("memoryBytes") &&
    !others.flatMap(portsOf).some((it) => ports.includes(it)) &&
    others.filter((it) => it.serviceId === service.id).length < (placement?.maxReplicas || Infinity)
  );
}

/** Checks the hard affinity rules, in both directions, and the zone limit. */
function obeysRules(state: SwarmState, { service, slot }: Member, node: Node): boolean {
  const countNear = (other: Service, attribute: NodeAttribute): number =>
    state.find("task", { by: "service", serviceId: other.id }).filter((it) => {
      const host = isWanted(it) && state.get("node", it.nodeId);
      const isOwn = other.id === service.id && it.slot === slot;
      return host && !isOwn && attribute(host) === attribute(node);
    }).length;
  const rulesOf = ({ spec }: Service) =>
    readPolicy(affinityPolicy, spec).filter((it) => !it.isSoft);
  const services = state.find("service", { by: "all" });
  const isNear = (rule: AffinityRule, owner: Service, other: Service): boolean =>
    isMatched(rule, owner, other, state) &&
    countNear(owner === service ? other : owner, rule.attribute) > 0;
  const holds = (rule: AffinityRule): boolean =>
    rule.subject === "node"
      ? rule.matches(rule.attribute(node)) === rule.isEqual
      : rule.attribute(node) !== "" &&
        services.some((it) => isNear(rule, service, it)) === rule.isEqual;
  const [zone, limit] = [findZoneAttribute(service.spec), findZoneLimit(service.spec)];
  return (
    rulesOf(service).every(holds) &&
    !services.some((it) =>
      rulesOf(it).some((rule) => !rule.isEqual && isNear(rule, it, service)),
    ) &&
    (!zone || limit === Infinity || (zone(node) !== "" && countNear(service, zone) < limit))
  );
}

/** Whether `service move` would take the member, and no other member, to the node with all its data. */
function canMove(state: SwarmState, member: Member, node: Node): boolean {
  const [task] = member.tasks;
  if (!task || restartCondition(task) === "NONE" || !fits(state, member, node)) return false;
  if (findHomeOf(state, member.service.spec) || findLeftPath(state, task, { targetId: node.id }))
    return false;
  const { companions, services, volumes } = findMoveGroup(state, task, member.nodeId);
  return (
    !listMembers(state, member.service).some(({ key }) => companions.includes(key)) &&
    services.every(({ spec }) => meetsConstraints(spec.task, node)) &&
    !volumes.some((name) => hasOtherData(state, name, node.id))
  );
}
