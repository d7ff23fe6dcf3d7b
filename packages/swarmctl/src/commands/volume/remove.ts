import { type AnyCommand, defineCommand } from "../../define-command.ts";
import { findVolume } from "../find-object.ts";
import { removeEach } from "../remove-each.ts";

interface Flags {
  readonly force: boolean;
}

export const volumeRemove: AnyCommand = defineCommand<Flags>({
  summary: "Remove volumes and their data",
  argument: { name: "volume", completes: "volume", isVariadic: true },
  flags: {
    force: {
      kind: "switch",
      short: "f",
      summary:
        "remove the volume from the swarm even if it is in use; the plugin does not delete its data",
    },
  },
  async run(context, { names, flags: { force = false } }) {
    await removeEach(context, names, async (wanted) => {
      const { id: volumeId } = await findVolume(context, wanted);
      await context.client.call("RemoveVolume", { volumeId, force });
    });
  },
});
