import { isUndecided } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { type FormatFlags, formatFlags } from "../../cli/print/output-flags.ts";
import { writeHistory } from "../../cli/print/write-history.ts";
import { checkStackVisible } from "../../operations/caller-rights.ts";
import { withMissing } from "../../operations/history/obstacles.ts";
import { isSameRelease, judgeHistory, specsOf } from "../../stack/judge-revisions.ts";
import { loadPresent } from "../../stack/present.ts";
import { loadStackHistory } from "../../stack/stack-history.ts";

export const stackHistory: AnyCommand = defineCommand<FormatFlags>({
  summary: "List a stack's deployments, with their outcomes and changes",
  argument: { name: "stack" },
  flags: formatFlags,
  async run(context, { names: [stack], flags }) {
    const [stored, present] = await Promise.all([
      loadStackHistory(context.client, stack),
      loadPresent(context, stack),
    ]);
    const specs = specsOf(present, stack);
    const history = judgeHistory(stored, present, stack);
    const latest = history.at(-1);
    if (latest === undefined && specs.length === 0) {
      await checkStackVisible(context.client, stack, "show");
      const remedy = "run 'swarmctl stack ls' to list stacks";
      throw new CliError("not-found", {
        what: `stack ${stack} not found`,
        why: "it has no services and no history",
        remedy,
      });
    }
    // Changes that other clients made are recorded by the next deployment, whose user is not their author.
    const listed = history.map((one) =>
      one.cause === "other changes" ? { ...one, author: "" } : one,
    );
    await writeHistory(context, flags, await withMissing(context.client, listed));
    if (latest === undefined)
      context.tell("Note: the history starts with the stack's next deployment by swarmctl\n");
    else if (
      latest.specs !== undefined &&
      !isUndecided(latest.outcome) &&
      !isSameRelease(latest, specs)
    ) {
      context.tell(`Note: the stack's services have changed since revision ${latest.number}\n`);
    }
  },
});
