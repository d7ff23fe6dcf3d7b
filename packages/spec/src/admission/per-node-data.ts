// Finds the copies that lose their task when a global service becomes a replicated one, or goes to other nodes. Each of its
// nodes has had its own data under the same name.

import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { fitsOnOneNode, hostPathOf, isOnShare, toHostName } from "../local-data/directories.ts";
import { listDirectories } from "../local-data/directory-locator.ts";
import { currentOf } from "../local-data/volume-index.ts";
import { nameSome } from "../parse/index.ts";
import { isUnusedCopy } from "../records/volume-copies.ts";
import type { SwarmState } from "../swarm-state.ts";
import { describeSource, listLastingMounts, mayLoseData, targetOf } from "./mounted-data.ts";
import type { Proposal, ProposedService } from "./proposal.ts";
import type { DataChange } from "./risks.ts";

export function findLeftCopies(
  { after, before, name }: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  if (before?.spec.global === undefined || !mayLoseData(before.spec, after)) return [];
  const { state } = proposal;
  const readers = after.replicated && (fitsOnOneNode(after) ? 1 : after.replicated.replicas);
  const allows = (spec: ServiceSpec, hosts: readonly string[]): boolean =>
    [...proposal.eligibleNodes(spec)].some((node) => hosts.includes(toHostName(node).hostname));
  const earlier = listLastingMounts(state, before.spec).map(({ source }) => source);
  return listLastingMounts(state, after).flatMap((mount): DataChange | readonly [] => {
    const hosts = earlier.includes(mount.source) ? listHosts(state, after, mount) : [];
    const code = hostPathOf(mount) === "" ? "dropped-volume" : "dropped-directory";
    const found = { kind: "drop", code, place: targetOf(mount), isOnlyRisk: true } as const;
    if (allows(before.spec, hosts) && !allows(after, hosts))
      return {
        ...found,
        reason: `${name} may no longer run on ${nameSome(hosts)}, and no other node has its data in ${describeSource(mount)}`,
        remedy: "allow a node that has the data, or first copy the files to the new one",
      };
    if (readers === undefined || hosts.length <= Math.max(1, readers)) return [];
    return {
      ...found,
      reason: `${name} has different data in ${describeSource(mount)} on ${nameSome(hosts)}, and would no longer run on all of them`,
      remedy:
        "add a constraint for the node whose files you want, or else the service is down until you choose one; the other nodes keep their files",
    };
  });
}

function listHosts(state: SwarmState, spec: ServiceSpec, mount: Mount): readonly string[] {
  const path = hostPathOf(mount);
  const records =
    path === ""
      ? currentOf(state, mount.source).flatMap(({ record }) => (isUnusedCopy(record) ? [] : record))
      : listDirectories(state, path).filter(
          (it) => it.service === spec.annotations.name && !it.isUnused && !isOnShare(it),
        );
  return [...new Set(records.map(({ hostname }) => hostname))].sort();
}
