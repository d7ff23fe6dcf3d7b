// Finds the protected data that a choice, or a move without a copy, gives up for whatever another node has.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isNodeLost } from "../fitness/judge-fitness.ts";
import { isWanted, mayBeRunning } from "../liveness.ts";
import { parseJson } from "../records/json-fields.ts";
import { type CopyRecord, isUnusedCopy } from "../records/volume-copies.ts";
import { isGlobal } from "../service-mode.ts";
import { findResources, type SwarmState } from "../swarm-state.ts";
import { compareTaskStates } from "../task-state.ts";
import { type DirectoryRecord, isOnShare, isWithin, toHostName } from "./directories.ts";
import { isTemplated } from "./local-volumes.ts";
import { choosePath, findSpelling, findWaitingOnShare, relocatePath } from "./path-choices.ts";
import { protectsData } from "./protection.ts";
import { type Binding, bindingsOf } from "./read-model/bindings.ts";
import { isOnNode, withRivals } from "./read-model/current-copies.ts";
import { toData } from "./read-model/data.ts";
import { findNodeOf, findStackHome, listDirectories } from "./read-model/directory-locator.ts";
import { describeLeftUser } from "./read-model/path-users.ts";
import { listSeparateWriters } from "./read-model/separate-writers.ts";
import { listSlotRecords, listSlots } from "./read-model/slot-locator.ts";
import { currentOf, divideCopies } from "./read-model/volume-index.ts";
import { type Location, sharersOf } from "./read-model/volume-locator.ts";
import { unmountedKey, unmountedRecords } from "./records.ts";
import { chooseRival } from "./rival-directories.ts";
import { findExpandedDirectory } from "./templated-sources.ts";
import { slotOfService, type VolumeUser } from "./volume-mounts.ts";

export interface GivenUp {
  /** A volume's name, or a path of the host. */
  readonly name: string;
  readonly hostname: string;
  /** Undefined if the host has left the swarm. */
  readonly node: Node | undefined;
  /** Whether it is not known to have had files. Otherwise, an empty one may only lack its disk. */
  readonly isUnused: boolean;
}

/** Returns the data of which the chosen one is meant to be a copy. Rivals are expected to differ, so they have none. */
export function listGivenUpByChoice(
  state: SwarmState,
  name: string,
  node: Node,
): readonly GivenUp[] {
  if (toData(name).kind === "path") return listPaths(state, findSpelling(state, name), node);
  if (!isProtectedVolume(state, name)) return [];
  const { givenUp, kept } = divideCopies(state, name, node.id);
  const diverged = currentOf(state, name)
    .flatMap((it) => (it.rivals.length ? withRivals(it) : []))
    .map(({ record }) => record.dataId);
  const locations = sharersOf(state, name).flatMap((it) => listLocations(state, it.service, name));
  const used = locations
    .filter(({ alternatives, isOwn }) => isOwn || alternatives.length === 0)
    .map(({ current }) => current.record.dataId);
  const isKeptWritten = Boolean(kept?.record.serviceId);
  const isNeeded = ({ dataId, serviceId, usedBy }: CopyRecord): boolean => {
    if (used.includes(dataId)) return true;
    // What tasks have written outranks an import, whichever services mount the volume now.
    if (Boolean(serviceId) !== isKeptWritten) return !isKeptWritten;
    // Replicas that have located the volume either use another copy, or wait for this choice.
    return locations.length === 0 && usedBy !== "";
  };
  return givenUp.flatMap(({ record }) => {
    if (diverged.includes(record.dataId) || record.presence === "missing" || !isNeeded(record))
      return [];
    const source = findNodeOf(state, record);
    if (source?.id === node.id) return [];
    return { name, hostname: record.hostname, node: source, isUnused: isUnusedCopy(record) };
  });
}

/** Returns a service with a task that would stay on another copy, because each node has separate data under the name. */
export function findUnmovedService(
  state: SwarmState,
  name: string,
  node: Node,
): Service | undefined {
  const { givenUp, kept } = divideCopies(state, name, node.id);
  if (kept === undefined || givenUp.length > 0) return undefined;
  const users = sharersOf(state, name).map(({ service }) => ({
    service,
    locations: listSlots(state, service)
      .flatMap((slot) => bindingsOf(state, slotOfService(service, slot)))
      .flatMap((it) => (it.name === name && it.location ? it.location : [])),
  }));
  const others = currentOf(state, name).filter((it) => it.record.dataId !== kept.record.dataId);
  // A replica that waits for a choice gets one.
  if (users.some(({ locations }) => locations.some((it) => it.alternatives.length > 0)))
    return undefined;
  return users.find(({ locations, service }) =>
    isGlobal(service.spec)
      ? others.some(({ record }) => record.serviceId === service.id)
      : locations.some(({ current }) => current.record.dataId !== kept.record.dataId),
  )?.service;
}

/** A service that has been removed, or has lost the mount, can return to its data, so its protection counts too. */
function isProtectedVolume(state: SwarmState, name: string): boolean {
  const unlabeled = { annotations: { labels: {} } };
  const former = findResources(state, unmountedRecords, unmountedKey(name))
    .map(unmountedRecords.read)
    .map(({ removed = "", service }) => {
      const [existing] = state.find("service", { by: "name", name: service });
      return ((parseJson(removed) as Partial<Service> | undefined) ?? existing)?.spec ?? unlabeled;
    });
  const specs = [...sharersOf(state, name).map(({ service }) => service.spec), ...former];
  return (specs.length > 0 ? specs : [unlabeled]).some((it) => protectsData(state, it));
}

