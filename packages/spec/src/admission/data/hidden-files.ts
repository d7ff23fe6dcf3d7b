// A new config or secret inside a data mount hides the file at its path. Most such paths have none, so the leader asks the nodes.

import type { Mount, Node, Service, ServiceSpec } from "@swarmkit/proto/types";
import { canKeepVolumes } from "../../local-data/anonymous-volumes.ts";
import { hostPathOf } from "../../local-data/directories.ts";
import { protectsData } from "../../local-data/protection.ts";
import { findNodeOf, listDirectories } from "../../local-data/read-model/directory-locator.ts";
import { listSlots } from "../../local-data/read-model/slot-locator.ts";
import { currentOf } from "../../local-data/read-model/volume-index.ts";
import { lacksFileTargets } from "../../local-data/removed-services.ts";
import { listExpansions } from "../../local-data/templated-sources.ts";
import { slotOfService } from "../../local-data/volume-mounts.ts";
import { nameSome } from "../../parse/index.ts";
import { type FileReference, listTaskFiles } from "../../pods/file-targets.ts";
import { splitMark } from "../../pods/members.ts";
import { stackOf } from "../../stack/labels.ts";
import type { SwarmState } from "../../swarm-state.ts";
import { nodeName } from "../../text/names.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { passesFilesOn } from "./lost-anonymous.ts";
import {
  describeSource,
  isOnHost,
  listLastingMounts,
  listSeenAt,
  mountsOf,
  sourceAt,
  sourceOf,
  targetOf,
  toDrop,
} from "./mounted-data.ts";
import { isRemoved, listOwned } from "./owned-data.ts";
import { listPredecessors, toReturn } from "./predecessors.ts";

export interface CoveredPath {
  readonly file: FileReference;
  /** The service that has had the mount: the changed one, or one that it continues. */
  readonly owner: Service;
  readonly mount: Mount;
  /** A host path, or a volume's name followed by the path in it. */
  readonly path: string;
  readonly nodes: readonly Node[];
}

export function listCoveredPaths(
  change: ProposedService,
  proposal: Proposal,
): readonly CoveredPath[] {
  const { after, before } = change;
  const files = listTaskFiles(after.task.container).filter(
    (it) => before === undefined || !hasEntry(before.spec, it),
  );
  if (files.length === 0) return [];
  const owners = [before ?? [], listPredecessors(change, proposal)]
    .flat()
    .filter((it) => proposal.sees(stackOf(it)));
  if (owners.some(lacksFileTargets)) return [];
  const added = files.filter((file) => !owners.some(({ spec }) => hasEntry(spec, file)));
  const specs = [after, ...owners.map(({ spec }) => spec)];
  if (added.length === 0 || !specs.some((it) => protectsData(proposal.state, it))) return [];
  const found = owners.flatMap((owner) => listCoveredOf(owner, added, change, proposal));
  return [...Map.groupBy(found, ({ path }) => path).values()].flatMap((alike) => alike[0] ?? []);
}

function listCoveredOf(
  owner: Service,
  added: readonly FileReference[],
  change: ProposedService,
  proposal: Proposal,
): readonly CoveredPath[] {
  const [{ state }, old] = [proposal, owner.spec];
  const returns = isRemoved(proposal, owner) && old.annotations.name === change.name;
  const { after } = returns ? toReturn(owner, change, state) : change;
  const slots = old.global ? [0] : listSlots(state, owner);
  const found = listLastingMounts(state, old)
    .filter(isOnHost)
    .flatMap((mount) => added.map((file) => ({ file, mount })))
    .filter(({ file, mount }) => splitMark(mount.target)[0] === file.member)
    .flatMap(({ file, mount }) =>
      slots.flatMap((slot) => {
        const path = sourceAt(old, mount, slot, file.path);
        const sees = (spec: ServiceSpec): boolean =>
          listSeenAt(spec, slot, file.path).some((it) => it.source === path);
        if (path === undefined || !sees(old)) return [];
        if (!sees(after) && !passesFilesOn(mount, after, proposal)) return [];
        return { file, mount, path, slot };
      }),
    );
  return [...Map.groupBy(found, ({ path }) => path).values()]
    .flatMap((alike) => alike[0] ?? [])
    .flatMap(({ file, mount, path, slot }) => {
      const source = sourceOf(old, mount, slot);
      const root = hostPathOf(mount) ? source : (source.split("/")[0] ?? "");
      // A template with a node's field stands for another name on each node.
      return listExpansions(state, root, slotOfService(owner, slot)).map((name) => {
        const nodes = listHolders(state, old, mount, name);
        return { file, owner, mount, path: name + path.slice(root.length), nodes };
      });
    });
}

function hasEntry(spec: ServiceSpec, { member, path }: FileReference): boolean {
  return (
    listTaskFiles(spec.task.container).some((it) => it.member === member && it.path === path) ||
    mountsOf(spec).some((it) => splitMark(it.target)[0] === member && targetOf(it) === path)
  );
}

/** A node of an earlier release would answer for the whole volume. */
function listHolders(
  state: SwarmState,
  spec: ServiceSpec,
  mount: Mount,
  name: string,
): readonly Node[] {
  const hosts = hostPathOf(mount)
    ? listDirectories(state, name).filter((it) => it.service === spec.annotations.name)
    : currentOf(state, name).map(({ record }) => record);
  return [...new Set(hosts.flatMap((it) => findNodeOf(state, it) ?? []))].filter(canKeepVolumes);
}

/** A node that a replica has left, or that has other data under the same name, may stay silent. */
function selectInUse(
  silent: readonly Node[],
  { mount, owner }: CoveredPath,
  proposal: Proposal,
): readonly Node[] {
  if (silent.length === 0) return [];
  if (owner.spec.global) return silent.filter((it) => proposal.wasEligible(owner, it));
  const owned = listOwned(proposal, owner).filter((it) => it.mount === mount);
  return silent.filter(({ id }) => owned.some(({ binding }) => binding?.node?.id === id));
}

export function findHiddenFiles(
  change: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const { pathAnswers } = proposal.facts;
  // Nobody asks the nodes for an automatic rollback, or under a leader of an earlier release.
  if (pathAnswers === undefined) return [];
  return listCoveredPaths(change, proposal).flatMap((covered) => {
    const { file, mount, nodes, owner, path } = covered;
    const answers = pathAnswers.filter((it) => it.path === path);
    const answerOf = ({ id }: Node) => answers.find(({ nodeId }) => nodeId === id);
    const having = nodes.filter((it) => answerOf(it)?.hasFiles);
    const isCertain = having.length > 0;
    // One node's answer about a share holds for all.
    const isShare = answers.some(({ files }) => files === "shared");
    const silent = nodes.filter((it) => !isShare && !answerOf(it));
    const hosts = (isCertain ? having : selectInUse(silent, covered, proposal)).map(nodeName);
    if (hosts.length === 0) return [];
    return {
      ...toDrop(mount),
      reason: `the new ${file.kind} at ${file.path} hides ${isCertain ? "the" : "any"} file that service ${owner.spec.annotations.name} has there in ${describeSource(mount)} on ${nameSome(hosts)}${isCertain ? "" : ", where the leader cannot look"}`,
      remedy: `${isCertain ? "to keep using that file," : "try again when that node answers, or"} give the ${file.kind} another target; the file stays where it is in any case`,
      isOnlyRisk: true,
    };
  });
}
