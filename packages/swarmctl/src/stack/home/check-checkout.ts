// Says when protected data is not the checkout's own, because a user may expect the files that the project has had so far.

import type { Problems } from "@swarmkit/spec/compose";
import { roleOf } from "@swarmkit/spec/data-model";
import { protectDataRow, readSetting } from "@swarmkit/spec/defaults";
import { findHost, isSameDirectory, type StackHome, toHostName } from "@swarmkit/spec/directories";
import { formatShellLine, nameSome } from "@swarmkit/spec/parse";
import { toStringMap } from "@swarmkit/spec/records";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { inspectPath } from "../../operations/local-data/volume-index.ts";
import type { Message } from "../../view-model/steps.ts";
import type { HomeFacts } from "./choose-home.ts";
import { hasLocalFiles, inspectExcept } from "./home-contents.ts";
import { type Destination, nameMount, type RelativeMount, resolveIn } from "./relative-mounts.ts";

function toLabeled({ owner }: RelativeMount) {
  return { annotations: { labels: toStringMap(owner.spec.annotations?.labels) } };
}

export function isProtected(mount: RelativeMount, { present }: HomeFacts): boolean {
  return readSetting(protectDataRow, toLabeled(mount), present.cluster);
}

export function isProtectedData(mount: RelativeMount, facts: HomeFacts): boolean {
  if (mount.isReadOnly || roleOf(toLabeled(mount), mount) === "scratch") return false;
  return isProtected(mount, facts);
}

/** For a new home that is not the checkout. */
export async function describeEmptyStart(
  context: CommandContext,
  home: StackHome,
  facts: HomeFacts,
): Promise<readonly Message[]> {
  const node = findHost(facts.present.nodes, home);
  if (node === undefined) return [];
  const empty = new Set<string>();
  for (const mount of facts.relative.filter((it) => isProtectedData(it, facts))) {
    const path = resolveIn(home, mount);
    if (home.exempt.includes(mount.owner.name) || facts.data.some(({ name }) => name === path))
      continue;
    const found = await inspectExcept(context, node, path, []);
    if (found?.hasOwnFiles === false) empty.add(mount.written);
  }
  if (empty.size === 0) return [];
  return [
    {
      kind: "note",
      text: `${nameSome([...empty])} ${empty.size === 1 ? "starts" : "start"} empty on ${home.hostname}. If the project has run on a server, use its files with --home NODE:DIRECTORY`,
    },
  ];
}

/** A checkout on a node may be where the project has run before it got its home. */
export async function checkUnseenFiles(
  context: CommandContext,
  { mount, nodes, path }: Destination,
  facts: HomeFacts,
  problems: Problems,
): Promise<void> {
  const { local, self, stack } = facts;
  const [node] = nodes;
  if (!self || !node || nodes.length > 1 || (node === self && path === mount.path)) return;
  if (!isProtectedData(mount, facts) || !(await hasLocalFiles(context, mount.path))) return;
  const [own, used] = await Promise.all([
    inspectPath(context, self, mount.path),
    inspectPath(context, node, path),
  ]);
  // A link or a share can lead to the same files.
  if (node === self && isSameDirectory(own?.identity ?? "", used?.identity ?? "")) return;
  if (path === mount.path && own?.isLocal === false && used?.isLocal === false) return;
  const home = formatShellLine(["--home", `${toHostName(self).hostname}:${local.directory}`]);
  const isEmpty = used?.hasFiles === false;
  const isOneStep = isEmpty && path !== mount.path;
  problems.warn(mount.place, {
    what: `${nameMount(mount)} has files in this checkout that the service does not see`,
    why: `it mounts ${path} on ${nodeName(node)}${isEmpty ? ", which is empty" : ""}`,
    remedy: `to use this checkout's files instead, ${isOneStep ? "" : `run 'swarmctl stack rm ${stack}', which keeps the data, and then `}deploy with ${home}`,
  });
}
