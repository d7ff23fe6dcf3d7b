// Creates a task's container from its spec: pulls the image, and adds the host access, hosts file and networks.

import { mkdir } from "node:fs/promises";
import type { Mount, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import type { MemberRole } from "@swarmkit/spec/pods";
import { type Permission, pullPolicy, readTaskPolicy } from "@swarmkit/spec/policies";
import type { ContainerCreateOptions, MountSettings } from "dockerode";
import { withStartPeriod } from "../../../core/container/health-monitor.ts";
import { readKeepLabel } from "../../../core/container/keep-volumes.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { memoryDirectory } from "../executor/memory-files.ts";
import { ExecutorError, type TaskFile } from "../executor/port.ts";
import { toContainerConfig } from "./container-config.ts";
import { joinDebugTarget } from "./debug-target.ts";
import type { Engine } from "./engine.ts";
import { reasonOf } from "./engine-error.ts";
import { type FileRules, readFileRules } from "./file-rules.ts";
import { toHostAccess } from "./host-access.ts";
import type { ImagePuller } from "./images/image-puller.ts";
import { deferCopyUp } from "./local-data/deferred-copy-up.ts";
import { leaveMovedVolumesEmpty, nameVolumes } from "./local-data/task-volumes.ts";
import type { LogRetention } from "./logs/log-retention.ts";
import {
  findPeerAddresses,
  withHostsFile,
  withOwnExtraHosts,
  writeHostsFile,
} from "./networks/hosts-file.ts";
import type { LocalNetworks } from "./networks/local-networks.ts";
import { keepTmpfsPrivate, type PodLinks } from "./pods/pod-links.ts";
import type { TaskContainer } from "./task-container.ts";

/** Engines with an older API accept only one network when creating a container. */
const manyNetworksApi = "1.44";
/** Engines with an older API ignore `CreateMountpoint`. */
const mountpointApi = "1.42";

export interface CreationOptions {
  readonly engine: Engine;
  readonly images: ImagePuller;
  readonly logs: LogRetention;
  readonly networks: LocalNetworks;
  readonly allowed: readonly Permission[];
}

interface Creation extends CreationOptions {
  /** Describes only this member of `wholeTask`. */
  readonly task: Task;
  readonly wholeTask: Task;
  readonly member: MemberRole;
  readonly container: TaskContainer;
  /** The files to mount, which have already been written. */
  readonly files: readonly TaskFile[];
  readonly rules: FileRules | undefined;
  readonly links: PodLinks;
  readonly isInPod: boolean;
  /** Set for a fenced task. */
  readonly permit: MountSettings | undefined;
}

export async function createContainer(creation: Creation, signal: AbortSignal): Promise<void> {
  const { allowed, engine, files, images, links, rules, task } = creation;
  const spec = task.spec.container;
  if (spec === undefined) throw new Error(`task ${task.id} has no container spec`);
  const policy = readTaskPolicy(pullPolicy, spec);
  const ensuring = images.ensure(spec.image, spec.pullOptions?.registryAuth ?? "", policy, signal);
  const name = taskName(creation.wholeTask);
  const image = await images.follow(name, spec.image, ensuring);
  const named = nameVolumes(
    leaveMovedVolumesEmpty(creation.wholeTask),
    creation.member,
    image.volumes,
    links.paths,
  );
  await createMountpoints(engine, spec.mounts);
  const config = toContainerConfig(withStartPeriod(named, image.healthCheck), files, rules);
  const joined = await joinDebugTarget(task, engine, allowed, signal);
  const rotation = await orAborted(creation.logs.rotation(task, config), signal);
  const own = config.HostConfig ?? {};
  const HostConfig = {
    ...(creation.isInPod ? keepTmpfsPrivate(own, spec.mounts) : own),
    ...rotation,
    ...toHostAccess(named, allowed),
    ...joined,
    ...links.config,
  };
  if (creation.permit) HostConfig.Mounts = [...(HostConfig.Mounts ?? []), creation.permit];
  const complete = await deferCopyUp(engine, { ...config, HostConfig }, signal);
  try {
    await createWithHostsFile(creation, complete, signal);
  } catch (error) {
    throw hidesFiles(error) ? new ExecutorError("rejected", hiddenFiles) : error;
  }
  await completeMountpoints(creation, signal);
}

/**
 * The engine creates missing directories only when it mounts them. The node can still refuse to start a protected task,
 * whose slot by then counts as having had them, so that no later task may create them. A look at the container's files
 * has the engine mount them now, which also gives them the right owner in a user namespace.
 */
async function completeMountpoints(creation: Creation, signal: AbortSignal): Promise<void> {
  const { container, engine, task, wholeTask } = creation;
  const mayCreate = task.spec.container?.mounts.some((it) => it.bindOptions?.createmountpoint);
  if (!mayCreate || readKeepLabel(wholeTask) === undefined) return;
  const { Id } = await container.inspector.inspect(signal);
  // The start reports a mount that fails.
  await orAborted(Promise.allSettled([engine.measureFile(Id, "/")]), signal);
}

/** If this fails, the engine reports the missing path. */
async function createMountpoints(engine: Engine, mounts: readonly Mount[]): Promise<void> {
  const wanted = mounts.filter(({ bindOptions }) => bindOptions?.createmountpoint);
  if (wanted.length === 0 || (await engine.hasApi(mountpointApi))) return;
  await Promise.allSettled(
    wanted.map(({ source }) => mkdir(source, { recursive: true, mode: 0o755 })),
  );
}

async function createWithHostsFile(
  creation: Creation,
  config: ContainerCreateOptions,
  signal: AbortSignal,
): Promise<void> {
  const { engine, task } = creation;
  if (findPeerAddresses(task).length === 0)
    return await createWithNetworks(creation, config, signal);
  const rules = readFileRules(await engine.setup());
  const mounted = withHostsFile(task, config, rules);
  if (mounted !== undefined) {
    writeHostsFile(task, rules);
    try {
      return await createWithNetworks(creation, mounted, signal);
    } catch (error) {
      // Only secrets and configs require that swarmd shares /dev/shm with the engine.
      if (!hidesFiles(error)) throw error;
    }
  }
  await createWithNetworks(creation, withOwnExtraHosts(task, config), signal);
}

async function createWithNetworks(
  { container, engine, networks, task }: Creation,
  config: ContainerCreateOptions,
  signal: AbortSignal,
): Promise<void> {
  // The engine creates the container while swarmd configures the kernel.
  const endpoints = await networks.endpoints(task, signal, "planned");
  const hasAllNetworks = endpoints.length < 2 || (await engine.hasApi(manyNetworksApi));
  const initial = hasAllNetworks ? endpoints : endpoints.slice(0, 1);
  const EndpointsConfig = Object.fromEntries(initial.map(({ name, settings }) => [name, settings]));
  const Dns = [...networks.nameServersOf(task), ...(config.HostConfig?.Dns ?? [])];
  const HostConfig = { ...config.HostConfig, ...(Dns.length > 0 && { Dns }) };
  const connected = { ...config, HostConfig, NetworkingConfig: { EndpointsConfig } };
  await container.create(connected, { hasAllNetworks }, signal);
  await networks.awaitOverlays(task, "applied", signal);
}

const hiddenFiles =
  `the Docker Engine cannot access this node's ${memoryDirectory}, which holds secrets and configs: ` +
  `run swarmd on the engine's host, or in a container with --volume ${memoryDirectory}:${memoryDirectory}`;

/** Whether the engine failed to find a task's files, which means that it does not share swarmd's /dev/shm. */
function hidesFiles(error: unknown): boolean {
  return reasonOf(error).includes(`bind source path does not exist: ${memoryDirectory}/swarmkit-`);
}
