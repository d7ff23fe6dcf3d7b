// Converts cluster (CSI) volumes, which are marked with `x-cluster-spec` as in Docker.
import type { DeepPartial, VolumeSpec } from "@swarmkit/proto/types";
import { parseBytes } from "../../words/index.ts";
import type { ComposeProject } from "../load/project.ts";
import type { ComposeVolume } from "../model/storage.ts";
import { placeOf } from "../shape/origin.ts";
import type { Raw, RawMapping } from "../shape/raw.ts";
import type { Problems } from "../source/problems.ts";
import { withStackLabel } from "./names.ts";
import type { StackVolume } from "./types.ts";

const clusterSpec = "x-cluster-spec";

function clusterSpecOf(volume: ComposeVolume): Raw | undefined {
  return (volume as { readonly [clusterSpec]?: Raw })[clusterSpec];
}

export function isClusterVolume(volume: ComposeVolume): boolean {
  return clusterSpecOf(volume) !== undefined;
}

export function listVolumes({ volumes }: ComposeProject): readonly StackVolume[] {
  return [...volumes].map(([key, { name = key, external = false }]) => ({
    key,
    name,
    isExternal: external !== false,
    place: placeOf(volumes, key),
  }));
}

export function convertClusterVolumes(
  project: ComposeProject,
  problems: Problems,
): readonly DeepPartial<VolumeSpec>[] {
  return [...project.volumes].flatMap(([key, volume]) => {
    const spec = clusterSpecOf(volume);
    if (spec === undefined || (volume.external ?? false) !== false) return [];
    if (!(spec instanceof Map)) {
      const place = placeOf(volume, clusterSpec) ?? placeOf(project.volumes, key);
      const text = {
        what: `volumes.${key}.${clusterSpec} cannot be used`,
        why: "it is not a mapping",
      };
      problems.refuse(place, {
        ...text,
        remedy: "put access_mode and the other settings under it",
      });
      return [];
    }
    return [toVolumeSpec(volume, spec, project.name)];
  });
}

function toVolumeSpec(
  volume: ComposeVolume,
  spec: RawMapping,
  stack: string,
): DeepPartial<VolumeSpec> {
  const { name = "", driver = "", driver_opts, labels } = volume;
  const places = part(spec, "accessibility_requirements");
  const capacity = part(spec, "capacity_range");
  return {
    annotations: { name, labels: withStackLabel(stack, labels) },
    group: text(spec, "group"),
    driver: { name: driver, options: Object.fromEntries(driver_opts ?? []) },
    accessMode: toAccessMode(part(spec, "access_mode")),
    secrets: items(spec, "secrets").map((secret) => ({
      key: text(secret, "key"),
      secret: text(secret, "secret"),
    })),
    ...(places.size === 0
      ? {}
      : {
          AccessibilityRequirements: {
            requisite: items(places, "requisite").map(toTopology),
            preferred: items(places, "preferred").map(toTopology),
          },
        }),
    ...(capacity.size === 0
      ? {}
      : {
          capacityRange: {
            requiredBytes: bytes(capacity, "required_bytes"),
            limitBytes: bytes(capacity, "limit_bytes"),
          },
        }),
    availability: toAvailability(text(spec, "availability")),
  };
}

function toAvailability(word: string): VolumeSpec["availability"] {
  return word === "pause" ? "PAUSE" : word === "drain" ? "DRAIN" : "ACTIVE";
}

const sharings = {
  none: "NONE",
  readonly: "READ_ONLY",
  onewriter: "ONE_WRITER",
  all: "ALL",
} as const;

function toAccessMode(mode: RawMapping): NonNullable<DeepPartial<VolumeSpec>["accessMode"]> {
  const sharing = text(mode, "sharing") as keyof typeof sharings;
  const mount = part(mode, "mount_volume");
  return {
    scope: text(mode, "scope") === "multi" ? "MULTI_NODE" : "SINGLE_NODE",
    sharing: sharings[sharing] ?? "NONE",
    ...(mode.has("block_volume")
      ? { block: {} }
      : {
          mount: {
            fsType: text(mount, "fs_type"),
            mountFlags: [mount.get("mount_flags") ?? []].flat().map(String),
          },
        }),
  };
}

function toTopology(place: RawMapping): { readonly segments: Readonly<Record<string, string>> } {
  const segments = place.get("segments") ?? new Map();
  const pairs = Array.isArray(segments)
    ? segments.map((pair) => String(pair).split("=", 2))
    : [...(segments as RawMapping)].map(([key, value]) => [key, String(value)]);
  return { segments: Object.fromEntries(pairs) };
}

function text(from: RawMapping, key: string): string {
  return String(from.get(key) ?? "");
}

function part(from: RawMapping, key: string): RawMapping {
  const value = from.get(key);
  return value instanceof Map ? value : new Map();
}

function items(from: RawMapping, key: string): readonly RawMapping[] {
  return [from.get(key) ?? []].flat().filter((item): item is RawMapping => item instanceof Map);
}

function bytes(from: RawMapping, key: string): number {
  const parsed = parseBytes(text(from, key));
  return parsed.ok ? parsed.value : 0;
}
