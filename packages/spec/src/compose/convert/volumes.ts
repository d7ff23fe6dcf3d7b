// Converts cluster (CSI) volumes, which are marked with `x-cluster-spec` as in Docker.
import type { DeepPartial, VolumeSpec } from "@swarmkit/proto/types";
import { parseBytes } from "../../parse/index.ts";
import type { ComposeProject } from "../model/file.ts";
import type { ComposeVolume } from "../model/storage.ts";
import { placeOf, writtenAs } from "../shape/origin.ts";
import type { Raw, RawMapping } from "../shape/raw.ts";
import type { Problems } from "../source/problems.ts";
import { withStackLabel } from "./names.ts";
import type { StackVolume } from "./types.ts";

export const clusterSpec = "x-cluster-spec";

function clusterSpecOf(volume: ComposeVolume): Raw | undefined {
  return (volume as { readonly [clusterSpec]?: Raw })[clusterSpec];
}

export function isClusterVolume(volume: ComposeVolume): boolean {
  return clusterSpecOf(volume) !== undefined;
}

export function listVolumes({ volumes }: ComposeProject): readonly StackVolume[] {
  return [...volumes].map(([key, { name = key, external = false, driver_opts }]) => ({
    key,
    name,
    isExternal: external !== false,
    writtenDevice: driver_opts && writtenAs(driver_opts, "device"),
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
    const place = placeOf(volume, clusterSpec) ?? placeOf(project.volumes, key);
    if (!(spec instanceof Map)) {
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
    const ignore: Ignore = (name, value, remedy) =>
      problems.warn(place, {
        what: `volumes.${key}.${clusterSpec}: ${name} is ignored`,
        why: `"${value}" is not a valid value`,
        remedy,
      });
    return [toVolumeSpec(volume, spec, project.name, ignore)];
  });
}

/** Only a warning, because earlier releases deploy such a file. */
type Ignore = (key: string, value: string, remedy: string) => void;

function toVolumeSpec(
  volume: ComposeVolume,
  spec: RawMapping,
  stack: string,
  ignore: Ignore,
): DeepPartial<VolumeSpec> {
  const { name = "", driver = "", driver_opts, labels } = volume;
  const places = part(spec, "accessibility_requirements");
  const capacity = part(spec, "capacity_range");
  return {
    annotations: { name, labels: withStackLabel(stack, labels) },
    group: text(spec, "group"),
    driver: { name: driver, options: Object.fromEntries(driver_opts ?? []) },
    accessMode: toAccessMode(part(spec, "access_mode"), ignore),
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
            requiredBytes: bytes(capacity, "required_bytes", ignore),
            limitBytes: bytes(capacity, "limit_bytes", ignore),
          },
        }),
    availability: choose(spec, "availability", availabilities, ignore) ?? "ACTIVE",
  };
}

const availabilities = { active: "ACTIVE", pause: "PAUSE", drain: "DRAIN" } as const;
const scopes = { single: "SINGLE_NODE", multi: "MULTI_NODE" } as const;

const sharings = {
  none: "NONE",
  readonly: "READ_ONLY",
  onewriter: "ONE_WRITER",
  all: "ALL",
} as const;

function toAccessMode(
  mode: RawMapping,
  ignore: Ignore,
): NonNullable<DeepPartial<VolumeSpec>["accessMode"]> {
  const mount = part(mode, "mount_volume");
  return {
    scope: choose(mode, "scope", scopes, ignore) ?? "SINGLE_NODE",
    sharing: choose(mode, "sharing", sharings, ignore) ?? "NONE",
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
  const segments = place.get("segments") ?? [];
  const pairs =
    segments instanceof Map
      ? [...segments].map(([key, value]) => [key, String(value)])
      : [segments].flat().map((pair) => `${pair}=`.split("=", 2));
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

function choose<T>(
  from: RawMapping,
  key: string,
  choices: Readonly<Record<string, T>>,
  ignore: Ignore,
): T | undefined {
  const word = text(from, key);
  if (Object.hasOwn(choices, word)) return choices[word];
  if (word !== "") ignore(key, word, `use one of ${Object.keys(choices).join(", ")}`);
  return undefined;
}

function bytes(from: RawMapping, key: string, ignore: Ignore): number {
  const parsed = parseBytes(text(from, key) || "0");
  if (!parsed.ok) ignore(key, text(from, key), parsed.remedy);
  return parsed.ok ? parsed.value : 0;
}
