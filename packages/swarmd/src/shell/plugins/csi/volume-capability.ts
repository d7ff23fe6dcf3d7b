import type { CsiVolumeCapability, DeepPartial, VolumeAccessMode } from "@swarmkit/proto/types";
import { toStorageAccess } from "../../../core/model/storage-access.ts";

/** Converts a volume's access mode to a CSI volume capability. */
export function toCapability(
  accessMode: VolumeAccessMode | undefined,
): DeepPartial<CsiVolumeCapability> {
  if (accessMode === undefined) return {};
  const { block, mount } = accessMode;
  return {
    accessMode: { mode: toStorageAccess(accessMode) },
    ...(block === undefined ? { mount: { ...mount } } : { block: {} }),
  };
}

/** Converts secrets to the strings that CSI expects. */
export function toSecretTexts(
  secrets: ReadonlyMap<string, Uint8Array>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...secrets].map(([key, data]) => [key, Buffer.from(data).toString("utf8")]),
  );
}
