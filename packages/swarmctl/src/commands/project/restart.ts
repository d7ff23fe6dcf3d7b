import type { ServiceSpec } from "@swarmkit/proto/types";
import { isStopped, toStarted } from "@swarmkit/spec";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { forceUpdate } from "../../operations/service/change-spec.ts";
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

export const projectRestart: AnyCommand = defineCommand<LifecycleFlags>({
  summary: "Replace the tasks of the project's services in a rolling update",
  examples: [["Restart one service", "swarmctl restart web"]],
  moreArguments: [servicesArgument],
  flags: lifecycleFlags,
  async run(context, { more, flags }) {
    const { services } = await findChanged(context, flags, more);
    const others = withoutJobs("restart", services, more.length > 0);
    await checkNotRestoring(context, "restart", others);
    for (const service of others) checkNotPaused("restart", service);
    const groups = inDependencyOrder(others);
    await applyTransition(context, flags, { verb: "Restarting", groups, change: toRestarted });
  },
});

/** As in Compose, restarting a stopped service starts it. */
function toRestarted(spec: ServiceSpec): ServiceSpec {
  return isStopped(spec) ? toStarted(spec) : forceUpdate(spec);
}
