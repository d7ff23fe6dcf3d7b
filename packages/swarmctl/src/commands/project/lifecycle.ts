// What `stop`, `start` and `restart` share: they check every change before the first, and follow `depends_on`.

import { findRecord } from "@swarmkit/proto/records";
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isJob, isStopped, isUpdatePaused } from "@swarmkit/spec";
import { isRestoreActive, restoreRecords } from "@swarmkit/spec/backups";
import { isCronJob, isUpdateHeld } from "@swarmkit/spec/releases";
import { dependenciesOf } from "@swarmkit/spec/stack";
import { formatRestoreCommand, wireTexts } from "@swarmkit/spec/text";
import { CliError, usageError } from "../../base/errors.ts";
import { type WaitFlags, waitFlags } from "../../cli/flags/wait-flags.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { serviceName } from "../../format/names.ts";
import { checkChanges, throwFirstError } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";
import { findUnkeptVolumes } from "../../operations/local-data/discarded-volumes.ts";
import { confirmRisks, needsConsent } from "../../operations/risks.ts";
import { changeService } from "../../operations/service/change-service.ts";
import { toUpdate } from "../../operations/task-plan.ts";
import { StackWait } from "../../stack/apply/stack-wait.ts";
import { type ProjectFlags, projectFlags } from "../../stack/project/find-project.ts";

export type LifecycleFlags = ProjectFlags & WaitFlags;

export const lifecycleFlags: FlagRecords<LifecycleFlags> = { ...waitFlags, ...projectFlags };

interface Transition {
  /** As in `Stopping service shop_web`. */
  readonly verb: string;
  /** The services of a group change together, and the next group waits for them. */
  readonly groups: readonly (readonly Service[])[];
  readonly change: (spec: ServiceSpec) => ServiceSpec;
  /** By default, waits as a deployment does, which a crash loop ends. */
  readonly wait?: (changed: readonly Service[]) => Promise<void>;
}

export async function applyTransition(
  given: CommandContext,
  { detach, quiet }: FlagValues<WaitFlags>,
  transition: Transition,
): Promise<void> {
  const { change, groups, verb, wait } = transition;
  const context = await review(given, transition);
  const started = new StackWait(context, quiet === true, context.timeoutMs);
  for (const group of groups) {
    const changed: Service[] = [];
    for (const service of group) {
      if (quiet !== true) context.write(`${verb} service ${serviceName(service)}\n`);
      changed.push((await changeService(context, service, change)).service ?? service);
    }
    if (detach === true) continue;
    for (const service of changed) started.addWritten(service);
    await (wait?.(changed) ?? started.until(new Set(changed.map(serviceName)), () => false));
  }
}

/** Throws for a refusal, which would otherwise leave the project half changed. Returns the context for the changes. */
async function review(
  context: CommandContext,
  { change, groups }: Transition,
): Promise<CommandContext> {
  const services = groups.flat();
  const updates = services.map((service) => toUpdate(service, change(service.spec)));
  const { findings, refusals = [] } = await checkChanges(context.client, updates);
  // A service that has changed in the meantime is read again.
  const refusal = refusals.find(({ message }) => !wireTexts.outOfSequence.parse(message));
  if (refusal !== undefined) throw new RpcError("FAILED_PRECONDITION", refusal.message);
  throwFirstError(findings.filter((it) => !needsConsent(it)));
  const losses = await findUnkeptVolumes(context, services);
  const risks = [...losses, ...findings.filter(needsConsent)];
  // The leader warns of each accepted risk again when it makes the change.
  const report: CommandContext["report"] = (step, output) => {
    const isShown = "text" in step && risks.some(({ reason }) => reason === step.text);
    if (!isShown) context.report(step, output);
  };
  return { ...context, acceptedRisks: await confirmRisks(context, risks), report };
}

/** Leaves out the jobs. Throws CliError if the user has named one, or if there is nothing else. */
export function withoutJobs(
  verb: string,
  services: readonly Service[],
  isNamed: boolean,
): readonly Service[] {
  const { jobs: [job] = [], others = [] } = Object.groupBy(services, ({ spec }) =>
    isJob(spec) || (isCronJob(spec) && !isStopped(spec)) ? "jobs" : "others",
  );
  if (job === undefined || (!isNamed && others.length > 0)) return others;
  const name = serviceName(job);
  const remedy = `to run it now, use 'swarmctl job run ${name}'`;
  throw usageError(`cannot ${verb} ${name}`, "it is a job", remedy);
}

/** Throws CliError if a restore keeps one of the services from running, whatever its spec says. */
export async function checkNotRestoring(
  { client }: CommandContext,
  verb: string,
  services: readonly Service[],
): Promise<void> {
  for (const service of services) {
    const name = serviceName(service);
    const restore = (await findRecord(client, restoreRecords, name))?.record;
    if (restore?.serviceId !== service.id || !restore.isIncomplete) continue;
    throw new CliError("failed", {
      what: `cannot ${verb} ${name}`,
      why: "its restore is incomplete",
      remedy: isRestoreActive(restore)
        ? "wait for the restore to finish"
        : `run '${formatRestoreCommand(name, restore)}' to finish it; 'swarmctl backup status' has the cause`,
    });
  }
}

/** Throws CliError if new tasks could get a version that has failed or is on trial. */
export function checkNotPaused(verb: string, service: Service): void {
  if (!isUpdatePaused(service)) return;
  // A paused rollback starts the restored version, and a stopped service has no working replica to lose.
  if (isStopped(service.spec) && service.updateStatus?.state === "ROLLBACK_PAUSED") return;
  const name = serviceName(service);
  const [state, next] = isUpdateHeld(service) ? ["held", "promote"] : ["paused", "resume"];
  throw new CliError("failed", {
    what: `cannot ${verb} ${name}`,
    why: `its update is ${state}, and new tasks could get that update's version`,
    remedy: `first run 'swarmctl service rollback ${name}', or 'swarmctl service ${next} ${name}'`,
  });
}

/** Groups the services so that each comes after those that it depends on. A cycle is one group. */
export function inDependencyOrder(services: readonly Service[]): readonly (readonly Service[])[] {
  if (services.length === 0) return [];
  const names = new Set(services.map(serviceName));
  const { first = [], later = [] } = Object.groupBy(services, ({ spec }) =>
    dependenciesOf(spec)
      .keys()
      .some((name) => names.has(name))
      ? "later"
      : "first",
  );
  return first.length === 0 ? [later] : [first, ...inDependencyOrder(later)];
}
