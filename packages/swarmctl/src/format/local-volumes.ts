// The local volumes of nodes, as reported by their engines.
import { compareText } from "@swarmkit/spec";
import { formatBytes } from "./quantity.ts";
import type { Rows } from "./rows/row.ts";
import type { Table } from "./table.ts";

export interface EngineVolume {
  readonly Name: string;
  readonly Labels: Readonly<Record<string, string>> | null;
  readonly UsageData?: { readonly Size: number } | null;
}

export interface EngineContainer {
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
}

export function toLocalVolumes(
  node: Pick<LocalVolume, "node" | "nodeId">,
  volumes: readonly EngineVolume[],
  running: readonly EngineContainer[],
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
    }));
}

/** A task's container is named `SERVICE.SLOT.TASK`. */
function toUser({ Names, Labels }: EngineContainer): string {
  const name = Names[0]?.slice(1) ?? "";
  return Labels?.["com.docker.swarm.task.id"] ? name.replace(/\.[^.]+$/, "") : name;
}

function toValues({
  name,
  node,
  bytes,
  users,
}: LocalVolume): Readonly<Record<keyof typeof headings, string>> {
  return {
    Name: name,
    Node: node,
    Size: bytes === undefined ? "" : formatBytes(bytes),
    Users: users.join(", "),
  };
}

const headings = { Name: "NAME", Node: "NODE", Size: "SIZE", Users: "USERS" } as const;

export function toLocalVolumeTable(volumes: readonly LocalVolume[]): Table {
  return {
    columns: Object.keys(headings),
    rows: volumes.map((volume) => Object.values(toValues(volume))),
  };
}

export function toLocalVolumeRows(volumes: readonly LocalVolume[]): Rows {
  return {
    headings,
    rows: volumes.map((volume) => ({ values: toValues(volume), labels: volume.labels })),
  };
}
