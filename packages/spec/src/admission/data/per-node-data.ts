// Finds the copies that lose their task when a global service becomes a replicated one, or goes to other nodes. Each of its
// nodes has had its own data under the same name.

import type { Mount, Service, ServiceSpec } from "@swarmkit/proto/types";
import { fitsOnOneNode, hostPathOf, isOnShare, toHostName } from "../../local-data/directories.ts";
import { listDirectories } from "../../local-data/read-model/directory-locator.ts";
import { currentOf } from "../../local-data/read-model/volume-index.ts";
import { listExpansions } from "../../local-data/templated-sources.ts";
import { runsOnEachNode, slotOfService } from "../../local-data/volume-mounts.ts";
import { nameSome } from "../../parse/index.ts";
import { isUnusedCopy } from "../../records/volume-copies.ts";
import type { SwarmState } from "../../swarm-state.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { describeSource, listLastingMounts, mayLoseData, toDrop } from "./mounted-data.ts";

/** `old` is the service itself, or one that it replaces. */
export function findLeftCopies(
  { spec: old }: Service,
  { after, name }: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const isSame = old.annotations.name === name && !mayLoseData(old, after);
  // The replicas of a service that becomes a global one are compared by slot.
  const spreads = runsOnEachNode(after) && !(old.replicated && after.global);
  if (isSame || !(runsOnEachNode(old) || spreads)) return [];
  const { state } = proposal;
  const listAllowed = (spec: ServiceSpec): readonly string[] =>
    Array.from(proposal.eligibleNodes(spec), (node) => toHostName(node).hostname);
  const [allowedBefore, allowed] = [listAllowed(old), listAllowed(after)];
  const earlier = listLastingMounts(state, old).map(({ source }) => source);
  return listLastingMounts(state, after).flatMap((mount): DataChange | readonly [] => {
    const hosts = earlier.includes(mount.source) ? listHosts(state, old, mount) : [];
    const found = { ...toDrop(mount), isOnlyRisk: true };
    const left = hosts.filter((it) => allowedBefore.includes(it) && !allowed.includes(it));
    if (hosts.length > countCopiesInUse(after) && left.length < hosts.length)
      return {
        ...found,
        reason: `${name} has different data in ${describeSource(mount)} on ${nameSome(hosts)}, and would no longer run on all of them`,
        remedy:
          "add a constraint for the node whose files you want, or else the service is down until you choose one; the other nodes keep their files",
      };
    if (left.length > 0)
      return {
        ...found,
        reason: `${name} may no longer run on ${nameSome(left)}, and no other node has its data in ${describeSource(mount)}`,
        remedy: "allow a node that has the data, or first copy the files to the new one",
      };
    const isSingle =
      (allowedBefore.length === 1 || !runsOnEachNode(old)) &&
      hosts.some((it) => allowedBefore.includes(it));
    if (!isSingle || !runsOnEachNode(after) || allowed.every((it) => hosts.includes(it))) return [];
    return {
      ...found,
      kind: "split",
      reason: `the new tasks of ${name} would run without the files that it has on ${nameSome(hosts)} in ${describeSource(mount)}`,
      remedy: "allow only its present node, unless each node is meant to have files of its own",
    };
  });
}

function countCopiesInUse(spec: ServiceSpec): number {
  if (runsOnEachNode(spec)) return Number.POSITIVE_INFINITY;
  return fitsOnOneNode(spec) ? 1 : Math.max(1, spec.replicated?.replicas ?? 1);
}

/** Returns the hosts on which the mount has files. */
export function listHosts(state: SwarmState, spec: ServiceSpec, mount: Mount): readonly string[] {
  const path = hostPathOf(mount);
  const user = slotOfService({ id: "", spec }, spec.replicated ? 1 : 0);
  const names = listExpansions(state, path || mount.source, user);
  const records =
    path === ""
      ? names
          .flatMap((name) => currentOf(state, name))
          .flatMap(({ record }) => (isUnusedCopy(record) ? [] : record))
      : names
          .flatMap((name) => listDirectories(state, name))
          .filter((it) => it.service === spec.annotations.name && !it.isUnused && !isOnShare(it));
  return [...new Set(records.map(({ hostname }) => hostname))].sort();
}
