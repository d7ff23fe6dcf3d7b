import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { openLocalImage, pushImage } from "../../images/push-image.ts";

export const imagePush: AnyCommand = defineCommand<{ readonly quiet: boolean }>({
  summary: "Send images from the Docker Engine on this machine to the swarm",
  argument: { name: "image", isVariadic: true },
  flags: { quiet: { kind: "switch", short: "q", summary: "suppress progress output" } },
  async run(context, { names, flags }) {
    const { nodes } = await context.client.call("ListNodes", {});
    for (const name of names) {
      const image = await openLocalImage(context, name, nodes);
      try {
        await pushImage(context, image, flags.quiet === true);
      } finally {
        await image.saved.discard();
      }
      context.write(`${image.reference}\n`);
    }
  },
});
