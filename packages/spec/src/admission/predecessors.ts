// Finds the earlier services that a new one continues, under the same name or another.

import { getCodec } from "@swarmkit/proto";
import type { Resource, Service, ServiceSpec } from "@swarmkit/proto/types";
import { unmountedRecords } from "../local-data/records.ts";
import { programOf } from "../pods/writers.ts";
import { parseJson } from "../records/json-fields.ts";
import { stackOf } from "../stack/labels.ts";
import { cacheByIdentity, findResources, groupByEach } from "../swarm-state.ts";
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
    return namesake ? [namesake] : listRenamed(change.after, proposal);
  }),
);

const groupLeaving = cacheByIdentity(({ facts, removedServices, state }: Proposal) => {
  const orphans = (facts.intent?.orphans ?? []).flatMap((name) =>
    state.find("service", { by: "name", name }),
  );
  return groupByEach([...removedServices.values(), ...orphans], ({ spec }) => [
    `image ${programOf(spec.task)}`,
    ...listWritten(spec),
  ]);
});

function listWritten(spec: ServiceSpec): readonly string[] {
  return mountsOf(spec).flatMap((it) => (!it.readonly && isOnHost(it) ? it.source : []));
}

/** A deployment whose files lack a service, and have a new one with its image or with some of its data, has renamed it. */
function listReplaced(spec: ServiceSpec, proposal: Proposal): readonly Service[] {
  const found = [`image ${programOf(spec.task)}`, ...listWritten(spec)].flatMap(
    (it) => groupLeaving(proposal).get(it)?.slice(0, comparedServicesMax) ?? [],
  );
  return [...new Set(found)];
}

/** Each name's last removal that has left data, by name and by program. */
const indexRemoved = cacheByIdentity((resources: readonly Resource[]) => {
  const texts = resources
    .toSorted((left, right) => left.meta.version.index - right.meta.version.index)
    .map(unmountedRecords.read)
    .flatMap(({ removed = "", service }) => (removed === "" ? [] : [[service, removed] as const]));
  const all = [...new Map(texts).values()].flatMap((text) => {
    const value = parseJson(text);
    return value ? getCodec("Service").create(value) : [];
  });
  return {
    byName: new Map(all.map((it) => [it.spec.annotations.name, it])),
    byProgram: Map.groupBy(all, ({ spec }) => programOf(spec.task)),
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

/** A program may also be removed first, and then come back under another name: in its stack, or on its data. */
function listRenamed(spec: ServiceSpec, proposal: Proposal): readonly Service[] {
  const { services, state } = proposal;
  const { byProgram } = indexRemoved(findResources(state, unmountedRecords));
  const [stack, written] = [stackOf({ spec }), listWritten(spec)];
  const isGone = ({ annotations: { name } }: ServiceSpec): boolean =>
    !services.has(name) && state.find("service", { by: "name", name }).length === 0;
  const isRelated = (old: ServiceSpec): boolean =>
    (Boolean(stack) && stackOf({ spec: old }) === stack) ||
    listWritten(old).some((it) => written.includes(it));
  return (byProgram.get(programOf(spec.task)) ?? [])
    .filter((it) => isRelated(it.spec) && isGone(it.spec))
    .filter((it) => proposal.sees(stackOf(it) || undefined))
    .slice(0, comparedServicesMax);
}
