// Converts volumes, bind mounts and tmpfs mounts.
import type { DeepPartial, Mount, MountConsistency } from "@swarmkit/proto/types";
import { parseBytes } from "../../parse/index.ts";
import { formatTmpfsOptions } from "../../tmpfs-options.ts";
import type { ComposeProject } from "../model/file.ts";
import type { ComposeMount } from "../model/mounts.ts";
import { findBindDevice } from "../model/storage.ts";
import { placeOf, writtenAs } from "../shape/origin.ts";
import { isWindowsPath } from "../source/paths.ts";
import type { Place } from "../source/place.ts";
import { withStackLabel } from "./names.ts";
import * as restrictions from "./restrictions.ts";
import type { Reason, ServiceReport } from "./service-report.ts";
import type { BindSource, ServiceInput } from "./types.ts";
import { isClusterVolume } from "./volumes.ts";

export interface ConvertedMounts {
  readonly mounts: readonly DeepPartial<Mount>[];
  readonly binds: readonly BindSource[];
}

const sharedMemory = "/dev/shm";

export function convertMounts(
  { folder, project, service }: ServiceInput,
  report: ServiceReport,
): ConvertedMounts {
  const { volumes = [], tmpfs = [], shm_size } = service;
  const mounts: DeepPartial<Mount>[] = [];
  const binds: BindSource[] = [];
  for (const [index, mount] of volumes.entries()) {
    const place = placeOf(volumes, index);
    const written = writtenAs(mount, "source") ?? mount.source ?? "";
    // A relative source resolves to a Windows path on Windows, but it can still be uploaded.
    const reason = findUnsupportedReason({ ...mount, source: written });
    if (reason !== undefined) {
      report.cannot("volumes", reason, place);
      continue;
    }
    const device = findBindDevice(project.volumes.get(written) ?? {}) ?? "";
    if (isWindowsPath(folder) && isWindowsPath(device)) {
      const why = `the device of volume ${written} is the Windows path ${device}`;
      report.refuse("volumes", [why, "use an absolute Linux path on the nodes"], place);
    }
    mounts.push(convertMount(mount, project));
    if (mount.type === "bind" && mount.source !== undefined) {
      if (mount.bind?.selinux !== undefined)
        report.warn("volumes", "has an ignored option", restrictions.selinuxLabel.reason, place);
      binds.push({
        path: mount.source,
        written,
        target: mount.target,
        isReadOnly: mount.read_only === true,
        place,
      });
    }
  }
  for (const [index, text] of tmpfs.entries()) {
    const mount = convertTmpfs(text, report, placeOf(tmpfs, index));
    if (mount !== undefined) mounts.push(mount);
  }
  // Docker Engine also implements `shm_size` as a tmpfs mount.
  if (shm_size !== undefined && !mounts.some(({ target }) => target === sharedMemory)) {
    const tmpfsOptions = { sizeBytes: Number(shm_size), mode: 0o1777 };
    mounts.push({ type: "TMPFS", target: sharedMemory, tmpfsOptions });
  }
  return { mounts, binds };
}

function findUnsupportedReason({
  type,
  source = "",
  target,
  ...options
}: ComposeMount): Reason | undefined {
  if (type === "image") return restrictions.imageMount.reason;
  if (type === "npipe" || isWindowsPath(source) || isWindowsPath(target)) {
    return restrictions.windowsPath.reason;
  }
  if (type === "cluster" && source === "") return ["the volume name is missing", "add source"];
  const other = (["bind", "volume", "tmpfs"] as const).find(
    (key) => key !== type && options[key] !== undefined && !isOnlySelinux(key, options[key]),
  );
  return other === undefined
    ? undefined
    : [`it is a ${type} mount but has ${other} options`, `remove ${other}`];
}

/** Docker puts the `selinux` option under `bind` even for volumes. */
function isOnlySelinux(key: string, options: object): boolean {
  return key === "bind" && Object.keys(options).every((name) => name === "selinux");
}

const types = { bind: "BIND", volume: "VOLUME", tmpfs: "TMPFS", cluster: "CLUSTER" } as const;
const consistencies: Readonly<Record<string, MountConsistency>> = {
  consistent: "CONSISTENT",
  cached: "CACHED",
  delegated: "DELEGATED",
};

