// Decides which copy of a local volume a task must use. This is the one rule for replicas, jobs, cron runs and hooks.
import type { Node, Service, Task } from "@swarmkit/proto/types";
import {
  compareText,
  isGlobal,
  isTerminal,
  isUpdatePaused,
  isUpdateUnderWay,
  isWanted,
  meetsConstraints,
} from "@swarmkit/spec";
import { findServiceOf, inForce, listVersions } from "@swarmkit/spec/in-force";
import {
  type CurrentCopy,
  followData,
  isHeld,
  isPerNodeWriter,
  isSpread,
  isTemplated,
  listVolumeMounts,
  slotOfService,
  slotRecords,
  type VolumeMount,
  type VolumeUser,
} from "@swarmkit/spec/local-data";
import type { CopyRecord } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { cacheByIdentity, groupByEach } from "@swarmkit/spec/swarm-state";
import { findRecord } from "../records/records.ts";
import { keyOfSlot } from "../records/slot-data.ts";
import type { ReadView } from "../store/types.ts";
import { findCurrent, listCopies } from "./volume-copies.ts";

/** A service that names a volume. The owner of a cron job or a hook stands for its runs. */
export interface Sharer {
  readonly service: Service;
  readonly mount: VolumeMount;
}

export interface Location {
  readonly mount: VolumeMount;
  readonly current: CurrentCopy;
  /** Undefined if no node of the swarm has the copy. */
  readonly node: Node | undefined;
  /** Copies with other data that have as good a claim. */
  readonly alternatives: readonly CurrentCopy[];
  /** Whether the slot has used this data before. */
  readonly isOwn: boolean;
}

interface Request {
  readonly user: VolumeUser;
  readonly mount: VolumeMount;
  readonly service: Service;
  /** The same as `service`, except for a run. */
  readonly owner: Service;
}

/** Caches which services name each volume, so it must not outlive a change to the services. */
export class VolumeLocator {
  readonly view: ReadView;
  readonly #sharers = new Map<string, readonly Sharer[]>();
  #updatingByVolume: ReadonlyMap<string, readonly Service[]> | undefined;

  constructor(view: ReadView) {
    this.view = view;
  }

  sharersOf(name: string): readonly Sharer[] {
    const known = this.#sharers.get(name);
    if (known !== undefined) return known;
    const { byVolume, updating } = indexServices(this.view.find("service", { by: "all" }));
    this.#updatingByVolume ??= groupByEach(updating, (service) =>
      listSharers(this.view, service).map(({ mount }) => mount.name),
    );
    const sharers = [byVolume, this.#updatingByVolume]
      .flatMap((index) => index.get(name) ?? [])
      .sort((left, right) => compareText(left.id, right.id))
      .flatMap((service) => listSharers(this.view, service))
      .filter(({ mount }) => mount.name === name);
    this.#sharers.set(name, sharers);
    return sharers;
  }

  /** Returns the tasks that are meant to run on the node's copy of the volume. A job's task stays wanted after it ends. */
  usersOn(nodeId: string, name: string): readonly Task[] {
    return this.view
      .find("task", { by: "node", nodeId })
      .filter(({ jobIteration, status }) => jobIteration === undefined || !isTerminal(status.state))
      .filter((task) => isWanted(task) && !isHeld(task) && findMount(task, name) !== undefined);
  }

  ownerOf({ serviceAnnotations: annotations, serviceId }: VolumeUser): Service | undefined {
    const owner = this.view.get("service", ownerIdOf({ annotations }) ?? "");
    const service = owner ?? this.view.get("service", serviceId);
    return service && inForce(this.view, service);
  }

  /** Omits the volumes that have no data yet, and those for which any node will do. */
  locateAll(user: VolumeUser): readonly Location[] {
    return listVolumeMounts(user).flatMap((mount) => this.locate(user, mount) ?? []);
  }

