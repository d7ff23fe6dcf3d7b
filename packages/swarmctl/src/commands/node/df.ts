import type { Node } from "@swarmkit/proto/types";
import type { CommandContext } from "../../context.ts";
import { type AnyCommand, defineCommand } from "../../define-command.ts";
import {
  type DiskUsage,
  type EngineDiskUsage,
  toDiskRows,
  toDiskTable,
  toDiskUsage,
} from "../../format/disk-usage.ts";
import { nodeName } from "../../format/names.ts";
import { sortNodes } from "../../format/node-table.ts";
import { askEngine } from "../ask-engine.ts";
import { askEngines } from "../ask-engines.ts";
import { findNode } from "../find-object.ts";
import { type FormatFlags, formatFlags, writeList } from "../output-flags.ts";

/** The latest API version with this response format. Older engines all use it. */
const versionMax = 51;

export const nodeDf: AnyCommand = defineCommand<FormatFlags>({
  summary: "Show Docker disk usage on nodes (default: all nodes)",
  moreArguments: [{ name: "node", completes: "node", isVariadic: true }],
  flags: formatFlags,
  async run(context, { more: names, flags }) {
    const areNamed = names.length > 0;
    const nodes = areNamed
      ? await Promise.all(names.map((name) => findNode(context, name)))
      : await findNodesWithEngine(context);
    const found = await askEngines(context, { items: nodes, areNamed }, (node) =>
      readDiskUsage(context, node),
    );
    const usages = found.flat();
    await writeList(context, flags, {
      objects: usages,
      makeTable: () => toDiskTable(usages),
      makeRows: async () => toDiskRows(usages),
    });
  },
});

/** Nodes with another executor report its name instead of an engine version. */
async function findNodesWithEngine({ client }: CommandContext): Promise<readonly Node[]> {
  const { nodes } = await client.call("ListNodes", {});
  return sortNodes(
    nodes.filter(
      ({ description, status }) =>
        status.state === "READY" && /^\d/.test(description?.engine?.engineVersion ?? ""),
    ),
  );
}

async function readDiskUsage(context: CommandContext, node: Node): Promise<readonly DiskUsage[]> {
  const ask = (path: string): Promise<unknown> =>
    askEngine(context, { nodeId: node.id, method: "GET", path });
  const { ApiVersion: version } = (await ask("/version")) as { readonly ApiVersion: string };
  const isNewer = Number(version.split(".")[1]) > versionMax;
  const usage = await ask(`${isNewer ? `/v1.${versionMax}` : ""}/system/df`);
  const name = context.resolvesNames ? nodeName(node) : node.id;
  return toDiskUsage({ id: node.id, node: name }, usage as EngineDiskUsage);
}
