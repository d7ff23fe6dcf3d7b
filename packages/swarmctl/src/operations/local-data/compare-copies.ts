// Decides whether a copy that the user has made has everything: nothing writes to the original, and both are the same.
// Whatever a node cannot tell is a doubt.

import type { Node } from "@swarmkit/proto/types";
import { type DirectoryRecord, toRequestName } from "@swarmkit/spec/directories";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import {
  containerName,
  findMountedVolume,
  findRunningWriter,
  type GivenUp,
  listGivenUpByChoice,
  taskIdOfContainer,
} from "@swarmkit/spec/local-data-operations";
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import { listRunningContainers } from "./image-volumes.ts";
import { readLocalData } from "./requests.ts";
import { inspectPath } from "./volume-index.ts";

export interface Copy {
  readonly node: Node;
  /** A volume's name, or a path of the host. */
  readonly name: string;
  /** The paths inside it that are not compared. Each starts with a slash. */
  readonly ignore?: readonly string[];
}

export interface Doubt {
  readonly cause: "unreachable" | "writer" | "difference";
  readonly why: string;
}

/** Returns undefined only if the copy is known to have everything. */
export async function findDoubt(
  context: CommandContext,
  { hostname, isUnused, name, node }: GivenUp,
  copy: Copy,
): Promise<Doubt | undefined> {
  const found = node && (await inspectPath(context, node, name));
  if (node === undefined || found === undefined) {
    const why = `${copy.name} on ${nodeName(copy.node)} cannot be compared with the current one, because ${hostname} cannot be asked for its files`;
    return { cause: "unreachable", why };
  }
  // A writer that stops during the comparison could still save its data, so this comes first.
  const writer = await findWriter(context, name, node);
  if (writer !== undefined)
    return { cause: "writer", why: `${writer} is still writing to ${name} on ${hostname}` };
  if (isUnused && !found.hasFiles) return undefined;
  return await findDifference(context, { node, name }, copy);
}

/**
 * Returns undefined if the node has the data's export, or files of its own. Another export may have another application's
 * files, which a copy would overwrite.
 */
export function adviseOnExport(
  shares: readonly DirectoryRecord[],
  inspection: VolumeInspection | undefined,
): string | undefined {
  const found = inspection?.exportPath;
  const used = shares.find((it) => it.exportPath && it.exportPath !== found)?.exportPath;
  if (!used) return undefined;
  if (!found)
    return inspection?.hasFiles ? undefined : `the data is on ${used}, so mount that on the node`;
  return `the node has ${found} there, whereas the data is on ${used}, so mount that instead`;
}

async function findWriter(
  context: CommandContext,
  name: string,
  node: Node,
): Promise<string | undefined> {
  const task = await readLocalData(context.client, (it) => findRunningWriter(it, name, node));
  if (task !== undefined) return task.serviceAnnotations.name;
  const running = await listRunningContainers(context, node.id).catch(() => undefined);
  if (running === undefined) return "possibly a container";
  const other = running.find(
    (it) => !taskIdOfContainer(it) && findMountedVolume(it, [toRequestName(name)], "write"),
  );
  return other && `container ${containerName(other)}`;
}

/** Reads the contents only if nothing but the mtimes differs, as after `cp -r`. */
export async function findDifference(
  context: CommandContext,
  original: Copy,
  copy: Copy,
): Promise<Doubt | undefined> {
  const [from, to] = [original, copy].map(({ name, node }) => `${name} on ${nodeName(node)}`);
  const doubt = (what: string): Doubt => ({ cause: "difference", why: `${to} ${what}` });
  if (!(await inspectPath(context, copy.node, copy.name))?.hasFiles)
    return doubt(`has no files that the node can show, and those in ${from} are not copied`);
  const { ignore = [] } = copy;
  for (const contents of [false, true]) {
    const [whole, copied] = await Promise.all(
      [original, copy].map(async ({ name, node }) => {
        const found = await inspectPath(context, node, name, { digest: true, contents, ignore });
        return found?.digests;
      }),
    );
    if (whole === undefined || copied === undefined)
      return doubt(
        contents
          ? `has other modification times than ${from}, and the contents cannot be compared in time`
          : `cannot be compared with ${from}, because a node runs an earlier release or cannot list its files`,
      );
    if (whole.layout !== copied.layout) return doubt(`has other files or sizes than ${from}`);
    if (whole.files === copied.files) return undefined;
  }
  return doubt(`has other contents than ${from}`);
}

/** Returns why the choice of a node's volume or directory may take files from its users. */
export async function findDoubtfulChoice(
  context: CommandContext,
  { name, node }: Copy,
): Promise<Doubt | undefined> {
  const givenUp = await readLocalData(context.client, (it) => listGivenUpByChoice(it, name, node));
  for (const it of givenUp) {
    const doubt = await findDoubt(context, it, { name: it.name, node });
    if (doubt !== undefined) return doubt;
  }
  return undefined;
}
