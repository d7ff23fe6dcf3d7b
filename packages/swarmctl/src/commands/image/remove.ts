import { toPushedName } from "@swarmkit/spec/images";
import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { listImages, noteKeptImages } from "../../operations/images/list-images.ts";
import { removeEach } from "../../operations/remove-each.ts";

export const imageRemove: AnyCommand = defineCommand<object>({
  summary: "Remove pushed images, by name or digest",
  argument: { name: "image", isVariadic: true },
  flags: {},
  async run(context, { names }) {
    const images = await listImages(context);
    await removeEach(context, names, async (name) => {
      const hex = /^(?:sha256:)?([0-9a-f]{12,64})$/.exec(name)?.[1];
      const digest = hex && images.find(({ id }) => id.startsWith(`sha256:${hex}`))?.id;
      await context.client.call("RemoveImage", digest ? { digest } : { name });
      const tagged = toPushedName(name);
      await noteKeptImages(
        context,
        images.filter((it) => it.id === digest || it.name === tagged),
      );
    });
  },
});