/** Returns where the service's replicas have the volume, or would look for it. A global service has no locations. */
function listLocations(state: SwarmState, service: Service, name: string): readonly Location[] {
  const recorded = listSlotRecords(state, service.spec.annotations.name).map(({ slot }) => slot);
  return [...new Set([...listSlots(state, service), ...recorded])]
    .flatMap((slot) => bindingsOf(state, slotOfService(service, slot)))
    .flatMap((it) => (it.name === name && it.location ? it.location : []));
}

/** Returns nothing if the leader will refuse the choice. */
function listPaths(state: SwarmState, path: string, node: Node): readonly GivenUp[] {
  const rival = chooseRival(state, path, node);
  if (rival && "why" in rival) return [];
  if (!rival && findWaitingOnShare(state, path)) return [];
  const left = (rival ?? choosePath(state, path, node)).leftHostnames;
  if ("why" in relocatePath(state, path, left, node)) return [];
  const written = listDirectories(state).filter((it) => it.isWritable && isWithin(it.path, path));
  const parts = written.filter((it) => it.path !== path && it.formerHostnames.length > 0);
  if (rival && parts.length === 0) return [];
  return left.flatMap((hostname) => {
    const own = written.filter((it) => it.hostname === hostname);
    const returning = own.filter((it) => it.formerHostnames.includes(toHostName(node).hostname));
    // A part has been the only files of the directory on its new host.
    const paths = rival && returning.length > 0 ? returning.map((it) => it.path) : [path];
    const source = findNodeOf(state, { hostname, nodeId: "" });
    const isUnused = own.every((it) => it.identity === "");
    return [...new Set(paths)].map((name) => ({ name, hostname, node: source, isUnused }));
  });
}

interface LeftMount extends GivenUp, Pick<Binding, "isFree" | "kind" | "targets"> {
  /** Set for a path on a share, which only the target can tell whether it has too. */
  readonly share: DirectoryRecord | undefined;
}

/** Returns nothing if the leader will refuse the move. A deployment has compared the directories of a stack's home. */
export function listGivenUpByMove(
  state: SwarmState,
  { serviceId, slot }: Task,
  node: Node,
): readonly LeftMount[] {
  const service = state.get("service", serviceId);
  if (!service || !protectsData(state, service.spec)) return [];
  const user = slotOfService(service, slot);
  const home = findStackHome(state, user);
  const isRefused =
    isNodeLost(node) ||
    (home !== undefined && findNodeOf(state, home)?.id !== node.id) ||
    describeLeftUser(state, service, slot, node) !== undefined ||
    listSeparateWriters(state, user).some(
      (it) => it.nodeId === node.id && it.own.role !== "shared",
    );
  if (isRefused) return [];
  return bindingsOf(state, user).flatMap((binding) => {
    const { isFree, isProject, isWritable, kind, location, targets } = binding;
    const { directory, name } = expand(state, user, binding);
    if (!isWritable || binding.role === "scratch" || isProject || kind === "anonymous") return [];
    if (directory?.rivalHostnames?.length) return [];
    if (location && isOnNode(location.current, node.id)) return [];
    const copy = location?.current.record;
    // A node that keeps no markers has only the slot's place.
    const host = directory ?? copy ?? binding.place;
    if (host === undefined || copy?.presence === "missing") return [];
    const source = location?.node ?? findNodeOf(state, host);
    if (source?.id === node.id) return [];
    const isUnused = directory
      ? directory.identity === ""
      : copy !== undefined && isUnusedCopy(copy);
    const share = isOnShare(directory) ? directory : undefined;
    return { name, hostname: host.hostname, node: source, isUnused, isFree, kind, share, targets };
  });
}

/** Returns a task on the node that writes to the data or to a part of it, or is about to. */
export function findRunningWriter(state: SwarmState, name: string, node: Node): Task | undefined {
  const isStarting = (task: Task): boolean =>
    isWanted(task) &&
    compareTaskStates(task.status.state, "ASSIGNED") >= 0 &&
    compareTaskStates(task.status.state, "STARTING") < 0;
  return state
    .find("task", { by: "node", nodeId: node.id })
    .filter((task) => mayBeRunning(task) || isStarting(task))
    .find((task) =>
      bindingsOf(state, task)
        .filter(({ isWritable }) => isWritable)
        .some((it) =>
          it.kind === "path" ? isWithin(expand(state, task, it).name, name) : it.name === name,
        ),
    );
}

/** A path that is named after its node is another one on the target. It keeps its template, so it equals no copy. */
function expand(
  state: SwarmState,
  user: VolumeUser,
  binding: Binding,
): Pick<Binding, "directory" | "name"> {
  const { kind, name } = binding;
  if (kind !== "path" || !isTemplated(name) || name.includes(".Node")) return binding;
  const directory = findExpandedDirectory(state, name, user);
  return directory ? { directory, name: directory.path } : binding;
}
