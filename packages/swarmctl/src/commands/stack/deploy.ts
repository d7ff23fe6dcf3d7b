import type { Finding, ServiceSpec } from "@swarmkit/proto/types";
import { CliError, usageError } from "../../base/errors.ts";
import { type DryRunFlags, dryRunFlags, isDryRun } from "../../cli/flags/dry-run.ts";
import { type WaitFlags, waitFlags } from "../../cli/flags/wait-flags.ts";
import { confirmRemoval, type YesFlag, yesFlag } from "../../cli/flags/yes-flag.ts";
import { planStyle } from "../../format/style.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { type MessageFlag, messageFlag, toMessage } from "../../operations/history/messages.ts";
import { pushImage } from "../../operations/images/push-image.ts";
import { findNestedVolumes, type Sample } from "../../operations/local-data/check-image-volumes.ts";
import { findDiscards } from "../../operations/local-data/discarded-volumes.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { confirmRisks, type Risk, showRisks } from "../../operations/risks.ts";
import { describeAdoption } from "../../stack/adopt/adoption.ts";
import { applyPlan, listOnly } from "../../stack/apply/apply.ts";
import type { Prepared } from "../../stack/check/plan-and-check.ts";
import { specsOf } from "../../stack/history/judge-revisions.ts";
import { offerLoans } from "../../stack/loans/offer-loans.ts";
import { findReverts } from "../../stack/plan/find-reverts.ts";
import { describePlan, formatLines, formatPlan, isUpToDate } from "../../stack/plan/format-plan.ts";
import type { StackPlan } from "../../stack/plan/plan.ts";
import { type PlanFlags, planFlags, withPreparedStack } from "../../stack/prepare.ts";
import { describeScope } from "../../stack/project/select-services.ts";
import { isOnOneTerminal, reportRelease } from "../../stack/report/release-report.ts";
import type { SourceFlags } from "../../stack/stored/open-project.ts";
import { findDeclaredVolumes, findNewImageVolumes, listReplacements } from "./anonymous-volumes.ts";
import { showStackTasks } from "./show-tasks.ts";
import { Takeover } from "./take-over.ts";

type Flags = PlanFlags &
  DryRunFlags &
  MessageFlag &
  WaitFlags &
  YesFlag & { readonly adopt: boolean };

const flagRecords: FlagRecords<Flags> = {
  ...planFlags,
  adopt: {
    kind: "switch",
    summary: "take over the running Compose project of the same name, with its data",
  },
  message: {
    ...messageFlag.message,
    summary: "describe the deployment in the history (default: the project's Git commit)",
  },
  ...dryRunFlags,
  dryRun: { kind: "switch", summary: "show the plan without changing anything" },
  ...yesFlag,
  ...waitFlags,
};

export const stackDeploy: AnyCommand = defineCommand<Flags>({
  summary: "Create or update a stack from Compose files",
  examples: [
    ["Deploy the Compose file in this directory", "swarmctl stack deploy"],
    [
      "Merge two files, and name the stack",
      "swarmctl stack deploy -f compose.yaml -f production.yaml shop",
    ],
    ["Deploy the files and variables that the swarm stores", "swarmctl stack deploy --stored shop"],
    ["Preview a deployment", "swarmctl stack deploy --dry-run"],
    ["Take over a project that Docker Compose is running", "swarmctl stack deploy --adopt"],
  ],
  moreArguments: [{ name: "stack" }],
  flags: flagRecords,
  run: (context, { more: [name], flags }) => deployStack(context, name, flags),
});

/** `review` receives the plan before anything changes, and may refuse it by throwing. */
export async function deployStack(
  context: CommandContext,
  name: string | undefined,
  flags: FlagValues<Flags> & SourceFlags,
  review?: (prepared: Prepared) => void,
): Promise<void> {
  const isPlan = isDryRun(flags);
  if (flags.adopt === true && flags.detach === true)
    throw usageError(
      "--adopt and --detach cannot be used together",
      "the project must run again if the stack fails",
      "omit --detach",
    );
  const begin = reportRelease(context, "deployment", flags);
  let commit: Promise<string> | undefined;
  const onCheckout = (dir: string): void => {
    if (!isPlan && flags.message === undefined) commit = context.describeCommit(dir);
  };
  await withPreparedStack(context, { flags, name, onCheckout }, async (prepared, images) => {
    review?.(prepared);
    const { adoption, plan } = prepared;
    const { anonymous, losses, risks } = await showPlan(context, flags, prepared);
    if (isPlan) return;
    const acceptedRisks = await confirmRisks(context, risks);
    if (flags.yes !== true) await askFirst(context, prepared, losses);
    await offerLoans(context, prepared, flags.yes !== true);
    const target = { stack: plan.stack, isBuild: true };
    for (const image of images) await pushImage(context, image, target, flags.quiet === true);
    const options = { isDetached: flags.detach === true, isQuiet: flags.quiet === true };
    const message =
      flags.message ??
      toMessage(describeScope(prepared.project?.message ?? (await commit) ?? "", flags));
    const specs = listPlannedSpecs(prepared);
    const apply = (own: CommandContext, takeOver?: () => Promise<void>): Promise<void> =>
      applyPlan({ ...own, acceptedRisks }, prepared, { ...options, takeOver }, { message, specs });
    const [isUnchanged, isEdited] = [isUpToDate(plan), hasEdits(flags)];
    begin({ stack: plan.stack, only: listOnly(prepared), isUnchanged, isEdited });
    try {
      await (adoption
        ? new Takeover(context, prepared, adoption).run(apply, options.isQuiet)
        : apply(context));
    } finally {
      // A failed deployment leaves services running, and their volumes are not new to the next one.
      if (!options.isDetached && !context.signal.aborted)
        printFindings(context, await findNewImageVolumes(context, plan, anonymous));
    }
    if (!options.isDetached) printFindings(context, await findNestedVolumes(context, specs));
  });
}

