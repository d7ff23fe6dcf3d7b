import type { ServiceSpec } from "@swarmkit/proto/types";
import { isJob } from "@swarmkit/spec";
import { backupPolicy } from "@swarmkit/spec/backups";
import { listDataPaths, withNewerImages } from "@swarmkit/spec/images";
import { isPolicySet } from "@swarmkit/spec/policies";
import { isUpdateHeld } from "@swarmkit/spec/releases";
import { dependenciesOf } from "@swarmkit/spec/stack";
import { formatAction, toPrintable } from "@swarmkit/spec/text";
import { CliError, usageError } from "../../base/errors.ts";
import { type DryRunFlags, dryRunFlags, isDryRun, showTaskPlan } from "../../cli/flags/dry-run.ts";
import { textFlag } from "../../cli/flags/flag-records.ts";
import { type WaitFlags, waitAsFlagged, waitFlags } from "../../cli/flags/wait-flags.ts";
import { formatPinnedImage, shortenDigest } from "../../format/images.ts";
import { nameSome, serviceName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { type MessageFlag, messageFlag, recordMessage } from "../../operations/history/messages.ts";
import {
  type CheckedService,
  checkImages,
  type Selection,
} from "../../operations/images/check-images.ts";
import { changeService } from "../../operations/service/change-service.ts";
import { toUpdate } from "../../operations/task-plan.ts";
import { sortByDependencies } from "../../stack/plan/service-order.ts";

interface Flags extends DryRunFlags, MessageFlag, WaitFlags {
  readonly all: boolean;
  readonly stack: string;
  readonly yes: boolean;
}

export const imageUpdate: AnyCommand = defineCommand<Flags>({
  summary: "Update services to the images that their tags now point to, one service at a time",
  examples: [
    ["Update one service", "swarmctl image update shop_web"],
    ["Update the outdated services of a stack", "swarmctl image update --stack shop"],
  ],
  moreArguments: [{ name: "service", completes: "service", isVariadic: true }],
  flags: {
    all: { kind: "switch", short: "a", summary: "update all outdated services" },
    stack: textFlag("name", "update the outdated services of this stack"),
    yes: { kind: "switch", short: "y", summary: "do not ask before updating services with data" },
    ...messageFlag,
    ...dryRunFlags,
    ...waitFlags,
  },
  async run(context, { flags, more: names }) {
    const isNamed = names.length > 0;
    if ([isNamed, flags.all === true, flags.stack !== undefined].filter(Boolean).length !== 1)
      throw usageError(
        "cannot tell which services to update",
        "exactly one selection is needed",
        "name services, or use --stack or --all",
      );
    const isDry = isDryRun(flags);
    const { failed, outdated } = await findUpdates(context, { names, stack: flags.stack });
    if (outdated.length + failed.length === 0 && flags.quiet !== true)
      context.report({ kind: "info", text: "There is nothing to update" });
    if (!isDry && flags.yes !== true) await confirmData(context, outdated);
    if (isDry && outdated.length > 0) await showTaskPlan(context, flags, toUpdates(outdated));
    if (!isDry) await updateImages(context, flags, outdated);
    if (failed.length === 0) return;
    throw new CliError("failed", {
      what: `cannot update ${nameSome(failed.map(({ service }) => service.spec.annotations.name))}`,
      why: "no usable newer image could be looked up",
      remedy: "see the warnings above, or choose an image with 'swarmctl service update --image'",
    });
  },
});

/** Reports what cannot be checked and what an update risks, and changes nothing. */
export async function findUpdates(
  context: CommandContext,
  selection: Selection,
): Promise<Record<"failed" | "outdated", readonly CheckedService[]>> {
  const isNamed = selection.names.length > 0;
  const checked = await checkImages(context, selection, true);
  const failed = checked.filter((it) => tellUnchecked(context, it, isNamed));
  const outdated = inDeploymentOrder(checked)
    .filter(({ images }) => images.some(({ state }) => state === "outdated"))
    .filter((it) => isNamed || isRoutine(context, it));
  for (const one of outdated) tellRisks(context, one);
  return { failed, outdated };
}

export function toUpdates(outdated: readonly CheckedService[]): ReturnType<typeof toUpdate>[] {
  return outdated.map((it) => toUpdate(it.service, toChange(it)(it.service.spec)));
}

export async function updateImages(
  context: CommandContext,
  flags: FlagValues<Flags>,
  outdated: readonly CheckedService[],
): Promise<void> {
  for (const one of outdated) {
    const { images, service } = one;
    for (const { image, latest, state } of flags.quiet === true ? [] : images) {
      const text = `${serviceName(service)}: ${formatPinnedImage(image)} -> ${shortenDigest(latest)}`;
      if (state === "outdated") context.report({ kind: "progress", text });
    }
    const response = await changeService(context, service, toChange(one));
    context.report([], { write: `${service.id}\n` });
    await recordMessage(context, flags, service, response.service);
    await waitAsFlagged(context, flags, response);
  }
}

/** Includes the services that are up to date, because a chain of dependencies can lead through them. */
function inDeploymentOrder(checked: readonly CheckedService[]): readonly CheckedService[] {
  return sortByDependencies(
    checked.map((it) => ({
      ...it,
      name: serviceName(it.service),
      dependencies: dependenciesOf(it.service.spec),
    })),
  );
}

function tellRisks(context: CommandContext, { images, service }: CheckedService): void {
  const name = serviceName(service);
  const warn = (text: string): void =>
    context.report({ kind: "warning", text: `${name}: ${text}` });
  for (const { reason, state } of images) if (state === "outdated" && reason !== "") warn(reason);
  const paths = listDataPaths(service.spec);
  if (paths.length === 0) return;
  const backup = isPolicySet(backupPolicy, service.spec)
    ? `to back it up first, run '${formatAction({ kind: "back-up", name })}'`
    : "it has no backup schedule";
  warn(
    `the newer image may migrate the data in ${nameSome(paths)}, which a rollback does not undo; ${backup}`,
  );
}

/** Asks before the first update, so that declining leaves no stack half updated. Scripts are not asked. */
async function confirmData(
  { confirm }: CommandContext,
  outdated: readonly CheckedService[],
): Promise<void> {
  const names = outdated
    .filter(({ service }) => listDataPaths(service.spec).length > 0)
    .map(({ service }) => toPrintable(serviceName(service)));
  if (names.length === 0 || confirm === undefined) return;
  if (await confirm(`Update ${names.join(", ")}?`)) return;
  throw new CliError("failed", {
    what: "nothing was updated",
    why: "you did not confirm",
    remedy: "back the data up and confirm, or name only the services without data",
  });
}

function toChange({ images }: CheckedService): (spec: ServiceSpec) => ServiceSpec {
  const outdated = images.filter(({ state }) => state === "outdated");
  return (spec) => withNewerImages(spec, new Map(outdated.map((it) => [it.image, it.latest])));
}

/** Returns whether the command must fail. An image without a tag to follow only matters if the user expects an update. */
function tellUnchecked(
  context: CommandContext,
  { images, service }: CheckedService,
  isNamed: boolean,
): boolean {
  const hasNoTag = isNamed && !images.some(({ latest }) => latest !== "");
  const unchecked = images.filter(({ state }) => state === "unknown" || hasNoTag);
  for (const { image, reason } of unchecked)
    context.report({
      kind: "warning",
      text: `${serviceName(service)}: ${formatPinnedImage(image)}: ${reason}`,
    });
  return unchecked.length > 0;
}

/** Updating these services does more than replace an image, so the user has to name them. */
function isRoutine(context: CommandContext, { service }: CheckedService): boolean {
  const { spec } = service;
  if (!isJob(spec) && !isUpdateHeld(service)) return true;
  const why = isJob(spec) ? "the job would run again" : "another update of it is held";
  const text = `skipping ${spec.annotations.name}, because ${why}`;
  context.report({ kind: "note", text, remedy: "name it to update it" });
  return false;
}
