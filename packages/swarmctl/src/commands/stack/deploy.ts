import type { CommandContext } from "../../context.ts";
import { type AnyCommand, defineCommand, type FlagRecords } from "../../define-command.ts";
import { CliError } from "../../errors.ts";
import { applyPlan } from "../../stack/apply.ts";
import { formatPlan } from "../../stack/format-plan.ts";
import type { StackPlan } from "../../stack/plan.ts";
import { type PlanFlags, planFlags, prepareStack } from "../../stack/prepare.ts";
import { type WaitFlags, waitFlags } from "../service/wait-flags.ts";
import { type YesFlag, yesFlag } from "./yes-flag.ts";

interface Flags extends PlanFlags, WaitFlags, YesFlag {
  readonly dryRun: boolean;
}

const flagRecords: FlagRecords<Flags> = {
  ...planFlags,
  dryRun: { kind: "switch", summary: "say what would be done, and do nothing" },
  ...yesFlag,
  ...waitFlags,
};

export const stackDeploy: AnyCommand = defineCommand<Flags>({
  summary: "Create or update a stack from Compose files",
  moreArguments: [{ name: "stack" }],
  flags: flagRecords,
  async run(context, { more: [name], flags }) {
    const prepared = await prepareStack(context, flags, name);
    const { plan } = prepared;
    if (flags.quiet !== true || flags.dryRun === true) context.write(formatPlan(plan));
    if (flags.detach === true) warnOfUnorderedUpdates(context, plan);
    if (flags.dryRun === true) return;
    if (flags.yes !== true) await askFirst(context, plan);
    await applyPlan(context, prepared, {
      isDetached: flags.detach === true,
      isQuiet: flags.quiet === true,
    });
  },
});

/** Managers hold back only a service that does not run yet. The order of updates depends on this command's waiting. */
function warnOfUnorderedUpdates({ tell }: CommandContext, { services }: StackPlan): void {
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
    const remedy = "omit --detach to keep the order of depends_on";
    tell(`Warning: ${name} is updated without waiting for ${awaited[0]}; ${remedy}\n`);
  }
}

/** Whoever sits there is asked before anything goes that does not come back by itself. */
async function askFirst(
  { confirm }: CommandContext,
  { services, removals }: StackPlan,
): Promise<void> {
  const lost = [
    ...services.flatMap(({ kind, wanted }) => (kind === "replace" ? [wanted.name] : [])),
    ...removals.flatMap(({ name, isOldVersion }) => (isOldVersion === true ? [] : [name])),
  ];
  if (lost.length === 0 || confirm === undefined) return;
  if (await confirm(`Remove ${lost.join(", ")}?`)) return;
  throw new CliError("failed", {
    what: "nothing was changed",
    why: "you did not say yes",
    remedy: "leave --prune out to keep what the files do not name",
  });
}
