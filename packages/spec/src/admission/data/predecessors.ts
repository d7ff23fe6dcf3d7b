// Finds the earlier services that a new service or container continues, under the same name or another.

import { getCodec } from "@swarmkit/proto";
import type { Mount, Resource, Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { hasReplicas } from "../../local-data/anonymous-volumes.ts";
import { addKeptMounts, keptOriginOf, withMounts } from "../../local-data/kept-mounts.ts";
import { roleOf } from "../../local-data/protection.ts";
import { listDirectories } from "../../local-data/read-model/directory-locator.ts";
import { listCopies } from "../../local-data/read-model/volume-index.ts";
import { unmountedRecords } from "../../local-data/records.ts";
import { listContainers } from "../../pods/members.ts";
import { programOf } from "../../pods/writers.ts";
import { parseJson } from "../../records/json-fields.ts";
import { stackRecords } from "../../releases/stack-revisions.ts";
import { stackOf } from "../../stack/labels.ts";
import { cacheByIdentity, findResources, groupByEach, type SwarmState } from "../../swarm-state.ts";
import { toMs } from "../../text/time.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import {
  isOnHost,
  listLastingMounts,
  mountsOf,
  sourceOf,
  storageOf,
  targetOf,
} from "./mounted-data.ts";
import { comparedServicesMax } from "./volume-rules.ts";

export function listPredecessors(change: ProposedService, proposal: Proposal): readonly Service[] {
  return cacheByChange(proposal)(change);
}

const cacheByChange = cacheByIdentity((proposal: Proposal) =>
  cacheByIdentity((change: ProposedService): readonly Service[] => {
    const { after, before } = change;
    const replaced = listReplaced(change, proposal);
    const old = before ?? findNamesake(after, proposal);
    const gained = omit(listPrograms(after), old ? listPrograms(old.spec) : []);
    if (before && gained.length === 0) return replaced;
    const like = [...replaced, ...listRenamed(after, proposal)];
    const unsettled = like.filter((it) => !isPruned(it, proposal));
    const joined = unsettled.filter((it) => gained.includes(listPrograms(it.spec)[0] ?? ""));
    if (before) return [...new Set([...replaced, ...joined])];
    // Of several like services, a new one continues that of its name, or else those whose data it mounts.
    const own = old ? [old] : like.filter((it) => sharesData(after, it.spec, proposal));
    if (own.length === 0) return unsettled;
    // A service that has been renamed in between has the newer data. It is created before the old one is removed.
    const later = like.filter((it) =>
      own.some((one) => createdAt(it) > createdAt(one) && outlives(it, one, proposal)),
    );
    const isCurrent = (one: Service): boolean =>
      !later.some((it) => createdAt(it) > removedAt(one, proposal));
    const isOwnProgram = ({ spec }: Service): boolean =>
      own.some((one) => programOf(one.spec.task) === programOf(spec.task));
    const others = joined.filter(
      (it) => !isOwnProgram(it) && own.some((one) => outlives(it, one, proposal)),
    );
    return [...new Set([...replaced, ...later, ...others, ...own.filter(isCurrent)])];
  }),
);

/**
 * A service that is removed and created again is the same one to its user. Its program brings its image's volumes back, but
 * one that only a hook has had may be new to the hook's version.
 */
export function toReturn(
  before: Service,
  change: ProposedService,
  state: SwarmState,
): ProposedService {
  const [old, next] = [before.spec.task, change.after.task];
  if (!hasReplicas(change.after) || programOf(old) !== programOf(next))
    return { ...change, before };
  const returns = (mount: Mount): boolean =>
    old.container?.image === next.container?.image ||
    before.spec.global !== undefined ||
    listCopies(state, sourceOf(before.spec, mount, 1)).every(({ writer }) => writer !== "");
  const paths = mountsOf(before.spec)
    .filter((it) => keptOriginOf(it) === "image" && returns(it))
    .map(({ target }) => target);
  const after = { ...change.after, task: addKeptMounts(change.after, paths, () => false) };
  return { ...change, before, after };
}

/** Once the rest of its stack has been deployed without it, a removed service's image alone identifies no successor. */
function isPruned(service: Service, proposal: Proposal): boolean {
  const [{ state }, stack, at] = [proposal, stackOf(service), removedAt(service, proposal)];
  const isDeployed = findResources(state, stackRecords, `${stack}/`).some(
    (it) => stackRecords.read(it).outcome === "deployed" && toMs(it.meta.updatedAt) >= at,
  );
  return (
    isDeployed &&
    state.find("service", { by: "all" }).some((it) => stackOf(it) === stack && createdAt(it) < at)
  );
}

function omit(all: readonly string[], others: readonly string[]): readonly string[] {
  return all.filter((it) => !others.includes(it));
}

/** The services of a stack are removed in any order, within this time. */
const removalMsMax = 60_000;

function outlives(service: Service, other: Service, proposal: Proposal): boolean {
  return removedAt(service, proposal) >= removedAt(other, proposal) - removalMsMax;
}

export function createdAt({ meta }: Service): number {
  return toMs(meta.createdAt);
}

export function removedAt({ id, meta }: Service, { state }: Proposal): number {
  return meta.updatedAt && !state.get("service", id) ? toMs(meta.updatedAt) : Infinity;
}

function sharesData(spec: ServiceSpec, other: ServiceSpec, proposal: Proposal): boolean {
  const written = listWritten(spec);
  return listWritten(other).some((it) => written.includes(findMovedPath(it, proposal) ?? it));
}

/** Returns the new path at which a node has found the very directory that it has had at this one. */
export function findMovedPath(path: string, { facts, state }: Proposal): string | undefined {
  return facts.pathAnswers?.find(
    ({ files, identity, nodeId }) =>
      files === "local" &&
      identity &&
      listDirectories(state, path).some((it) => it.nodeId === nodeId && it.identity === identity),
  )?.path;
}

