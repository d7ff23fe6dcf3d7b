import type { Service } from "@swarmkit/proto/types";
import { adviseOnPause, describeTakenPort, findPortProblems } from "@swarmkit/spec/problems";
import { findHoldReason } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { listTasks, type TaskListFlags, taskListFlags } from "../../cli/print/list-tasks.ts";
import { showsTable, type UsageFlags, usageFlags } from "../../cli/print/output-flags.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { loadBrokenRules } from "../../operations/service/load-broken-rules.ts";
import { loadWayBack } from "../../operations/service/load-way-back.ts";
import { loadAutoscaleStatus } from "./autoscale-status.ts";

export const servicePs: AnyCommand = defineCommand<TaskListFlags & UsageFlags>({
  summary: "List the tasks of services and their errors",
  examples: [["Show where the tasks of a service run", "swarmctl service ps web"]],
  argument: { name: "service", completes: "service", isVariadic: true },
  flags: { ...taskListFlags, ...usageFlags },
  async run(context, { names, flags }) {
    const services: Service[] = [];
    for (const name of names) services.push(await findService(context, name));
    if (showsTable(flags)) {
      await tellTakenPorts(context, services);
      for (const service of services) await tellHold(context, service);
      for (const service of services) await tellBrokenRules(context, service);
      for (const service of services) await tellAutoscaling(context, service);
    }
    await listTasks(context, flags, {
      filters: { serviceIds: services.map(({ id }) => id) },
      isCurrent: flags.current === true,
      hasErrors: true,
    });
  },
});

async function tellHold(context: CommandContext, service: Service): Promise<void> {
  if (findHoldReason(service) === undefined) return;
  const { name } = service.spec.annotations;
  const wayBack = await loadWayBack(context, { service, stack: stackOf(service) });
  context.tell(
    `${toPrintable(`${name}: ${service.updateStatus?.message}; ${adviseOnPause(service, wayBack)}`)}\n`,
  );
}

async function tellBrokenRules(context: CommandContext, service: Service): Promise<void> {
  const reasons = [...(await loadBrokenRules(context, service)).values()];
  const [first] = reasons;
  if (first === undefined) return;
  const count = reasons.length === 1 ? "1 task is" : `${reasons.length} tasks are`;
  const line = `${service.spec.annotations.name}: ${count} misplaced: ${first.why}; ${first.remedy}`;
  context.tell(`${toPrintable(line)}\n`);
}

async function tellAutoscaling(context: CommandContext, service: Service): Promise<void> {
  for (const { label, value } of await loadAutoscaleStatus(context, service)) {
    const line = `${service.spec.annotations.name}: ${label.toLowerCase()}: ${value}`;
    context.tell(`${toPrintable(line)}\n`);
  }
}

/** Reports published ports that a node cannot open. The task list does not show this problem. */
async function tellTakenPorts(
  context: CommandContext,
  services: readonly Service[],
): Promise<void> {
  const published = services.filter(({ endpoint }) => (endpoint?.ports ?? []).length > 0);
  if (published.length === 0) return;
  const { nodes } = await context.client.call("ListNodes", {});
  for (const service of published) {
    for (const reason of findPortProblems(service, nodes).values()) {
      context.tell(`${describeTakenPort(reason)}\n`);
    }
  }
}
