// Stops a Compose project and starts it again, without Compose or its files. Its containers are kept, because only they
// say which anonymous volume belongs where.
import {
  composeLabels,
  containerName,
  isActive,
  listWrittenData,
  projectOf,
} from "@swarmkit/spec/local-data-operations";
import type {
  ContainerInfo,
  EndpointSettings,
  HostRestartPolicy,
  NetworkInspectInfo,
} from "dockerode";
import type { Engine } from "../engine.ts";

/** What stopping a project changes. */
export interface ProjectState {
  /** In the order of their dependencies. The containers of one stage do not depend on each other. */
  readonly stages: readonly (readonly ContainerState[])[];
  readonly networks: readonly NetworkInspectInfo[];
}

interface ContainerState {
  readonly id: string;
  readonly isRunning: boolean;
  readonly graceSeconds: number;
  readonly restartPolicy: HostRestartPolicy;
  readonly endpoints: Readonly<Record<string, EndpointSettings>>;
}

const noRestart: HostRestartPolicy = { Name: "no" };
const defaultGraceSeconds = 10;
/** The engine accepts any process limit for a stopped container, but at its start the kernel rejects one above 2^22. */
const blockingPids = 1_000_000_000;

export async function listProject(engine: Engine, name: string): Promise<readonly ContainerInfo[]> {
  const labeled = await engine.listContainers([`${composeLabels.project}=${name}`]);
  return labeled.filter((it) => projectOf(it) === name);
}

/** Returns the names under which Compose would create the containers that write data. */
export function listNamesToReserve(
  project: string,
  containers: readonly ContainerInfo[],
): readonly string[] {
  return containers.flatMap((it) => {
    if (listWrittenData(it).size === 0) return [];
    // An interrupted replacement leaves this prefix.
    const name = containerName(it).replace(/^([0-9a-f]{12}_)+/, "");
    // The container may have been renamed, or named by Compose 1.
    return [name, `${project}-${it.Labels[composeLabels.service]}-1`];
  });
}

export async function readProject(engine: Engine, name: string): Promise<ProjectState> {
  const label = `${composeLabels.project}=${name}`;
  const containers = await listProject(engine, name);
  const read = async (listed: ContainerInfo): Promise<ContainerState> => {
    const info = await engine.findContainer(listed.Id);
    return {
      id: listed.Id,
      isRunning: isActive(listed),
      graceSeconds:
        (info?.Config as { StopTimeout?: number } | undefined)?.StopTimeout ?? defaultGraceSeconds,
      restartPolicy: info?.HostConfig.RestartPolicy ?? noRestart,
      endpoints: info?.NetworkSettings.Networks ?? {},
    };
  };
  return {
    stages: await Promise.all(toStages(containers).map((stage) => Promise.all(stage.map(read)))),
    networks: await engine.listNetworksOf(label, "label"),
  };
}

function toStages(containers: readonly ContainerInfo[]): readonly (readonly ContainerInfo[])[] {
  const services = new Set(containers.map(({ Labels }) => Labels[composeLabels.service]));
  const later = containers.filter(({ Labels }) =>
    Labels[composeLabels.dependencies]?.split(",").some((it) => services.has(it.split(":")[0])),
  );
  if (later.length === 0 || later.length === containers.length) return [containers];
  return [containers.filter((it) => !later.includes(it)), ...toStages(later)];
}

/** `stopping` has the containers whose stop has failed. The signal still takes effect, for example when a hung disk recovers. */
export async function stopProject(
  engine: Engine,
  { networks, stages }: ProjectState,
  stopping: Set<string>,
): Promise<void> {
  // After a reboot, the engine starts even a stopped container whose policy is `always`.
  await forAll(stages.flat(), ({ id }) => engine.updateContainer(id, { RestartPolicy: noRestart }));
  for (const stage of stages.toReversed())
    await forAll(stage, (it) => stopContainer(engine, it, stopping));
  // The stack's networks may need their names and subnets. The engine keeps one that another container uses.
  await forAll(networks, ({ Id }) => engine.removeNetwork(Id));
}

async function stopContainer(
  engine: Engine,
  { graceSeconds, id }: ContainerState,
  stopping: Set<string>,
): Promise<void> {
  stopping.add(id);
  await engine.stopContainer(id, graceSeconds * 1000);
  stopping.delete(id);
}

