// What a sidecar or an init container shares with the earlier containers of its pod.
import type { Mount } from "@swarmkit/proto/types";
import type { Member } from "@swarmkit/spec/pods";
import type { ContainerInspectInfo, HostConfig } from "dockerode";
import { toTmpfs } from "../mounts.ts";

export interface PodLinks {
  readonly config: HostConfig;
  /** The paths of the shared mounts. A volume that the image declares there must not hide them. */
  readonly paths: readonly string[];
}

export async function findLinks(
  { kind, parent, volumesFrom }: Member,
  mainName: string,
  inspect: (name: string) => Promise<ContainerInspectInfo>,
): Promise<PodLinks> {
  if (kind === "MAIN") return { config: {}, paths: [] };
  const VolumesFrom: string[] = [];
  const paths: string[] = [];
  for (const source of kind === "PRE_START" ? [parent] : volumesFrom) {
    const [name = "", ...mode] = source.split(":");
    const { Id, Mounts } = await inspect(name);
    VolumesFrom.push([Id, ...mode].join(":"));
    paths.push(...Mounts.map(({ Destination }) => Destination));
  }
  if (parent === mainName) return { config: { VolumesFrom }, paths };
  const { Id } = await inspect(mainName);
  return { config: { VolumesFrom, NetworkMode: `container:${Id}` }, paths };
}

/** The engine takes a tmpfs in `Mounts` for a volume when another container shares the mounts, and fails to find it. */
export function keepTmpfsPrivate(config: HostConfig, mounts: readonly Mount[]): HostConfig {
  const Mounts = config.Mounts?.filter(({ Type }) => Type !== "tmpfs");
  return { ...config, Mounts, Tmpfs: toTmpfs(mounts, ({ type }) => type === "TMPFS") };
}
