// The problems of a service. One incident is one problem, whose title starts with the effect on the application.
//
// Each effect has its own ID, so that an open notification cannot hide a worse one: `down/ID` while no task serves,
// `release/ID` for a failed or paused update, and `service/ID` for the rest. A problem that another one covers is
// undecided, so that no receiver takes it for resolved.
import type { Service, Timestamp } from "@swarmkit/proto/types";
import { isGateway } from "../../gateway/index.ts";
import {
  isGlobal,
  isJob,
  isStopped,
  isUpdatePaused,
  isUpdateUnderWay,
  meetsConstraints,
  shortenImageName,
} from "../../index.ts";
import {
  adviseOnBudgetWait,
  describeBudgetWait,
  findBudgetWait,
  isLastingWait,
} from "../../releases/budget-wait.ts";
import { findHoldReason, isCronJob } from "../../releases/index.ts";
import { stackOf } from "../../stack/labels.ts";
import { advise } from "../../text/action.ts";
import { newestFirst, toMs } from "../../text/time.ts";
import {
  blameUpdate,
  explainUpdate,
  findFailedInUpdate,
  hasCurrentSpec,
  isRestored,
  withRestOfStack,
} from "../explain-update.ts";
import type { Detection, Verdicts } from "../problem.ts";
import { annotateRollback, findHookTask, hasOpenFailure } from "../release-history.ts";
import { hasSurvivor, isDown } from "../service-health.ts";
import {
  type Assessment,
  assessService,
  type Cause,
  explainService,
  explainSlot,
  type TaskCode,
} from "../service-problem.ts";
import { measureLoop, type SlotState } from "../slot-state.ts";
import type { SwarmFacts } from "../swarm-facts.ts";
import { phaseOf } from "../task-phase.ts";
import { chooseWayBack } from "../way-back.ts";

/** An ordinary start or replacement is not listed as an outage unless it takes this long. */
const startMsMax = 30_000;

type Code = TaskCode | "service-down" | "update-failed" | "update-paused" | "update-waiting";

interface Incident extends Assessment {
  readonly service: Service;
  readonly facts: SwarmFacts;
  readonly slots: readonly SlotState[];
  /** What is wrong with the worst slot, or else with the whole service. */
  readonly cause: Cause | undefined;
  readonly release: Cause<Code> | undefined;
  /** Whether the failed update explains the worst slot. */
  readonly isOfRelease: boolean;
}

export function detectService(
  service: Service,
  facts: SwarmFacts,
  slots: readonly SlotState[],
): Verdicts<Code> {
  const { id, spec } = service;
  if (isCronJob(spec) || isStopped(spec)) return [];
  const assessment = assessService(service, facts, slots);
  const { counts, health, sums, worst } = assessment;
  const cause = worst
    ? explainSlot(service, worst, counts, facts)
    : explainService(service, assessment, facts, slots);
  const release = explainRelease(service, facts) ?? explainBudgetWait(service, facts);
  const isOfRelease =
    release?.code === "update-failed" && isExplainedBy(release, service, assessment);
  const incident = { ...assessment, service, facts, slots, cause, release, isOfRelease };
  // A global service has no desired task while all of its nodes are lost or drained.
  const isIdle = isGlobal(spec) && !isJob(spec) && health === "stopped";
  const isUnserved =
    isDown(service, counts, sums) ||
    (isIdle && facts.nodes.some((node) => meetsConstraints(spec.task, node)));
  // A new service gets its first tasks in a moment, or after its hook.
  const isOutage = isUnserved && (slots.length > 0 || cause !== undefined || isOfRelease);
  const found = isOutage ? [reportOutage(incident)] : reportRest(incident);
  // A service has not recovered until its tasks run, and a release has not until another one has succeeded.
  const isUnsettled = {
    service: isOutage || isOfRelease || health === "starting" || counts.starting > 0,
    release: release !== undefined || isUpdatePaused(service) || isUpdateUnderWay(service),
    down: isIdle || isUnserved,
  };
  const undecided = Object.entries(isUnsettled)
    .flatMap(([kind, is]) => (is ? `${kind}/${id}` : []))
    .filter((key) => !found.some((one) => ("unlisted" in one ? one.unlisted : one).id === key));
  return [...found, ...undecided.map((key) => ({ undecided: key }))];
}

