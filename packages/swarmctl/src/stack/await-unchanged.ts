import { isJob } from "@swarmkit/spec";
import type { CommandContext } from "../cli/command/context.ts";
import type { RollbackStep } from "./plan-rollback.ts";
import { nameOf, ofStack, type Present } from "./present.ts";
import { StackWait } from "./stack-wait.ts";
import type { WriteOptions } from "./write-changes.ts";

/** Waits for the services that a rollback leaves alone, because success means that the whole stack is running. */
export async function awaitUnchanged(
  context: CommandContext,
  {
    present,
    stack,
    steps,
  }: { readonly present: Present; readonly stack: string; readonly steps: readonly RollbackStep[] },
  { isDetached, isQuiet }: WriteOptions,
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
  const wait = new StackWait(context, isQuiet, context.timeoutMs);
  for (const service of services) wait.addUnchanged(service, tasks.get(service.id) ?? []);
  await wait.until(new Set(services.map(nameOf)), () => false);
}
