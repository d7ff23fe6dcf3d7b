import { isStopped, toStarted } from "@swarmkit/spec";
import { dependenciesOf } from "@swarmkit/spec/stack";
import { serviceName } from "../../format/names.ts";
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
  },
});
