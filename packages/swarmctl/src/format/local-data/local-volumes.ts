// The local volumes of nodes, as reported by their engines.

import { compareText } from "@swarmkit/spec";
import { findCopy, statusOf } from "@swarmkit/spec/data-model";
import { otherMarkers } from "@swarmkit/spec/labels";
import type { CopyStatus } from "@swarmkit/spec/local-data";
import { containerName } from "@swarmkit/spec/local-data-operations";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { formatBytes } from "../quantity.ts";
import type { Rows } from "../rows/row.ts";
import type { Table } from "../table.ts";
import { formatRelative } from "../time.ts";

export interface EngineVolume {
  readonly Name: string;
  readonly Labels: Readonly<Record<string, string>> | null;
  readonly UsageData?: { readonly Size: number } | null;
}

export interface EngineContainer {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly State: string;
  readonly Labels: Readonly<Record<string, string>> | null;
  readonly Mounts: readonly { readonly Name?: string }[] | null;
}

export interface LocalVolume {
  readonly name: string;
  readonly nodeId: string;
  readonly node: string;
  /** Undefined if the engine cannot measure it. */
  readonly bytes: number | undefined;
  /** The running tasks and containers that mount it. */
  readonly users: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  /** Empty if the volume has no data, or the swarm does not track it. */
  readonly state: CopyStatus | "bind" | "unmounted" | "";
  /** The last task or container that has started on it, and when. Empty and 0 if none is known. */
  readonly usedBy: string;
  readonly usedAt: number;
}

export function toLocalVolumes(
  node: Pick<LocalVolume, "node" | "nodeId">,
  volumes: readonly EngineVolume[],
  running: readonly EngineContainer[],
  index: SwarmState,
): readonly LocalVolume[] {
  return volumes
    .toSorted((left, right) => compareText(left.Name, right.Name))
    .map(({ Name: name, Labels, UsageData }) => ({
      name,
      ...node,
      bytes: UsageData && UsageData.Size >= 0 ? UsageData.Size : undefined,
      users: running
        .filter(({ Mounts }) => Mounts?.some(({ Name }) => Name === name))
        .map(toUser)
        .sort(compareText),
      labels: Labels ?? {},
      ...describeCopy(index, name, node.nodeId),
    }));
}

function describeCopy(
  index: SwarmState,
  name: string,
  nodeId: string,
): Pick<LocalVolume, "state" | "usedBy" | "usedAt"> {
  const copy = findCopy(index, name, nodeId);
  if (copy === undefined || copy.presence === "missing")
    return { state: "", usedBy: "", usedAt: 0 };
  const { usedAt, usedBy, writer } = copy;
  return { state: statusOf(index, copy), usedBy: usedBy || writer, usedAt };
}

/** Returns a text such as `2 hours ago by db.1`. */
export function describeLastUse(
  { usedAt, usedBy }: Pick<LocalVolume, "usedAt" | "usedBy">,
  nowMs: number,
): string {
  const when = usedAt === 0 ? "" : formatRelative(usedAt, nowMs);
  return [when, usedBy && `by ${usedBy}`].filter(Boolean).join(" ");
}

/** A task's container is named `SERVICE.SLOT.TASK`, and a sidecar's `SERVICE.SLOT.TASK.NAME`. */
function toUser({ Id, Names, Labels }: EngineContainer): string {
  const name = containerName({ Id, Names });
  const member = Labels?.[otherMarkers.member];
  if (member) return `${name.slice(0, -member.length).replace(/\.[^.]+\.$/, "")}/${member}`;
  return Labels?.["com.docker.swarm.task.id"] ? name.replace(/\.[^.]+$/, "") : name;
}

function toValues(
  volume: LocalVolume,
  nowMs: number,
): Readonly<Record<keyof typeof headings, string>> {
  const { name, node, bytes, users, state } = volume;
  return {
    Name: name,
    Node: node,
    Size: bytes === undefined ? "" : formatBytes(bytes),
    Users: users.join(", "),
    State: state,
    LastUsed: describeLastUse(volume, nowMs),
  };
}

const headings = {
  Name: "NAME",
  Node: "NODE",
  Size: "SIZE",
  Users: "USERS",
  State: "STATE",
  LastUsed: "LAST USED",
} as const;

export function toLocalVolumeTable(volumes: readonly LocalVolume[], nowMs: number): Table {
  return {
    columns: Object.keys(headings),
    rows: volumes.map((volume) => Object.values(toValues(volume, nowMs))),
  };
}

export function toLocalVolumeRows(volumes: readonly LocalVolume[], nowMs: number): Rows {
  return {
    headings,
    rows: volumes.map((volume) => ({ values: toValues(volume, nowMs), labels: volume.labels })),
  };
}
