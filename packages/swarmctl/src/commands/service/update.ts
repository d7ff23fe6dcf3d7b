import type { Service } from "@swarmkit/proto/types";
import { CliError, usageError } from "../../base/errors.ts";
import { parseName } from "../../base/parse/text.ts";
import { type DryRunFlags, dryRunFlags, isDryRun, showTaskPlan } from "../../cli/flags/dry-run.ts";
import { textFlag } from "../../cli/flags/flag-records.ts";
import { type WaitFlags, waitAsFlagged, waitFlags } from "../../cli/flags/wait-flags.ts";
import { findContainerChange } from "../../cli/service-settings/container-change.ts";
import { findChange, flagsOf } from "../../cli/service-settings/table.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
  flagName,
} from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { type MessageFlag, messageFlag, recordMessage } from "../../operations/history/messages.ts";
import { findNestedVolumes } from "../../operations/local-data/check-image-volumes.ts";
import { findHiddenFiles } from "../../operations/local-data/discarded-volumes.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { confirmRisks, showRisks } from "../../operations/risks.ts";
import { changeService } from "../../operations/service/change-service.ts";
import { isSameSpec } from "../../operations/service/change-spec.ts";
import { toUpdate } from "../../operations/task-plan.ts";
import { rollBack } from "./roll-back.ts";
import { tellUnpacked } from "./tell-unpacked.ts";

interface OwnFlags extends MessageFlag {
  readonly rollback: boolean;
  readonly name: string;
  readonly container: string;
}

const ownFlags: FlagRecords<OwnFlags> = {
  rollback: { kind: "switch", summary: "roll back to the previous configuration" },
  container: textFlag("name", "change this sidecar instead of the main container"),
  ...messageFlag,
  // Services cannot be renamed. The flag exists for scripts that pass the current name.
  name: {
    kind: "value",
    placeholder: "name",
    summary: "service name",
    isHidden: true,
    parse: parseName,
  },
};

export const serviceUpdate: AnyCommand = defineCommand<OwnFlags & DryRunFlags & WaitFlags>({
  summary: "Update a service",
  examples: [
    [
      "Roll out a new image, and roll back if it fails",
      "swarmctl service update web --image shop:2 --update-failure-action rollback",
    ],
    ["Set an environment variable", "swarmctl service update web --env-add LOG=debug"],
    ["Restart all tasks with a rolling update", "swarmctl service update web --force"],
  ],
  argument: { name: "service", completes: "service" },
  flags: { ...flagsOf("update"), ...ownFlags, ...dryRunFlags, ...waitFlags },
  async run(context, { names: [wanted], flags }) {
    const service = await findService(context, wanted);
    checkName(service, flags.name);
    if (flags.rollback === true) {
      checkAlone(flags);
      return await rollBack(context, service, flags);
    }
    const change = await findContainerChange(service.spec, flags.container, (part) =>
      findChange(context, flags, part),
    );
    if (isSameSpec(change(service.spec), service.spec)) {
      if (isDryRun(flags)) return await showTaskPlan(context, flags, [], { others: [service.id] });
      if (!takesAwayOnly(flags)) throw noChanges(wanted);
      context.report([], { write: `${service.id}\n` });
      return await waitAsFlagged(context, flags, { service });
    }
    if (flags.quiet !== true) tellUnpacked(context, change(service.spec), service.spec);
    const risks = await findHiddenFiles(context, {
      before: service.spec,
      after: change(service.spec),
    });
    if (isDryRun(flags)) {
      showRisks(context, risks);
      return await showTaskPlan(context, flags, [toUpdate(service, change(service.spec))]);
    }
    const acceptedRisks = await confirmRisks(context, risks);
    const response = await changeService({ ...context, acceptedRisks }, service, change);
    context.report([], { write: `${response.service?.id ?? service.id}\n` });
    await recordMessage(context, flags, service, response.service);
    await waitAsFlagged(context, flags, response);
    if (flags.detach !== true)
      printFindings(context, await findNestedVolumes(context, [change(service.spec)]));
  },
});

/** Flags that do not affect the spec. */
const withoutEffect: readonly string[] = [
  "name",
  "message",
  ...Object.keys({ ...dryRunFlags, ...waitFlags }),
];

/** A rollback restores the previous spec unchanged, so it excludes all other changes. */
function checkAlone(flags: object): void {
  const others = Object.keys(flags).filter((key) => !withoutEffect.includes(key));
  const other = others.find((key) => key !== "rollback");
  if (other === undefined) return;
  const what = `--rollback and ${flagName(other)} cannot be used together`;
  const why = "a rollback restores the previous configuration unchanged";
  throw usageError(what, why, "roll back first, then update");
}

/** As in Docker, removing an item that does not exist succeeds. */
function takesAwayOnly(flags: object): boolean {
  const asked = Object.keys(flags).filter((key) => ![...withoutEffect, "container"].includes(key));
  return asked.length > 0 && asked.every((key) => /Rm$|^rm[A-Z]/.test(key));
}

function checkName({ id, spec }: Service, name: string | undefined): void {
  if (name === undefined || name === spec.annotations.name) return;
  const why = "a service cannot be renamed";
  const remedy = `create service ${name}, then remove ${spec.annotations.name || id}`;
  throw usageError("--name cannot be used", why, remedy);
}

function noChanges(wanted: string): CliError {
  return new CliError("failed", {
    what: "no changes detected",
    why: `service ${wanted} already has these settings`,
    remedy: "change a setting, or use --force to replace its tasks",
  });
}
