// The rule about volumes that a cluster's members and other services both name.

import type { ServiceSpec } from "@swarmkit/proto/types";
import { writtenSourceOf } from "../local-data/kept-mounts.ts";
import { isLocalVolume } from "../local-data/local-volumes.ts";
import { mountRolesPolicy } from "../policies/data-policies.ts";
import { ownerIdOf } from "../releases/runs.ts";
import type { Objection, Objections, Proposal, ProposedService } from "./proposal.ts";

/** The file says that both have the same files, such as certificates from a setup job, but each member would get its own. */
export function findHalfSharedVolumes(
  { after, before }: ProposedService,
  proposal: Proposal,
): Objections {
  const known = before?.spec.task.container?.mounts.map(({ source }) => source) ?? [];
  return (after.task.container?.mounts ?? [])
    .filter((it) => isLocalVolume(it) && !known.includes(it.source))
    .flatMap((mount) => {
      const name = writtenSourceOf(mount);
      const isPlain = name === mount.source;
      const other = proposal
        .findSpecs(isPlain ? listMemberVolumes : listPlainVolumes, name)
        .find((spec) => ownerIdOf(spec) === undefined);
      if (other === undefined) return [];
      return isPlain ? describe(name, other, after) : describe(name, after, other);
    });
}

function describe(volume: string, member: ServiceSpec, other: ServiceSpec): Objection {
  const { target } =
    member.task.container?.mounts.find((it) => writtenSourceOf(it) === volume) ?? {};
  const { name } = member.annotations;
  return {
    reason: `service ${other.annotations.name} would not see the files of ${name} in volume ${volume}, because each member of a cluster gets its own volume`,
    remedy: `to share the volume, which keeps its users on one node, mount it read-only in the members or give them the label ${mountRolesPolicy.label}=${target}=shared; otherwise give ${other.annotations.name} another volume`,
  };
}

function listMemberVolumes({ task }: ServiceSpec): readonly string[] {
  const mounts = task.container?.mounts ?? [];
  return mounts.flatMap((it) => (writtenSourceOf(it) === it.source ? [] : writtenSourceOf(it)));
}

function listPlainVolumes({ task }: ServiceSpec): readonly string[] {
  return task.container?.mounts.filter(isLocalVolume).map(({ source }) => source) ?? [];
}
