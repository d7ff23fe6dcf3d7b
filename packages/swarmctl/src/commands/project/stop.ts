import type { Service } from "@swarmkit/proto/types";
import { isJob, isStopped, isUpdatePaused, mayBeRunning, toStopped } from "@swarmkit/spec";
import { listFeatures } from "@swarmkit/spec/features";
import { isCronJob, isUpdateHeld } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { nameSome, serviceName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { awaitGone, withRuns } from "../../stack/apply/await-gone.ts";
import { findChanged, servicesArgument } from "./find-services.ts";
import {
  applyTransition,
  inDependencyOrder,
  type LifecycleFlags,
  lifecycleFlags,
} from "./lifecycle.ts";

export const projectStop: AnyCommand = defineCommand<LifecycleFlags>({
  summary: "Stop the project's services, and keep their settings and volumes",
  examples: [
    ["Stop all services", "swarmctl stop"],
    ["Stop one service", "swarmctl stop worker"],
  ],
  moreArguments: [servicesArgument],
  flags: {
    ...lifecycleFlags,
    detach: { ...lifecycleFlags.detach, summary: "do not wait for the tasks to stop" },
  },
  async run(context, { more, flags }) {
    const { services } = await findChanged(context, flags, more);
    const running = services.filter(isRunning);
    if (running.length > 0) await checkLeader(context, running);
    else if (flags.quiet !== true) context.write("No service is running\n");
    const wait = (stopped: readonly Service[]): Promise<void> =>
      awaitGone(
        context,
        stopped.map(({ id }) => id),
      );
    const groups = inDependencyOrder(running).toReversed();
    await applyTransition(context, flags, { verb: "Stopping", groups, change: toStopped, wait });
    if (flags.detach === true) return;
    // The tasks of an interrupted command may still be stopping.
    await wait(services.filter(({ spec }) => isStopped(spec)));
    await warnOfRuns(context, services);
  },
});

function isRunning({ spec }: Service): boolean {
  return !isJob(spec) && !isStopped(spec) && (spec.replicated?.replicas !== 0 || isCronJob(spec));
}

/** An earlier leader would reject the label as a typo, or ignore it. */
async function checkLeader(context: CommandContext, services: readonly Service[]): Promise<void> {
  const { nodes } = await context.client.call("ListNodes", { filters: { roles: ["MANAGER"] } });
  const leader = nodes.find(({ managerStatus }) => managerStatus?.leader);
  if (leader !== undefined && !listFeatures(leader).includes("stopped-services"))
    throw new CliError("failed", {
      what: "nothing was stopped",
      why: "the leader runs Docker or an earlier version of swarmd",
      remedy: "upgrade the managers, or run 'swarmctl service scale NAME=0' for each service",
    });
  // The leader refuses to stop a held update, which counts as paused too.
  printFindings(
    context,
    services
      .filter((it) => isUpdatePaused(it) && !isUpdateHeld(it))
      .map((service) => ({
        reason: `the last update of ${serviceName(service)} is paused, so its replicas may start again with the new version`,
        remedy: "to return to the previous one, start it with 'swarmctl rollback'",
      })),
  );
}

/** Ending a migration or a report halfway could do more harm than letting it finish. */
async function warnOfRuns(context: CommandContext, services: readonly Service[]): Promise<void> {
  const { client } = context;
  const lasting = new Set(services.flatMap(({ id, spec }) => (isJob(spec) ? [] : id)));
  const ids = await withRuns(
    client,
    services.map(({ id }) => id),
  );
  const serviceIds = ids.filter((id) => !lasting.has(id));
  if (serviceIds.length === 0) return;
  const { tasks } = await client.call("ListTasks", { filters: { serviceIds } });
  const names = new Set(tasks.filter(mayBeRunning).map((it) => it.serviceAnnotations.name));
  if (names.size === 0) return;
  const reason = `these jobs keep running until they finish: ${nameSome([...names])}`;
  printFindings(context, [{ reason, remedy: "to end one, run 'swarmctl service rm NAME'" }]);
}
