import type { Service } from "@swarmkit/proto/types";
import { isJob, isStopped } from "@swarmkit/spec";
import { CliError } from "../../base/errors.ts";
import { submit } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { reportActivity } from "../../operations/progress-output.ts";
import type { DeploymentLease } from "../apply/deployment-lease.ts";
import type { StackWait } from "../apply/stack-wait.ts";
import type { WriteOptions } from "../apply/write-changes.ts";
import { findRetries } from "../plan/find-retries.ts";
import { byName, loadPresent, nameOf, ofStack, type Present } from "../present.ts";
import { isSameRelease, specsOf } from "./judge-revisions.ts";
import { applySteps, type RollbackStep } from "./plan-rollback.ts";

interface Restored {
  readonly lease: DeploymentLease;
  readonly present: Present;
  readonly stack: string;
  readonly steps: readonly RollbackStep[];
  /** Has the restored services, so that an error accounts for them. */
  readonly wait: StackWait;
}

/**
 * Waits for the services whose specs a rollback leaves alone, because success means that the whole stack is running.
 * Resumes their paused updates as a deployment does. Throws CliError if another client has changed a service by then.
 */
export async function awaitUnchanged(
  context: CommandContext,
  { lease, present, stack, steps, wait }: Restored,
  { isDetached, isQuiet }: WriteOptions,
): Promise<void> {
  const changed = new Set(
    steps.flatMap((step) => (step.kind === "create" ? [] : [step.service.id])),
  );
  // The result of a job's last run says nothing about the rollback.
  const services = ofStack(present.services, stack).filter(
    ({ id, spec }) => !changed.has(id) && !isJob(spec),
  );
  const tasks = Map.groupBy(present.tasks, ({ serviceId }) => serviceId);
  const retries = findRetries(present, context.now());
  const resume = async (service: Service): Promise<Service> => {
    // An update without tasks would count as successful.
    if (retries.get(service.id) !== "resume" || isStopped(service.spec)) return service;
    await lease.check();
    reportActivity(context, isQuiet ? "" : `Resuming the update of service ${nameOf(service)}`);
    return (await submit(context, "ResumeUpdate", { serviceId: service.id })).service ?? service;
  };
  for (const service of services)
    wait.addUnchanged(await resume(service), tasks.get(service.id) ?? []);
  if (isDetached) return;
  await wait.until(new Set(services.map(nameOf)), () => false);
  const current = byName((await loadPresent(context, stack)).services);
  for (const spec of applySteps(specsOf(present, stack), steps)) {
    const name = nameOf({ spec });
    const service = current.get(name);
    if (service !== undefined && isSameRelease({ specs: [spec] }, [service.spec])) continue;
    throw new CliError("conflict", {
      what: `stack ${stack} does not match the revision`,
      why: `service ${name} was changed by another client during the rollback`,
      remedy: `check 'swarmctl stack history ${stack}', then roll back again with --to if necessary`,
    });
  }
}
