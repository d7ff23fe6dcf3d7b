// Builds a plan that can be applied in full, or reports every reason why it cannot.

import type { Problems } from "@swarmkit/spec/compose";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Adoption } from "../adopt/adoption.ts";
import type { OwnFilesReview } from "../adopt/own-files.ts";
import type { Compose } from "../load/load-files.ts";
import { type Changes, listChanges } from "../plan/list-changes.ts";
import { type PlanInput, planStack, type StackPlan } from "../plan/plan.ts";
import { listVersions, loadPresent } from "../present.ts";
import type { ProjectPlan } from "../stored/keep-project.ts";
import { checkReruns, checkUnpublishedPorts } from "./check-meaning.ts";
import { checkOwners } from "./check-owners.ts";
import { checkPlacement } from "./check-placement.ts";
import { checkAliases, checkPlan, checkPorts } from "./check-plan.ts";
import { checkVolumes } from "./check-volumes.ts";
import { reportProblems } from "./report-problems.ts";
import { type Consents, validateChanges } from "./validate-changes.ts";

export interface Prepared extends Consents {
  readonly compose: Compose;
  readonly input: PlanInput;
  readonly plan: StackPlan;
  readonly changes: Changes;
  readonly adoption?: Adoption | undefined;
  /** What the adopted containers have outside their mounts. */
  readonly ownFiles?: OwnFilesReview | undefined;
  readonly recordHome?: () => Promise<void>;
  readonly project?: ProjectPlan;
}

/** Planning attempts while another client keeps changing the stack. The delay grows by one step per attempt. */
const attemptsMax = 10;
const pauseStepMs = 100;

interface CheckOptions {
  readonly isLenient: boolean;
  /** Receives each plan that has passed the client's own checks, just before its dry run. */
  readonly onDryRun?: (prepared: Prepared) => void;
}

/** Throws CliError after reporting every problem. Changes nothing. */
export async function planAndCheck(
  context: CommandContext,
  compose: Compose,
  first: PlanInput,
  options: CheckOptions,
): Promise<Prepared> {
  const stack = first.stack.name;
  let input = first;
  for (let attempt = 1; attempt <= attemptsMax; attempt += 1) {
    const plan = planStack(input);
    const prepared = { compose, input, plan, changes: listChanges(plan, input.present) };
    const problems = new compose.Problems();
    const consents = await findProblems(context, prepared, problems, options);
    // If the stack changed in the meantime, the errors may come from stale state rather than from the files.
    const present = problems.count("error") > 0 ? await loadPresent(context, stack) : input.present;
    if (listVersions(present, stack) === listVersions(input.present, stack)) {
      reportProblems(context, problems, { isLenient: options.isLenient });
      return { ...prepared, ...consents };
    }
    await context.pause(pauseStepMs * (attempt - 1), context.signal);
    input = { ...input, present: await loadPresent(context, stack) };
  }
  throw new CliError("conflict", {
    what: `stack ${stack} keeps changing`,
    why: "another deployment is in progress",
    remedy: "deploy again when it has finished",
  });
}

/** Throws CliError for the errors that need no image to be found, so that they do not follow a long build. */
export async function checkBeforeBuild(
  context: CommandContext,
  compose: Compose,
  input: Pick<PlanInput, "stack" | "present" | "prunes">,
  isLenient: boolean,
): Promise<void> {
  const problems = new compose.Problems();
  checkPorts(input, problems);
  // Warnings alone are left to the check of the plan, which finds them again.
  if (problems.count("error") + (isLenient ? 0 : problems.count("unsupported")) > 0)
    reportProblems(context, problems, { isLenient });
}

async function findProblems(
  context: CommandContext,
  prepared: Prepared,
  problems: Problems,
  { onDryRun }: CheckOptions,
): Promise<Consents> {
  const { input, plan, changes } = prepared;
  const { stack, present } = input;
  checkOwners(plan, stack, present, problems);
  // Stop at the first group of checks with errors. Later groups would report the same problems again.
  if (problems.count("error") > 0) return {};
  checkPlan(plan, stack, present, problems, input.isDeployer);
  checkVolumes(plan, stack, present, problems);
  checkPorts(input, problems);
  checkUnpublishedPorts(plan, problems);
  checkReruns(plan, present, problems);
  checkAliases(stack, present, problems);
  if (problems.count("error") > 0) return {};
  onDryRun?.(prepared);
  const consents = await validateChanges(context, { ...input, changes, plan }, problems);
  if (problems.count("error") === 0) checkPlacement(plan, present, problems);
  return consents;
}
