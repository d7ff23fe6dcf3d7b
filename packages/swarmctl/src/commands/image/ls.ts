import { type FilterKeys, filterObjects, prefixKey } from "../../filters/filter-key.ts";
import { type ListedImage, toImageTable } from "../../format/images.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { listImages } from "../../images/list-images.ts";
import { type ListFlags, listFlags, writeList } from "../../output/output-flags.ts";

const keys: FilterKeys<ListedImage> = { name: prefixKey(({ name }) => name) };

export const imageLs: AnyCommand = defineCommand<ListFlags>({
  summary: "List the images that have been pushed to the swarm",
  flags: listFlags(keys),
  async run(context, { flags }) {
    const images = filterObjects(keys, flags.filter, await listImages(context));
    await writeList(context, flags, {
      objects: images,
      makeTable: () => toImageTable(images, context.nowMs),
    });
  },
});
