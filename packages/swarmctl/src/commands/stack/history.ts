import { type FormatFlags, formatFlags } from "../../cli/print/output-flags.ts";
import { writeHistory } from "../../cli/print/write-history.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { listRevisions } from "../../stack/history/list-revisions.ts";
import { chooseStack } from "../../stack/project/find-project.ts";

export const stackHistory: AnyCommand = defineCommand<FormatFlags>({
  summary: "List a stack's deployments, with their outcomes and changes",
  moreArguments: [{ name: "stack" }],
  flags: formatFlags,
  async run(context, { more: [name], flags }) {
    const stack = await chooseStack(context, name);
    const { notes, revisions } = await listRevisions(context, stack);
    await writeHistory(context, flags, revisions);
    for (const note of notes) context.tell(`Note: ${note}\n`);
  },
});
