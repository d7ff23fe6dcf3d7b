// Decides when a manager saves a volume as a tree of files instead of an archive, and which managers can read a tree.

import type { Node } from "@swarmkit/proto/types";
import { formatShellLine } from "@swarmkit/spec/parse";
import { hasFeature, listFeatures } from "@swarmkit/spec/policies";
import { backupTreesFeature, type TreeOrder } from "../model/backup-trees.ts";
import type { ReadView } from "../store/types.ts";
import { type Catalog, type FileHead, toTreeTags } from "./catalog.ts";
import { findCheck } from "./check-job.ts";
import { shrinkFactorMax } from "./data-checks.ts";
import { listHistory } from "./lineage.ts";
import type { SaveJob } from "./save-job.ts";

/** A smaller volume is sent in less time than a tree's additional restic commands take. */
const treeBytesMin = 64 * 2 ** 20;

/** Returns undefined if the file must be an archive. */
export function orderTree(
  view: ReadView,
  { head, repositoryId, sizes }: SaveJob,
  catalog: Catalog,
  file: FileHead & { readonly nodeId: string },
): TreeOrder | undefined {
  const managers = listManagers(view);
  // Any manager may be the leader at the time of a restore.
  if (head.method !== "live" || !managers.every(supportsTrees)) return undefined;
  if (!managers.some(({ id }) => id === file.nodeId)) return undefined;
  const previous = listHistory(view, catalog)
    .flatMap(({ files }) => files)
    .findLast(({ path }) => path === file.path);
  // restic compares inodes and change times, which mean nothing on another host.
  const isParent =
    previous?.hostname === file.hostname && findCheck(view, repositoryId).damage === "";
  return {
    timeMs: head.timeMs,
    lineage: head.lineage,
    tags: toTreeTags(head, file),
    parentId: isParent ? previous.tree?.snapshotId : undefined,
    bytesMin: Math.max(treeBytesMin, (sizes[file.path] ?? 0) / shrinkFactorMax),
  };
}

/** Returns the managers that can unpack a tree for a node, beginning with that node itself. */
export function listTreeReaders(view: ReadView, nodeId: string): readonly Node[] {
  return listManagers(view)
    .filter((it) => it.status.state === "READY" && supportsTrees(it))
    .filter((it) => it.id === nodeId || hasFeature(it, "volume-markers"))
    .sort((left, right) => Number(right.id === nodeId) - Number(left.id === nodeId));
}

/** The text that takes the archive's place. Whoever expects the archive gets an error from tar, instead of an older backup. */
export function formatReceipt({ tags }: TreeOrder): string {
  // Unlike the snapshot's ID, its tags survive `restic copy`.
  const filter = tags.filter((tag) => /^(backup|file|format)=/.test(tag)).join();
  const command = `restic restore latest ${formatShellLine(["--tag", filter])} --target DIRECTORY`;
  // tar reports an invalid header only if it has read a whole block.
  return `This volume was saved as files, not as an archive. Run: ${command.padEnd(1024)}\n`;
}

function listManagers(view: ReadView): readonly Node[] {
  return view.find("node", { by: "all" }).filter(({ role }) => role === "MANAGER");
}

function supportsTrees(node: Node): boolean {
  return listFeatures(node).includes(backupTreesFeature);
}
