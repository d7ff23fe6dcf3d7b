import { filterObjects } from "../../cli/filters/filter-key.ts";
import { volumeKeys } from "../../cli/filters/keys/common.ts";
import { narrowLabels } from "../../cli/filters/narrow.ts";
import { type ListFlags, listFlags, writeList } from "../../cli/print/output-flags.ts";
import { toVolumeTable } from "../../format/volumes.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { nodeFlag } from "./local-volume.ts";

interface Flags extends ListFlags {
  readonly local: boolean;
  readonly old: boolean;
  readonly node: string;
}

export const volumeLs: AnyCommand = defineCommand<Flags>({
  summary: "List volumes",
  flags: {
    ...listFlags(volumeKeys),
    local: { kind: "switch", summary: "list the nodes' local volumes instead of cluster volumes" },
    old: { kind: "switch", summary: "list the old copies, which 'volume revert' puts back" },
    node: nodeFlag("list the local volumes of this node"),
  },
  async run(context, { flags }) {
    if (flags.old === true) return await (await import("./list-old.ts")).listOld(context, flags);
    if (flags.local === true || flags.node !== undefined) {
      const { listLocalVolumes } = await import("./list-local.ts");
      return await listLocalVolumes(context, flags);
    }
    const filters = narrowLabels(flags.filter);
    const listed = (await context.client.call("ListVolumes", { filters })).volumes;
    const volumes = filterObjects(volumeKeys, flags.filter, listed);
    await writeList(context, flags, {
      objects: volumes,
      makeTable: () => toVolumeTable(volumes),
      makeRows: async () => (await import("../../format/rows/other-rows.ts")).toVolumeRows(volumes),
    });
  },
});
