// The commands for the files that the swarm stores with a stack's revisions.
import { CliError } from "../../base/errors.ts";
import { decodeLeniently } from "../../base/parse/decode-text.ts";
import { type FormatFlags, formatFlags, writeList } from "../../cli/print/output-flags.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { revisionFlag } from "../../operations/history/revision-flag.ts";
import { type ProjectFlags, projectFlags } from "../../stack/project/find-project.ts";
import { compareFiles, type FileSet } from "../../stack/stored/compare-files.ts";
import { readCheckout } from "../../stack/stored/open-project.ts";
import {
  describeOutdated,
  loadStoredFiles,
  type StoredFiles,
} from "../../stack/stored/project-files.ts";
import { findNamedStack, type StackFlag, stackFlag } from "./named-stack.ts";

interface Flags extends StackFlag {
  readonly revision: number;
}

const flagRecords: FlagRecords<Flags> = {
  ...stackFlag,
  revision: { ...revisionFlag, summary: "use this revision's files (default: the newest ones)" },
};

export const stackFilesLs: AnyCommand = defineCommand<Flags & FormatFlags>({
  summary: "List a stack's stored files",
  flags: { ...flagRecords, ...formatFlags },
  async run(context, { flags }) {
    const { project, version } = await load(context, flags);
    const { author, revision } = version;
    const objects = project.files.map(({ data, path }) => ({
      name: path,
      size: data.length,
      revision,
      author,
    }));
    await writeList(context, flags, {
      objects,
      makeTable: () => ({
        columns: ["Name", "Size", "Revision", "Author"],
        rows: objects.map(({ name, size }) => [name, String(size), String(revision), author]),
      }),
    });
  },
});

export const stackFilesShow: AnyCommand = defineCommand<Flags>({
  summary: "Print a stored file, by default the first Compose file",
  examples: [["Get a lost file back", "swarmctl stack files show -p shop > compose.yaml"]],
  moreArguments: [{ name: "file" }],
  flags: flagRecords,
  async run(context, { flags, more: [given] }) {
    const { composeFiles, files } = (await load(context, flags)).project;
    const name = given ?? composeFiles[0];
    const { data } = files.find(({ path }) => path === name) ?? {};
    if (data === undefined)
      throw new CliError("not-found", {
        what: `cannot show ${name}`,
        why: "it is not among the stored files",
        remedy: "run 'swarmctl stack files ls' to list them",
      });
    if (given === undefined && composeFiles.length > 1)
      context.tell(
        `Note: the stack also merges ${toPrintable(composeFiles.slice(1).join(", "))}\n`,
      );
    const { stdout } = context.outputs;
    if (stdout.isTerminal)
      context.write(decodeLeniently(data)?.replaceAll("\r\n", "\n") ?? "(binary data)\n");
    else await stdout.write(data);
  },
});

export const stackFilesDiff: AnyCommand = defineCommand<
  Flags & ProjectFlags & { readonly to: number }
>({
  summary: "Compare a stack's stored files with this checkout, or with another revision",
  examples: [["Show what a revision changed", "swarmctl stack files diff --revision 6 --to 7"]],
  flags: {
    ...flagRecords,
    to: { ...revisionFlag, summary: "compare with this revision instead of the checkout" },
    ...projectFlags,
  },
  async run(context, { flags }) {
    const projectName = await findNamedStack(context, flags);
    const before = await load(context, { ...flags, projectName });
    const own = { ...flags, revision: undefined, uploadBinds: before.project.uploadsBinds };
    const after =
      flags.to === undefined
        ? { title: "checkout", files: await readCheckout(context, own, projectName) }
        : toFileSet(await loadStoredFiles(context.client, projectName, flags.to));
    context.write(compareFiles(toFileSet(before), after));
  },
});

async function load(context: CommandContext, flags: FlagValues<Flags>): Promise<StoredFiles> {
  const stack = await findNamedStack(context, flags);
  const stored = await loadStoredFiles(context.client, stack, flags.revision);
  if (stored.isOutdated) context.tell(`Note: ${describeOutdated(stored.version.revision)}\n`);
  return stored;
}

function toFileSet({ project, version }: StoredFiles): FileSet {
  return { title: `revision ${version.revision}, by ${version.author}`, files: project.files };
}
