import type { DeepPartial, VolumeAccessMode, VolumeSpec } from "@swarmkit/proto/types";
import { type Parsed, parsed } from "../../template/parsed.ts";
import { availabilities, topology } from "./common.ts";
import type { JsonValue } from "./json-value.ts";
import { message } from "./message.ts";
import { readNewSpec, type SpecRequest } from "./read-spec.ts";
import { convert, group, type Shape } from "./shape.ts";
import { int64, list, text, textMap, texts, wordOf } from "./values.ts";

const accessFields = group("volume.AccessMode", {
  Scope: wordOf({ single: "SINGLE_NODE", multi: "MULTI_NODE" }, { goType: "volume.Scope" }),
  Sharing: wordOf(
    { none: "NONE", readonly: "READ_ONLY", onewriter: "ONE_WRITER", all: "ALL" },
    { goType: "volume.SharingMode" },
  ),
  MountVolume: group("volume.TypeMount", { FsType: text, MountFlags: texts }),
  BlockVolume: group("volume.TypeBlock", {}),
});

/** If both mount and block are set, mount wins. */
const accessMode: Shape<DeepPartial<VolumeAccessMode>> = convert(accessFields, (given) => {
  const { Scope: scope, Sharing: sharing, MountVolume: mount, BlockVolume: block } = given;
  if (mount === undefined) return { scope, sharing, block: block && {} };
  return { scope, sharing, mount: { fsType: mount.FsType, mountFlags: mount.MountFlags } };
});

const clusterSpec = message<DeepPartial<VolumeSpec>>("volume.ClusterVolumeSpec", {
  group: text,
  accessMode,
  AccessibilityRequirements: message("volume.TopologyRequirement", {
    requisite: list(topology),
    preferred: list(topology),
  }),
  capacityRange: message("volume.CapacityRange", { requiredBytes: int64, limitBytes: int64 }),
  secrets: list(message("volume.Secret", { key: text, secret: text })),
  availability: wordOf(availabilities, { goType: "volume.Availability" }),
});

const createFields = group("volume.CreateRequest", {
  Name: text,
  Labels: textMap,
  Driver: text,
  DriverOpts: textMap,
  ClusterVolumeSpec: clusterSpec,
});

const newVolume: Shape<DeepPartial<VolumeSpec>> = convert(createFields, (given) => ({
  ...given.ClusterVolumeSpec,
  annotations: { name: given.Name, labels: given.Labels },
  driver: { name: given.Driver, options: given.DriverOpts },
}));

const changedVolume: Shape<DeepPartial<VolumeSpec>> = convert(
  group("volume.UpdateOptions", { Spec: clusterSpec }),
  ({ Spec }) => ({ availability: Spec?.availability }),
);

/**
 * Reads the body of `volumes/create`, where `ClusterVolumeSpec` marks a cluster volume. With a stored spec, reads the
 * body of `PUT volumes/ID`, which can change only the availability.
 */
export function readVolumeSpec(
  json: JsonValue,
  { apiVersion, stored }: SpecRequest<VolumeSpec>,
): Parsed<DeepPartial<VolumeSpec>> {
  if (stored === undefined) return readNewSpec(newVolume, json, apiVersion);
  const changed = readNewSpec(changedVolume, json, apiVersion);
  if (!changed.ok) return changed;
  const { availability = stored.availability } = changed.value;
  return parsed({ ...stored, availability });
}