/**
 * Keeps a stopped project from starting, and vacates its names. Compose cannot recreate a container either, because it
 * needs the same temporary name. Both changes contain the original value, so undoing them needs no record.
 */
export async function setBlocked(
  engine: Engine,
  project: string,
  isBlocked: boolean,
): Promise<void> {
  await forAll(await listProject(engine, project), (it) => setOneBlocked(engine, it, isBlocked));
}

/** Blocks the project's stopped containers that have one of the names. */
export async function vacateNames(
  engine: Engine,
  project: string,
  names: readonly string[],
): Promise<void> {
  const containers = await listProject(engine, project);
  const found = containers.filter((it) => !isActive(it) && names.includes(containerName(it)));
  await forAll(found, (it) => setOneBlocked(engine, it, true));
}

async function setOneBlocked(engine: Engine, it: ContainerInfo, isBlocked: boolean): Promise<void> {
  const limit = Math.max((await engine.findContainer(it.Id))?.HostConfig.PidsLimit ?? 0, 0);
  const PidsLimit = (limit % blockingPids) + (isBlocked ? blockingPids : 0);
  if (PidsLimit !== limit) await engine.updateContainer(it.Id, { PidsLimit });
  const prefix = `${it.Id.slice(0, 12)}_`;
  const name = (isBlocked ? prefix : "") + containerName(it).replaceAll(prefix, "");
  if (name === containerName(it)) return;
  await engine.renameContainer(it.Id, name).catch(async (error: unknown) => {
    // A name that is taken must not keep the project down. Compose finds its containers by their labels.
    if ((await engine.findContainer(name)) === undefined) throw error;
  });
}

export async function startProject(
  engine: Engine,
  { networks, stages }: ProjectState,
  stopping: Set<string>,
  signal: AbortSignal,
): Promise<void> {
  const networkIds = new Map<string, string>();
  for (const network of networks)
    networkIds.set(network.Name, await restoreNetwork(engine, network));
  // A container that is stuck must not keep the others down.
  const isStuck = ({ id }: ContainerState): number => Number(stopping.has(id));
  for (const container of stages.flat().sort((left, right) => isStuck(left) - isStuck(right))) {
    const { endpoints, id, isRunning, restartPolicy } = container;
    const current = (await engine.findContainer(id))?.NetworkSettings.Networks;
    if (current === undefined) continue;
    if (stopping.has(id)) await stopContainer(engine, container, stopping);
    for (const [name, { Aliases, DriverOpts, IPAMConfig, Links }] of Object.entries(endpoints)) {
      const NetworkID = networkIds.get(name);
      if (NetworkID === undefined || current[name]?.NetworkID === NetworkID) continue;
      if (name in current) await engine.disconnectNetwork(name, id);
      const EndpointConfig = { Aliases, DriverOpts, IPAMConfig, Links, NetworkID };
      await engine.connectNetwork(name, { Container: id, EndpointConfig });
    }
    await engine.updateContainer(id, { RestartPolicy: restartPolicy });
    if (isRunning) await engine.startContainer(id, signal);
  }
}

async function restoreNetwork(engine: Engine, network: NetworkInspectInfo): Promise<string> {
  const { Attachable, Driver, EnableIPv6, IPAM, Internal, Labels, Name, Options } = network;
  const options = {
    Attachable,
    Driver,
    EnableIPv6,
    Internal,
    Labels,
    Name,
    Options,
    CheckDuplicate: true,
  };
  if ((await engine.listNetworks(Name)).length === 0)
    // The engine may have given the subnet to another network in the meantime.
    await engine.createNetwork({ ...options, IPAM }).catch(() => engine.createNetwork(options));
  const [found] = await engine.listNetworks(Name);
  if (found?.Labels?.[composeLabels.project] === undefined)
    throw new Error(`the stack's network ${Name} has not been removed yet`);
  return found.Id;
}

/** Waits for every request even if one fails, so that none can overtake the request that undoes it. */
async function forAll<T>(
  items: readonly T[],
  request: (item: T) => Promise<unknown>,
): Promise<void> {
  const requests = items.map(request);
  await Promise.allSettled(requests);
  await Promise.all(requests);
}
