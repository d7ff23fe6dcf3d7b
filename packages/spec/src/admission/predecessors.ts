// Finds the earlier services that a new one continues, under the same name or another.

import { getCodec } from "@swarmkit/proto";
import type { Resource, Service, ServiceSpec } from "@swarmkit/proto/types";
import { unmountedRecords } from "../local-data/records.ts";
import { programOf } from "../pods/writers.ts";
import { parseJson } from "../records/json-fields.ts";
import { stackOf } from "../stack/labels.ts";
import { cacheByIdentity, findResources, groupByEach } from "../swarm-state.ts";
import { toMs } from "../text/time.ts";
import { isOnHost, listLastingMounts, mountsOf } from "./mounted-data.ts";
import type { Proposal, ProposedService } from "./proposal.ts";
import { comparedServicesMax } from "./volume-rules.ts";

export function listPredecessors(change: ProposedService, proposal: Proposal): readonly Service[] {
  return cacheByChange(proposal)(change);
}

const cacheByChange = cacheByIdentity((proposal: Proposal) =>
  cacheByIdentity((change: ProposedService): readonly Service[] => {
    const replaced = listReplaced(change.after, proposal);
    if (replaced.length > 0) return replaced;
    const namesake = findNamesake(change.after, proposal);
    const renamed = listRenamed(change.after, proposal);
    if (namesake === undefined) return preferSharers(change.after, renamed);
    // A service that has been renamed in between has the newer data.
    const removedAt = toMs(namesake.meta.updatedAt ?? never);
    const later = renamed.filter(({ meta }) => toMs(meta.createdAt ?? never) > removedAt);
    return later.length > 0 ? preferSharers(change.after, later) : [namesake];
  }),
);

const never = { seconds: 0, nanos: 0 };

/** Of several like services, a new one continues those whose data it mounts. */
function preferSharers(spec: ServiceSpec, services: readonly Service[]): readonly Service[] {
  const sharers = services.filter((it) => sharesData(spec, it.spec));
  return sharers.length > 0 ? sharers : services;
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
  return mountsOf(spec).flatMap((it) => (!it.readonly && isOnHost(it) ? it.source : []));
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

/** A service may also be removed first, and come back under another name. Two of its stack, program and data must stay. */
function listRenamed(spec: ServiceSpec, proposal: Proposal): readonly Service[] {
  const { services, state } = proposal;
  const { byTrait } = indexRemoved(findResources(state, unmountedRecords));
  const stack = stackOf({ spec });
  const isGone = ({ annotations: { name } }: ServiceSpec): boolean =>
    !services.has(name) && state.find("service", { by: "name", name }).length === 0;
  const isRelated = (old: ServiceSpec): boolean =>
    (Boolean(stack) && stackOf({ spec: old }) === stack) ||
    (programOf(old.task) === programOf(spec.task) && sharesData(spec, old));
  return [...new Set(listTraits(spec).flatMap((it) => byTrait.get(it) ?? []))]
    .filter((it) => isRelated(it.spec) && isGone(it.spec))
    .filter((it) => proposal.sees(stackOf(it) || undefined))
    .slice(0, comparedServicesMax);
}
