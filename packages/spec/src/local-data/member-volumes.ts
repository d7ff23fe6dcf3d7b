// Gives each member of a cluster its own volume in place of a plain named one. The leader stores the mount under a
// template, so that all other code sees an ordinary volume for each slot.

import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { toShortName } from "../clusters/identity.ts";
import { isClusterMember } from "../clusters/members.ts";
import { type CopyRecord, isUnusedCopy } from "../records/volume-copies.ts";
import type { SwarmState } from "../swarm-state.ts";
import { toMemberMount, toWrittenMounts, writtenSourceOf } from "./kept-mounts.ts";
import { hasDriverSettings, isLocalVolume, isTemplated } from "./local-volumes.ts";
import { roleOf } from "./protection.ts";
import { listCopies } from "./read-model/volume-index.ts";
import { slotOfService, toVolumeMount } from "./volume-mounts.ts";

/**
 * Returns the spec's written mounts, with the members' volumes. `earlier` are the stored service's mounts. Adding or removing
 * the label never gives a replica other data: a volume stays what it is while the service mounts it, or while it has files.
 */
export function withMemberVolumes(
  state: SwarmState,
  spec: ServiceSpec,
  earlier: readonly Mount[],
): readonly Mount[] {
  const given = spec.task.container?.mounts ?? [];
  const written = toWrittenMounts(given);
  const known = [...given, ...earlier].filter((it) => writtenSourceOf(it) !== it.source);
  const isMember = isClusterMember({ spec });
  if (!isMember && known.length === 0) return written;
  const hasFiles = (name = ""): boolean => listCopies(state, name).some(isInUse);
  const isPerMember = (mount: Mount): boolean => {
    if (known.some((it) => writtenSourceOf(it) === mount.source)) return true;
    if (!isMember || !isOwnVolume(spec, mount)) return false;
    if (earlier.some(({ source }) => source === mount.source)) return false;
    const { source } = toMemberMount(mount, toShortName(spec));
    const first = toVolumeMount(source, true, slotOfService({ id: "", spec }, 1));
    return hasFiles(first?.name) || !hasFiles(mount.source);
  };
  // A second mount of the volume, such as a sidecar's read-only one, must see the same files.
  const sources = new Set(written.filter(isPerMember).map(({ source }) => source));
  return written.map((it) => (sources.has(it.source) ? toMemberMount(it, toShortName(spec)) : it));
}

function isOwnVolume(spec: ServiceSpec, mount: Mount): boolean {
  const isPlain = isLocalVolume(mount) && !hasDriverSettings(mount) && !isTemplated(mount.source);
  return isPlain && !mount.readonly && roleOf(spec, mount) !== "shared";
}

function isInUse(copy: CopyRecord): boolean {
  return copy.presence !== "reserved" && !isUnusedCopy(copy);
}
