import type { Node } from "@swarmkit/proto/types";
import {
  type EngineContainer,
  type EngineVolume,
  type LocalVolume,
  toLocalVolumes,
} from "../../format/local-volumes.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../framework/context.ts";
import { askEngine } from "../ask-engine.ts";
import { askDiskUsage, askNodes, findAbsentNodes } from "./engine-nodes.ts";

/** Asks one node, or all of them. */
export async function loadLocalVolumes(
  context: CommandContext,
  wanted?: string,
): Promise<readonly LocalVolume[]> {
  const names = wanted === undefined ? [] : [wanted];
  const all = (await askNodes(context, names, (node) => readVolumes(context, node))).flat();
  if (wanted === undefined) {
    const absent = findAbsentNodes((await context.client.call("ListNodes", {})).nodes).map(
      nodeName,
    );
    if (absent.length > 0)
      context.tell(`Note: the list omits ${nameSome(absent)}, which cannot be asked\n`);
  }
  return all;
}

async function readVolumes(context: CommandContext, node: Node): Promise<readonly LocalVolume[]> {
  const [usage, running] = await Promise.all([
    askDiskUsage(context, node.id, "?type=volume"),
    askEngine(context, { nodeId: node.id, method: "GET", path: "/containers/json" }),
  ]);
  const { Volumes } = usage as { readonly Volumes?: readonly EngineVolume[] | null };
  const place = { nodeId: node.id, node: context.resolvesNames ? nodeName(node) : node.id };
  return toLocalVolumes(place, Volumes ?? [], running as readonly EngineContainer[]);
}
