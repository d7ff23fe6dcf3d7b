import { isJob } from "@swarmkit/spec";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { StackWait } from "../apply/stack-wait.ts";
import type { WriteOptions } from "../apply/write-changes.ts";
import { byName, loadPresent, nameOf, ofStack, type Present } from "../present.ts";
import { isSameRelease, specsOf } from "./judge-revisions.ts";
import { applySteps, type RollbackStep } from "./plan-rollback.ts";

interface Restored {
  readonly present: Present;
  readonly stack: string;
  readonly steps: readonly RollbackStep[];
  /** Has the restored services, so that an error accounts for them. */
  readonly wait: StackWait;
}

/**
 * Waits for the services that a rollback leaves alone, because success means that the whole stack is running. Throws
 * CliError if another client has changed a service by then.
 */
export async function awaitUnchanged(
  context: CommandContext,
  { present, stack, steps, wait }: Restored,
  { isDetached }: WriteOptions,
): Promise<void> {
  if (isDetached) return;
  const changed = new Set(
    steps.flatMap((step) => (step.kind === "create" ? [] : [step.service.id])),
  );
  // The result of a job's last run says nothing about the rollback.
  const services = ofStack(present.services, stack).filter(
    ({ id, spec }) => !changed.has(id) && !isJob(spec),
  );
  const tasks = Map.groupBy(present.tasks, ({ serviceId }) => serviceId);
  for (const service of services) wait.addUnchanged(service, tasks.get(service.id) ?? []);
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
