import { type WaitFlags, waitFlags } from "../../cli/flags/wait-flags.ts";
import { confirmRemoval, type YesFlag, yesFlag } from "../../cli/flags/yes-flag.ts";
import { planStyle } from "../../format/style.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { type MessageFlag, messageFlag } from "../../operations/history/messages.ts";
import { forceFlag } from "../../operations/history/obstacles.ts";
import { revisionFlag } from "../../operations/history/revision-flag.ts";
import { tellSwarm } from "../../operations/name-swarm.ts";
import { showRisks } from "../../operations/risks.ts";
import { describeStep } from "../../stack/history/plan-rollback.ts";
import { applyRollback, prepareRollback } from "../../stack/history/roll-back.ts";
import { formatLines } from "../../stack/plan/format-plan.ts";
import { nameOf } from "../../stack/present.ts";
import { chooseStack } from "../../stack/project/find-project.ts";
import { reportRelease } from "../../stack/report/release-report.ts";

interface Flags extends MessageFlag, WaitFlags, YesFlag {
  readonly to: number;
  readonly force: boolean;
  readonly dryRun: boolean;
}

export const stackRollback: AnyCommand = defineCommand<Flags>({
  summary: "Return a stack's services, configs and secrets to an earlier deployment",
  examples: [
    ["Preview a rollback", "swarmctl stack rollback shop --dry-run"],
    ["Return to the previous revision", "swarmctl stack rollback shop"],
  ],
  moreArguments: [{ name: "stack" }],
  flags: {
    to: {
      ...revisionFlag,
      summary: "return to this revision (default: the previous successful one)",
    },
    force: forceFlag,
    ...messageFlag,
    dryRun: { kind: "switch", summary: "show the plan without changing anything" },
    ...yesFlag,
    ...waitFlags,
  },
  async run(context, { more: [name], flags }) {
    const stack = await chooseStack(context, name);
    if (name === undefined && flags.quiet !== true) tellSwarm(context, `Stack ${stack}`);
    const begin = reportRelease(context, "rollback", flags);
    const rollback = await prepareRollback(context, stack, flags);
    const { revision, steps } = rollback;
    const options = { isDetached: flags.detach === true, isQuiet: flags.quiet === true };
    const heading =
      steps.length === 0 ? `Stack ${stack} already matches` : `Rolling back stack ${stack} to`;
    if (!options.isQuiet || flags.dryRun === true)
      context.write(
        `${heading} revision ${revision.number}\n${formatLines(steps.map(describeStep))}`,
        planStyle,
      );
    if (flags.dryRun === true) return showRisks(context, rollback.risks);
    const lost = steps.flatMap((step) => (step.kind === "remove" ? [nameOf(step.service)] : []));
    if (flags.yes !== true) await confirmRemoval(context, lost, { what: "nothing was changed" });
    begin({ stack, isUnchanged: steps.length === 0 });
    await applyRollback(context, rollback, options, flags.message);
  },
});