function convertMount(mount: ComposeMount, project: ComposeProject): DeepPartial<Mount> {
  const { type, source = "", target, read_only = false, consistency = "" } = mount;
  const common = {
    target,
    readonly: read_only,
    ...(Object.hasOwn(consistencies, consistency)
      ? { consistency: consistencies[consistency] }
      : {}),
  };
  const volume = project.volumes.get(source);
  const name = volume?.name ?? source;
  if (
    type === "cluster" ||
    (type === "volume" && volume !== undefined && isClusterVolume(volume))
  ) {
    return { ...common, type: types.cluster, source: name };
  }
  switch (type) {
    case "bind":
      return { ...common, type: types.bind, source, bindOptions: convertBind(mount) };
    case "tmpfs":
      return { ...common, type: types.tmpfs, ...convertMemory(mount) };
    default:
      return source === ""
        ? { ...common, type: types.volume }
        : { ...common, type: types.volume, source: name, ...convertVolume(mount, project) };
  }
}

function convertBind({ bind = {} }: ComposeMount): NonNullable<DeepPartial<Mount>["bindOptions"]> {
  const { propagation, create_host_path = true, recursive } = bind;
  const word = propagation?.toUpperCase() as "RPRIVATE" | undefined;
  return {
    ...(word === undefined ? {} : { propagation: word }),
    createmountpoint: create_host_path,
    nonrecursive: recursive === "disabled",
    readonlynonrecursive: recursive === "writable",
    readonlyforcerecursive: recursive === "readonly",
  };
}

function convertMemory({ tmpfs }: ComposeMount): Pick<DeepPartial<Mount>, "tmpfsOptions"> {
  if (tmpfs === undefined) return {};
  return { tmpfsOptions: { sizeBytes: Number(tmpfs.size ?? 0), mode: tmpfs.mode ?? 0 } };
}

/** A node creates the volume from the mount's options when a task first needs it. */
function convertVolume(
  { source = "", volume = {} }: ComposeMount,
  project: ComposeProject,
): Pick<DeepPartial<Mount>, "volumeOptions"> {
  const { driver = "", driver_opts, external = false, labels } = project.volumes.get(source) ?? {};
  const own = { nocopy: volume.nocopy ?? false, subpath: volume.subpath ?? "" };
  if (external !== false) return { volumeOptions: own };
  const all = new Map([...(labels ?? []), ...(volume.labels ?? [])]);
  const hasDriver = driver !== "" || driver_opts !== undefined;
  const driverConfig = { name: driver, options: Object.fromEntries(driver_opts ?? []) };
  return {
    volumeOptions: {
      ...own,
      labels: withStackLabel(project.name, all),
      ...(hasDriver ? { driverConfig } : {}),
    },
  };
}

/** Parses `PATH[:OPTIONS]`, with options in mount(8) syntax. */
function convertTmpfs(
  text: string,
  report: ServiceReport,
  place: Place | undefined,
): DeepPartial<Mount> | undefined {
  const [target = "", words = ""] = text.split(":");
  let [sizeBytes, mode, readonly] = [0, 0, false];
  const others: string[] = [];
  for (const word of words === "" ? [] : words.split(",")) {
    const [key, value = ""] = word.split("=");
    const size = key === "size" ? parseBytes(value) : undefined;
    if (size?.ok === true) sizeBytes = size.value;
    else if (key === "mode" && /^[0-7]+$/.test(value)) mode = Number.parseInt(value, 8);
    else if (word === "ro") readonly = true;
    else if (word !== "rw") others.push(word);
  }
  if (others.some((word) => word.startsWith("size=") || word.startsWith("mode="))) {
    report.refuse(
      "tmpfs",
      [`"${text}" has an invalid size or mode`, "use values such as size=64m,mode=1777"],
      place,
    );
    return undefined;
  }
  const options = formatTmpfsOptions(others);
  const hasOptions = sizeBytes > 0 || mode > 0 || options !== "";
  return {
    type: "TMPFS" as const,
    target,
    readonly,
    ...(hasOptions ? { tmpfsOptions: { sizeBytes, mode, options } } : {}),
  };
}
