// Reads and updates the index of volume copies for standalone containers, which the scheduler and the agent never see.

import { randomUUID } from "node:crypto";
import { posix } from "node:path";
import {
  createRecord,
  findRecord,
  ignoreTaken,
  listRecords,
  updateRecord,
} from "@swarmkit/proto/records";
import type { Node, Resource } from "@swarmkit/proto/types";
import { findCopy, findLoss, listCopies, statusOf } from "@swarmkit/spec/data-model";
import {
  anonymousVolumeName,
  listVolumeMounts,
  planCopyRecord,
  slotOfService,
} from "@swarmkit/spec/local-data";
import { isSwarmData } from "@swarmkit/spec/local-data-operations";
import { hasVolumeIndex } from "@swarmkit/spec/policies";
import {
  type CopyRecord,
  copyKey,
  copyKeyPrefix,
  copyRecords,
  toMarker,
} from "@swarmkit/spec/records";
import { findResource, type SwarmState, toSwarmState } from "@swarmkit/spec/swarm-state";
import { fromTimestamp } from "../../../../core/lib/time.ts";
import { hasEngine, hostOf } from "../../../../core/model/engine-support.ts";
import { RefusalError } from "../../../base/refusal-error.ts";
import { isModifiedCopy } from "../../../manager/local-data/node-volumes.ts";
import { ApiProblem } from "../../http/api-problem.ts";
import type { Engines } from "../engines.ts";

export interface ContainerMounts {
  readonly Name: string;
  readonly Created: string;
  readonly Mounts?: readonly ContainerMount[] | null;
}

interface ContainerMount {
  readonly Name?: string;
  readonly Driver?: string;
  readonly Destination?: string;
  readonly RW?: boolean;
}

/** Loads the records of one volume, or of all. Empty under an older leader, whose records would be outdated. */
export async function loadIndex(engines: Engines, name?: string): Promise<SwarmState> {
  const { swarm } = engines;
  const keyPrefix = name === undefined ? "" : copyKeyPrefix(name);
  const resource = (await listRecords(swarm, copyRecords, { keyPrefix })).map((it) => it.resource);
  if (resource.length === 0 || !hasVolumeIndex(await engines.nodes())) return toSwarmState({});
  return toSwarmState({ resource, service: (await swarm.call("ListServices")).services });
}

/**
 * Returns the copies that may be the only ones with some data of a service, even a removed one. No prune removes them,
 * and `volume rm` needs `--force`. `name` and `node` narrow the search.
 */
export async function findServiceData(
  engines: Engines,
  { name, node }: { readonly name?: string; readonly node: Node | undefined },
): Promise<readonly CopyRecord[]> {
  const index = await loadIndex(engines);
  const copies = listCopies(index, name).filter((it) => it.nodeId === (node?.id ?? it.nodeId));
  if (copies.length === 0) return [];
  // A service that has not written to a volume yet may be waiting to use imported data.
  const mounted = index
    .find("service", { by: "all" })
    .flatMap((service) => listVolumeMounts(slotOfService(service, 1)))
    .map((mount) => mount.name);
  const isNeeded = (copy: CopyRecord): boolean => isSwarmData(copy) || mounted.includes(copy.name);
  const upIds = (await engines.nodes()).filter(hasEngine).map(({ id }) => id);
  const isUp = (nodeId: string): boolean => upIds.includes(nodeId);
  const unique: CopyRecord[] = [];
  for (const copy of copies.filter(isNeeded)) {
    const evidence = { isUp, isModified: await isModified(engines, copy) };
    if (findLoss(index, copy, evidence) !== undefined) unique.push(copy);
  }
  return unique;
}

/** Keeps other operations off the volume while `remove` runs and renews. Without a node, holds all of its copies. */
export async function withRemovalLease<T>(
  engines: Engines,
  name: string,
  node: Node | undefined,
  remove: (renew?: () => Promise<unknown>) => Promise<T>,
): Promise<T> {
  // An anonymous volume exists on one node only, so it needs no record unless a service mounts it by name.
  if (anonymousVolumeName.test(name) && listCopies(await loadIndex(engines, name)).length === 0)
    return await remove();
  const { swarm } = engines;
  const lease = { leaseId: randomUUID(), name, nodeId: node?.id ?? "" };
  try {
    await swarm.call("LeaseCopy", { ...lease, operation: "removal" });
  } catch (error) {
    if (!(error instanceof RefusalError)) throw error;
    if (error.code === "failed-precondition")
      throw new ApiProblem(409, `remove ${name}: volume is in use - ${error.message}`);
    // An older leader has no leases, and the engine has its own answer to an invalid name.
    if (error.code !== "unimplemented" && error.code !== "invalid-argument") throw error;
    return await remove();
  }
  const renew = (): Promise<unknown> =>
    swarm.call("RenewCopyLease", lease).catch(() => {
      throw new ApiProblem(503, `remove ${name}: cannot renew the volume's lease; try again`);
    });
  return await remove(renew).finally(() => swarm.call("ReleaseCopy", lease).catch(() => undefined));
}

