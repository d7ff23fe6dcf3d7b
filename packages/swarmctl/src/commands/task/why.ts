import type { Node, Service } from "@swarmkit/proto/types";
import { isGlobal } from "@swarmkit/spec";
import type { CommandContext } from "../../context.ts";
import { type AnyCommand, defineCommand } from "../../define-command.ts";
import { CliError } from "../../errors.ts";
import { chooseTask, explainTask, formatExplanation } from "../../format/explain-task.ts";
import { placeOf } from "../../format/predecessor.ts";
import { latestTask } from "../../format/slot-task.ts";
import { placeName } from "../../format/task-news.ts";
import { findTask } from "../find-object.ts";
import { type ReportFlags, reportFlags, writeReport } from "../inspect-output.ts";

export const taskWhy: AnyCommand = defineCommand<ReportFlags>({
  summary: "Say why a task, or a service, is not running, and what to do",
  argument: { name: "task", completes: "task" },
  flags: reportFlags,
  async run(context, { names: [wanted], flags }) {
    const named = await findNamedService(context, wanted);
    const asked = named === undefined ? await findTask(context, wanted, latestTask) : undefined;
    const serviceId = named?.id ?? asked?.serviceId ?? "";
    const [service, { tasks }, { nodes }] = await Promise.all([
      named ?? findServiceById(context, serviceId),
      context.client.call("ListTasks", { filters: { serviceIds: [serviceId] } }),
      context.client.call("ListNodes", {}),
    ]);
    const facts = { service, nodes, tasks, nowMs: context.nowMs };
    const task = asked ?? chooseTask(facts);
    if (task === undefined) throw noTasks(wanted, service, nodes);
    const siblings = tasks.filter((other) => placeOf(other) === placeOf(task));
    const explanation = explainTask(task, { ...facts, siblings });
    const name = placeName(
      task,
      task.slot === 0 && service !== undefined && isGlobal(service.spec),
    );
    await writeReport(context, flags, explanation, () =>
      formatExplanation(name, explanation, context.widthMax),
    );
  },
});

/** A service's whole name comes before the beginning of a task's id, as names do everywhere. */
async function findNamedService(
  { client }: CommandContext,
  name: string,
): Promise<Service | undefined> {
  if (name === "") return undefined;
  const { services } = await client.call("ListServices", { filters: { names: [name] } });
  return services.length === 1 ? services[0] : undefined;
}

/** Tasks outlive their service for a moment. */
async function findServiceById(
  { client }: CommandContext,
  serviceId: string,
): Promise<Service | undefined> {
  const { services } = await client.call("ListServices", { filters: { idPrefixes: [serviceId] } });
  return services.find(({ id }) => id === serviceId);
}

function noTasks(name: string, service: Service | undefined, nodes: readonly Node[]): CliError {
  const constraints = service?.spec.task.placement?.constraints ?? [];
  const what = `service ${name} has no tasks`;
  const isEmpty = service?.spec.replicated?.replicas === 0;
  if (isEmpty) {
    const remedy = `'swarmctl service scale ${name}=1' starts one`;
    return new CliError("not-found", { what, why: "it was scaled to 0", remedy });
  }
  if (service !== undefined && isGlobal(service.spec)) {
    const wish =
      constraints.length === 0 ? "" : ` and is as it wants: ${constraints.join(" and ")}`;
    const why = `it has one on each node that is up${wish}; of ${nodes.length} none is so`;
    return new CliError("not-found", { what, why, remedy: "'swarmctl node ls' shows the nodes" });
  }
  const why = "the leader has made none yet, or they have all ended";
  const remedy = `'swarmctl service ps ${name}' shows those that have ended`;
  return new CliError("not-found", { what, why, remedy });
}
