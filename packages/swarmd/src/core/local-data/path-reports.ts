// Stores what a node has found at the host paths that its tasks have mounted.

import type { ReportCopiesRequest, Resource } from "@swarmkit/proto/types";
import { isEqual } from "@swarmkit/spec";
import {
  isLeftOver,
  listDirectories,
  protectsData,
  surveyRecords,
  toPathPrefix,
} from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  isBelowMount,
  isOnShare,
  isOtherDirectory,
  localIdentityPrefix,
  pathsOverlap,
} from "@swarmkit/spec/directories";
import { cacheByIdentity, findResources, keyOf } from "@swarmkit/spec/swarm-state";
import { changeRecord, listRecords } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

export type PathReport = Pick<
  ReportCopiesRequest,
  "directories" | "empty" | "exports" | "files" | "localPaths" | "mountPoints"
>;

const groupByNode = cacheByIdentity((resources: readonly Resource[]) =>
  Map.groupBy(resources, (it) => directoryRecords.read(it).nodeId),
);

/** Stores a node's report, up to `countMax` changes. Returns whether there were any. */
export function recordReportedPaths(
  tx: WriteTransaction,
  nodeId: string,
  report: PathReport,
  countMax: number,
): boolean {
  const { directories, empty, exports, localPaths, mountPoints } = report;
  const emptyPaths = new Set(empty);
  const filledPaths: string[] = [];
  const changes = Object.keys({ ...directories, ...localPaths }).flatMap((path) => {
    const resources = groupByNode(findResources(tx, directoryRecords, toPathPrefix(path))).get(
      nodeId,
    );
    return (resources ?? []).flatMap((resource) => {
      const old = directoryRecords.read(resource);
      // What lies below the mount point is not the slot's directory, even if it has files.
      const isBare = isBelowMount(mountPoints[path], old.emptyMountPoint) && isProtected(tx, old);
      const found = isBare ? "" : (directories[path] ?? identifyFile(tx, old, report));
      const mountPoint = (!isBare && mountPoints[path]) || old.emptyMountPoint || "/";
      const isOther = isOtherDirectory(old, found || old.foundIdentity);
      const identity = isOther ? old.identity : found || old.identity;
      const isLocal = identity.startsWith(localIdentityPrefix);
      const exportPath = (!isLocal && (exports[path] ?? old.exportPath)) || "";
      const formerHostnames = listFormerHosts(
        tx,
        { ...old, identity },
        localPaths[path] && !isBare,
      );
      // A slot that has only just learned of its first files elsewhere may still return to them.
      const mayLeave = formerHostnames.length === 0 || old.isDiverged === true;
      const reported = {
        identity,
        formerHostnames,
        foundIdentity: (isOther && (found || old.foundIdentity)) || "",
        isUnused: emptyPaths.has(path) && identity === "" && mayLeave,
        exportPath: exportPath && isProtected(tx, old) ? exportPath : "",
        emptyMountPoint:
          identity === "" && old.isWritable && mountPoint !== "/" && isProtected(tx, old)
            ? mountPoint
            : "",
        localOn: localPaths[path] ? old.hostname : "",
      };
      if (isEqual({ ...old, ...reported }, old)) return [];
      if (isLocal && old.identity === "") filledPaths.push(path);
      return { key: keyOf(directoryRecords, resource), ...reported };
    });
  });
  const outdated = listOutdatedSurveys(tx, nodeId, filledPaths).slice(0, countMax);
  for (const key of outdated) changeRecord(tx, surveyRecords, key, { isCurrent: false });
  for (const { key, ...reported } of changes.slice(0, countMax - outdated.length))
    changeRecord(tx, directoryRecords, key, reported);
  return changes.length > 0;
}

/** A share that the slot has left is an old copy only while nothing suggests that it is in use, under whichever address. */
function listFormerHosts(
  view: ReadView,
  record: DirectoryRecord,
  isLocal: boolean | undefined,
): readonly string[] {
  const { formerHostnames, hostname, path, shareHostname } = record;
  if (!shareHostname || shareHostname === hostname) return formerHostnames;
  if (isOnShare(record)) return formerHostnames.filter((it) => it !== shareHostname);
  if (!isLocal || formerHostnames.includes(shareHostname) || !isProtected(view, record))
    return formerHostnames;
  const isInUse = listDirectories(view)
    .filter((it) => pathsOverlap(it.path, path))
    .some((it) => isOnShare(it) && !isLeftOver(view, it));
  return isInUse ? formerHostnames : [...formerHostnames, shareHostname];
}

/** The writer of a node's first files may unmount them at once, and a waiting task would then start on the earlier answers. */
function listOutdatedSurveys(
  view: ReadView,
  nodeId: string,
  filledPaths: readonly string[],
): readonly string[] {
  if (filledPaths.length === 0) return [];
  return [...listRecords(view, surveyRecords)]
    .filter(([, it]) => it.isCurrent && it.empty.includes(nodeId))
    .filter(([, { path }]) => filledPaths.some((it) => pathsOverlap(it, path)))
    .map(([key]) => key);
}

/** A local file is configuration, which any checkout may bring, only if it is mounted read-only. */
function identifyFile(
  view: ReadView,
  record: DirectoryRecord,
  { files, localPaths }: PathReport,
): string {
  const { identity, isWritable, path } = record;
  const found = files[path];
  if (found === undefined || !isProtected(view, record)) return "";
  return isWritable || identity !== "" || !localPaths[path] ? found : "";
}

/** A task's last report can follow the removal of its service. */
function isProtected(view: ReadView, { service: name }: DirectoryRecord): boolean {
  const [service] = view.find("service", { by: "name", name });
  return protectsData(view, service?.spec ?? { annotations: { labels: {} } });
}
