import { json } from "node:stream/consumers";
import { formatRevertCommand } from "@swarmkit/spec/text";
import { nodeName } from "../../format/names.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { withCopyLease } from "../../operations/local-data/requests.ts";
import { inspectCopy } from "../../operations/local-data/volume-index.ts";
import { refuseLentPath } from "../../stack/loans/lent-paths.ts";
import { callVolume, findVolumeNode, nodeFlag, noteOtherCopy } from "./local-volume.ts";

interface Flags {
  readonly node: string;
  readonly replace: boolean;
}

export const volumeImport: AnyCommand = defineCommand<Flags>({
  summary: "Create or fill a local volume from a tar archive (default: standard input)",
  argument: { name: "volume" },
  moreArguments: [{ name: "file" }],
  flags: {
    node: nodeFlag("node for the volume (default: the one with its current data)"),
    replace: {
      kind: "switch",
      summary: "import into a volume that has data, and keep that data in another volume",
    },
  },
  async run(context, { names: [volume], more: [path = "-"], flags }) {
    const node = await findVolumeNode(context, volume, flags.node);
    await noteOtherCopy(context, volume, node);
    await refuseLentPath(context, path);
    const files = await context.openLocalFiles();
    const what = `cannot import volume ${volume}`;
    const lease = { operation: "import", name: volume, nodeId: node.id } as const;
    const { keptAs } = await withCopyLease(context, lease, what, async (cancel) => {
      // The node may not know yet that its copy was given up, and the imported data would share that fate.
      await inspectCopy(context.client, node, volume).catch(() => undefined);
      const upload = await files.readArchive(path);
      const call = { node, volume, operation: "import", replace: flags.replace, upload } as const;
      const result = await json((await callVolume(context, call, cancel)).body);
      // Lets the next command find the volume. The data is in place even if this fails.
      await inspectCopy(context.client, node, volume).catch(() => undefined);
      return result as { readonly keptAs?: string };
    });
    context.write(`${volume}\n`);
    if (keptAs === undefined) return;
    const undo = `to put it back, run '${formatRevertCommand(keptAs, nodeName(node))}'`;
    context.tell(`The previous data is kept in volume ${keptAs} on ${nodeName(node)}; ${undo}\n`);
  },
});
