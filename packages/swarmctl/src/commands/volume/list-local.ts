// `volume ls --local`, which asks each node's engine.
import type { Node } from "@swarmkit/proto/types";
import { usageError } from "../../base/errors.ts";
import { filterObjects } from "../../filters/filter-key.ts";
import { commonKeys } from "../../filters/keys/common.ts";
import {
  type EngineContainer,
  type EngineVolume,
  type LocalVolume,
  toLocalVolumeRows,
  toLocalVolumes,
  toLocalVolumeTable,
} from "../../format/local-volumes.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../framework/context.ts";
import type { FlagValues } from "../../framework/define-command.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import { askDiskUsage, askNodes, findAbsentNodes } from "../../operations/node/engine-nodes.ts";
import { type ListFlags, writeList } from "../../output/output-flags.ts";

export async function listLocalVolumes(
  context: CommandContext,
  flags: FlagValues<ListFlags & { readonly node: string }>,
): Promise<void> {
  const other = [...(flags.filter?.keys() ?? [])].find((key) => !["name", "label"].includes(key));
  if (other !== undefined) {
    throw usageError(
      `cannot filter by ${other}`,
      "local volumes do not have it",
      "filter by name or label",
    );
  }
  const names = flags.node === undefined ? [] : [flags.node];
  const all = (await askNodes(context, names, (node) => readVolumes(context, node))).flat();
  if (flags.node === undefined) {
    const absent = findAbsentNodes((await context.client.call("ListNodes", {})).nodes).map(
      nodeName,
    );
    if (absent.length > 0)
      context.tell(`Note: the list omits ${nameSome(absent)}, which cannot be asked\n`);
  }
  const described = all.map((volume) => ({
    id: volume.name,
    spec: { annotations: volume },
    volume,
  }));
  const volumes = filterObjects(commonKeys, flags.filter, described).map(({ volume }) => volume);
  await writeList(context, flags, {
    objects: volumes,
    makeTable: () => toLocalVolumeTable(volumes),
    makeRows: async () => toLocalVolumeRows(volumes),
  });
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
