// Chooses the node on which each replica's data is restored.

import type { Node, Service } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { type SlotHost, toCopyKey } from "@swarmkit/spec/backups";
import { listMembers, type Member } from "@swarmkit/spec/clusters";
import {
  type Binding,
  bindingsOf,
  describeLeftUser,
  findCurrent,
  findNodeOf,
  findStackHome,
  keyOfSlot,
  listCopies,
  listDataOn,
  listSeparateWriters,
  listSlots,
  type SeparateWriter,
  sharersOf,
  userOfSlot,
} from "@swarmkit/spec/data-model";
import { type HostName, toHostName } from "@swarmkit/spec/directories";
import { isNodeInvalid, isNodeLost } from "@swarmkit/spec/fitness";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { type CurrentCopy, isOnNode, slotOfService } from "@swarmkit/spec/local-data";
import { nameSome } from "@swarmkit/spec/parse";
import { hasFeature } from "@swarmkit/spec/policies";
import { type Outcome, type Refusal, succeed } from "../../lib/outcome.ts";
import { hostOf } from "../../model/engine-support.ts";
import type { ReadView } from "../../store/types.ts";
import { checkNode, obstacle } from "../backup-plan.ts";
import { listReplaceable, listSavedData } from "../saved-data.ts";
import type { RestoreRequest } from "./restore-types.ts";

/** What ties a slot to nodes. */
interface Survey {
  readonly hasPaths: boolean;
  /** The nodes that have the slot's data. */
  readonly present: readonly (Node | undefined)[];
  readonly sharers: readonly Service[];
  /** The other volumes that the users of the slot's volumes need on the same node. */
  readonly tied: readonly Binding[];
  /** A directory that is not restored, and without which the slot does not start. Undefined if its node is lost. */
  readonly anchor: Binding | undefined;
  /** The copies under the same names that other slots have written. */
  readonly foreign: readonly CurrentCopy[];
  /** The other services that have directories of their own at the slot's paths. */
  readonly separate: readonly SeparateWriter[];
}

export class NodeChoice {
  readonly #request: RestoreRequest;
  readonly #surveys: ReadonlyMap<number, Survey>;
  /** The node of each slot, with the choices so far. */
  readonly #nodeIds: Map<number, string | undefined>;

  /** `sources` are those of the backup's archives. */
  constructor(request: RestoreRequest, sources: readonly string[]) {
    const slots = listSlots(request.view, request.service);
    this.#request = request;
    this.#surveys = new Map(slots.map((slot) => [slot, survey(request, slot, sources)]));
    this.#nodeIds = new Map(slots.map((slot) => [slot, this.findPresent(slot)?.id]));
  }

  findPresent(slot: number): Node | undefined {
    return this.#surveys.get(slot)?.present[0];
  }

  /** Whether the other slot's node has room, and the two slots' data is not apart now. */
  mayJoin(slot: number, other: SlotHost): boolean {
    const isApart = ![undefined, this.findPresent(other.slot)].includes(this.findPresent(slot));
    return !isApart && !this.#isFull(slot, other.nodeId);
  }

  join(slot: number, { nodeId, hostname }: HostName): SlotHost {
    this.#nodeIds.set(slot, nodeId);
    return { slot, nodeId, hostname };
  }

