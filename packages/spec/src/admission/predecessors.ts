// Finds the earlier services that a new one continues, under the same name or another.

import { getCodec } from "@swarmkit/proto";
import type { Resource, Service, ServiceSpec } from "@swarmkit/proto/types";
import { unmountedRecords } from "../local-data/records.ts";
import { programOf } from "../pods/writers.ts";
import { parseJson } from "../records/json-fields.ts";
import { stackOf } from "../stack/labels.ts";
import { cacheByIdentity, findResources, groupByEach } from "../swarm-state.ts";
import { toMs } from "../text/time.ts";
import { isOnHost, listLastingMounts, mountsOf, storageOf } from "./mounted-data.ts";
import type { Proposal, ProposedService } from "./proposal.ts";
import { comparedServicesMax } from "./volume-rules.ts";

export function listPredecessors(change: ProposedService, proposal: Proposal): readonly Service[] {
  return cacheByChange(proposal)(change);
}

const cacheByChange = cacheByIdentity((proposal: Proposal) =>
  cacheByIdentity(({ after }: ProposedService): readonly Service[] => {
    const replaced = listReplaced(after, proposal);
    const like = [...replaced, ...listRenamed(after, proposal)];
    const namesake = findNamesake(after, proposal);
    // Of several like services, a new one continues that of its name, or else those whose data it mounts.
    const own = namesake ? [namesake] : like.filter((it) => sharesData(after, it.spec));
    if (own.length === 0) return like;
    // A service that has been renamed in between has the newer data.
    const later = like.filter((it) => own.some((old) => maySucceed(it, old, proposal)));
    const isSuperseded = (old: Service): boolean =>
      later.some((it) => createdAt(it) > removedAt(old, proposal));
    return [...new Set([...replaced, ...later, ...own.filter((it) => !isSuperseded(it))])];
  }),
);

/** The services of a stack are removed in any order, within this time. */
const removalMsMax = 60_000;

/** A renamed service is created before the old one is removed, which may not happen until the stack is. */
function maySucceed(service: Service, old: Service, proposal: Proposal): boolean {
  return (
    createdAt(service) > createdAt(old) &&
    removedAt(service, proposal) >= removedAt(old, proposal) - removalMsMax
  );
}

export function createdAt({ meta }: Service): number {
  return meta.createdAt ? toMs(meta.createdAt) : 0;
}

function removedAt({ id, meta }: Service, { state }: Proposal): number {
  return meta.updatedAt && !state.get("service", id) ? toMs(meta.updatedAt) : Infinity;
}

function sharesData(spec: ServiceSpec, other: ServiceSpec): boolean {
  const written = listWritten(spec);
  return listWritten(other).some((it) => written.includes(it));
}

const groupLeaving = cacheByIdentity(({ facts, removedServices, state }: Proposal) => {
  const orphans = (facts.intent?.orphans ?? []).flatMap((name) =>
    state.find("service", { by: "name", name }),
  );
  return groupByEach([...removedServices.values(), ...orphans], ({ spec }) => listTraits(spec));
});

function listTraits(spec: ServiceSpec): readonly string[] {
  return [`image ${programOf(spec.task)}`, ...listWritten(spec)];
}

function listWritten(spec: ServiceSpec): readonly string[] {
  return mountsOf(spec).flatMap((it) => (!it.readonly && isOnHost(it) ? storageOf(it) : []));
}

/** A deployment whose files lack a service, and have a new one with its image or with some of its data, has renamed it. */
function listReplaced(spec: ServiceSpec, proposal: Proposal): readonly Service[] {
  const found = listTraits(spec).flatMap(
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
function findNamesake(spec: ServiceSpec, proposal: Proposal): Service | undefined {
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
function listLike(spec: ServiceSpec, proposal: Proposal): readonly Service[] {
  const { services, state } = proposal;
  const { byTrait } = indexRemoved(findResources(state, unmountedRecords));
  const isGone = ({ annotations: { name } }: ServiceSpec): boolean =>
    !services.has(name) && state.find("service", { by: "name", name }).length === 0;
  return [...new Set(listTraits(spec).flatMap((it) => byTrait.get(it) ?? []))].filter(
    (it) => isGone(it.spec) && proposal.sees(stackOf(it) || undefined),
  );
}

function continues(spec: ServiceSpec, old: Service): boolean {
  return programOf(old.spec.task) === programOf(spec.task) && sharesData(spec, old.spec);
}

/** A stack has been renamed if one of its new services continues a service of another. */
const listFormerStacks = cacheByIdentity((proposal: Proposal) =>
  [...proposal.services.values()]
    .filter(({ before }) => before === undefined)
    .flatMap(({ after }) => listLike(after, proposal).filter((it) => continues(after, it)))
    .map(stackOf),
);

/** A service may also be removed first, and come back under another name. Two of its stack, program and data must stay. */
function listRenamed(spec: ServiceSpec, proposal: Proposal): readonly Service[] {
  const stack = stackOf({ spec });
  const stacks = stack ? [stack, ...listFormerStacks(proposal)].filter(Boolean) : [];
  return listLike(spec, proposal)
    .filter((it) => stacks.includes(stackOf(it)) || continues(spec, it))
    .slice(0, comparedServicesMax);
}