/** The swarm cannot apply an edit of a build or of a secret's file, so an edited stack without changes may be out of date. */
function hasEdits({ edits }: SourceFlags): boolean {
  return edits !== undefined && edits.files.length + edits.variables.length > 0;
}

interface Review {
  readonly anonymous: Sample;
  readonly risks: readonly Risk[];
  readonly losses: readonly Finding[];
  readonly reverts: readonly Finding[];
}

/** Prints the changes and the data that they discard. A dry run also prints their effect on the tasks. */
export async function showPlan(
  context: CommandContext,
  flags: FlagValues<Flags> & SourceFlags,
  prepared: Prepared,
): Promise<Review> {
  const { adoption, plan } = prepared;
  const isPlan = isDryRun(flags);
  const known = prepared.risks ?? [];
  const isRefused =
    !context.confirm && known.some(({ risk = "" }) => !context.acceptedRisks?.includes(risk));
  const isLeftToLastLine = (isOnOneTerminal(context) || isRefused) && isUpToDate(plan);
  if ((flags.quiet !== true && !isLeftToLastLine) || isPlan)
    context.report(describePlan(plan, hasEdits(flags)), {
      write:
        formatPlan(plan) +
        formatLines(adoption ? describeAdoption(adoption, plan, prepared.ownFiles?.lines) : []),
      style: planStyle,
    });
  if (flags.detach === true) warnOfUnorderedUpdates(context, plan);
  const canCancel = isPlan || (flags.yes !== true && context.confirm !== undefined);
  const anonymous = await findDiscards(context, listReplacements(prepared), { canCancel });
  const { doubts, losses } = anonymous;
  const risks = [
    ...known,
    ...anonymous.risks.filter(({ risk }) => !known.some((it) => it.risk === risk)),
  ];
  const reverts = findReverts(prepared.input, plan, risks);
  printFindings(context, [
    ...losses,
    ...doubts,
    ...reverts,
    ...(await findDeclaredVolumes(context, plan)),
  ]);
  if (isPlan) showRisks(context, risks);
  if (isPlan) await showStackTasks(context, flags, prepared);
  return { anonymous, losses, reverts, risks };
}

/** Includes the services that are not in the files, unless they are pruned. */
export function listPlannedSpecs({ input, plan }: Prepared): readonly ServiceSpec[] {
  const specs = new Map(
    specsOf(input.present, plan.stack).map((spec) => [spec.annotations.name, spec]),
  );
  for (const step of plan.services)
    if (step.kind !== "keep") specs.set(step.wanted.name, step.spec);
  for (const { kind, name } of plan.removals) if (kind === "service") specs.delete(name);
  return [...specs.values()];
}

/** Managers enforce dependencies only when a service first starts. Ordering updates requires this command to wait. */
function warnOfUnorderedUpdates({ report }: CommandContext, { services }: StackPlan): void {
  const changed = new Set(
    services.flatMap(({ kind, wanted }) => (kind === "keep" ? [] : [wanted.name])),
  );
  for (const step of services) {
    if (step.kind !== "update" || !step.changes.replacesTasks) continue;
    const { name, dependencies } = step.wanted;
    const awaited = [...dependencies].find(
      ([other, { condition }]) => condition !== "started" && changed.has(other),
    );
    if (awaited === undefined) continue;
    const remedy = "omit --detach to update services in depends_on order";
    report({
      kind: "warning",
      text: `${name} is updated without waiting for ${awaited[0]}; ${remedy}`,
    });
  }
}

/** On a terminal, asks for confirmation before anything is permanently removed. */
async function askFirst(
  context: CommandContext,
  { adoption, plan }: Prepared,
  losses: readonly Finding[],
): Promise<void> {
  const what = "nothing was changed";
  if (
    adoption &&
    (await context.confirm?.(`Stop Compose project ${plan.stack} and start the stack?`)) === false
  )
    throw new CliError("failed", {
      what,
      why: "you did not confirm",
      remedy: "answer y, or use --yes",
    });
  await confirmRemoval(
    context,
    losses.map(({ subject }) => subject),
    { what },
  );
  await confirmRemoval(context, listRemoved(plan), {
    what,
    remedy: "omit --prune to keep objects that are not in the Compose files",
  });
}

export function listRemoved({ removals, services }: StackPlan): readonly string[] {
  return [
    ...services.flatMap(({ kind, wanted }) => (kind === "replace" ? [wanted.name] : [])),
    ...removals.flatMap(({ name, isOldVersion }) => (isOldVersion === true ? [] : [name])),
  ];
}