  locate(
    user: VolumeUser,
    mount: VolumeMount,
    among?: readonly CopyRecord[],
  ): Location | undefined {
    const [service, owner] = [findServiceOf(this.view, user), this.ownerOf(user)];
    if (service === undefined || owner === undefined || isGlobal(service.spec)) return undefined;
    const copies = among ?? listCopies(this.view, mount.name);
    if (copies.length === 0 || copies.some(({ state }) => state === "remote")) return undefined;
    const request = { user, mount, service, owner };
    const all = this.#withoutIdleReservations(findCurrent(this.view, copies));
    const last = this.#findLastCopy(request, copies);
    const own = last && followData(copies, all, last);
    const [current, ...alternatives] = own ? [own] : this.#findCandidates(request, all);
    if (current === undefined) return undefined;
    const node = this.#findHolder(request, current, last);
    return { mount, current, alternatives, node, isOwn: own !== undefined };
  }

  /** A volume that was reserved for a task that never started yields to data that has arrived since. */
  #withoutIdleReservations(all: readonly CurrentCopy[]): readonly CurrentCopy[] {
    const isIdle = ({ record, rivals }: CurrentCopy): boolean =>
      record.presence === "reserved" &&
      record.generation === 1 &&
      !record.isPerNode &&
      rivals.length === 0 &&
      this.usersOn(record.nodeId, record.name).length === 0;
    return all.length < 2 || all.every(isIdle) ? all : all.filter((current) => !isIdle(current));
  }

  /** Returns the copy that the slot has last written to. A hook uses the data of its owner's first slot. */
  #findLastCopy(
    { user, mount, service, owner }: Request,
    copies: readonly CopyRecord[],
  ): CopyRecord | undefined {
    if (owner.spec.replicated === undefined) return undefined;
    const key = keyOfSlot(owner, owner.id === service.id ? user.slot : 1);
    const { nodeId = "", volumes = [] } = findRecord(this.view, slotRecords, key) ?? {};
    const hasUsed = volumes.some((name) => name === mount.source || isTemplated(name));
    const recorded = hasUsed ? copies.find((copy) => copy.nodeId === nodeId) : undefined;
    const written = copies.filter(({ writer }) => writer === key);
    return recorded ?? written.sort((left, right) => right.usedAt - left.usedAt)[0];
  }

  /** Returns the copies for a task that has none of its own. Several mean that it is in doubt. */
  #findCandidates(request: Request, all: readonly CurrentCopy[]): readonly CurrentCopy[] {
    const { user, mount, service, owner } = request;
    const sharers = this.sharersOf(mount.name);
    if (sharers.some((one) => isGlobal(one.service.spec) && one.mount.isWritable)) return [];
    let candidates = all.filter((current) => !this.#isSeparate(request, current));
    if (isPerNodeWriter(service.spec, mount)) return this.#findInherited(request, candidates);
    const isOneOfMany = isSpread(service.spec, mount);
    candidates = candidates.filter(
      (current) => !current.record.isPerNode || (!isOneOfMany && this.#nodesOf(current).length > 0),
    );
    const preferences: readonly ((current: CurrentCopy) => boolean)[] = [
      (current) => this.#nodesOf(current).some(({ id }) => this.#hasWriter(id, mount.name)),
      ({ record }) => record.serviceId === owner.id,
      ({ record }) => this.view.get("service", record.serviceId) !== undefined,
      (current) => this.#nodesOf(current).some((node) => meetsConstraints(user.spec, node)),
      // The first replica's copy may date from before its service had others.
      ({ record }) =>
        record.writer.endsWith(".1") &&
        candidates.some((it) => it.record.isPerNode && it.record.serviceId === record.serviceId),
    ];
    for (const isPreferred of preferences) {
      if (candidates.length > 1 && candidates.some(isPreferred))
        candidates = candidates.filter(isPreferred);
    }
    if (candidates.length > 1 && isOneOfMany) return [];
    // Any of the copies will do if they were meant to differ, or if they were prepared by hand for a reader.
    const isReader = service.spec.replicated !== undefined && !mount.isWritable;
    const areEqual = candidates.every(
      ({ record }) => record.isPerNode || (isReader && record.generation === 0),
    );
    return areEqual ? candidates.slice(0, 1) : candidates;
  }

  /** A new slot of several takes over from the same slot of a removed service. The first also takes a sole copy that is no other slot's. */
  #findInherited(
    { user, service }: Request,
    candidates: readonly CurrentCopy[],
  ): readonly CurrentCopy[] {
    const inherited = candidates.find(
      ({ record }) =>
        record.writer.endsWith(`.${user.slot}`) &&
        this.view.get("service", record.serviceId) === undefined,
    );
    if (inherited !== undefined) return [inherited];
    const isFree = ({ record }: CurrentCopy): boolean =>
      record.serviceId !== service.id && !(record.isPerNode && record.writer !== "");
    return user.slot === 1 && candidates.length === 1 ? candidates.filter(isFree) : [];
  }

  /** Two services whose constraints keep them apart cannot be meant to share their data. */
  #isSeparate({ user, mount, service }: Request, current: CurrentCopy): boolean {
    const other = this.view.get("service", current.record.serviceId);
    if (other === undefined || other.id === service.id) return false;
    if (service.spec.replicated === undefined || !mount.isWritable) return false;
    const suitsOther = (node: Node): boolean => meetsConstraints(other.spec.task, node);
    return (
      this.#nodesOf(current).some(suitsOther) &&
      !this.view
        .find("node", { by: "all" })
        .some((node) => suitsOther(node) && meetsConstraints(user.spec, node))
    );
  }

  /** A cloned host has the same markers, so a slot leaves a node that still exists only for the same host. */
  #findHolder(
    { user, mount }: Request,
    current: CurrentCopy,
    last: CopyRecord | undefined,
  ): Node | undefined {
    const nodes = this.#nodesOf(current);
    if (nodes.length < 2) return nodes[0];
    const isUp = ({ status }: Node): boolean => status.state !== "DOWN";
    const known =
      nodes.find(({ id }) => id === last?.nodeId) ??
      nodes.find(({ id }) => this.#hasWriter(id, mount.name));
    if (known === undefined) {
      const isOpen = (node: Node): boolean => isUp(node) && node.spec.availability === "ACTIVE";
      return nodes.find((node) => isOpen(node) && meetsConstraints(user.spec, node)) ?? nodes[0];
    }
    const hostname = known.description?.hostname;
    const rejoined = nodes.find((node) => isUp(node) && node.description?.hostname === hostname);
    return isUp(known) ? known : (rejoined ?? known);
  }

  #nodesOf({ holders }: CurrentCopy): readonly Node[] {
    return holders.flatMap(({ nodeId }) => this.view.get("node", nodeId) ?? []);
  }

  #hasWriter(nodeId: string, name: string): boolean {
    return this.usersOn(nodeId, name).some((task) => findMount(task, name)?.isWritable);
  }
}

/** The volumes of a service that is being updated also depend on its hold, which is not in the list. */
const indexServices = cacheByIdentity((services: readonly Service[]) => {
  const { settled = [], updating = [] } = Object.groupBy(
    services.filter(({ spec }) => ownerIdOf(spec) === undefined),
    (it) => (isUpdateUnderWay(it) || isUpdatePaused(it) ? "updating" : "settled"),
  );
  const byVolume = groupByEach(settled, (service) =>
    listVolumeMounts(slotOfService(service, 1)).map(({ name }) => name),
  );
  return { byVolume, updating };
});

/** Includes the volumes of a held version, which its hook uses. */
function listSharers(view: ReadView, newest: Service): readonly Sharer[] {
  const sharers = new Map<string, Sharer>();
  for (const service of new Set([...listVersions(view, newest), newest])) {
    for (const mount of listVolumeMounts(slotOfService(service, 1)))
      if (!sharers.has(mount.name)) sharers.set(mount.name, { service, mount });
  }
  return [...sharers.values()];
}

export function findMount(user: VolumeUser, name: string): VolumeMount | undefined {
  return listVolumeMounts(user).find((mount) => mount.name === name);
}
