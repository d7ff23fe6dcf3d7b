import type { ServiceSpec } from "@swarmkit/proto/types";
import { isJob, isStopped, toStarted } from "@swarmkit/spec";
import { isCronJob } from "@swarmkit/spec/releases";
import { usageError } from "../../base/errors.ts";
import { serviceName } from "../../format/names.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { forceUpdate } from "../../operations/service/change-spec.ts";
import { findChanged, servicesArgument } from "./find-services.ts";
import {
  applyTransition,
  inDependencyOrder,
  type LifecycleFlags,
  lifecycleFlags,
} from "./lifecycle.ts";

export const projectRestart: AnyCommand = defineCommand<LifecycleFlags>({
  summary: "Replace the tasks of the project's services in a rolling update",
  examples: [["Restart one service", "swarmctl restart web"]],
  moreArguments: [servicesArgument],
  flags: lifecycleFlags,
  async run(context, { more, flags }) {
    const { services } = await findChanged(context, flags, more);
    const { jobs: [job] = [], others = [] } = Object.groupBy(services, ({ spec }) =>
      isJob(spec) || (isCronJob(spec) && !isStopped(spec)) ? "jobs" : "others",
    );
    if (job !== undefined && (more.length > 0 || others.length === 0)) {
      const name = serviceName(job);
      const remedy = `to run it now, use 'swarmctl job run ${name}'`;
      throw usageError(`cannot restart ${name}`, "it is a job", remedy);
    }
    const groups = inDependencyOrder(others);
    await applyTransition(context, flags, { verb: "Restarting", groups, change: toRestarted });
  },
});

/** As in Compose, restarting a stopped service starts it. */
function toRestarted(spec: ServiceSpec): ServiceSpec {
  return isStopped(spec) ? toStarted(spec) : forceUpdate(spec);
}
