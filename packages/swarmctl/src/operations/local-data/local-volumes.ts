import type { Node } from "@swarmkit/proto/types";
import { currentOf, listCopies } from "@swarmkit/spec/data-model";
import { withRivals } from "@swarmkit/spec/local-data";
import type { CopyRecord } from "@swarmkit/spec/records";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import {
  type EngineContainer,
  type EngineVolume,
  type LocalVolume,
  toLocalVolumes,
} from "../../format/local-data/local-volumes.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import { askEngine } from "../ask-engine.ts";
import type { CommandContext } from "../command/context.ts";
import { askDiskUsage, askNodes } from "../node/engine-nodes.ts";
import { loadVolumeIndex } from "./volume-index.ts";

/** Asks one node, or all of them. */
export async function loadLocalVolumes(
  context: CommandContext,
  wanted?: string,
): Promise<readonly LocalVolume[]> {
  const names = wanted === undefined ? [] : [wanted];
  const index = await loadVolumeIndex(context.client);
  const all = (await askNodes(context, names, (node) => readVolumes(context, node, index))).flat();
  if (wanted !== undefined) return all;
  const isListed = ({ name, nodeId }: CopyRecord): boolean =>
    all.some((volume) => volume.name === name && volume.nodeId === nodeId);
  const unlisted = [...new Set(listCopies(index).map(({ name }) => name))]
    // What a move has replaced keeps its marker, whose successor has the original name.
    .filter((name) => !name.includes(".replaced-"))
    .flatMap((name) => currentOf(index, name).flatMap(withRivals))
    .filter(({ record, onNodes }) => record.generation > 0 && !onNodes.some(isListed))
    .filter(({ record }) => record.presence !== "reserved" && record.presence !== "chosen")
    .map(({ record }) => `${record.name} (${record.successor || record.hostname})`);
  if (unlisted.length > 0)
    context.report({
      kind: "note",
      text: `these volumes have current data that is not listed: ${nameSome(unlisted)}`,
    });
  return all;
}

async function readVolumes(
  context: CommandContext,
  node: Node,
  index: SwarmState,
): Promise<readonly LocalVolume[]> {
  const [listed, usage, running] = await Promise.all([
    askEngine(context, { nodeId: node.id, method: "GET", path: "/volumes" }),
    askDiskUsage(context, node.id, "?type=volume"),
    askEngine(context, { nodeId: node.id, method: "GET", path: "/containers/json" }),
  ]);
  // Older engines omit the volumes with driver options from the disk usage.
  const volumes = [listed, usage].flatMap(
    (reply) => (reply as { readonly Volumes?: readonly EngineVolume[] | null }).Volumes ?? [],
  );
  const unique = new Map(volumes.map((volume) => [volume.Name, volume]));
  const place = { nodeId: node.id, node: context.resolvesNames ? nodeName(node) : node.id };
  return toLocalVolumes(place, [...unique.values()], running as readonly EngineContainer[], index);
}
