// Plans and applies actions. Both start from the same prepared change, so the plan describes what is applied.
import { formatShellLine } from "@swarmkit/spec/parse";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../cli/command/context.ts";
import { isUnknownCall } from "../../client/rpc-error.ts";
import { listPlanWarnings, plannedTaskName, summarizePlan } from "../../format/task-plan.ts";
import { findNode, findService } from "../../operations/find-object.ts";
import { toLowerCase } from "../model/node-row.ts";
import type { Action, ActionPlan } from "../model/session.ts";
import { type Change, prepareNodeChange, prepareServiceChange } from "./changes.ts";
import { withNotes } from "./scope.ts";

export async function planAction(context: CommandContext, action: Action): Promise<ActionPlan> {
  const notes: string[] = [];
  const { basis, change } = await prepare(withNotes(context, notes), action);
  const plan = await change.plan().catch((error: unknown) => {
    if (!(error instanceof CliError && isUnknownCall(error.cause))) throw error;
    notes.push(error.message);
    return "The effect on the tasks is unknown";
  });
  const head = {
    title: change.title,
    command: formatShellLine(["swarmctl", ...change.words]),
    changes: change.fields ?? [],
    basis,
  };
  if (typeof plan === "string") return { ...head, summary: plan, steps: [], warnings: notes };
  return {
    ...head,
    summary: summarizePlan(plan),
    steps: plan.tasks.map((task) => ({
      action: toLowerCase(task.action),
      task: plannedTaskName(task),
      from: task.fromNode,
      to: task.toNode,
    })),
    warnings: [...notes, ...listPlanWarnings(plan, change.hold)],
  };
}

export async function applyAction(
  context: CommandContext,
  action: Action,
  planned: string,
): Promise<string> {
  const { basis, change } = await prepare(context, action);
  if (basis !== planned) {
    throw new CliError("conflict", {
      what: "nothing was changed",
      why: `the ${"nodeId" in action ? "node" : "service"} was modified after the plan was made`,
      remedy: "start the action again to see a new plan",
    });
  }
  await change.apply();
  return change.message;
}

/** The basis ignores status changes, which are constant in a service that needs attention. */
async function prepare(
  context: CommandContext,
  action: Action,
): Promise<{ readonly basis: string; readonly change: Change }> {
  if ("nodeId" in action) {
    const node = await findNode(context, action.nodeId);
    return { basis: node.spec.availability, change: prepareNodeChange(context, node, action.kind) };
  }
  const service = await findService(context, action.serviceId);
  return {
    basis: String(service.specVersion?.index ?? 0),
    change: await prepareServiceChange(context, service, action),
  };
}