/** A service that changes its image may have given its program to another name. */
const groupLeaving = cacheByIdentity(({ facts, removedServices, services, state }: Proposal) => {
  const orphans = (facts.intent?.orphans ?? []).flatMap((name) =>
    state.find("service", { by: "name", name }),
  );
  const changed = [...services.values()].flatMap(({ before }) => before ?? []);
  return groupByEach([...removedServices.values(), ...orphans, ...changed], ({ spec }) => {
    const after = services.get(spec.annotations.name)?.after;
    if (after === undefined) return [...listTraits(spec), ...listTargets(spec)];
    return omit(listPrograms(spec), listPrograms(after));
  });
});

function listPrograms({ task }: ServiceSpec): readonly string[] {
  return listContainers(task).map(({ spec }) => `image ${programOf(spec)}`);
}

function listTargets(spec: ServiceSpec): readonly string[] {
  return mountsOf(spec).flatMap((it) => (!it.readonly && isOnHost(it) ? `at ${targetOf(it)}` : []));
}

function listTraits(spec: ServiceSpec): readonly string[] {
  return [...listPrograms(spec), ...listWritten(spec)];
}

function listWritten(spec: ServiceSpec): readonly string[] {
  return mountsOf(spec).flatMap((it) => (!it.readonly && isOnHost(it) ? storageOf(it) : []));
}

/** A deployment has renamed a service that it lacks, if another one gains its image, its data, or data at the same path. */
function listReplaced({ after, before }: ProposedService, proposal: Proposal): readonly Service[] {
  const describe = (spec: ServiceSpec): readonly string[] => [
    ...listPrograms(spec),
    ...listTargets(spec),
  ];
  const traits = before
    ? omit(describe(after), describe(before.spec))
    : [...describe(after), ...listWritten(after)];
  const found = traits.flatMap(
    (it) => groupLeaving(proposal).get(it)?.slice(0, comparedServicesMax) ?? [],
  );
  return [...new Set(found)];
}

/** Each name's last removal that has left data. The time of that removal stands for the service's last update. */
const indexRemoved = cacheByIdentity((resources: readonly Resource[]) => {
  const last = new Map(
    resources
      .filter((it) => unmountedRecords.read(it).removed)
      .toSorted((left, right) => left.meta.version.index - right.meta.version.index)
      .map((it) => [unmountedRecords.read(it).service, it]),
  );
  const all = [...last.values()].flatMap((resource) => {
    const value = parseJson(unmountedRecords.read(resource).removed ?? "");
    if (!value) return [];
    const service = getCodec("Service").create(value);
    return { ...service, meta: { ...service.meta, updatedAt: resource.meta.updatedAt } };
  });
  return {
    byName: new Map(all.map((it) => [it.spec.annotations.name, it])),
    byTrait: groupByEach(all, ({ spec }) => listTraits(spec)),
  };
});

/** A service without data may be another one under the same name, unless it has the same program or stack. */
export function findNamesake(spec: ServiceSpec, proposal: Proposal): Service | undefined {
  const { state } = proposal;
  const { byName } = indexRemoved(findResources(state, unmountedRecords));
  const removed = byName.get(spec.annotations.name);
  if (removed === undefined || !proposal.sees(stackOf(removed) || undefined)) return undefined;
  const isSameProgram = programOf(removed.spec.task) === programOf(spec.task);
  return isSameProgram || stackOf(removed) || listLastingMounts(state, spec).length > 0
    ? removed
    : undefined;
}

/** Returns the removed services that have the spec's program or some of its data. */
export function listLike(spec: ServiceSpec, proposal: Proposal): readonly Service[] {
  const { services, state } = proposal;
  const { byTrait } = indexRemoved(findResources(state, unmountedRecords));
  const returns = (change: ProposedService | undefined, task: TaskSpec): boolean =>
    change !== undefined && programOf(change.after.task) === programOf(task);
  const isGone = ({ annotations: { name }, task }: ServiceSpec): boolean =>
    name !== spec.annotations.name &&
    !returns(services.get(name), task) &&
    state.find("service", { by: "name", name }).length === 0;
  return [...new Set(listTraits(spec).flatMap((it) => byTrait.get(it) ?? []))].filter(
    (it) => isGone(it.spec) && proposal.sees(stackOf(it) || undefined),
  );
}

function continues(spec: ServiceSpec, old: Service, proposal: Proposal): boolean {
  // Unrelated stacks can use one scratch directory.
  const lasting = mountsOf(old.spec).filter((it) => roleOf(old.spec, it) !== "scratch");
  const data = { ...old.spec, task: withMounts(old.spec.task, lasting) };
  return programOf(old.spec.task) === programOf(spec.task) && sharesData(spec, data, proposal);
}

/** A stack has been renamed if one of its new services continues a service of another. */
const listFormerStacks = cacheByIdentity((proposal: Proposal) =>
  [...proposal.services.values()]
    .filter(({ before }) => before === undefined)
    .flatMap(({ after }) =>
      listLike(after, proposal).filter((it) => continues(after, it, proposal)),
    )
    .map(stackOf),
);

/** A service may also be removed first, and come back under another name. Two of its stack, program and data must stay. */
function listRenamed(spec: ServiceSpec, proposal: Proposal): readonly Service[] {
  const stack = stackOf({ spec });
  const stacks = stack ? [stack, ...listFormerStacks(proposal)].filter(Boolean) : [];
  return listLike(spec, proposal)
    .filter((it) => stacks.includes(stackOf(it)) || continues(spec, it, proposal))
    .slice(0, comparedServicesMax);
}
