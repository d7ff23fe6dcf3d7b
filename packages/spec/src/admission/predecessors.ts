// Finds the earlier service that a new one continues, under the same name or another, and the data that it has left.

import { getCodec } from "@swarmkit/proto";
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { toData } from "../local-data/data.ts";
import { findHomeOf } from "../local-data/directories.ts";
import { listDirectories } from "../local-data/directory-locator.ts";
import {
  serviceOfKeptVolume,
  takenOverBy,
  toAnonymousMount,
  withMounts,
} from "../local-data/kept-mounts.ts";
import { isAnonymousSource } from "../local-data/local-volumes.ts";
import { type UnmountedRecord, unmountedKey, unmountedRecords } from "../local-data/records.ts";
import { listSlotRecords } from "../local-data/slot-locator.ts";
import { currentOf } from "../local-data/volume-index.ts";
import { splitMark } from "../pods/members.ts";
import { programOf } from "../pods/writers.ts";
import { autoscalePolicy } from "../policies/autoscale-policy.ts";
import { isUnusedCopy } from "../records/volume-copies.ts";
import { stackOf } from "../stack/labels.ts";
import {
  cacheByIdentity,
  findRecord,
  groupByEach,
  listRecords,
  type SwarmState,
} from "../swarm-state.ts";
import {
  isOnHost,
  listLastingMounts,
  mountsAt,
  mountsOf,
  normalizeSource,
  returnsToLaterData,
  sourceOf,
  targetOf,
} from "./mounted-data.ts";
import type { Proposal, ProposedService } from "./proposal.ts";
import type { DataChange } from "./risks.ts";
import { comparedServicesMax } from "./volume-rules.ts";

const groupRemoved = cacheByIdentity(({ facts, removedServices, state }: Proposal) => {
  const orphans = (facts.intent?.orphans ?? []).flatMap((name) =>
    state.find("service", { by: "name", name }),
  );
  return groupByEach([...removedServices.values(), ...orphans], ({ spec }) => listTraits(spec));
});

function listTraits(spec: ServiceSpec): readonly string[] {
  const written = mountsOf(spec).filter((it) => !it.readonly && isOnHost(it));
  return [`image ${programOf(spec.task)}`, ...written.map(({ source }) => source)];
}

/** A deployment whose files lack a service, and have a new one with its image or with some of its data, has renamed it. */
export function listPredecessors(
  { after }: ProposedService,
  proposal: Proposal,
): readonly Service[] {
  const found = listTraits(after).flatMap(
    (it) => groupRemoved(proposal).get(it)?.slice(0, comparedServicesMax) ?? [],
  );
  return [...new Set(found)];
}

const groupUnmounted = cacheByIdentity(({ state }: Proposal) =>
  Map.groupBy(listRecords(state, unmountedRecords).values(), ({ program }) => program),
);

/** A service may also be removed first, and then come back under another name: in its stack, or on one of its volumes. */
function listLeftByRename({ after }: ProposedService, proposal: Proposal): readonly string[] {
  const stack = stackOf({ spec: after }) || undefined;
  const isGone = (name: string): boolean =>
    !proposal.services.has(name) &&
    proposal.state.find("service", { by: "name", name }).length === 0;
  const left = (groupUnmounted(proposal).get(programOf(after.task) ?? "") ?? []).filter(
    (it) => proposal.sees(it.stack || undefined) && isGone(it.service),
  );
  const continued = left.filter((it) => mountsAt(after, it.slot, it.name)).map((it) => it.service);
  // The new service's image declares the same volumes, which its spec does not show.
  const isNeeded = ({ name, target }: UnmountedRecord): boolean =>
    serviceOfKeptVolume(name) !== undefined || mountsOf(after).some((it) => it.target === target);
  return left
    .filter((it) => (it.stack === stack || continued.includes(it.service)) && isNeeded(it))
    .filter(({ name }) => toData(name).kind === "path" || hasFiles(proposal.state, name))
    .map(({ name }) => name);
}

/** Returns what a removed service with the same name and program has left. */
function listOwnLeft(
  { after, name }: ProposedService,
  proposal: Proposal,
): readonly UnmountedRecord[] {
  const left = groupUnmounted(proposal).get(programOf(after.task) ?? "") ?? [];
  return left.filter((it) => it.service === name && proposal.sees(it.stack || undefined));
}

/**
 * Rebuilds a removed replicated service from its records, so that its return is compared as an update would be. It is the
 * new spec without constraints and without the mounts that it has not had, and with as many replicas as had data.
 */
export function rebuildNamesake(change: ProposedService, proposal: Proposal): Service | undefined {
  const { after, name } = change;
  const own = listOwnLeft(change, proposal);
  const slots = listSlotRecords(proposal.state, name);
  if (own.length === 0 || slots[0] === undefined) return undefined;
  const added = listLastingMounts(proposal.state, after).filter(
    (it) =>
      isOnHost(it) &&
      !own.some((old) => normalizeSource(old.name) === sourceOf(after, it, old.slot)) &&
      !slots.some(({ volumes }) => volumes.includes(it.source)),
  );
  const mounts = mountsOf(after).filter((it) => !added.includes(it));
  const task = { ...withMounts(after.task, mounts), placement: undefined };
  const labels = Object.entries(after.annotations.labels).filter(
    ([key]) => key !== autoscalePolicy.label,
  );
  const spec = {
    ...after,
    annotations: { ...after.annotations, labels: Object.fromEntries(labels) },
    task,
    global: undefined,
    replicated: { replicas: slots.length },
  };
  return getCodec("Service").create({ id: slots[0].serviceId, spec });
}

