// Selects the nodes whose Docker Engines a command asks, and reads their disk usage.
import type { Node } from "@swarmkit/proto/types";
import { nameSome } from "@swarmkit/spec/parse";
import { wireTexts } from "@swarmkit/spec/text";
import { RpcError } from "../../client/rpc-error.ts";
import { nodeName } from "../../format/names.ts";
import { sortNodes } from "../../format/node-table.ts";
import { askEngine } from "../ask-engine.ts";
import { askEngines } from "../ask-engines.ts";
import type { CommandContext } from "../command/context.ts";
import { findNode } from "../find-object.ts";

/** The latest API version with this format of disk usage. Older engines all use it. */
const versionMax = 51;

/** Asks the named nodes, or all nodes with an engine if there are no names. See `askEngines` for failures. */
export async function askNodes<Answer>(
  context: CommandContext,
  names: readonly string[],
  ask: (node: Node) => Promise<Answer>,
): Promise<readonly Answer[]> {
  const areNamed = names.length > 0;
  const items = areNamed
    ? await Promise.all(names.map((name) => findNode(context, name)))
    : await findNodesWithEngine(context);
  return await askEngines(context, { items, areNamed }, (node) =>
    ask(node).catch((error: unknown) => {
      if (!(error instanceof RpcError)) throw error;
      // A node does not name itself in its errors.
      const [, cause] = wireTexts.engineSilent.parse(error.message) ?? [];
      if (cause) error.message = wireTexts.engineSilent.format(`node ${nodeName(node)}`, cause);
      throw error;
    }),
  );
}

/** Engines before API 1.42 ignore `query` and measure everything. */
export async function askDiskUsage(
  context: CommandContext,
  nodeId: string,
  query = "",
): Promise<unknown> {
  const ask = (path: string): Promise<unknown> =>
    askEngine(context, { nodeId, method: "GET", path });
  const { ApiVersion: version } = (await ask("/version")) as { readonly ApiVersion: string };
  const isNewer = Number(version.split(".")[1]) > versionMax;
  return await ask(`${isNewer ? `/v1.${versionMax}` : ""}/system/df${query}`);
}

/** Returns the nodes with an engine that `askNodes` omits. */
export function findAbsentNodes(nodes: readonly Node[]): readonly Node[] {
  return sortNodes(nodes.filter((node) => hasEngine(node) && node.status.state !== "READY"));
}

async function findNodesWithEngine({ client, report }: CommandContext): Promise<readonly Node[]> {
  const { nodes } = await client.call("ListNodes", {});
  const absent = findAbsentNodes(nodes).map(nodeName);
  if (absent.length > 0)
    report({ kind: "note", text: `the list omits ${nameSome(absent)}, which cannot be asked` });
  return sortNodes(nodes.filter((node) => hasEngine(node) && node.status.state === "READY"));
}

/** Nodes with another executor report its name instead of an engine version. */
export function hasEngine({ description }: Node): boolean {
  return /^\d/.test(description?.engine?.engineVersion ?? "");
}
