// A source with a template stands for one name on each node. That name is data like any other, unless it contains an ID.

import type { Node } from "@swarmkit/proto/types";
import type { SwarmState } from "../swarm-state.ts";
import { expandTemplate, isTemplate } from "../template/expand-template.ts";
import { type DirectoryRecord, isOnOwnDisk } from "./directories.ts";
import { findDirectory, findNodeOf } from "./directory-locator.ts";
import { listSlotRecords } from "./slot-locator.ts";
import type { VolumeUser } from "./volume-mounts.ts";

/** Returns what gets a new ID, and with it a new source, whenever it is created again. */
export function findIdOwner(source: string): string | undefined {
  const [, owner] =
    /\{\{[^}]*\.(Task(?=\.Name\b)|(?:Task|Service|Node)(?=\.ID\b))/.exec(source) ?? [];
  return owner?.toLowerCase();
}

/** Returns the name that the slot mounts on the node. The fields of a task, or of a missing node, stay templates. */
export function expandSource(source: string, user: VolumeUser, node?: Node): string {
  if (!isTemplate(source)) return source;
  const { labels, name } = user.serviceAnnotations;
  const { hostname = "{{.Node.Hostname}}", platform } = node?.description ?? {};
  const Platform = {
    fields: {
      Architecture: platform?.architecture ?? "{{.Node.Platform.Architecture}}",
      OS: platform?.os ?? "{{.Node.Platform.OS}}",
    },
  };
  const Slot = String(user.slot || (node?.id ?? "{{.Task.Slot}}"));
  const fields = {
    Service: { fields: { ID: user.serviceId, Name: name, Labels: { entries: labels } } },
    Node: { fields: { ID: node?.id ?? "{{.Node.ID}}", Hostname: hostname, Platform } },
    Task: { fields: { ID: "{{.Task.ID}}", Name: "{{.Task.Name}}", Slot } },
  };
  const expanded = expandTemplate(source, { dot: { fields } });
  return expanded.ok ? expanded.value : source;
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
  const last = listSlotRecords(state, all[0]?.service ?? "").find((it) => it.slot === user.slot);
  return all.find((it) => findNodeOf(state, it)?.id === last?.nodeId) ?? all[0];
}
