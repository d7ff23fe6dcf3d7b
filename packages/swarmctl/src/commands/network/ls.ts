import { filterObjects } from "../../filters/filter-key.ts";
import { networkKeys } from "../../filters/keys/network.ts";
import { narrowLabels } from "../../filters/narrow.ts";
import { toNetworkTable } from "../../format/networks.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { type ListFlags, listFlags, writeList } from "../../output/output-flags.ts";

export const networkLs: AnyCommand = defineCommand<ListFlags>({
  summary: "List networks",
  flags: listFlags(networkKeys),
  async run(context, { flags }) {
    const filters = narrowLabels(flags.filter);
    const listed = (await context.client.call("ListNetworks", { filters })).networks;
    const networks = filterObjects(networkKeys, flags.filter, listed);
    await writeList(context, flags, {
      objects: networks,
      makeTable: () => toNetworkTable(networks),
      makeRows: async () =>
        (await import("../../format/rows/other-rows.ts")).toNetworkRows(networks),
    });
  },
});
