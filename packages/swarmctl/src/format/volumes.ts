import type { Topology, Volume, VolumePublishStatus, VolumeSpec } from "@swarmkit/proto/types";
import { type Detail, detail, formatDetails, heading, mapDetails } from "./details.ts";
import { formatKeyValues } from "./key-values.ts";
import type { NamesById } from "./names.ts";
import { formatBytes } from "./quantity.ts";
import type { Table } from "./table.ts";

export function toVolumeTable(volumes: readonly Volume[]): Table {
  const rows = volumes.map((volume) => [
    volume.id,
    volume.spec.annotations.name,
    volume.spec.group,
    volume.spec.driver?.name ?? "",
    volume.spec.availability,
    describeState(volume),
  ]);
  return { columns: ["ID", "Name", "Group", "Driver", "Availability", "Status"], rows };
}

/** Returns a volume's status in a few words. */
export function describeState({ volumeInfo, pendingDelete, publishStatus }: Volume): string {
  if (pendingDelete) return "being deleted";
  if (volumeInfo === undefined || volumeInfo.volumeId === "") return "being made";
  if (publishStatus.length === 0) return "free";
  return `on ${publishStatus.length} ${publishStatus.length === 1 ? "node" : "nodes"}`;
}

export function formatVolume(volume: Volume, nodeNames: NamesById): string {
  const { id, spec, volumeInfo, publishStatus } = volume;
  const { annotations, driver } = spec;
  return formatDetails([
    ...detail(0, "ID", id),
    ...detail(0, "Name", annotations.name),
    ...mapDetails("Labels", annotations.labels),
    ...detail(0, "Group", spec.group),
    ...detail(0, "Driver", driver?.name ?? ""),
    ...mapDetails("Options", driver?.options ?? {}),
    ...detail(0, "Availability", spec.availability),
    ...detail(0, "Status", describeState(volume)),
    ...accessDetails(spec),
    ...capacityDetails(volume),
    ...detail(0, "Secrets", spec.secrets.map(({ key }) => key).join(", ")),
    ...detail(0, "Plug-in's ID", volumeInfo?.volumeId ?? ""),
    ...detail(
      0,
      "Reachable from",
      (volumeInfo?.accessibleTopology ?? []).map(toPlace).join(" or "),
    ),
    ...(publishStatus.length === 0 ? [] : [heading(0, "Nodes")]),
    ...publishStatus.flatMap((status) => nodeDetails(status, nodeNames)),
  ]);
}

function accessDetails({ accessMode }: VolumeSpec): readonly Detail[] {
  if (accessMode === undefined) return [];
  const { scope, sharing, block, mount } = accessMode;
  return [
    heading(0, "Access"),
    ...detail(1, "Scope", scope),
    ...detail(1, "Sharing", sharing),
    ...detail(1, "Type", block === undefined ? "mount" : "block"),
    ...detail(1, "File system", mount?.fsType ?? ""),
    ...detail(1, "Mount flags", (mount?.mountFlags ?? []).join(" ")),
  ];
}

function capacityDetails({ spec, volumeInfo }: Volume): readonly Detail[] {
  const { requiredBytes = 0, limitBytes = 0 } = spec.capacityRange ?? {};
  const sizes = [
    ["Capacity", volumeInfo?.capacityBytes ?? 0],
    ["Wanted at least", requiredBytes],
    ["Wanted at most", limitBytes],
  ] as const;
  return sizes.flatMap(([label, bytes]) => detail(0, label, bytes === 0 ? "" : formatBytes(bytes)));
}

function nodeDetails(
  { nodeId, state, message }: VolumePublishStatus,
  nodeNames: NamesById,
): readonly Detail[] {
  return [...detail(1, nodeNames.get(nodeId) ?? nodeId, state), ...detail(2, "Message", message)];
}

function toPlace({ segments }: Topology): string {
  return formatKeyValues(segments);
}
