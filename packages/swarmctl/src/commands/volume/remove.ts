import { CliError } from "../../base/errors.ts";
import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { findVolume } from "../../operations/find-object.ts";
import { removeEach } from "../../operations/remove-each.ts";
import { nodeFlag } from "./local-volume.ts";
import { removeLocalVolume } from "./remove-local.ts";

interface Flags {
  readonly force: boolean;
  readonly node: string;
}

export const volumeRemove: AnyCommand = defineCommand<Flags>({
  summary: "Remove volumes and their data",
  argument: { name: "volume", completes: "volume", isVariadic: true },
  flags: {
    force: {
      kind: "switch",
      short: "f",
      summary:
        "remove a cluster volume that is in use, without deleting its data, or the only copy of a local volume's data",
    },
    node: nodeFlag("remove local volumes from this node instead of cluster volumes"),
  },
  async run(context, { names, flags: { force = false, node } }) {
    await removeEach(context, names, async (wanted) => {
      if (node !== undefined)
        return await removeLocalVolume(context, { volume: wanted, node, force });
      const { id: volumeId } = await findVolume(context, wanted).catch(suggestNode);
      await context.client.call("RemoveVolume", { volumeId, force });
    });
  },
});

function suggestNode(error: unknown): never {
  if (!(error instanceof CliError && error.kind === "not-found")) throw error;
  const remedy = `${error.parts.remedy}; for a local volume, add --node`;
  throw new CliError(error.kind, { ...error.parts, remedy });
}