/** Scripts match the code of the cause, so the outage keeps it. */
function reportOutage(incident: Incident): Detection<Code> | { unlisted: Detection<Code> } {
  const { cause, facts, isOfRelease, release, service, worst } = incident;
  const { name } = service.spec.annotations;
  const fault = worst || cause?.code === "service-not-running" ? cause : undefined;
  const failure = isOfRelease ? release : fault;
  const main = failure ?? explainWait(incident);
  const codes = [main.code, "service-down", cause?.code, release?.code] as const;
  const isFirst = failure === undefined && isFirstStart(incident);
  const clause = main.code === "service-not-running" ? describeAbsence(service) : main.title;
  const during = main === release ? "" : describeUpdate(service);
  const outage: Detection<Code> = {
    ...main,
    reasons: main.reasons.map((reason) => blameUpdate(reason, service, facts.state, facts.nowMs)),
    codes: [...new Set(codes.flatMap((code) => code ?? []))],
    id: `down/${service.id}`,
    kind: "service",
    name,
    severity: isFirst ? "warning" : "error",
    title: isFirst ? `${name} has not started serving yet` : `${name} is down: ${clause}${during}`,
  };
  return failure || !isOrdinaryStart(incident) ? outage : { unlisted: outage };
}

/** Whether the service has never been up, and its first tasks are starting. */
function isFirstStart({ service, slots }: Incident): boolean {
  const { meta, previousSpec, updateStatus } = service;
  // The history may have lost a task's predecessors.
  const isOriginal = ({ counts, siblings, task }: SlotState): boolean =>
    counts.starting === 1 &&
    siblings.length === 1 &&
    toMs(task.meta.createdAt) - toMs(meta.updatedAt) < startMsMax;
  const isNew = previousSpec === undefined && !updateStatus?.state.startsWith("ROLLBACK");
  return isNew && slots.length > 0 && slots.every(isOriginal);
}

function describeUpdate(service: Service): string {
  if (!isUpdateUnderWay(service)) return "";
  const change = service.updateStatus?.state === "ROLLBACK_STARTED" ? "rollback" : "update";
  const image = service.spec.task.container?.image;
  const isOther = image && image !== service.previousSpec?.task.container?.image;
  return `, during the ${change}${isOther ? ` to ${shortenImageName(image)}` : ""}`;
}

/** Whether the tasks were replaced a moment ago, and the service was not down before. */
function isOrdinaryStart({ facts: { nowMs }, service, slots }: Incident): boolean {
  const isRecent = (time: Timestamp | undefined): boolean => nowMs - toMs(time) < startMsMax;
  const starting = slots.filter(({ counts }) => counts.starting);
  if (starting.length === 0) return isRecent(service.meta.updatedAt);
  return starting.every(({ siblings }) => {
    const tasks = siblings.toSorted(newestFirst);
    const recent = tasks.filter(({ meta }) => isRecent(meta.createdAt));
    const sinceThen = tasks.slice(0, recent.length + 1);
    return recent.length > 0 && !sinceThen.some((task) => phaseOf(task) === "failed");
  });
}

function describeAbsence({ spec }: Service): string {
  const routes = isGateway(spec.annotations) ? ", so no route is served" : "";
  return `it is not running on any node${routes}`;
}

/** Explains an outage in which nothing has failed. */
function explainWait({ counts, facts, release, service, slots }: Incident): Cause<Code> {
  const { name } = service.spec.annotations;
  const slot = slots.find((it) => it.counts.starting);
  if (slot) return { ...explainSlot(service, slot, counts, facts), code: "service-down" };
  const [held] = isUpdatePaused(service)
    ? (release?.reasons ?? explainUpdate(service, [], facts.nowMs))
    : [];
  const why = "none of its tasks is running or starting";
  const reasons = [held ?? { why, ...advise({ kind: "list-tasks", name }) }];
  return { code: "service-down", severity: "error", title: describeAbsence(service), reasons };
}

function reportRest(incident: Incident): readonly Detection<Code>[] {
  const { cause, facts, isOfLostNode, isOfRelease, release, service, worst } = incident;
  const { name } = service.spec.annotations;
  const isCovered = isOfRelease && worst !== undefined;
  const found: Detection<Code>[] = [];
  if (cause !== undefined && !isCovered) {
    // The crash loop was reported while it lasted, and its end is no new problem.
    const hasLeftLoop =
      worst?.counts.serving === 1 &&
      worst.task.status.state === "RUNNING" &&
      measureLoop(worst.task, worst.siblings, facts.nowMs) !== undefined;
    const title = worst ? withEffect(incident, cause.title, false) : cause.title;
    const isQuiet = isOfLostNode || hasLeftLoop;
    found.push({ ...cause, id: `service/${service.id}`, kind: "service", name, title, isQuiet });
  }
  if (release !== undefined) {
    const hasFailed = release.code === "update-failed";
    found.push({
      ...release,
      codes: isCovered ? [release.code, "task-failing"] : [release.code],
      id: `release/${service.id}`,
      kind: "release",
      name,
      title: withEffect(incident, release.title, true),
      isQuiet: !hasFailed,
    });
  }
  return found;
}

