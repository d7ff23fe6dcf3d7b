import { planStyle } from "../../format/style.ts";
import { checkStackVisible } from "../../operations/caller-rights.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { formatPlan } from "../../stack/plan/format-plan.ts";
import { type PlanFlags, planFlags, withPreparedStack } from "../../stack/prepare.ts";

export const stackDiff: AnyCommand = defineCommand<PlanFlags>({
  summary: "Show what a deployment would change",
  moreArguments: [{ name: "stack" }],
  flags: planFlags,
  async run(context, { more: [name], flags }) {
    if (name && context.findPlace().address)
      await checkStackVisible(context.client, name, "compare");
    await withPreparedStack(
      context,
      { flags: { ...flags, dryRun: true }, name },
      async ({ plan }) => context.write(formatPlan(plan), planStyle),
    );
  },
});
