// Plans and applies actions. Both start from the same prepared change, so the plan describes what is applied.

import { hash } from "node:crypto";
import { formatShellLine } from "@swarmkit/spec/parse";
import { CliError } from "../../base/errors.ts";
import { toCliError } from "../../client/report-error.ts";
import { isUnknownCall } from "../../client/rpc-error.ts";
import type { Judge } from "../../operations/command/context.ts";
import { findNode, findService } from "../../operations/find-object.ts";
import { describeTaskPlan } from "../../operations/task-plan.ts";
import { type Action, isCommand } from "../../view-model/actions.ts";
import type { ActionPlan, Failure } from "../../view-model/session.ts";
import { liveKeyOf, type Step, stepsOf, toSentence, type Verdict } from "../../view-model/steps.ts";
import { type Change, prepareServiceChange, type SessionContext, stalePlan } from "./changes.ts";
import { followChange } from "./follow.ts";
import { prepareNodeChange } from "./node-changes.ts";
import { prepareStackRollback } from "./stack-changes.ts";
import { withSteps } from "./step-stream.ts";

export async function planAction(context: SessionContext, action: Action): Promise<ActionPlan> {
  const steps: Step[] = [];
  const own = withSteps(context, (step) => {
    if (step.kind !== "progress" && step.kind !== "verdict") steps.push(step);
  });
  try {
    const { basis, change } = await prepare(own, action);
    const plan = await change.plan().catch((error: unknown) => {
      if (!(error instanceof CliError && isUnknownCall(error.cause))) throw error;
      own.report({ kind: "warning", text: error.message });
      return "The effect on the tasks is unknown";
    });
    if (typeof plan !== "string") own.report(describeTaskPlan(plan, change.hold));
    else if (stepsOf(steps, "summary").length === 0) own.report({ kind: "summary", text: plan });
    const risks = [...new Set(stepsOf(steps, "risk").map(({ name }) => name))];
    const accepting = risks.flatMap((it) => ["--accept-risk", it]);
    const losesData = risks.length > 0 || (typeof plan !== "string" && plan.losesData);
    return {
      title: change.title,
      command:
        change.words.length === 0
          ? ""
          : formatShellLine(["swarmctl", ...accepting, ...change.words]),
      steps: [...new Map(steps.map((step) => [JSON.stringify(step), step])).values()],
      isDestructive: change.isDestructive === true || losesData,
      // A user who applies the plan has accepted the risks that it has shown, and no others.
      basis: [basis, ...risks].join("\n"),
    };
  } catch (error) {
    const { kind, parts } = toCliError(error, "the plan");
    const failure: Failure = {
      ...parts,
      ...(kind === "usage" && { isHarmless: true }),
      steps: stepsOf(steps, "error", "risk", "warning"),
    };
    throw new CliError(kind, failure);
  }
}

export interface Applied {
  readonly verdict: Verdict;
  /** Waits for the outcome, if the verdict is not final and somebody listens. */
  readonly follow?: (() => Promise<Verdict>) | undefined;
}

export async function applyAction(
  context: SessionContext,
  action: Action,
  planned: string,
  onStep?: (step: Step) => void,
): Promise<Applied> {
  const [digest, ...acceptedRisks] = planned.split("\n");
  const shown = new Set<string>();
  const unheard: string[] = [];
  const state: { isPrepared?: true; verdict?: Verdict; judge?: Judge } = {};
  const conclude = onStep && ((judge: Judge): void => void Object.assign(state, { judge }));
  const own = withSteps({ ...context, acceptedRisks, conclude, confirm: undefined }, (step) => {
    const json = JSON.stringify(step);
    // The plan has shown the steps so far, and a command repeats them. Only the page knows which warnings are new.
    if (!state.isPrepared) {
      if (step.kind === "warning" && !shown.has(json)) onStep?.(step);
      shown.add(json);
    } else if (step.kind === "verdict") state.verdict = step;
    else if (shown.has(json) && liveKeyOf(step) === undefined) return;
    else if (onStep) onStep(step);
    else unheard.push(...stepsOf([step], "note", "warning").map(toSentence));
  });
  const { basis, change, noun } = await prepare(own, action);
  if (basis !== digest) throw stalePlan(noun);
  state.isPrepared = true;
  // The outcome must not depend on the details of its verdict.
  const findVerdict = async (error?: unknown): Promise<Verdict | undefined> =>
    state.verdict ?? (await state.judge?.(error).catch(() => undefined));
  await change.apply().catch(async (error: unknown) => {
    const verdict = await findVerdict(error);
    if (verdict) onStep?.(verdict);
    throw error;
  });
  // A judge that has failed leaves it open whether the update is held.
  const tone = state.judge ? "warning" : "ok";
  const text = state.judge ? `${change.title}: the result could not be read` : change.message;
  const found = (await findVerdict()) ?? { kind: "verdict", tone, text };
  const verdict = { ...found, text: [found.text, ...unheard].join("; ") };
  const { follow } = change;
  return { verdict, follow: onStep && follow && (() => followChange(own, follow, verdict)) };
}

interface Prepared {
  readonly basis: string;
  readonly change: Change;
  /** The subject of the error for a stale plan. */
  readonly noun: string;
}

/** The basis ignores status changes, which are constant in a service that needs attention. */
async function prepare(context: SessionContext, action: Action): Promise<Prepared> {
  if (isCommand(action)) return toPrepared("swarm", await context.prepareCommand(context, action));
  if ("stack" in action)
    return toPrepared("stack", await prepareStackRollback(context, action.stack, action.revision));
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
  return {
    noun: change.noun ?? noun,
    change,
    basis: hash("sha256", JSON.stringify([state, change.resolved])),
  };
}
