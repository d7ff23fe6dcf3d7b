// Converts the mounts of a running service back to Compose syntax.
import type { Mount, MountBindOptions, MountTmpfsOptions } from "@swarmkit/proto/types";
import { parseTmpfsOptions } from "../../tmpfs-options.ts";
import { formatMode } from "../model/common.ts";
import type { BindOptions, ComposeMount } from "../model/mounts.ts";
import type { ComposeService } from "../model/service.ts";
import type { ComposeVolume } from "../model/storage.ts";
import { withoutStackLabel } from "./names.ts";
import type { UsedParts } from "./used-parts.ts";

/** Trailing tmpfs mounts, and those with extra options, go under `tmpfs`: only that key can express every option. */
export function describeMounts(
  mounts: readonly Mount[],
  used: UsedParts,
): Pick<ComposeService, "volumes" | "tmpfs"> {
  const lastOther = mounts.findLastIndex(({ type }) => type !== "TMPFS");
  const isShort = ({ type, tmpfsOptions }: Mount, index: number): boolean =>
    type === "TMPFS" && (index > lastOther || (tmpfsOptions?.options ?? "") !== "");
  return {
    volumes: mounts
      .filter((mount, index) => !isShort(mount, index))
      .map((mount) => describeMount(mount, used)),
    tmpfs: mounts.filter(isShort).map(formatMemory),
  };
}

function formatMemory({ target, readonly, tmpfsOptions }: Mount): string {
  const { sizeBytes = 0, mode = 0, options = "" } = tmpfsOptions ?? {};
  const words = [
    ...(sizeBytes === 0 ? [] : [`size=${sizeBytes}`]),
    ...(mode === 0 ? [] : [`mode=${formatMode(mode)}`]),
    ...(readonly ? ["ro"] : []),
    ...parseTmpfsOptions(options),
  ];
  return words.length === 0 ? target : `${target}:${words.join(",")}`;
}

const types = {
  BIND: "bind",
  VOLUME: "volume",
  TMPFS: "tmpfs",
  NPIPE: "npipe",
  CLUSTER: "cluster",
} as const;

function describeMount(mount: Mount, used: UsedParts): ComposeMount {
  const { source, target, readonly, consistency } = mount;
  const type = types[mount.type as keyof typeof types] ?? "volume";
  const common = {
    type,
    target,
    read_only: readonly,
    ...(consistency === "DEFAULT" ? {} : { consistency: consistency.toLowerCase() }),
  };
  if (type === "bind") return { ...common, source, bind: describeBind(mount.bindOptions) };
  if (type === "tmpfs") return { ...common, tmpfs: describeMemory(mount.tmpfsOptions) };
  if (source === "") return common;
  if (type !== "volume") return { ...common, source };
  const { nocopy = false, subpath = "" } = mount.volumeOptions ?? {};
  const key = used.useVolume(source, describeVolume(mount));
  return { ...common, source: key, volume: { nocopy, subpath } };
}

/** A mount with no driver or labels is assumed to refer to an external volume. */
function describeVolume({ volumeOptions }: Mount): ComposeVolume {
  const { driverConfig: driver, labels = {} } = volumeOptions ?? {};
  if (driver === undefined && Object.keys(labels).length === 0) return { external: true };
  const options = Object.entries(driver?.options ?? {});
  return {
    ...(driver === undefined ? {} : { driver: driver.name }),
    ...(options.length === 0 ? {} : { driver_opts: new Map(options) }),
    labels: withoutStackLabel(labels),
  };
}

function describeBind(options: MountBindOptions | undefined): BindOptions {
  const { propagation = "RPRIVATE", createmountpoint = false } = options ?? {};
  const recursive = options === undefined ? undefined : recursionOf(options);
  return {
    ...(propagation === "RPRIVATE" ? {} : { propagation: propagation.toLowerCase() }),
    create_host_path: createmountpoint,
    ...(recursive === undefined ? {} : { recursive }),
  };
}

/** Returns undefined for the default: submounts are included, and are read-only where supported. */
function recursionOf(options: MountBindOptions): BindOptions["recursive"] {
  if (options.nonrecursive) return "disabled";
  if (options.readonlynonrecursive) return "writable";
  return options.readonlyforcerecursive ? "readonly" : undefined;
}

function describeMemory(
  options: MountTmpfsOptions | undefined,
): NonNullable<ComposeMount["tmpfs"]> {
  const { sizeBytes = 0, mode = 0 } = options ?? {};
  return { ...(sizeBytes === 0 ? {} : { size: String(sizeBytes) }), mode };
}