  /** The nodes in `taken` get other data under the same names. */
  choose(slot: number, taken: readonly string[]): Outcome<SlotHost> {
    const { view, service, restore } = this.#request;
    const ties = this.#surveys.get(slot) ?? survey(this.#request, slot, []);
    const listMissing = (node: Node): readonly Binding[] =>
      ties.present.includes(node) ? [] : ties.tied.filter((it) => it.node !== node);
    const check = (node: Node): Refusal | undefined => this.#check(slot, ties, node, taken);
    const take = (node: Node): Outcome<SlotHost> =>
      checkSharers(this.#request, slot, node) ??
      check(node) ??
      succeed(this.join(slot, toHostName(node)));
    // A cluster's restore covers all members, and one node must not get those that still have a host.
    const members = restore.nodeId === "" ? [] : listMembers(view, service);
    const staysPut = members.length > 1 && ties.present.some((it) => it && check(it) === undefined);
    const mayNeedNode = ({ nodeId, service: { id } }: Member): boolean =>
      isNodeInvalid(view.get("node", nodeId)) || (id !== service.id && nodeId === restore.nodeId);
    if (staysPut && !members.some(mayNeedNode))
      return obstacle(
        "--node applies only to the members of a cluster whose node is down or drained; omit it, or drain the node that they must leave",
      );
    if (restore.nodeId !== "" && !staysPut) {
      const wanted = view.get("node", restore.nodeId);
      if (wanted === undefined) return obstacle("the node for the data has left the swarm");
      const [missing] = listMissing(wanted);
      if (missing === undefined) return take(wanted);
      const what = `the data is used with volume ${missing.name} on ${missing.place?.hostname}`;
      return obstacle(`${what}; omit --node, or run 'swarmctl service move' first`);
    }
    const saved = listSavedData(view, service, slot);
    // What has survived on another slot's node is that slot's data.
    const hasSurvived = (name: string, node: Node): boolean =>
      restore.survivors.includes(toCopyKey(name, node.id)) &&
      (ties.present.includes(node) || this.#countOthers(slot, node.id) === 0);
    const rank = (node: Node): readonly number[] => [
      saved.filter(({ name }) => !hasSurvived(name, node)).length,
      ties.present.includes(node) ? 0 : 1,
      listMissing(node).length,
      ties.sharers.filter((it) => !meetsConstraints(it.spec.task, node)).length,
      this.#countOthers(slot, node.id),
      listDataOn(view, node.id).volumes.length,
    ];
    const nodes = view.find("node", { by: "all" });
    const [best] = nodes
      .filter((node) => check(node) === undefined)
      .map((node) => ({ node, rank: rank(node) }))
      .sort(
        (left, right) => left.rank.map((it, at) => it - (right.rank[at] ?? 0)).find(Boolean) ?? 0,
      );
    if (best !== undefined) return take(best.node);
    const reasons = nameSome(nodes.flatMap((node) => check(node)?.message ?? []));
    return obstacle(
      `no node can take the data of ${keyOfSlot(service, slot)}: ${reasons}; add a node, or make one available`,
    );
  }

  #check(
    slot: number,
    { anchor, foreign, hasPaths, present, separate }: Survey,
    node: Node,
    taken: readonly string[],
  ): Refusal | undefined {
    const { view, service } = this.#request;
    const user = userOfSlot(view, service, slot);
    const isNew = !present.includes(node);
    const other = isNew && foreign.find((it) => isOnNode(it, node.id))?.record;
    // The slot's volumes can be on a node on which the directory is another service's.
    const writer = separate.find(({ nodeId }) => nodeId === node.id);
    const home = findStackHome(view, user);
    const why =
      (node.spec.availability !== "ACTIVE" && "is drained or paused") ||
      (!meetsConstraints(user.spec, node) &&
        "does not meet the service's constraints (see 'swarmctl service update --constraint-rm')") ||
      (taken.includes(node.id) && "gets the volume of another replica") ||
      (other && `has the data of ${other.writer || other.usedBy} in volume ${other.name}`) ||
      (writer && `has the data of ${writer.key} in ${writer.own.name}`) ||
      (isNew && this.#isFull(slot, node.id) && "has the maximum number of replicas") ||
      (home &&
        findNodeOf(view, home)?.id !== node.id &&
        "does not have the stack's directory (see 'swarmctl stack deploy --home')") ||
      (anchor && anchor.node !== node && `lacks ${anchor.name}, which is not in the backup`) ||
      (!hasFeature(node, "host-paths") && hasPaths && "cannot restore bind mounts");
    return checkNode(node) ?? (why ? obstacle(`node ${hostOf(node)} ${why}`) : undefined);
  }

  #countOthers(slot: number, nodeId: string): number {
    return [...this.#nodeIds].filter(([other, id]) => other !== slot && id === nodeId).length;
  }

  #isFull(slot: number, nodeId: string): boolean {
    const { spec } = findVersionFor(this.#request.view, this.#request.service, {
      slot,
      nodeId: "",
    });
    return this.#countOthers(slot, nodeId) >= (spec.task.placement?.maxReplicas || Infinity);
  }
}

