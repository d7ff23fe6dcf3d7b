// Notices, before any task is stopped, that a project's directory has been renamed or replaced on its node.

import type { Node } from "@swarmkit/proto/types";
import type { Problems } from "@swarmkit/spec/compose";
import { findNodeOf, listDirectories, roleOf } from "@swarmkit/spec/data-model";
import { protectDataRow, readSetting } from "@swarmkit/spec/defaults";
import {
  type DirectoryRecord,
  explainOtherDirectory,
  isOnOwnDisk,
  isOtherDirectory,
  isSameDirectory,
} from "@swarmkit/spec/directories";
import { formatShellLine } from "@swarmkit/spec/parse";
import { toStringMap } from "@swarmkit/spec/records";
import type { CommandContext } from "../../operations/command/context.ts";
import { inspectPath } from "../../operations/local-data/volume-index.ts";
import type { HomeFacts } from "./choose-home.ts";
import type { Destination } from "./relative-mounts.ts";

export async function checkIdentity(
  context: CommandContext,
  { mount, nodes, path }: Destination,
  facts: HomeFacts,
  problems: Problems,
): Promise<void> {
  const labeled = { annotations: { labels: toStringMap(mount.owner.spec.annotations?.labels) } };
  if (mount.isReadOnly || roleOf(labeled, mount) === "scratch") return;
  for (const node of nodes) {
    const record = findWritten(facts, node, path);
    const found = record && (await inspectPath(context, node, path));
    if (record === undefined || found === undefined) continue;
    const what = `services.${mount.part.key}.volumes: ${mount.written} does not have the service's files`;
    if (path !== mount.path && (await isRenamed(context, facts, node, path, mount.path))) {
      const home = formatShellLine([`${record.hostname}:${facts.local.directory}`]);
      problems.refuse(mount.place, {
        what,
        why: `${path} on ${record.hostname} has been renamed to ${mount.path}`,
        remedy: `add --home ${home}, or rename it back`,
      });
    } else if (found.hasFiles && isOtherDirectory(record, found.identity)) {
      const isProtected = readSetting(protectDataRow, labeled, facts.present.cluster);
      problems[isProtected ? "refuse" : "warn"](mount.place, {
        what,
        ...explainOtherDirectory(record),
      });
    }
  }
}

/** Whether `to` is the very directory that has had the files as `from`, so that nothing needs to be copied. */
export async function isRenamed(
  context: CommandContext,
  facts: HomeFacts,
  node: Node,
  from: string,
  to: string,
): Promise<boolean> {
  const record = findWritten(facts, node, from);
  if (record === undefined || /:type:\d+$/.test(record.identity)) return false;
  const isAt = async (path: string): Promise<boolean> =>
    isSameDirectory(record.identity, (await inspectPath(context, node, path))?.identity ?? "");
  return (await isAt(to)) && !(await isAt(from));
}

export function findWritten(
  { state }: HomeFacts,
  node: Node,
  path: string,
): DirectoryRecord | undefined {
  return listDirectories(state, path).find(
    (it) => it.isWritable && isOnOwnDisk(it) && findNodeOf(state, it)?.id === node.id,
  );
}
