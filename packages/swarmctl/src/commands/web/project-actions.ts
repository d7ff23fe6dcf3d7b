// Deploys a stack from the page.

import { formatImageUses } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { hasUserRole } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { toMessage } from "../../operations/history/messages.ts";
import { listRelativeMounts } from "../../stack/home/relative-mounts.ts";
import { formatPlan } from "../../stack/plan/format-plan.ts";
import { unfoldStack } from "../../stack/plan/pod-parts.ts";
import { withPreparedStack } from "../../stack/prepare.ts";
import { listVersions } from "../../stack/present.ts";
import { openProject } from "../../stack/stored/open-project.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { ProjectAction } from "../../view-model/areas/project.ts";
import { listPlannedSpecs, listRemoved, showPlan, stackDeploy } from "../stack/deploy.ts";
import { needsDirectory } from "./confined-context.ts";
import { runConfined, toSteps } from "./run-command.ts";

const composeFile = "compose.yaml";
/** A short file can use one large variable many times, and all users share the server's memory. */
const dataLengthMax = 8 * 2 ** 20;

export async function prepareProjectAction(
  context: CommandContext,
  { file, message, prunes: prune, stack, variables }: ProjectAction,
): Promise<Change> {
  const files = { [composeFile]: file, ".env": variables };
  // Without --strict, an unset PWD would turn ${PWD}/data into the host's /data.
  const flags = { file: composeFile, strict: true, prune, message: toMessage(message) };
  const call = { command: stackDeploy, name: "stack deploy", subject: stack, flags, files };
  if (await hasUserRole(context, "viewer"))
    throw new CliError("auth", {
      what: `cannot deploy stack ${stack}`,
      why: "the viewer role may not change anything",
      remedy: "ask an administrator",
    });
  const silent = { ...context, report: () => undefined };
  await runConfined(silent, files, (own) => checkSelfContained(own, stack));
  let judged: Pick<Change, "isDestructive" | "resolved"> = {};
  const review = async (own: CommandContext): Promise<void> => {
    const dry = { file: [composeFile], strict: true, prune, dryRun: true };
    await withPreparedStack(own, { flags: dry, name: stack }, async (prepared) => {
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
    });
  };
  await runConfined(context, files, review);
  return {
    title: `Deploy stack ${stack}`,
    message: `Deployed stack ${stack}`,
    ...judged,
    ...toSteps(context, call, "Applies this plan, and waits for the services"),
  };
}

/** The command would resolve a relative bind mount without reading it, and so give the service an empty directory. */
async function checkSelfContained(context: CommandContext, name: string): Promise<void> {
  const { files } = await openProject(context, { file: [composeFile], strict: true }, name);
  const stack = files.compose.toStack(files.loaded, new files.compose.Problems());
  const [mount] = listRelativeMounts(context, files, stack);
  if (mount) throw needsDirectory(`the mount of ${mount.written} in services.${mount.part.key}`);
  const built = unfoldStack(stack).services.find(({ build }) => build !== undefined);
  if (built) throw needsDirectory(`services.${built.key}.build`);
  const dataLength = [...stack.secrets, ...stack.configs].reduce(
    (sum, { source }) => sum + (source.kind === "text" ? source.text.length : 0),
    0,
  );
  if (dataLength > dataLengthMax)
    throw new CliError("failed", {
      what: `cannot deploy stack ${name}`,
      why: `its secrets and configs exceed ${dataLengthMax / 2 ** 20} MiB, the limit for the page`,
      remedy: "run 'swarmctl stack deploy'",
    });
}
