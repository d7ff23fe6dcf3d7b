import type { Node } from "@swarmkit/proto/types";
import { listImageNames, matchNeededImages } from "@swarmkit/spec/images";
import { CliError } from "../../base/errors.ts";
import { confirmRemoval, type YesFlag, yesFlag } from "../../cli/flags/yes-flag.ts";
import { nodeName } from "../../format/names.ts";
import { formatBytes } from "../../format/quantity.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { loadStackRecords } from "../../operations/images/list-images.ts";
import { askDiskUsage, askNodes } from "../../operations/node/engine-nodes.ts";

interface Flags extends YesFlag {
  readonly dryRun: boolean;
}

interface Image {
  readonly Id: string;
  readonly RepoTags: readonly string[] | null;
  readonly RepoDigests: readonly string[] | null;
  readonly Containers: number;
}

interface ImageUsage {
  readonly LayersSize?: number;
  readonly Images?: readonly Image[] | null;
}

export const nodePrune: AnyCommand = defineCommand<Flags>({
  summary: "Remove images that no container or service uses (default: on all nodes)",
  moreArguments: [{ name: "node", completes: "node", isVariadic: true }],
  flags: {
    dryRun: { kind: "switch", summary: "list the images without removing them" },
    ...yesFlag,
  },
  async run(context, { more: names, flags }) {
    const { services } = await context.client.call("ListServices", {});
    // An image that no registry has could not be pulled again for a restart or a rollback.
    const isUsed = matchNeededImages(services, await loadStackRecords(context.client));
    const found = await askNodes(context, names, async (node) => {
      const { Images, LayersSize = 0 } = await readImages(context, node);
      const isNeeded = (image: Image): boolean =>
        image.Containers !== 0 || isUsed([image.Id, ...listImageNames(image)]);
      return {
        node,
        bytes: LayersSize,
        unused: (Images ?? []).filter((image) => !isNeeded(image)),
      };
    });
    for (const { node, unused } of found) {
      for (const name of unused.map((image) => listImageNames(image)[0] ?? image.Id))
        context.report(
          { kind: "change", effect: "remove", type: "image", name },
          { write: `${nodeName(node)}  ${name}\n` },
        );
    }
    const count = found.flatMap(({ unused }) => unused).length;
    if (count === 0) context.report({ kind: "info", text: "There are no unused images" });
    if (count === 0 || flags.dryRun === true) return;
    if (flags.yes !== true) await confirmRemoval(context, ["these images"]);
    for (const { node, bytes, unused } of found.filter(({ unused }) => unused.length > 0)) {
      for (const image of unused) await removeImage(context, node, image);
      const { LayersSize = 0 } = await readImages(context, node);
      const freed = formatBytes(Math.max(0, bytes - LayersSize));
      context.report({ kind: "info", text: `Freed ${freed} on ${nodeName(node)}` });
    }
  },
});

async function readImages(context: CommandContext, { id }: Node): Promise<ImageUsage> {
  return (await askDiskUsage(context, id, "?type=image")) as ImageUsage;
}

/** Never forces the removal, so that the engine keeps an image that a container has started to use since. */
async function removeImage(context: CommandContext, node: Node, image: Image): Promise<void> {
  const tags = listImageNames({ ...image, RepoDigests: [] });
  for (const name of [...tags.slice(1), image.Id]) {
    try {
      await askEngine(context, { nodeId: node.id, method: "DELETE", path: `/images/${name}` });
    } catch (error) {
      if (!(error instanceof CliError && ["conflict", "not-found"].includes(error.kind)))
        throw error;
      if (error.kind === "conflict")
        context.report({ kind: "note", text: `kept on ${nodeName(node)}: ${error.parts.why}` });
      return;
    }
  }
}
