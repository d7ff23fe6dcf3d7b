// When the engine creates a container, it gives each empty volume the files, the owner and the mode of the image's directory.
// A replacement is created while its predecessor runs, which may need the present owner for its final save. The copy-up of
// such a volume therefore waits for the start, when a temporary container of the same image triggers it. If a container still runs on
// the volume then, a directory that would only take its access away is left out.

import { opendir } from "node:fs/promises";
import { otherMarkers } from "@swarmkit/spec/labels";
import { parseJson, toStringMap } from "@swarmkit/spec/records";
import type { ContainerCreateOptions, ContainerInspectInfo, MountSettings } from "dockerode";
import { isPrivateVolume } from "../../../../core/agent/local-restarts.ts";
import { isKeeper } from "../../executor/volume-engine.ts";
import { taskLabels } from "../container-config.ts";
import type { Engine } from "../engine.ts";

/** The header of the directory itself, and the two blocks that end an archive. */
const emptyTarBytes = 3 * 512;

/** Turns the copy-up off for the volumes that may be empty while a container runs on them, and lists those in a label. */
export async function deferCopyUp(
  engine: Engine,
  config: ContainerCreateOptions,
  signal: AbortSignal,
): Promise<ContainerCreateOptions> {
  const mounts = config.HostConfig?.Mounts ?? [];
  const deferred: Record<string, string> = {};
  for (const mount of mounts) {
    if (mount.Type !== "volume" || mount.VolumeOptions?.NoCopy) continue;
    if ((await mayBeEmpty(engine, mount, signal)) && (await isInUse(engine, mount, signal)))
      deferred[mount.Target] = mount.Source;
  }
  if (Object.keys(deferred).length === 0) return config;
  const Mounts = mounts.map((it) => (it.Target in deferred ? withNoCopy(it, true) : it));
  const Labels = { ...config.Labels, [otherMarkers.deferredCopyUp]: JSON.stringify(deferred) };
  return { ...config, Labels, HostConfig: { ...config.HostConfig, Mounts } };
}

/** Does nothing once any of a task's containers has run, because an init step may have set a volume's owner. Idempotent. */
export async function completeCopyUps(
  engine: Engine,
  containers: readonly (ContainerInspectInfo | undefined)[],
  signal: AbortSignal,
): Promise<void> {
  const found = containers.filter((it) => it !== undefined);
  const deferred = found.filter(({ Config }) => otherMarkers.deferredCopyUp in Config.Labels);
  if (deferred.length === 0 || found.some(({ State }) => Date.parse(State.StartedAt) > 0)) return;
  for (const info of deferred) await completeCopyUp(engine, info, signal);
}

async function completeCopyUp(
  engine: Engine,
  info: ContainerInspectInfo,
  signal: AbortSignal,
): Promise<void> {
  const { Config, HostConfig } = info;
  const deferred = toStringMap(parseJson(Config.Labels[otherMarkers.deferredCopyUp] ?? "{}"));
  const mounts: MountSettings[] = [];
  for (const mount of HostConfig.Mounts ?? []) {
    if (!(mount.Target in deferred && (await mayBeEmpty(engine, mount, signal)))) continue;
    // The engine fails to archive a path that is a file in the image, as the target of a subpath can be.
    const inspect = (name: string): Promise<boolean> =>
      isBare(engine, name, mount.Target).catch(() => false);
    if ((await isInUse(engine, mount, signal)) && (await withTwin(engine, info, [], inspect)))
      continue;
    mounts.push(withNoCopy(mount, false));
  }
  if (mounts.length > 0) await withTwin(engine, info, mounts, async () => true);
}

/** Creates a temporary container of the same image. No request is canceled, because the engine completes a creation even if the client disconnects. */
async function withTwin(
  engine: Engine,
  { Config, HostConfig, Id, Image }: ContainerInspectInfo,
  Mounts: MountSettings[],
  inspect: (name: string) => Promise<boolean>,
): Promise<boolean> {
  const name = `swarmkit-copy-up-${Id}`;
  // No task has this ID, so the agent removes a container that a crash has left.
  const Labels = {
    [taskLabels.mark]: "",
    [taskLabels.nodeId]: Config.Labels[taskLabels.nodeId] ?? "",
    [taskLabels.taskId]: name,
  };
  await engine.removeContainer(name);
  await engine.createContainer({
    name,
    Image,
    Labels,
    Entrypoint: ["none"],
    HostConfig: { Mounts, NetworkMode: "none", UsernsMode: HostConfig.UsernsMode },
  });
  try {
    return await inspect(name);
  } finally {
    await engine.removeContainer(name);
  }
}

/** Whether the directory is missing, or is empty and writable only by root, so that no container gains from its copy-up. */
async function isBare(engine: Engine, container: string, path: string): Promise<boolean> {
  const archive = await engine.findArchive(container, `${path}/.`);
  if (archive === undefined) return true;
  let tar = "";
  for await (const chunk of archive) {
    tar += chunk.toString("latin1");
    if (tar.length > emptyTarBytes) return false;
  }
  const [mode = 0, uid] = [100, 108].map((at) => Number.parseInt(tar.slice(at, at + 8), 8));
  return uid === 0 && (mode & 0o022) === 0;
}

async function isInUse(
  engine: Engine,
  { Source }: MountSettings,
  signal: AbortSignal,
): Promise<boolean> {
  return !(await engine.listMounting([Source], signal)).every(isKeeper);
}

/** True if the volume exists, unless this process can see files in it. A share could hang, so none is read. */
async function mayBeEmpty(
  engine: Engine,
  { Source, VolumeOptions }: MountSettings,
  signal: AbortSignal,
): Promise<boolean> {
  const volume = await engine.findVolume(Source, signal);
  if (volume === undefined) return false;
  if (VolumeOptions?.Subpath || !isPrivateVolume(volume.Driver, volume.Options ?? {})) return true;
  for await (const _ of await opendir(volume.Mountpoint).catch(() => [])) return false;
  return true;
}

function withNoCopy(mount: MountSettings, NoCopy: boolean): MountSettings {
  return { ...mount, VolumeOptions: { ...mount.VolumeOptions, NoCopy } } as MountSettings;
}