function survey(
  { view, service, restore }: RestoreRequest,
  slot: number,
  sources: readonly string[],
): Survey {
  const selected = listSavedData(view, service, slot).map(({ source }) => source);
  const restored = [...selected, ...sources, ...restore.chosenVolumes];
  const saved = listReplaceable(view, service, slot).filter(({ source }) =>
    restored.includes(source),
  );
  const names = saved.map(({ name }) => name);
  const sharers = names.flatMap((name) => sharersOf(view, name)).map((it) => it.service);
  const users = [
    userOfSlot(view, service, slot),
    ...sharers.filter(({ id }) => id !== service.id).map((sharer) => slotOfService(sharer, 1)),
  ];
  return {
    hasPaths: saved.some(({ kind }) => kind === "path"),
    present: saved.filter((it) => it.location ?? it.node).map(({ node }) => node),
    sharers,
    anchor: bindingsOf(view, userOfSlot(view, service, slot)).find(
      ({ name, node, place }) =>
        place?.isRequired && place.path !== undefined && !names.includes(name) && !isNodeLost(node),
    ),
    tied: users
      .flatMap((user) => bindingsOf(view, user))
      .filter(({ location }) => location !== undefined && !location.current.record.isPerNode)
      .filter(({ name, node }) => !names.includes(name) && !isNodeLost(node)),
    foreign: names
      .flatMap((name) => findCurrent(view, listCopies(view, name)))
      .filter(({ record }) => record.writer !== keyOfSlot(service, slot))
      .filter(({ record }) => view.get("service", record.serviceId) !== undefined),
    separate: listSeparateWriters(
      view,
      userOfSlot(view, service, slot),
      ({ id }) => id !== service.id,
    ).filter(({ own }) => own.kind === "path"),
  };
}

/** A service whose node is lost or drained is down already, and must not delay the restore. */
function checkSharers(
  { view, service }: RestoreRequest,
  slot: number,
  target: Node,
): Refusal | undefined {
  const running = listStranded(view, service, slot, target).find(
    ({ node }) => !isNodeInvalid(node),
  );
  if (running !== undefined)
    return obstacle(`${running.message}; restore on ${hostOf(running.node)}, or change them first`);
  const left = describeLeftUser(view, service, slot, target);
  return left === undefined ? undefined : obstacle(left);
}

/** Returns the services that could not follow the slot's data to the target, each with the node that has the data now. */
export function listStranded(
  view: ReadView,
  service: Service,
  slot: number,
  target: Node,
): readonly { readonly node: Node; readonly message: string }[] {
  return bindingsOf(view, slotOfService(service, slot)).flatMap(({ isWritable, name, node }) => {
    if (node === undefined || !isWritable) return [];
    return sharersOf(view, name)
      .map((sharer) => sharer.service)
      .filter(
        ({ id, spec }) =>
          id !== service.id &&
          meetsConstraints(spec.task, node) &&
          !meetsConstraints(spec.task, target),
      )
      .filter((other) =>
        bindingsOf(view, slotOfService(other, 1)).some(
          (it) => it.name === name && it.node === node,
        ),
      )
      .map(({ spec }) => ({
        node,
        message: `${spec.annotations.name} needs volume ${name} too, and cannot run on ${hostOf(target)} until you change its constraints`,
      }));
  });
}
