import type { Service } from "@swarmkit/proto/types";
import { isUpdateHeld } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { CliError } from "../../base/errors.ts";
import { serviceName } from "../../format/names.ts";
import { toPrintable } from "../../format/printable.ts";
import { checkChanges } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { redirectOutput } from "../../operations/command/print-steps.ts";
import { findChanges } from "../../operations/diff/find-changes.ts";
import { loadServiceHistory } from "../../operations/history/service-history.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { confirmRisks, needsConsent, showRisks } from "../../operations/risks.ts";
import { findTarget, toRestore, toRollback } from "../../operations/service/rollback.ts";
import { isSameService } from "../../stack/history/judge-revisions.ts";
import { type ProjectFlags, projectFlags } from "../../stack/project/find-project.ts";
import { tellNewerVariables } from "../../stack/stored/keep-project.ts";
import { findStoredProject } from "../../stack/stored/variables.ts";
import { serviceRollback } from "../service/rollback.ts";
import { stackRollback } from "../stack/rollback.ts";
import { findChanged } from "./find-services.ts";

interface Flags extends ProjectFlags {
  readonly to: number;
  readonly dryRun: boolean;
  readonly quiet: boolean;
}

export const projectRollback: AnyCommand = defineCommand<ProjectFlags>({
  summary: "Return the project, or one of its services, to the previous version",
  examples: [
    ["Undo the last deployment", "swarmctl rollback"],
    ["Return one service to its previous version", "swarmctl rollback web"],
  ],
  moreArguments: [{ name: "service", completes: "service" }],
  flags: { ...stackRollback.flags, ...projectFlags },
  async run(context, { more, flags }) {
    const { services, stack } = await findChanged(context, flags, more);
    if (stack !== undefined && more.length === 0)
      return await stackRollback.run(context, { names: [stack], more: [stack], flags });
    for (const service of services) await rollBackService(context, service, flags);
  },
});

/** A service's previous spec can be the same version, because a restart or scaling replaces it too. */
async function rollBackService(
  context: CommandContext,
  service: Service,
  flags: FlagValues<Flags>,
): Promise<void> {
  const { previousSpec, spec } = service;
  const name = serviceName(service);
  const history = await loadServiceHistory(context.client, service);
  const earlier = history.findLast(
    (it) => it.outcome === "deployed" && it.spec && !isSameService(it.spec, spec),
  );
  // A rollback is also the way to cancel a restart that is held.
  const keepsVersion = !flags.to && isSameService(previousSpec, spec) && !isUpdateHeld(service);
  const isScaled = previousSpec?.replicated?.replicas !== spec.replicated?.replicas;
  const isRestart = keepsVersion && !isScaled;
  if (earlier === undefined && !flags.to && (isRestart || previousSpec === undefined))
    throw new CliError("failed", {
      what: `cannot roll back service ${name}`,
      why: "its history has no earlier version",
      remedy: "deploy the earlier files, or a fix",
    });
  // The stack's history has other numbers.
  const source = `(see 'swarmctl service history ${name}')`;
  if (earlier !== undefined && keepsVersion && isScaled)
    context.tell(
      `Warning: ${name} keeps its version, because its last change only scaled it; for the earlier version, add --to ${earlier.number}, its own revision ${source}\n`,
    );
  const to = isRestart ? earlier?.number : flags.to;
  const target = history.findLast((it) =>
    to ? it.number === to : isSameService(it.spec, previousSpec),
  );
  const acceptedRisks = await confirmDowngrade(context, service, { ...flags, to });
  if (isRestart && target?.spec && flags.quiet !== true) {
    const { fields } = findChanges(spec, { ...target.spec, replicated: spec.replicated });
    context.tell(
      `${toPrintable(`Rolling back service ${name} to its own revision ${to} ${source}: ${fields.join(", ")}`)}\n`,
    );
  }
  // Scripts read the service's ID from `service rollback`, which prints nothing else unless it is a dry run.
  const own = flags.dryRun === true ? context : redirectOutput(context, "nowhere");
  const stack = stackOf(service);
  // A revision that a rollback or a restart has made is later than the values in it.
  const origin = history.find((it) => it.spec && isSameService(it.spec, target?.spec)) ?? target;
  if (stack !== undefined && origin !== undefined)
    tellNewerVariables(context, await findStoredProject(context.client, stack), origin.createdAt);
  const input = { names: [name], more: [], flags: { ...flags, to } } as const;
  await serviceRollback.run({ ...own, acceptedRisks }, input);
}

/** Returns the accepted risks. The rollback itself reports the other findings. */
async function confirmDowngrade(
  context: CommandContext,
  service: Service,
  { dryRun, to }: FlagValues<Flags>,
): Promise<readonly string[] | undefined> {
  const change =
    to === undefined
      ? { updateService: toRollback(service) }
      : { restoreService: toRestore(service, await findTarget(context, service, to)) };
  const { findings } = await checkChanges(context.client, [change], { isRedeployment: true });
  const downgrades = findings.filter(({ code }) => code === "downgraded-data");
  const risks = downgrades.filter(needsConsent);
  printFindings(
    context,
    downgrades.filter((it) => !needsConsent(it)),
  );
  if (dryRun !== true) return await confirmRisks(context, risks);
  showRisks(context, risks);
  return context.acceptedRisks;
}
