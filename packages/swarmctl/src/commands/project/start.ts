import type { Service } from "@swarmkit/proto/types";
import { isJob, isStopped, isUpdatePaused, toStarted } from "@swarmkit/spec";
import { hasSurvivor } from "@swarmkit/spec/problems";
import { isCronJob } from "@swarmkit/spec/releases";
import { dependenciesOf } from "@swarmkit/spec/stack";
import { serviceName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { StackWait } from "../../stack/apply/stack-wait.ts";
import { findChanged, servicesArgument } from "./find-services.ts";
import {
  applyTransition,
  checkNotPaused,
  checkNotRestoring,
  inDependencyOrder,
  type LifecycleFlags,
  lifecycleFlags,
  withoutJobs,
} from "./lifecycle.ts";

export const projectStart: AnyCommand = defineCommand<LifecycleFlags>({
  summary: "Start the project's stopped services as they were",
  examples: [["Start a service, and those that it depends on", "swarmctl start web"]],
  moreArguments: [servicesArgument],
  flags: lifecycleFlags,
  async run(context, { more, flags }) {
    const { all, services } = await findChanged(context, flags, more);
    // A cron job that is not stopped has been started, so a script can repeat the command.
    if (more.length > 0)
      withoutJobs(
        "start",
        services.filter(({ spec }) => isJob(spec)),
        true,
      );
    const needed = new Set(services);
    for (const { spec } of needed)
      for (const other of all) if (dependenciesOf(spec).has(serviceName(other))) needed.add(other);
    await checkNotRestoring(context, "start", [...needed]);
    const groups = inDependencyOrder([...needed].filter(({ spec }) => isStopped(spec)));
    for (const service of groups.flat()) checkNotPaused("start", service);
    if (groups.length === 0 && flags.quiet !== true) context.write("No service is stopped\n");
    await applyTransition(context, flags, { verb: "Starting", groups, change: toStarted });
    if (flags.detach !== true) await awaitOthers(context, [...needed], flags.quiet === true);
  },
});

/** Success means that the services run, including those that were not stopped. */
async function awaitOthers(
  context: CommandContext,
  services: readonly Service[],
  isQuiet: boolean,
): Promise<void> {
  const wait = new StackWait(context, isQuiet, context.timeoutMs);
  const names = new Set<string>();
  for (const service of services) {
    const { id, spec } = service;
    if (isStopped(spec) || isJob(spec) || isCronJob(spec)) continue;
    const { tasks } = await context.client.call("ListTasks", { filters: { serviceIds: [id] } });
    // The version before a paused update may still be serving.
    if (isUpdatePaused(service) && hasSurvivor(service, tasks)) continue;
    wait.addUnchanged(service, tasks);
    names.add(serviceName(service));
  }
  await wait.until(names, () => false);
}
