// Finds the directory that holds the engine's images and its containers' own files.
import { existsSync } from "node:fs";
import { readSnapshotterRoot } from "../../../plugins/containerd.ts";
import type { DockerInfo } from "../engine-info.ts";

/** Engines before Docker 27 do not report the address. */
const defaultSocket = "/run/containerd/containerd.sock";

/**
 * containerd's image store lies outside the engine's data directory, whatever `data-root` says. Returns undefined if
 * containerd does not tell, as when swarmd runs in a container.
 */
export async function findLayerDirectory(info: DockerInfo): Promise<string | undefined> {
  const { Containerd, DockerRootDir, Driver = "", DriverStatus } = info;
  if (!DriverStatus?.flat().includes("io.containerd.snapshotter.v1")) return DockerRootDir;
  const socket = Containerd?.Address ?? defaultSocket;
  if (!existsSync(socket)) return undefined;
  return await readSnapshotterRoot(socket, Driver).catch(() => undefined);
}
