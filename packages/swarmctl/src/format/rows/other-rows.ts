// Template rows for clusters, configs, secrets, networks and volumes.
import type {
  Annotations,
  Cluster,
  Config,
  Meta,
  Network,
  Secret,
  Volume,
} from "@swarmkit/proto/types";
import { driverOf } from "@swarmkit/spec";
import { formatBytes } from "../quantity.ts";
import { formatAgo, formatTimestamp } from "../time.ts";
import { joinLabels, type Row, type Rows } from "./row.ts";

interface Described {
  readonly id: string;
  readonly meta: Meta;
  readonly spec: { readonly annotations: Annotations };
}

/** Builds a row from the common fields and the given values. */
function toRow(
  { id, spec }: Described,
  values: Readonly<Record<string, string | boolean>> = {},
): Row {
  const { labels, name } = spec.annotations;
  return { values: { ID: id, Name: name, Labels: joinLabels(labels), ...values }, labels };
}

export function toClusterRows(clusters: readonly Cluster[]): Rows {
  const headings = { ID: "ID", Name: "NAME", Labels: "LABELS" };
  return { headings, rows: clusters.map((cluster) => toRow(cluster)) };
}

const datedHeadings = {
  ID: "ID",
  Name: "NAME",
  CreatedAt: "CREATED",
  UpdatedAt: "UPDATED",
  Labels: "LABELS",
} as const;

function describeDates({ meta }: Described, nowMs: number): Readonly<Record<string, string>> {
  const updatedAt = meta.updatedAt ?? meta.createdAt;
  return { CreatedAt: formatAgo(meta.createdAt, nowMs), UpdatedAt: formatAgo(updatedAt, nowMs) };
}

export function toConfigRows(configs: readonly Config[], nowMs: number): Rows {
  const rows = configs.map((config) => toRow(config, describeDates(config, nowMs)));
  return { headings: datedHeadings, rows };
}

export function toSecretRows(secrets: readonly Secret[], nowMs: number): Rows {
  const rows = secrets.map((secret) =>
    toRow(secret, { ...describeDates(secret, nowMs), Driver: secret.spec.driver?.name ?? "" }),
  );
  return { headings: { ...datedHeadings, Driver: "DRIVER" }, rows };
}

export function toNetworkRows(networks: readonly Network[]): Rows {
  const headings = {
    ID: "NETWORK ID",
    Name: "NAME",
    Driver: "DRIVER",
    Scope: "SCOPE",
    IPv4: "IPV4",
    IPv6: "IPV6",
    Internal: "INTERNAL",
    Labels: "LABELS",
    CreatedAt: "CREATED AT",
  };
  const rows = networks.map((network) => {
    const { meta, spec, driverState } = network;
    return toRow(network, {
      Driver: driverState?.name || driverOf(spec),
      Scope: "swarm",
      IPv4: "true",
      IPv6: String(spec.ipv6Enabled),
      Internal: String(spec.internal),
      // Go's default time format.
      CreatedAt: formatTimestamp(meta.createdAt).replace("T", " ").replace("Z", " +0000 UTC"),
    });
  });
  return { headings, rows };
}

export function toVolumeRows(volumes: readonly Volume[]): Rows {
  const headings = {
    ID: "ID",
    Name: "VOLUME NAME",
    Group: "GROUP",
    Driver: "DRIVER",
    Scope: "SCOPE",
    Availability: "AVAILABILITY",
    Mountpoint: "MOUNTPOINT",
    Labels: "LABELS",
    Links: "LINKS",
    Size: "SIZE",
    Status: "STATUS",
  };
  const rows = volumes.map((volume) => {
    const { spec, volumeInfo } = volume;
    const bytes = volumeInfo?.capacityBytes ?? 0;
    return toRow(volume, {
      Group: spec.group,
      Driver: spec.driver?.name ?? "",
      Scope: "global",
      Availability: spec.availability.toLowerCase(),
      // Mount points differ per task, and no node counts links.
      Mountpoint: "",
      Links: "N/A",
      Size: bytes === 0 ? "N/A" : formatBytes(bytes),
      Status: describeUse(volume),
    });
  });
  return { headings, rows };
}

/** Returns a volume's status in Docker's wording. */
function describeUse({ publishStatus, volumeInfo }: Volume): string {
  if (volumeInfo === undefined || volumeInfo.volumeId === "") return "pending creation";
  if (publishStatus.length === 0) return "created";
  return `in use (${publishStatus.length} ${publishStatus.length === 1 ? "node" : "nodes"})`;
}
