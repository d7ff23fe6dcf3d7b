import type { Service } from "@swarmkit/proto/types";
import { isJob, isStopped, isUpdatePaused, toStarted } from "@swarmkit/spec";
import { hasSurvivor } from "@swarmkit/spec/problems";
import { isCronJob } from "@swarmkit/spec/releases";
import { dependenciesOf } from "@swarmkit/spec/stack";
import { serviceName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findChanged, servicesArgument } from "./find-services.ts";
import {
  applyTransition,
  inDependencyOrder,
  type LifecycleFlags,
  lifecycleFlags,
} from "./lifecycle.ts";

export const projectStart: AnyCommand = defineCommand<LifecycleFlags>({
  summary: "Start the project's stopped services as they were",
  examples: [["Start a service, and those that it depends on", "swarmctl start web"]],
  moreArguments: [servicesArgument],
  flags: lifecycleFlags,
  async run(context, { more, flags }) {
    const { all, services } = await findChanged(context, flags, more);
    const needed = new Set(services);
    for (const { spec } of needed)
      for (const other of all) if (dependenciesOf(spec).has(serviceName(other))) needed.add(other);
    const groups = inDependencyOrder([...needed].filter(({ spec }) => isStopped(spec)));
    if (groups.length === 0 && flags.quiet !== true) context.write("No service is stopped\n");
    await applyTransition(context, flags, { verb: "Starting", groups, change: toStarted });
    for (const service of needed) await warnIfDown(context, service);
  },
});

/** Between its crashes, a failed version can look as if it were running. */
async function warnIfDown({ client, tell }: CommandContext, service: Service): Promise<void> {
  const { id, spec } = service;
  if (isStopped(spec) || isJob(spec) || isCronJob(spec)) return;
  const { tasks } = await client.call("ListTasks", { filters: { serviceIds: [id] } });
  if (
    hasSurvivor(isUpdatePaused(service) ? service : { ...service, updateStatus: undefined }, tasks)
  )
    return;
  const name = serviceName(service);
  tell(
    `Warning: ${name} is not stopped, but no task is serving; run 'swarmctl service ps ${name}'\n`,
  );
}