/** Nothing is removed from a node that is unavailable, so it need not be asked. */
async function isModified(engines: Engines, copy: CopyRecord): Promise<boolean> {
  const { call, swarm } = engines;
  const node = await engines.findNode(copy.nodeId);
  if (node === undefined || !hasEngine(node)) return false;
  return await isModifiedCopy((...request) => swarm.exchange(...request), node, copy, call.signal);
}

/** Throws if the data of a volume at, above or below the path has left the node since the container was created. */
export async function checkCopies(
  engines: Engines,
  node: Node,
  info: ContainerMounts,
  path = "/",
): Promise<void> {
  const toPrefix = (text: string): string => posix.join("/", text, "/");
  const wanted = toPrefix(path);
  for (const { Name: name = "", Destination = "/" } of listTracked(info)) {
    const target = toPrefix(Destination);
    if (!target.startsWith(wanted) && !wanted.startsWith(target)) continue;
    const index = await loadIndex(engines, name);
    const copy = findCopy(index, name, node.id);
    const status = copy && statusOf(index, copy);
    if (status !== "outdated" && status !== "discarded") continue;
    const changedAt = findResource(index, copyRecords, copyKey({ name, nodeId: node.id }))?.meta
      .updatedAt;
    // A later container is here because of a constraint, and its creation has warned about that.
    if (Date.parse(info.Created) >= (changedAt ? fromTimestamp(changedAt) : 0)) continue;
    const what = `volume ${name} on ${hostOf(node)} is ${status}, and its current copy is elsewhere`;
    throw new ApiProblem(
      409,
      `${what}: remove container ${info.Name.slice(1)} and create it again`,
    );
  }
}

/** Records that the container is about to use its node's copies. Throws as `checkCopies` does. */
export async function recordUse(
  engines: Engines,
  node: Node,
  info: ContainerMounts,
): Promise<void> {
  const mounts = listTracked(info);
  if (mounts.length === 0 || !hasVolumeIndex(await engines.nodes())) return;
  await checkCopies(engines, node, info);
  for (const { Name: name = "", RW: isWritable } of mounts) {
    const place = { name, nodeId: node.id, hostname: hostOf(node) };
    const stored = await findRecord(engines.swarm, copyRecords, copyKey(place));
    const index = await loadIndex(engines, name);
    const old = findCopy(index, name, node.id);
    const status = old && statusOf(index, old);
    const isStale = status === "outdated" || status === "discarded";
    const isCurrent = old?.state === "current" && old.presence !== "missing" && !isStale;
    if (status === "remote" || status === "incoming" || !(isCurrent || isWritable)) continue;
    const record = planCopyRecord(listCopies(index, name), place, "assumed", {
      ...(isCurrent
        ? { ...toMarker(old), generation: old.generation + 1 }
        : { dataId: randomUUID() }),
      usedBy: info.Name.replace(/^\//, ""),
      usedAt: Date.now(),
    });
    await store(engines, record, stored?.resource);
  }
}

function listTracked({ Mounts }: ContainerMounts): readonly ContainerMount[] {
  return (Mounts ?? []).filter(
    ({ Name, Driver }) => Driver === "local" && Name && !anonymousVolumeName.test(Name),
  );
}

/** Called after the volume was removed from these nodes, so that no service waits for it. */
export async function forgetCopies(
  engines: Engines,
  name: string,
  nodeIds: readonly string[],
): Promise<void> {
  for (const nodeId of nodeIds) {
    // The node's own report of the removal can come first, but changes the record only once.
    for (const _ of [1, 2]) {
      const old = await findRecord(engines.swarm, copyRecords, copyKey({ name, nodeId }));
      if (old === undefined) break;
      const removed = { ...old.record, presence: "missing", serviceId: "" } as const;
      if (await store(engines, removed, old.resource)) break;
    }
  }
}

/** Returns false if the record has changed since it was read. */
async function store(
  { swarm }: Engines,
  record: CopyRecord,
  resource: Resource | undefined,
): Promise<boolean> {
  if (resource === undefined) {
    const created = createRecord(swarm, copyRecords, copyKey(record), record);
    return (await created.catch(ignoreTaken)) !== undefined;
  }
  try {
    await updateRecord(swarm, copyRecords, resource, record);
    return true;
  } catch (error) {
    if (error instanceof RefusalError && ["invalid-argument", "not-found"].includes(error.code))
      return false;
    throw error;
  }
}
