// Deploys a stack's stored project from the page, with the user's edits.

import { formatImageUses } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import { hasUserRole } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { toMessage } from "../../operations/history/messages.ts";
import type { Prepared } from "../../stack/check/plan-and-check.ts";
import { formatPlan } from "../../stack/plan/format-plan.ts";
import { withPreparedStack } from "../../stack/prepare.ts";
import { listVersions } from "../../stack/present.ts";
import { findBaseAfter } from "../../stack/stored/edit-project.ts";
import { describeIneffective } from "../../stack/stored/plan-edits.ts";
import { describeUndeployed } from "../../stack/stored/undeployed.ts";
import { type Change, stalePlan } from "../../ui/session/changes.ts";
import { type ProjectAction, pruneLabel } from "../../view-model/areas/project.ts";
import type { Failure } from "../../view-model/session.ts";
import { deployStack, listPlannedSpecs, listRemoved, showPlan } from "../stack/deploy.ts";
import { runConfined } from "./run-command.ts";

const noun = "stack or an image's tag";

export async function prepareProjectAction(
  context: CommandContext,
  action: ProjectAction,
): Promise<Change> {
  const { edits, prunes, stack } = action;
  if (await hasUserRole(context, "viewer"))
    throw new CliError("auth", {
      what: `cannot deploy stack ${stack}`,
      why: "the viewer role may not change anything",
      remedy: "ask an administrator",
    });
  const prepared = await planEdits(context, action);
  const { losses, reverts } = await runInEditor(context, (own) =>
    showPlan(own, { edits, prune: prunes, dryRun: true }, prepared),
  );
  const resolved = identify(prepared);
  const isEdited = edits.files.length + edits.variables.length > 0;
  const message = toMessage(action.message);
  const flags = [...(prunes ? ["--prune"] : []), ...(message ? ["--message", message] : [])];
  return {
    title: `Deploy stack ${stack}`,
    message: `Deployed stack ${stack}`,
    // No command line carries the edits.
    words: isEdited ? [] : ["stack", "deploy", "--stored", ...flags, stack],
    isDestructive: losses.length + reverts.length + listRemoved(prepared.plan).length > 0,
    noun,
    resolved,
    async plan() {
      if (!edits.isPasted) await reportSurprises(context, action, prepared, isEdited);
      return "Applies this plan, and waits for the services";
    },
    apply: () => deploy(context, { ...action, message }, resolved),
  };
}

/** The page builds no images, so the plan needs nothing that ends with `withPreparedStack`. */
function planEdits(
  context: CommandContext,
  { edits, prunes: prune, stack: name }: ProjectAction,
): Promise<Prepared> {
  const flags = { edits, prune, dryRun: true };
  return runInEditor(context, (own) => withPreparedStack(own, { flags, name }, async (it) => it));
}

/** The plan's text has no digest for the image of a new service. */
function identify(prepared: Prepared): string {
  const { input, plan } = prepared;
  return (
    formatPlan(plan) +
    formatImageUses(listPlannedSpecs(prepared)) +
    listVersions(input.initial, plan.stack)
  );
}

/** A user who changes one setting expects it to take effect, and no other to change with it. */
async function reportSurprises(
  context: CommandContext,
  action: ProjectAction,
  prepared: Prepared,
  isEdited: boolean,
): Promise<void> {
  const isUnchanged = prepared.plan.services.every(({ kind }) => kind === "keep");
  if (isUnchanged && action.edits.files.length === 0) return;
  const edits = { ...action.edits, files: [], variables: [] };
  const silent = { ...context, report: () => undefined };
  const unedited = isEdited
    ? await planEdits(silent, { ...action, edits }).catch(skipFailure)
    : prepared;
  const text = "cannot tell which of these changes are yours, and which were already stored";
  context.report(
    unedited
      ? [
          ...describeUndeployed(prepared, unedited.plan),
          ...describeIneffective(prepared.input.stack, unedited.input.stack),
        ]
      : { kind: "warning", text, remedy: "review each of them" },
  );
}

/** The deployment plans for itself, and must arrive at the plan that was confirmed. */
async function deploy(
  context: CommandContext,
  { edits, message, prunes: prune, stack }: ProjectAction,
  confirmed: string,
): Promise<void> {
  const flags = { edits, prune, ...(message !== "" && { message }) };
  const review = (prepared: Prepared): void => {
    if (identify(prepared) !== confirmed) throw stalePlan(noun);
  };
  try {
    await runInEditor(context, (own) => deployStack(own, stack, flags, review));
  } catch (error) {
    // After any other error, the latest revision may be somebody else's.
    if (!(error instanceof CliError && ["not-converged", "rolled-back"].includes(error.kind)))
      throw error;
    const base = await findBaseAfter(context.client, stack, edits).catch(skipFailure);
    const failure: Failure = { ...error.parts, base };
    throw new CliError(error.kind, failure, { cause: error.cause });
  }
}

/** The remedies of a deployment name its flags, of which the editor has only one. */
async function runInEditor<Result>(
  context: CommandContext,
  work: (context: CommandContext) => Promise<Result>,
): Promise<Result> {
  const report: CommandContext["report"] = (steps) =>
    context.report(
      [steps]
        .flat()
        .map((it) =>
          "remedy" in it && it.remedy ? { ...it, remedy: explainFlags(it.remedy) } : it,
        ),
    );
  return await runConfined({ ...context, report }, {}, work).catch((error: unknown) => {
    if (!(error instanceof CliError)) throw error;
    const remedy = explainFlags(error.parts.remedy);
    throw new CliError(error.kind, { ...error.parts, remedy }, { cause: error.cause });
  });
}

function explainFlags(remedy: string): string {
  const text = remedy.replace(/(?<=(?:with|add) )--prune/g, `the option "${pruneLabel}"`);
  const [flag] = /(?<=(?:with|add|use) )--(?:home|lenient|upload-binds)/.exec(text) ?? [];
  return flag ? `${text}; for ${flag}, deploy from the project's directory` : text;
}
