import { usageError } from "../../base/errors.ts";
import { textFlag } from "../../cli/flags/flag-records.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { checkExport } from "../../operations/local-data/check-image-volumes.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { refuseLentPath } from "../../stack/loans/lent-paths.ts";
import { callVolume, findVolumeNode, nodeFlag, noteOtherCopy } from "./local-volume.ts";

interface Flags {
  readonly node: string;
  readonly output: string;
  readonly force: boolean;
}

export const volumeExport: AnyCommand = defineCommand<Flags>({
  summary: "Write the contents of a local volume as a tar archive",
  argument: { name: "volume" },
  flags: {
    node: nodeFlag("node that has the volume (default: the one with its current data)"),
    output: { ...textFlag("file", "write to a file instead of standard output"), short: "o" },
    force: { kind: "switch", short: "f", summary: "overwrite the file if it exists" },
  },
  async run(context, { names: [volume], flags }) {
    const { stdout } = context.outputs;
    const path = flags.output === "-" ? undefined : flags.output;
    if (path === undefined && stdout.isTerminal) {
      const remedy = "use --output, or redirect the output";
      throw usageError("cannot write the archive", "standard output is a terminal", remedy);
    }
    const node = await findVolumeNode(context, volume, flags.node, { needsData: true });
    await noteOtherCopy(context, volume, node);
    printFindings(context, await checkExport(context, volume, node));
    await refuseLentPath(context, path);
    const file = path && (await context.createFile(path, { replaces: flags.force === true }));
    try {
      const { body } = await callVolume(context, { node, volume, operation: "export" });
      for await (const chunk of body) await (file || stdout).write(chunk);
      if (file) await file.commit();
    } finally {
      if (file) await file.discard();
    }
  },
});
