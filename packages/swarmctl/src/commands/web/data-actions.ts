// The page's actions on a service's data and images.

import { swarmKey } from "@swarmkit/spec/backups";
import { CliError } from "../../base/errors.ts";
import { formatPinnedImage } from "../../format/images.ts";
import { nameSome, serviceName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Selection } from "../../operations/images/check-images.ts";
import { loadCheckedPlan } from "../../operations/task-plan.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { DataAction } from "../../view-model/areas/inventory.ts";
import type { ChangeStep } from "../../view-model/steps.ts";
import { backupRun } from "../backup/run.ts";
import { backupVerify } from "../backup/verify.ts";
import { findUpdates, toUpdates, updateImages } from "../image/update.ts";
import { prepareRestore } from "./restore-actions.ts";
import { prepareRevert } from "./revert-actions.ts";
import { runConfined, toSteps } from "./run-command.ts";

export async function prepareDataAction(
  context: CommandContext,
  action: DataAction,
): Promise<Change> {
  switch (action.kind) {
    case "back-up":
      return {
        title: `Back up ${describeSource(action.name)}`,
        message: `Backed up ${describeSource(action.name)}`,
        ...toSteps(
          context,
          { command: backupRun, name: "backup run", subject: action.name },
          "Saves a backup now, with the same method as a scheduled one",
        ),
      };
    case "verify": {
      const { backupId: id, name: subject } = action;
      return {
        title: `Verify the backup of ${describeSource(subject)}`,
        message: `Verified the backup of ${describeSource(subject)}`,
        ...toSteps(
          context,
          { command: backupVerify, name: "backup verify", subject, flags: { id } },
          "Restores the backup as a test, and discards the result. The live data is unchanged",
        ),
      };
    }
    case "restore":
      return await prepareRestore(context, action.name, action.backupId);
    case "revert-copy":
      return await prepareRevert(context, action.name, action.node);
    case "update-image":
      return await updateToNewer(context, { names: [action.name], stack: undefined });
    case "update-images":
      return await updateToNewer(context, { names: [], stack: action.stack });
  }
}

/** Applies the digests that the plan has shown. A service whose registry does not answer does not block the others. */
async function updateToNewer(context: CommandContext, selection: Selection): Promise<Change> {
  const subject = selection.stack ?? selection.names.join();
  const { failed, outdated } = await findUpdates(context, selection);
  if (outdated.length === 0)
    throw new CliError(failed.length > 0 ? "failed" : "usage", {
      what: "there is nothing to update",
      why:
        failed.length > 0
          ? `the images of ${nameSome(failed.map((it) => serviceName(it.service)))} could not be checked`
          : `no registry has a newer image for the tags that ${subject} uses`,
      remedy: failed.length > 0 ? "try again later" : "to run another version, change its tag",
    });
  const changes = outdated.map(
    ({ images, service }): ChangeStep => ({
      kind: "change",
      effect: "update",
      type: "service",
      name: serviceName(service),
      fields: images
        .filter(({ state }) => state === "outdated")
        .map(({ container, image, latest }) => ({
          field: container ? `image of ${container}` : "image",
          from: formatPinnedImage(image),
          to: formatPinnedImage(image.replace(/@.*/, `@${latest}`)),
        })),
    }),
  );
  context.report(changes);
  return {
    title: `Update the images of ${subject}`,
    message: `Updated the images of ${subject}`,
    words: ["image", "update", ...changes.map(({ name }) => name)],
    noun: "service or an image's tag",
    resolved: JSON.stringify([changes, outdated.map(({ service }) => service.specVersion?.index)]),
    plan: () => loadCheckedPlan(context, toUpdates(outdated)),
    apply: () => runConfined(context, {}, (own) => updateImages(own, {}, outdated)),
  };
}

function describeSource(name: string): string {
  return name === swarmKey ? "the swarm's state" : name;
}
