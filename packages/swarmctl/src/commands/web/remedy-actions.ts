// The remedies for which the page runs the command that the remedy names.
import { nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findNode, findService } from "../../operations/find-object.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { RemedyCommand } from "../../view-model/areas/remedies.ts";
import { backupCheck } from "../backup/check.ts";
import { backupRepair } from "../backup/repair.ts";
import { nodePrune } from "../node/prune.ts";
import { serviceResume } from "../service/resume.ts";
import { serviceUpdate } from "../service/update.ts";
import { findStackServices } from "../stack/find-stack.ts";
import { stackPromote } from "../stack/promote.ts";
import { stackRemove } from "../stack/remove.ts";
import { dryRun, toSteps } from "./run-command.ts";

interface Row extends Pick<Change, "isDestructive" | "message" | "title"> {
  readonly call: Omit<Parameters<typeof toSteps>[1], "subject">;
  readonly summary: string;
}

const rows: Readonly<Record<RemedyCommand["kind"], (name: string) => Row>> = {
  "check-backups": () => ({
    title: "Check the backup repository",
    message: "No damage was found",
    call: { command: backupCheck, name: "backup check" },
    summary: "Reads the repository's structure and the next part of its data, and changes nothing",
  }),
  "repair-backups": () => ({
    title: "Repair the backup repository",
    message: "Repaired the repository",
    call: { command: backupRepair, name: "backup repair" },
    summary: "Repairs the repository and saves the live data again. No backup is given up",
  }),
  "make-sticky": (name) => ({
    title: `Keep ${name} with its data`,
    message: `The tasks of ${name} now stay with their data`,
    call: { command: serviceUpdate, name: "service update", flags: { stickyVolumes: true } },
    summary: "If the node that has a task's data is unavailable, the task waits for it",
  }),
  "promote-stack": (name) => ({
    title: `Promote the canaries of stack ${name}`,
    message: `Promoted the canaries of stack ${name}`,
    call: { command: stackPromote, name: "stack promote" },
    summary: "The remaining tasks of its held services are replaced with the new version",
  }),
  "protect-data": (name) => ({
    title: `Protect the data of ${name}`,
    message: `The data of ${name} is protected`,
    call: { command: serviceUpdate, name: "service update", flags: { protectData: true } },
    summary: "Changes that would endanger the service's data need consent from now on",
  }),
  prune: (name) => ({
    title: `Remove the unused images on ${name}`,
    message: `No unused images are left on ${name}`,
    call: { command: nodePrune, name: "node prune", flags: { yes: true } },
    summary: "Removes the images that no container, service or stored revision uses",
  }),
  "remove-stack": (name) => ({
    title: `Remove stack ${name}`,
    message: `Removed stack ${name}`,
    isDestructive: true,
    call: { command: stackRemove, name: "stack rm", flags: { yes: true } },
    summary: "Removes its services, networks, secrets, configs and history. Its volumes are kept",
  }),
  resume: (name) => ({
    title: `Resume the update of ${name}`,
    message: `Resumed the update of ${name}`,
    call: { command: serviceResume, name: "service resume" },
    summary: "The remaining tasks are replaced with the new version",
  }),
};

export async function prepareRemedy(
  context: CommandContext,
  action: RemedyCommand,
): Promise<Change> {
  const subject = "name" in action ? [action.name] : [];
  const [given = ""] = subject;
  const name = action.kind === "prune" ? nodeName(await findNode(context, given)) : given;
  const { call: partial, summary, ...texts } = rows[action.kind](name);
  const call = { ...partial, subject };
  const planned = "dryRun" in call.command.flags && (await dryRun(context, call));
  // A later update that has paused too is not the one that the user has confirmed.
  const paused =
    (action.kind === "resume" && [await findService(context, given)]) ||
    (action.kind === "promote-stack" && (await findStackServices(context, given)));
  const version = paused && {
    resolved: String(paused.map(({ id, specVersion }) => `${id} ${specVersion?.index}`).sort()),
  };
  return { ...texts, ...planned, ...version, ...toSteps(context, call, summary) };
}
