import type { Service } from "@swarmkit/proto/types";
import { isGlobal, isStopped } from "@swarmkit/spec";
import {
  adviseOnPause,
  chooseTask,
  latestTask,
  placeName,
  type TaskFacts,
} from "@swarmkit/spec/problems";
import { findHoldReason, isCronJob } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { CliError } from "../../base/errors.ts";
import { type ReportFlags, reportFlags, writeReport } from "../../cli/print/inspect-output.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import { toPrintable } from "../../format/printable.ts";
import { formatReport } from "../../format/tasks/task-explanation.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findNamedService, findTask } from "../../operations/find-object.ts";
import { loadLastLines } from "../../operations/last-log-lines.ts";
import { loadExplanation, loadFacts } from "../../operations/task/explain.ts";

export const taskWhy: AnyCommand = defineCommand<ReportFlags>({
  summary: "Explain why a task or service is not running and suggest a fix",
  examples: [
    ["Find out why a service is not running", "swarmctl task why web"],
    ["Explain one replica", "swarmctl task why web.2"],
  ],
  argument: { name: "task", completes: "task" },
  flags: reportFlags,
  async run(context, { names: [wanted], flags }) {
    const named = await findNamedService(context, wanted);
    const asked = named === undefined ? await findTask(context, wanted, latestTask) : undefined;
    const serviceId = named?.id ?? asked?.serviceId ?? "";
    const facts = await loadFacts(context, serviceId, named);
    const { service } = facts;
    const task = asked ?? chooseTask(facts);
    if (task === undefined) throw noTasks(wanted, facts);
    const { explanation, quoted } = await loadExplanation(context, task, facts);
    const name = placeName(
      task,
      task.slot === 0 && service !== undefined && isGlobal(service.spec),
    );
    await writeReport(context, flags, explanation, async () => {
      const { reasons, summary } = explanation;
      const [effect, log] = await Promise.all([
        named === undefined ? "" : loadEffect(context, named),
        quoted === undefined ? [] : loadLastLines(context, quoted),
      ]);
      return (
        effect +
        formatReport({ heading: `Task ${name} ${summary}`, reasons, log }, context.widthMax)
      );
    });
  },
});

/** Returns the line with which `status` reports the service, if it does. */
async function loadEffect({ client }: CommandContext, { id }: Service): Promise<string> {
  const listed = await client.call("ListProblems", {}).catch(skipFailure);
  const title = ["down", "service", "release"]
    .map((kind) => listed?.problems.find((problem) => problem.id === `${kind}/${id}`)?.title)
    .find(Boolean);
  // The title of a job's problem repeats the task's summary.
  return title === undefined || title.startsWith("Task ") ? "" : `${toPrintable(title)}\n`;
}

function noTasks(name: string, { nodes, service, wayBack }: Omit<TaskFacts, "siblings">): CliError {
  const constraints = service?.spec.task.placement?.constraints ?? [];
  const what = `service ${name} has no tasks`;
  if (service !== undefined && isStopped(service.spec)) {
    const stack = stackOf(service);
    const remedy = `run 'swarmctl start ${stack ? `-p ${stack} ` : ""}${name}'`;
    return new CliError("not-found", { what, why: "it is stopped", remedy });
  }
  if (service !== undefined && isCronJob(service.spec)) {
    const remedy = `run 'swarmctl job ls ${name}' to see its runs`;
    return new CliError("not-found", { what, why: "it is a cron job", remedy });
  }
  if (service !== undefined && findHoldReason(service) !== undefined) {
    const why = service.updateStatus?.message ?? "";
    return new CliError("not-found", { what, why, remedy: adviseOnPause(service, wayBack) });
  }
  const isEmpty = service?.spec.replicated?.replicas === 0;
  if (isEmpty) {
    const remedy = `run 'swarmctl service scale ${name}=1' to start one`;
    return new CliError("not-found", { what, why: "it was scaled to 0", remedy });
  }
  if (service !== undefined && isGlobal(service.spec)) {
    const clause = constraints.length === 0 ? "" : ` that matches ${constraints.join(" and ")}`;
    const why = `it runs one task on each available node${clause}, and none of the ${nodes.length} nodes qualifies`;
    return new CliError("not-found", {
      what,
      why,
      remedy: "run 'swarmctl node ls' to check the nodes",
    });
  }
  const why = "the leader has not created any yet, or they have all stopped";
  const remedy = `run 'swarmctl service ps ${name}' to see its task history`;
  return new CliError("not-found", { what, why, remedy });
}
