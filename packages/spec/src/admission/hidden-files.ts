// A new config or secret inside a data mount hides the file at its path. Most such paths have none, so the leader asks the nodes.

import type { Mount, Node, Service, ServiceSpec } from "@swarmkit/proto/types";
import { canKeepVolumes } from "../local-data/anonymous-volumes.ts";
import { hostPathOf } from "../local-data/directories.ts";
import { findNodeOf, listDirectories } from "../local-data/directory-locator.ts";
import { protectsData } from "../local-data/protection.ts";
import { listSlots } from "../local-data/slot-locator.ts";
import { currentOf } from "../local-data/volume-index.ts";
import { nameSome } from "../parse/index.ts";
import { type FileReference, listTaskFiles } from "../pods/file-targets.ts";
import { splitMark } from "../pods/members.ts";
import { readRevisionSpec, revisionRecords } from "../releases/revisions.ts";
import { findResources, type SwarmState } from "../swarm-state.ts";
import { nodeName } from "../text/names.ts";
import {
  describeSource,
  isOnHost,
  listLastingMounts,
  listSeenAt,
  mountsOf,
  sourceAt,
  sourceOf,
  storageOf,
  targetOf,
} from "./mounted-data.ts";
import type { Proposal, ProposedService } from "./proposal.ts";
import type { DataChange } from "./risks.ts";

export interface CoveredPath {
  readonly file: FileReference;
  readonly mount: Mount;
  /** A host path, or a volume's name followed by the path in it. */
  readonly path: string;
  readonly nodes: readonly Node[];
}

export function listCoveredPaths(
  { after, before }: ProposedService,
  { state }: Proposal,
): readonly CoveredPath[] {
  if (before === undefined || mountsOf(before.spec).length === 0) return [];
  const old = before.spec;
  const added = listTaskFiles(after.task.container).filter((it) => !hasEntry(old, it));
  if (added.length === 0 || ![old, after].some((it) => protectsData(state, it))) return [];
  const slots = old.global ? [0] : listSlots(state, before);
  const found = listLastingMounts(state, old)
    .filter(isOnHost)
    .flatMap((mount) => added.map((file) => ({ file, mount })))
    .filter(({ file, mount }) => splitMark(mount.target)[0] === file.member)
    .flatMap(({ file, mount }) =>
      slots.flatMap((slot) => {
        const path = sourceAt(old, mount, slot, file.path);
        const sees = (spec: ServiceSpec): boolean =>
          listSeenAt(spec, slot, file.path).some((it) => it.source === path);
        if (path === undefined || !sees(old) || !sees(after)) return [];
        return { file, mount, path, slot };
      }),
    );
  return [...Map.groupBy(found, ({ path }) => path).values()]
    .flatMap((alike) => alike[0] ?? [])
    .filter(({ file, mount }) => !hasMountPoint(state, before, file, mount))
    .map((it) => ({ ...it, nodes: listHolders(state, old, it.mount, it.slot) }));
}

function hasEntry(spec: ServiceSpec, { member, path }: FileReference): boolean {
  return (
    listTaskFiles(spec.task.container).some((it) => it.member === member && it.path === path) ||
    mountsOf(spec).some((it) => splitMark(it.target)[0] === member && targetOf(it) === path)
  );
}

/** An engine leaves an empty file where it has mounted one, for an earlier revision or for another user of the data. */
function hasMountPoint(
  state: SwarmState,
  service: Service,
  file: FileReference,
  mount: Mount,
): boolean {
  return [
    service.previousSpec,
    ...findResources(state, revisionRecords, `${service.id}/`).map(readRevisionSpec),
    ...state.find("service", { by: "all" }).map(({ spec }) => spec),
  ].some(
    (spec) =>
      spec !== undefined &&
      mountsOf(spec).some((it) => storageOf(it) === storageOf(mount)) &&
      hasEntry(spec, file),
  );
}

/** A node of an earlier release would answer for the whole volume. */
function listHolders(
  state: SwarmState,
  spec: ServiceSpec,
  mount: Mount,
  slot: number,
): readonly Node[] {
  const source = sourceOf(spec, mount, slot);
  const hosts = hostPathOf(mount)
    ? listDirectories(state, source).filter((it) => it.service === spec.annotations.name)
    : currentOf(state, source.split("/")[0] ?? "").map(({ record }) => record);
  return [...new Set(hosts.flatMap((it) => findNodeOf(state, it) ?? []))].filter(canKeepVolumes);
}

export function findHiddenFiles(
  change: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  return listCoveredPaths(change, proposal).flatMap(({ file, mount, nodes, path }) => {
    const answers = proposal.facts.pathAnswers?.filter((it) => it.path === path) ?? [];
    const answerOf = ({ id }: Node) => answers.find(({ nodeId }) => nodeId === id);
    const having = nodes.filter((it) => answerOf(it)?.hasFiles);
    const silent = answers.length > 0 ? nodes.filter((it) => !answerOf(it)) : [];
    const isCertain = having.length > 0;
    const hosts = nameSome((isCertain ? having : silent).map(nodeName));
    if (!isCertain && silent.length === 0) return [];
    return {
      kind: isCertain ? "drop" : undefined,
      code: hostPathOf(mount) === "" ? "dropped-volume" : "dropped-directory",
      place: targetOf(mount),
      reason: `the new ${file.kind} at ${file.path} hides ${isCertain ? "the" : "any"} file that service ${change.name} has there in ${describeSource(mount)} on ${hosts}${isCertain ? "" : ", where the leader cannot look"}`,
      remedy: `to keep using that file, give the ${file.kind} another target; the file stays where it is in any case`,
      isOnlyRisk: true,
    };
  });
}
