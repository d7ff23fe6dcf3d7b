// A slot leaves a directory that has never had files, but its task may have written the first one too late for a report.
// The host that it has left therefore looks again, until none of its tasks can write there any more.

import type { Node, Resource } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import {
  findDirectory,
  findLabels,
  listDirectories,
  listDirectoryMounts,
  protectsData,
} from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  fitsOnOneNode,
  hostPathOf,
  toHostName,
} from "@swarmkit/spec/directories";
import { cacheByIdentity, findResources, groupByEach, keyOf } from "@swarmkit/spec/swarm-state";
import { wireTexts } from "@swarmkit/spec/text";
import { changeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { recordDirectories } from "./directories.ts";
import type { PathReport } from "./path-reports.ts";

const groupByLeftHost = cacheByIdentity((resources: readonly Resource[]) =>
  groupByEach(resources, (it) => directoryRecords.read(it).unusedOn ?? []),
);

/** Returns the paths that the node must report although none of its tasks may mount them. */
export function listLeftPaths(view: ReadView, node: Node): readonly string[] {
  return [...new Set(listUnsettled(view, node).map((it) => directoryRecords.read(it).path))];
}

/** Stores what the node has found at those paths, up to `countMax` changes. Returns whether there were any. */
export function recordLeftPaths(
  tx: WriteTransaction,
  node: Node,
  report: PathReport,
  countMax: number,
): boolean {
  const changes = listUnsettled(tx, node).flatMap((resource) => {
    const change = judge(tx, node, directoryRecords.read(resource), report);
    return change ? { key: keyOf(directoryRecords, resource), change } : [];
  });
  for (const { change, key } of changes.slice(0, countMax))
    changeRecord(tx, directoryRecords, key, change);
  return changes.length > 0;
}

/** A task can stop before its start has been reported. Records the directories with files that only such a task has had. */
export function recordBriefWriters(
  tx: WriteTransaction,
  nodeId: string,
  { directories, files }: PathReport,
): boolean {
  for (const task of tx.find("task", { by: "node", nodeId })) {
    const { container, message, state } = task.status;
    const hasStopped = state === "SHUTDOWN" && container?.containerId;
    if (!hasStopped && !wireTexts.onOtherCopy.parse(message)) continue;
    // Tasks that cannot share a node each have their own directory.
    const spec = tx.get("service", task.serviceId)?.spec;
    const isApart = spec ? !fitsOnOneNode(spec) : task.slot === 0 && !task.jobIteration;
    const isRecorded = (path: string): boolean =>
      findDirectory(tx, task, path)?.isWritable ||
      listDirectories(tx, path).some((it) => it.isWritable && (!isApart || it.nodeId === nodeId));
    const paths = listDirectoryMounts(tx, task)
      .flatMap((mount) => (mount.readonly ? [] : hostPathOf(mount)))
      .filter((path) => (path in directories || path in files) && !isRecorded(path));
    if (paths.length === 0 || !protectsData(tx, findLabels(tx, task))) continue;
    recordDirectories(tx, task, nodeId, (path) => paths.includes(path));
    if (paths.every(isRecorded)) return true;
  }
  return false;
}

function listUnsettled(view: ReadView, node: Node): readonly Resource[] {
  const { hostname } = toHostName(node);
  const left = groupByLeftHost(findResources(view, directoryRecords, "")).get(hostname) ?? [];
  return left.filter((it) => !directoryRecords.read(it).formerHostnames.includes(hostname));
}

/** Returns undefined while the node cannot tell. */
function judge(
  view: ReadView,
  node: Node,
  { formerHostnames, path, unusedOn = [] }: DirectoryRecord,
  { directories, localPaths }: PathReport,
): Partial<DirectoryRecord> | undefined {
  const { hostname } = toHostName(node);
  if (!(path in localPaths)) return undefined;
  const isTaken = listDirectories(view, path).some((it) => it.isWritable && it.nodeId === node.id);
  if (path in directories && localPaths[path] && !isTaken)
    return { formerHostnames: [...formerHostnames, hostname], isDiverged: true };
  const mayBeWritten = view
    .find("task", { by: "node", nodeId: node.id })
    .filter(({ status }) => !isTerminal(status.state))
    .some(({ spec }) => spec.container?.mounts.some((it) => hostPathOf(it) === path));
  return mayBeWritten ? undefined : { unusedOn: unusedOn.filter((it) => it !== hostname) };
}
