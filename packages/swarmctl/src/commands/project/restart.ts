import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isStopped, isUpdatePaused, toStarted } from "@swarmkit/spec";
import { isUpdateHeld } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { serviceName } from "../../format/names.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { forceUpdate } from "../../operations/service/change-spec.ts";
import { findChanged, servicesArgument } from "./find-services.ts";
import {
  applyTransition,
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
    for (const service of others) checkNotPaused(service);
    const groups = inDependencyOrder(others);
    await applyTransition(context, flags, { verb: "Restarting", groups, change: toRestarted });
  },
});

/** New tasks get the newest spec, so a restart would replace working replicas with a version that has failed or is on trial. */
function checkNotPaused(service: Service): void {
  if (!isUpdatePaused(service) || isStopped(service.spec)) return;
  const name = serviceName(service);
  const [state, verb] = isUpdateHeld(service) ? ["held", "promote"] : ["paused", "resume"];
  throw new CliError("failed", {
    what: `cannot restart ${name}`,
    why: `its update is ${state}, and new tasks would get that update's version`,
    remedy: `first run 'swarmctl service rollback ${name}', or 'swarmctl service ${verb} ${name}'`,
  });
}

/** As in Compose, restarting a stopped service starts it. */
function toRestarted(spec: ServiceSpec): ServiceSpec {
  return isStopped(spec) ? toStarted(spec) : forceUpdate(spec);
}
