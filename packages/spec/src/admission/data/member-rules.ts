// The rule about volumes that a cluster's members and other services both name.

import type { ServiceSpec } from "@swarmkit/proto/types";
import { writtenSourceOf } from "../../local-data/kept-mounts.ts";
import { isLocalVolume } from "../../local-data/local-volumes.ts";
import { slotOfService, toVolumeMount } from "../../local-data/volume-mounts.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import type { Objection, Objections, Proposal, ProposedService } from "../proposal.ts";

/** The file says that both have the same files, such as certificates from a setup job, but each member would get its own. */
export function findHalfSharedVolumes(
  { after, before }: ProposedService,
  proposal: Proposal,
): Objections {
  // Such a review may be unable to list the other services, and a leader that needs it has no clusters.
  if (proposal.facts.skipsWarnings) return [];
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
      return isPlain
        ? describe(name, other, after, proposal)
        : describe(name, after, other, proposal);
    });
}

function describe(
  volume: string,
  member: ServiceSpec,
  other: ServiceSpec,
  { state }: Proposal,
): Objection {
  const { name } = member.annotations;
  const { source = "" } =
    member.task.container?.mounts.find((it) => writtenSourceOf(it) === volume) ?? {};
  const first = toVolumeMount(source, true, slotOfService({ id: "", spec: member }, 1));
  // A volume that the members already have stays their own, however they mount it later.
  const isNew = !state
    .find("service", { by: "name", name })
    .some(({ spec }) => listMemberVolumes(spec).includes(volume));
  const common = isNew
    ? "; if it has no member's data, but files for all such as certificates, mount it read-only in the members"
    : "";
  return {
    reason: `service ${other.annotations.name} would not see the files of ${name} in volume ${volume}, because each member of a cluster gets its own volume`,
    remedy: `to read the first member's data, give ${other.annotations.name} a volume with 'name: ${first?.name}'${common}`,
  };
}

function listMemberVolumes({ task }: ServiceSpec): readonly string[] {
  const mounts = task.container?.mounts ?? [];
  return mounts.flatMap((it) => (writtenSourceOf(it) === it.source ? [] : writtenSourceOf(it)));
}

function listPlainVolumes({ task }: ServiceSpec): readonly string[] {
  return task.container?.mounts.filter(isLocalVolume).map(({ source }) => source) ?? [];
}
