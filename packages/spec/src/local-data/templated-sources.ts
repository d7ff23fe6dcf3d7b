// A source with a template stands for one name on each node. That name is data like any other, unless it can change while the
// replica stays the same.

import type { Node, ServiceSpec, Task } from "@swarmkit/proto/types";
import type { SwarmState } from "../swarm-state.ts";
import { expandTemplate, isTemplate } from "../template/expand-template.ts";
import { type DirectoryRecord, hostPathOf, isDataPath, isOnOwnDisk } from "./directories.ts";
import { withMounts } from "./kept-mounts.ts";
import { findDirectory, findNodeOf } from "./read-model/directory-locator.ts";
import { findSlotRecord } from "./read-model/slot-locator.ts";
import { runsOnEachNode, slotOfService, type VolumeUser } from "./volume-mounts.ts";

/** What a template can name besides the spec and the slot. */
interface Context {
  readonly task: { readonly ID: string; readonly Name: string };
  readonly serviceId: string;
  readonly nodeId: string | undefined;
  readonly host: { readonly Hostname: string; readonly Architecture: string; readonly OS: string };
}

/** Returns the part of the context whose change gives the same replica another source. A global service's replica is its host. */
export function findChangingPart(source: string, spec: ServiceSpec): keyof Context | undefined {
  if (!isTemplate(source)) return undefined;
  const isPerHost = runsOnEachNode(spec);
  const user = slotOfService({ id: "", spec }, isPerHost ? 0 : 1);
  const [one, other] = [fillContext("a"), fillContext("b")];
  return (["task", "serviceId", "nodeId", "host"] as const)
    .filter((part) => part !== "host" || !isPerHost)
    .find(
      (part) => expand(source, user, one) !== expand(source, user, { ...one, [part]: other[part] }),
    );
}

/** A template may use only a part of an ID, so each value is as long as one. */
function fillContext(letter: string): Context {
  const it = letter.repeat(25);
  const host = { Hostname: it, Architecture: it, OS: it };
  return { task: { ID: it, Name: it }, serviceId: it, nodeId: it, host };
}

/** Returns the name that the slot mounts on the node. The fields of a task, or of a missing node, stay templates. */
export function expandSource(source: string, user: VolumeUser, node?: Node): string {
  if (!isTemplate(source)) return source;
  const { hostname = "{{.Node.Hostname}}", platform } = node?.description ?? {};
  const host = {
    Hostname: hostname,
    Architecture: platform?.architecture ?? "{{.Node.Platform.Architecture}}",
    OS: platform?.os ?? "{{.Node.Platform.OS}}",
  };
  const task = { ID: "{{.Task.ID}}", Name: "{{.Task.Name}}" };
  return expand(source, user, { task, serviceId: user.serviceId, nodeId: node?.id, host });
}

function expand(source: string, user: VolumeUser, context: Context): string {
  const { host, nodeId, serviceId, task } = context;
  const { labels, name } = user.serviceAnnotations;
  const { Hostname, ...platform } = host;
  const fields = {
    Service: { fields: { ID: serviceId, Name: name, Labels: { entries: labels } } },
    Node: { fields: { ID: nodeId ?? "{{.Node.ID}}", Hostname, Platform: { fields: platform } } },
    Task: { fields: { ...task, Slot: String(user.slot || (nodeId ?? "{{.Task.Slot}}")) } },
  };
  const expanded = expandTemplate(source, { dot: { fields } });
  return expanded.ok ? expanded.value : source;
}

/** Returns the task with the host paths that are the same on every node expanded, or the same object. */
export function withSlotPaths(task: Task): Task {
  const mounts = task.spec.container?.mounts ?? [];
  if (!mounts.some((it) => isTemplate(hostPathOf(it)))) return task;
  const expanded = mounts.map((mount) => {
    const path = expandSource(hostPathOf(mount), task);
    if (!isDataPath(path) || path === hostPathOf(mount)) return mount;
    return { ...mount, type: "BIND", source: path, volumeOptions: undefined } as const;
  });
  return { ...task, spec: withMounts(task.spec, expanded) };
}

/** Returns every name that the slot would mount on some node. */
export function listExpansions(
  state: SwarmState,
  source: string,
  user: VolumeUser,
): readonly string[] {
  const common = expandSource(source, user);
  if (!isTemplate(common)) return [common];
  const nodes = state.find("node", { by: "all" });
  return [...new Set(nodes.map((node) => expandSource(source, user, node)))];
}

/** Returns where the slot, or that of a removed service which it continues, has files on a host's own disk. */
export function findExpandedDirectory(
  state: SwarmState,
  source: string,
  user: VolumeUser,
): DirectoryRecord | undefined {
  const all = listExpansions(state, source, user)
    .flatMap((path) => findDirectory(state, user, path) ?? [])
    .filter((it) => it.isWritable && isOnOwnDisk(it));
  const last = findSlotRecord(state, all[0]?.service ?? "", user.slot);
  return all.find((it) => findNodeOf(state, it)?.id === last?.nodeId) ?? all[0];
}
