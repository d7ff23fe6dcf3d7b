import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { formatPlan } from "../../stack/format-plan.ts";
import { type PlanFlags, planFlags, withPreparedStack } from "../../stack/prepare.ts";

export const stackDiff: AnyCommand = defineCommand<PlanFlags>({
  summary: "Show what a deployment would change",
  moreArguments: [{ name: "stack" }],
  flags: planFlags,
  async run(context, { more: [name], flags }) {
    await withPreparedStack(context, { flags, name }, async ({ plan }) =>
      context.write(formatPlan(plan)),
    );
  },
});
