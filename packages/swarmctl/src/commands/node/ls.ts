import { filterObjects } from "../../cli/filters/filter-key.ts";
import { narrowNodes, nodeKeys } from "../../cli/filters/keys/node.ts";
import {
  type ListFlags,
  type Listing,
  listFlags,
  type UsageFlags,
  usageFlags,
  writeList,
} from "../../cli/print/output-flags.ts";
import { sortNodes, toNodeTable } from "../../format/node-table.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

export const nodeLs: AnyCommand = defineCommand<ListFlags & UsageFlags>({
  summary: "List nodes",
  examples: [
    ["List all nodes", "swarmctl node ls"],
    ["List the managers", "swarmctl node ls --filter role=manager"],
  ],
  flags: { ...listFlags(nodeKeys), ...usageFlags },
  async run(context, { flags }) {
    const [listed, ownNodeId] = await Promise.all([
      context.client.call("ListNodes", { filters: narrowNodes(flags.filter) }),
      flags.quiet === true ? undefined : context.client.findNodeId(),
    ]);
    const nodes = sortNodes(filterObjects(nodeKeys, flags.filter, listed.nodes));
    let listing: Listing = {
      objects:
        ownNodeId === undefined
          ? nodes
          : nodes.map((node) => ({ ...node, isSelf: node.id === ownNodeId })),
      makeTable: () => toNodeTable(nodes, ownNodeId),
      makeRows: async () =>
        (await import("../../format/rows/node-rows.ts")).toNodeRows(nodes, {
          ownNodeId,
          issuerKey: await loadIssuerKey(context),
        }),
    };
    if (flags.usage === true && flags.quiet !== true) {
      const { withNodeUsage } = await import("../../cli/print/with-usage.ts");
      listing = await withNodeUsage(context, listing, nodes);
    }
    await writeList(context, flags, listing);
  },
});

/** Returns the public key of the signing CA. During a rotation, that is the new root's key. */
async function loadIssuerKey({ client }: CommandContext): Promise<Uint8Array | undefined> {
  const { clusters } = await client.call("ListClusters", {});
  const { caCert = new Uint8Array(), rootRotation } = clusters[0]?.rootCa ?? {};
  const certificate = rootRotation?.caCert ?? caCert;
  if (certificate.length === 0) return undefined;
  const { X509Certificate } = await import("node:crypto");
  return new X509Certificate(certificate).publicKey.export({ type: "spki", format: "der" });
}
