// Plans and applies actions. Both start from the same prepared change, so the plan describes what is applied.

import { hash } from "node:crypto";
import { formatShellLine } from "@swarmkit/spec/parse";
import { CliError } from "../../base/errors.ts";
import { isUnknownCall } from "../../client/rpc-error.ts";
import { listPlanWarnings, plannedTaskName, summarizePlan } from "../../format/task-plan.ts";
import { findNode, findService } from "../../operations/find-object.ts";
import { type Action, isCommand } from "../../view-model/actions.ts";
import { toLowerCase } from "../../view-model/node-row.ts";
import type { ActionPlan } from "../../view-model/session.ts";
import { type Change, prepareServiceChange, type SessionContext, stalePlan } from "./changes.ts";
import { prepareNodeChange } from "./node-changes.ts";
import { withNotes } from "./scope.ts";
import { prepareStackRollback } from "./stack-changes.ts";

/** Bounds what a slow page can leave queued, because a command cannot wait for it. */
const outputLengthMax = 256 * 1024;

export async function planAction(context: SessionContext, action: Action): Promise<ActionPlan> {
  const notes: string[] = [];
  const risks: string[] = [];
  const onRisk = (name: string): void => void risks.push(name);
  const { basis, change } = await prepare({ ...withNotes(context, notes), onRisk }, action);
  const plan = await change.plan().catch((error: unknown) => {
    if (!(error instanceof CliError && isUnknownCall(error.cause))) throw error;
    notes.push(error.message);
    return "The effect on the tasks is unknown";
  });
  const names = [...new Set(risks)];
  const accepting = names.flatMap((it) => ["--accept-risk", it]);
  const head = {
    title: change.title,
    command: formatShellLine(["swarmctl", ...accepting, ...change.words]),
    changes: change.fields ?? [],
    isDestructive: change.isDestructive === true || names.length > 0,
    ...(names.length > 0 && { risks: names }),
    // Whoever applies the plan has accepted the risks that it has shown, and no others.
    basis: [basis, ...names].join("\n"),
  };
  if (typeof plan === "string") return { ...head, summary: plan, steps: [], warnings: notes };
  return {
    ...head,
    isDestructive: head.isDestructive || plan.losesData,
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
  context: SessionContext,
  action: Action,
  planned: string,
  onOutput: (text: string) => void = () => undefined,
): Promise<string> {
  const notes: string[] = [];
  const [digest, ...acceptedRisks] = planned.split("\n");
  const own = { ...withNotes(context, notes), acceptedRisks, confirm: undefined };
  const { basis, change, noun } = await prepare(own, action);
  if (basis !== digest) throw stalePlan(noun);
  // The plan has shown the notes so far.
  const shownCount = notes.length;
  let lengthLeft = outputLengthMax;
  await change.apply((text) => {
    if (text === "" || lengthLeft < 0) return;
    lengthLeft -= text.length;
    onOutput(lengthLeft < 0 ? "The rest of the output is omitted\n" : text);
  });
  return [
    change.message,
    ...notes.slice(shownCount).filter((note) => notes.indexOf(note) >= shownCount),
  ].join("; ");
}

interface Prepared {
  readonly basis: string;
  readonly change: Change;
  /** The subject of the error for a stale plan. */
  readonly noun: string;
}

/** The basis ignores status changes, which are constant in a service that needs attention. */
async function prepare(context: SessionContext, action: Action): Promise<Prepared> {
  if (isCommand(action)) {
    const noun = action.kind === "deploy" ? "stack or an image's tag" : "secret";
    return toPrepared(noun, await context.prepareCommand(context, action));
  }
  if ("stack" in action)
    return toPrepared(
      "stack",
      await prepareStackRollback(context, action.stack, action.revision ?? 0),
    );
  if ("nodeId" in action) {
    const node = await findNode(context, action.nodeId);
    const { annotations, availability } = node.spec;
    return toPrepared(
      "node",
      await prepareNodeChange(context, node, action),
      availability,
      Object.entries(annotations.labels).sort(),
    );
  }
  const service = await findService(context, action.serviceId);
  const noun = action.kind === "image" ? "service or the image's tag" : "service";
  return toPrepared(
    noun,
    await prepareServiceChange(context, service, action),
    service.specVersion?.index,
  );
}

/** The basis is a digest, so that it fits in a message from the page. */
function toPrepared(noun: string, change: Change, ...state: readonly unknown[]): Prepared {
  return { noun, change, basis: hash("sha256", JSON.stringify([state, change.resolved])) };
}