/** Returns the data that the service mounts again, but where its program has not had it. */
export function findMovedByNamesake(
  change: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const { after, name } = change;
  return listOwnLeft(change, proposal).flatMap((old) => {
    const { kind } = toData(old.name);
    const mounts = mountsOf(after).filter(
      (it) => sourceOf(after, it, old.slot) === normalizeSource(old.name),
    );
    // A part of a directory is not all that the program has had.
    const isMoved =
      (mounts.length > 0 && mounts.every((it) => targetOf(it) !== targetOf(old))) ||
      (kind === "path" && mounts.length === 0 && mountsAt(after, old.slot, old.name));
    // The path of a volume that a restored swarm has learned from its node is unknown.
    if (old.target === "" || (kind === "path" && old.isDropped)) return [];
    if (!isMoved || (kind !== "path" && !hasFiles(proposal.state, old.name))) return [];
    return {
      kind: "drop",
      code: kind === "path" ? "dropped-directory" : "dropped-volume",
      place: old.name,
      reason: `service ${name} will not see the data in ${old.name} at ${targetOf(old)}, where it was before its removal`,
      remedy: `to keep it, mount ${old.name} at ${targetOf(old)} as before`,
      isOnlyRisk: true,
    };
  });
}

function hasFiles(state: SwarmState, volume: string): boolean {
  return currentOf(state, volume).some(({ record }) => !isUnusedCopy(record));
}

const groupDirectories = cacheByIdentity(({ state }: Proposal) =>
  Map.groupBy(listDirectories(state), ({ service }) => service),
);

/** A service that is removed and created again is the same service to its user. */
export function findLeftByNamesake(
  change: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const { after, name } = change;
  const { state } = proposal;
  const own = listOwnLeft(change, proposal);
  // A service without mounts may be another one under the same name, unless it has the same program.
  const isOther = own.length === 0 && listLastingMounts(state, after).length === 0;
  const volumes = (isOther ? [] : listSlotRecords(state, name)).flatMap(
    ({ slot, volumes: sources }) =>
      sources
        .filter((source) => !mountsOf(after).some((it) => takenOverBy(it) === source))
        .map((source) => sourceOf(after, { ...toAnonymousMount(""), source }, slot))
        // A deployer must not learn of the data that the name has had outside its stack.
        .filter((it) => proposal.sees(undefined) || it.startsWith(`${stackOf({ spec: after })}_`))
        .filter((it) => slot <= (after.replicated?.replicas || 1) && !mountsAt(after, slot, it))
        .filter((it) => hasFiles(state, it)),
  );
  const paths = (groupDirectories(proposal).get(name) ?? [])
    .filter((it) => it.isWritable && it.identity !== "" && proposal.sees(it.stack))
    .filter((it) => !findRecord(state, unmountedRecords, unmountedKey(it.path, name))?.isDropped)
    .filter(
      (it) =>
        own.some((one) => one.name === it.path) ||
        mountsOf(after).some((one) => targetOf(one) === targetOf(it)),
    )
    .filter(
      ({ path }) => !mountsAt(after, 1, findHomeOf(state, after)?.movedPaths.get(path) ?? path),
    )
    .map(({ path }) => path);
  // A global service has no slots, so only these records have its volumes.
  const ofNodes = own
    .filter((it) => it.slot === 0 && !serviceOfKeptVolume(it.name) && hasFiles(state, it.name))
    .filter((it) => !own.some((one) => one.target === it.target && mountsAt(after, 0, one.name)))
    .map((it) => it.name);
  const later = own
    .filter((it) => it.staleSpec !== "" && !mountsAt(after, it.slot, it.name))
    .flatMap((it) => (hasFiles(state, it.name) ? it.name : []));
  // The data of the main container must return with it. Any other can pass to another service.
  const listHeirs = (source: string): readonly ServiceSpec[] =>
    own.some((it) => it.name === source && !it.isDropped && splitMark(it.target)[0] === "")
      ? [after]
      : proposal.specs;
  const renamed = listLeftByRename(change, proposal);
  return [...new Set([...volumes, ...ofNodes, ...paths, ...later, ...renamed])]
    .filter(
      (source) => !own.some((it) => it.name === source && returnsToLaterData(state, after, it)),
    )
    .filter((source) => !listHeirs(source).some((spec) => mountsAt(spec, 1, source)))
    .map((source) => ({
      kind: "drop",
      code: toData(source).kind === "path" ? "dropped-directory" : "dropped-volume",
      place: source,
      reason: `service ${name} will not see the data that it had in ${source} before its removal`,
      remedy: isAnonymousSource(source)
        ? "to keep it, first deploy the service as it was before its removal, and then change it"
        : `to keep it, mount ${source} as before`,
      isOnlyRisk: true,
    }));
}
