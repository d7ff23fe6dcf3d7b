// Deploys a stack's stored project from the page, with the user's edits.

import { formatImageUses } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { hasUserRole } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { toMessage } from "../../operations/history/messages.ts";
import { formatPlan } from "../../stack/plan/format-plan.ts";
import { withPreparedStack } from "../../stack/prepare.ts";
import { listVersions } from "../../stack/present.ts";
import type { Change } from "../../ui/session/changes.ts";
import { type ProjectAction, pastedFile } from "../../view-model/areas/project.ts";
import { listPlannedSpecs, listRemoved, showPlan, stackDeploy } from "../stack/deploy.ts";
import { runConfined, toSteps } from "./run-command.ts";

export async function prepareProjectAction(
  context: CommandContext,
  { edits, message, prunes: prune, stack }: ProjectAction,
): Promise<Change> {
  if (await hasUserRole(context, "viewer"))
    throw new CliError("auth", {
      what: `cannot deploy stack ${stack}`,
      why: "the viewer role may not change anything",
      remedy: "ask an administrator",
    });
  let judged: Pick<Change, "isDestructive" | "resolved"> = {};
  const dry = { edits, prune, dryRun: true };
  await runConfined(context, {}, (own) =>
    withPreparedStack(own, { flags: dry, name: stack }, async (prepared) => {
      const { input, plan } = prepared;
      const { losses, reverts } = await showPlan(own, dry, prepared);
      judged = {
        isDestructive: losses.length + reverts.length + listRemoved(plan).length > 0,
        // The plan's text has no digest for the image of a new service.
        resolved:
          formatPlan(plan) +
          formatImageUses(listPlannedSpecs(prepared)) +
          listVersions(input.initial, stack),
      };
    }),
  );
  const source = edits.isPasted ? { file: pastedFile } : { stored: true };
  const flags = { ...source, prune, message: toMessage(message) };
  const command: typeof stackDeploy = {
    ...stackDeploy,
    run: (own, input) => stackDeploy.run(own, { ...input, flags: { ...input.flags, edits } }),
  };
  const call = { command, name: "stack deploy", subject: stack, flags };
  return {
    title: `Deploy stack ${stack}`,
    message: `Deployed stack ${stack}`,
    ...judged,
    ...toSteps(context, call, "Applies this plan, and waits for the services"),
    // No command line carries the edits.
    ...(edits.files.length + edits.variables.length > 0 && { words: [] }),
  };
}