function withEffect(
  { counts, service, slots, sums }: Incident,
  clause: string,
  isRelease: boolean,
): string {
  const { name } = service.spec.annotations;
  const { serving = 0, servingOutdated = 0 } = sums;
  if (isJob(service.spec) || serving === 0)
    return isRelease
      ? `${name} is not running, and ${clause}`
      : clause.replace(/^./, (letter) => letter.toUpperCase());
  if (serving < counts.desired)
    return `${serving} of ${counts.desired} replicas of ${name} ${serving === 1 ? "is" : "are"} serving: ${clause}`;
  const previous =
    service.updateStatus?.state === "PAUSED" ? servingOutdated : serving - servingOutdated;
  if (!isRelease || previous !== serving || findBudgetWait(service))
    return `${name} is serving, but ${clause}`;
  const tasks = slots.flatMap(({ siblings }) => siblings);
  return `The previous version of ${name} is ${hasSurvivor(service, tasks) ? "still serving" : "serving again"}: ${clause}`;
}

/** The title is a clause, which follows the effect. */
function explainRelease(service: Service, { nowMs, state }: SwarmFacts): Cause<Code> | undefined {
  const hasFailed = hasOpenFailure(state, service);
  // A running hook releases its update by itself.
  if (!hasFailed && (!isUpdatePaused(service) || findHoldReason(service) === "hook"))
    return undefined;
  const tasks = state.find("task", { by: "service", serviceId: service.id });
  const isOfHook = findHoldReason(service) === "hook-failed";
  const failed = isOfHook ? findHookTask(state, service.id) : findFailedInUpdate(service, tasks);
  const outcomes: Readonly<Record<string, string>> = {
    ROLLBACK_STARTED: "its update failed and is being rolled back",
    ROLLBACK_COMPLETED: "its update failed and was rolled back",
  };
  const isRollback = isRestored(service, state);
  const failure = isRollback ? "its rollback failed" : "its update failed";
  const wayBack = isUpdatePaused(service)
    ? chooseWayBack(state, { service, stack: stackOf(service) })
    : {};
  return {
    code: hasFailed ? "update-failed" : "update-paused",
    severity: hasFailed ? "error" : "warning",
    title: hasFailed
      ? (outcomes[service.updateStatus?.state ?? ""] ?? failure)
      : "its update is paused",
    reasons: explainUpdate(service, tasks, nowMs, wayBack, isRollback).map((reason) =>
      withRestOfStack(
        { ...reason, why: annotateRollback(reason.why, state, service) },
        service,
        state,
      ),
    ),
    taskId: (hasFailed ? failed?.id : undefined) ?? "",
    changedAt: toMs(service.meta.updatedAt),
  };
}

/** The members of a cluster take turns in every update, which is no problem unless a turn takes long. */
function explainBudgetWait(service: Service, { nowMs }: SwarmFacts): Cause<Code> | undefined {
  const wait = findBudgetWait(service);
  const changedAt = toMs(service.meta.updatedAt);
  if (wait === undefined || (!isLastingWait(wait) && nowMs - changedAt < startMsMax))
    return undefined;
  const reasons = [{ why: describeBudgetWait(wait), remedy: adviseOnBudgetWait(wait) }];
  const title = `its update is waiting for ${wait.replica}`;
  return { code: "update-waiting", severity: "warning", title, reasons, changedAt };
}

/** A rollback does not help a task of the other version, or one that has lost its place since the update failed. */
function isExplainedBy(
  release: Cause<Code>,
  service: Service,
  { isOfLostNode, worst }: Assessment,
): boolean {
  const state = service.updateStatus?.state;
  if (state === "ROLLBACK_COMPLETED" || isOfLostNode) return false;
  if (worst === undefined) return true;
  const { task } = worst;
  const isUnplaced = task.status.state === "PENDING" && task.status.err !== "";
  if (isUnplaced && release.taskId !== "") return false;
  return hasCurrentSpec(service, task) === isUpdatePaused(service);
}
