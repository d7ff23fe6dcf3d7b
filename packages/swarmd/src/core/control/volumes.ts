// Control API handlers for cluster volumes. Only labels and availability can be updated, so the spec always matches
// what was requested from the storage plugin. The errors and their order match SwarmKit's.

import type {
  CreateVolumeRequest,
  CreateVolumeResponse,
  GetVolumeRequest,
  GetVolumeResponse,
  ListVolumesRequest,
  ListVolumesResponse,
  RemoveVolumeRequest,
  RemoveVolumeResponse,
  UpdateVolumeRequest,
  UpdateVolumeResponse,
  Volume,
  VolumeSpec,
} from "@swarmkit/proto/types";
import { checkVolumeSpec } from "@swarmkit/spec";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { emptyMeta } from "../model/empty.ts";
import { findUserSecret } from "../records/internal-secrets.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import type { ControlContext } from "./context.ts";
import { createNamed, getById, mapValue, traitsOf } from "./find-objects.ts";
import { invalidArgument, notFound, refuseMissing, toOutcome } from "./refusals.ts";
import { passes, selectAll } from "./select.ts";

/** The immutable fields of a spec, in addition to the name. */
const fixedParts = [
  ["group", "Group"],
  ["AccessibilityRequirements", "AccessibilityRequirements"],
  ["driver", "Driver"],
  ["accessMode", "AccessMode"],
  ["secrets", "Secrets"],
  ["capacityRange", "CapacityRange"],
] as const;

export function getVolume(
  { volumeId }: GetVolumeRequest,
  view: ReadView,
): Outcome<GetVolumeResponse> {
  return mapValue(getById(view, "volume", volumeId), (volume) => ({ volume }));
}

export function listVolumes(
  { filters }: ListVolumesRequest,
  view: ReadView,
): Outcome<ListVolumesResponse> {
  const volumes = selectAll(view, traitsOf("volume"), filters).filter(
    ({ spec }) =>
      passes(filters?.groups ?? [], (group) => group === spec.group) &&
      passes(filters?.drivers ?? [], (driver) => driver === spec.driver?.name),
  );
  return succeed({ volumes });
}

/** Stores the volume immediately. Its plugin creates it asynchronously. */
export function createVolume(
  { spec }: CreateVolumeRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<CreateVolumeResponse> {
  if (spec === undefined) return refuse("invalid-argument", "spec must not be nil");
  const refusal = checkVolumeSpec(spec) ?? checkSecrets(spec, tx);
  if (refusal !== undefined) return refusal;
  const id = context.ids();
  const volume: Volume = { id, meta: emptyMeta, spec, publishStatus: [], pendingDelete: false };
  return mapValue(createNamed("volume", volume, tx), (created) => ({ volume: created }));
}

export function updateVolume(
  { volumeId, volumeVersion, spec }: UpdateVolumeRequest,
  tx: WriteTransaction,
): Outcome<UpdateVolumeResponse> {
  if (volumeId === "") return refuse("invalid-argument", "VolumeID must not be empty");
  if (spec === undefined) return refuse("invalid-argument", "Spec must not be empty");
  if (volumeVersion === undefined) {
    return refuse("invalid-argument", "VolumeVersion must not be empty");
  }
  const volume = tx.get("volume", volumeId);
  if (volume === undefined) return notFound("volume", volumeId);
  const refusal = checkFixedParts(volume.spec, spec);
  if (refusal !== undefined) return refusal;
  const { labels } = spec.annotations;
  const changed = {
    ...volume,
    meta: { ...volume.meta, version: volumeVersion },
    spec: {
      ...volume.spec,
      annotations: { ...volume.spec.annotations, labels },
      availability: spec.availability,
    },
  };
  return toOutcome(tx.update("volume", changed), () => ({ volume: tx.get("volume", volumeId) }));
}

/**
 * Marks the volume for deletion. The object is removed once the plugin has deleted the volume. With `force`, the object
 * is removed immediately and the plugin is not called.
 */
export function removeVolume(
  { volumeId, force }: RemoveVolumeRequest,
  tx: WriteTransaction,
): Outcome<RemoveVolumeResponse> {
  if (volumeId === "") return invalidArgument;
  const volume = tx.get("volume", volumeId);
  if (volume === undefined) return notFound("volume", volumeId);
  if (force) return toOutcome(tx.remove("volume", volumeId), () => ({}));
  if (volume.publishStatus.length > 0) {
    return refuse("failed-precondition", "volume is still in use");
  }
  return toOutcome(tx.update("volume", { ...volume, pendingDelete: true }), () => ({}));
}

function checkSecrets({ secrets }: VolumeSpec, view: ReadView): Refusal | undefined {
  const found = secrets.map(({ secret: id }) => ({ id, secret: findUserSecret(view, id) }));
  const missing = found.filter(({ secret }) => secret === undefined).map(({ id }) => id);
  if (missing.length > 0) return refuseMissing("secret", missing);
  // Secret drivers supply values only for tasks. SwarmKit accepts such a secret, and the plugin then receives no value.
  const driven = found.find(({ secret }) => secret?.spec.driver !== undefined)?.id;
  if (driven === undefined) return undefined;
  const remedy = "use a secret whose data is stored in the swarm";
  return refuse(
    "invalid-argument",
    `secret ${driven} uses a secret driver, which only tasks support; ${remedy}`,
  );
}

function checkFixedParts(before: VolumeSpec, after: VolumeSpec): Refusal | undefined {
  const isRenamed = before.annotations.name !== after.annotations.name;
  const changed = fixedParts.find(([field]) => !isEqual(before[field], after[field]));
  const part = isRenamed ? "Name" : changed?.[1];
  return part === undefined ? undefined : refuse("invalid-argument", `${part} cannot be updated`);
}
