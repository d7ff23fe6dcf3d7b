import { join } from "node:path";
import type { Mount, MountTmpfsOptions } from "@swarmkit/proto/types";
import { parseTmpfsOptions } from "@swarmkit/spec";
import type { MountSettings, MountType, VolumeCreateOptions } from "dockerode";
import { type FilesOwner, filesDirectory } from "../executor/memory-files.ts";
import type { TaskFile } from "../executor/port.ts";

/** The engine's bind options, including fields that are missing from dockerode's types. */
interface BindOptions {
  readonly Propagation?: string;
  readonly NonRecursive?: boolean;
  readonly CreateMountpoint?: boolean;
  readonly ReadOnlyNonRecursive?: boolean;
  readonly ReadOnlyForceRecursive?: boolean;
}

/** Converts all mounts except those that need `toTmpfs`. */
export function toMounts(mounts: readonly Mount[]): MountSettings[] {
  return mounts.filter((mount) => !hasTmpfsOptions(mount)).map(toMount);
}

/** Bind-mounts the secret and config files from the host's tmpfs. */
export function toFileMounts(task: FilesOwner, files: readonly TaskFile[]): MountSettings[] {
  return files.map(({ path, sidecar }) => ({
    Type: "bind",
    Source: join(filesDirectory(task), path),
    Target: sidecar?.target ?? path,
    ReadOnly: true,
  }));
}

/**
 * Like `toFileMounts`, for SELinux hosts. The `z` option relabels a file for containers and is available only in
 * `Binds`. Unlike a mount, a bind creates a directory if its source is missing.
 */
export function toFileBinds(task: FilesOwner, files: readonly TaskFile[]): string[] {
  return files.map(
    ({ path, sidecar }) => `${join(filesDirectory(task), path)}:${sidecar?.target ?? path}:ro,z`,
  );
}

/** Converts tmpfs mounts with options such as `exec`, which the engine's `Mounts` field cannot express. */
export function toTmpfs(
  mounts: readonly Mount[],
  isChosen: (mount: Mount) => boolean = hasTmpfsOptions,
): Record<string, string> {
  const tmpfs: Record<string, string> = {};
  for (const { target, readonly, tmpfsOptions } of mounts.filter(isChosen)) {
    tmpfs[target] = toTmpfsOptions(readonly, tmpfsOptions);
  }
  return tmpfs;
}

function hasTmpfsOptions({ type, tmpfsOptions }: Mount): boolean {
  return type === "TMPFS" && parseTmpfsOptions(tmpfsOptions?.options ?? "").length > 0;
}

/** Returns the volumes that have a driver configuration and must therefore be created before the container. */
export function driverVolumes(mounts: readonly Mount[]): VolumeCreateOptions[] {
  return mounts.flatMap(({ type, source, volumeOptions }) => {
    const driver = volumeOptions?.driverConfig;
    if (type !== "VOLUME" || source === "" || driver === undefined) return [];
    return {
      Name: source,
      Labels: { ...volumeOptions?.labels },
      DriverOpts: { ...driver.options },
      ...(driver.name !== "" && { Driver: driver.name }),
    };
  });
}

function toMount(mount: Mount): MountSettings {
  const { bindOptions, volumeOptions, tmpfsOptions, consistency } = mount;
  return {
    Type: mount.type.toLowerCase() as MountType,
    Source: mount.source,
    Target: mount.target,
    ReadOnly: mount.readonly,
    ...(consistency !== "DEFAULT" && {
      Consistency: consistency.toLowerCase() as NonNullable<MountSettings["Consistency"]>,
    }),
    ...(bindOptions !== undefined && {
      BindOptions: toBindOptions(bindOptions) as NonNullable<MountSettings["BindOptions"]>,
    }),
    ...(mount.type === "VOLUME" &&
      volumeOptions !== undefined && { VolumeOptions: toVolumeOptions(volumeOptions) }),
    ...(mount.type === "TMPFS" &&
      tmpfsOptions !== undefined && {
        TmpfsOptions: { SizeBytes: tmpfsOptions.sizeBytes, Mode: tmpfsOptions.mode },
      }),
  };
}

function toBindOptions(options: NonNullable<Mount["bindOptions"]>): BindOptions {
  return {
    Propagation: options.propagation.toLowerCase(),
    ...(options.nonrecursive && { NonRecursive: true }),
    ...(options.createmountpoint && { CreateMountpoint: true }),
    ...(options.readonlynonrecursive && { ReadOnlyNonRecursive: true }),
    ...(options.readonlyforcerecursive && { ReadOnlyForceRecursive: true }),
  };
}

function toVolumeOptions(
  options: NonNullable<Mount["volumeOptions"]>,
): NonNullable<MountSettings["VolumeOptions"]> {
  const { nocopy, labels, driverConfig, subpath } = options;
  return {
    NoCopy: nocopy,
    Labels: { ...labels },
    ...(subpath !== "" && { Subpath: subpath }),
    // dockerode's types require a driver, but the engine uses its default if there is none.
    ...(driverConfig && {
      DriverConfig: { Name: driverConfig.name, Options: { ...driverConfig.options } },
    }),
  } as NonNullable<MountSettings["VolumeOptions"]>;
}

function toTmpfsOptions(isReadonly: boolean, options: MountTmpfsOptions | undefined): string {
  const parts: string[] = [];
  if (isReadonly) parts.push("ro");
  if (options !== undefined && options.mode !== 0) parts.push(`mode=${options.mode.toString(8)}`);
  if (options !== undefined && options.sizeBytes > 0) parts.push(formatSize(options.sizeBytes));
  return [...parts, ...parseTmpfsOptions(options?.options ?? "")].join(",");
}

/** Formats a size in the largest unit that divides it evenly. */
function formatSize(sizeBytes: number): string {
  for (const [suffix, unit] of [
    ["g", 2 ** 30],
    ["m", 2 ** 20],
    ["k", 2 ** 10],
  ] as const) {
    if (sizeBytes % unit === 0) return `size=${sizeBytes / unit}${suffix}`;
  }
  return `size=${sizeBytes}`;
}
