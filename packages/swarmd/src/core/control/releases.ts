// Handlers of the Releases API: pausing, resuming and promoting updates, restoring versions and starting cron jobs.

import type {
  PauseUpdateRequest,
  PromoteUpdateRequest,
  ReleaseResponse,
  RestoreServiceRequest,
  ResumeUpdateRequest,
  RunJobRequest,
  Service,
  StageServiceRequest,
  UpdateStatus,
} from "@swarmkit/proto/types";
import { isUpdatePaused, isUpdateUnderWay, isWanted } from "@swarmkit/spec";
import { isUnrouted } from "@swarmkit/spec/health";
import { readPolicy } from "@swarmkit/spec/policies";
import { cronOverlapPolicy, type HoldRecord, isCronJob, newHold } from "@swarmkit/spec/releases";
import { serviceName } from "@swarmkit/spec/text";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { findCanaryTasks, findCrashedCanaries, findHealthySince } from "../releases/canaries.ts";
import { findHold, findHoldAfterHook, writeHold } from "../releases/holds.ts";
import { activeRunsMax, isRunActive, listRuns, startRun } from "../releases/runs.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import type { ControlContext } from "./context.ts";
import { getById } from "./find-objects.ts";
import { refuseFor } from "./refusals.ts";
import { checkWriters, createService, updateService } from "./services.ts";

const causeLengthMax = 100;

export function pauseUpdate(
  { serviceId }: PauseUpdateRequest,
  tx: WriteTransaction,
  { now }: ControlContext,
): Outcome<ReleaseResponse> {
  return changeUpdate(tx, serviceId, (service, hold) => {
    if (hold !== undefined) writeHold(tx, service, { ...hold, isPaused: true }, now);
    else if (isUpdatePaused(service)) return undefined;
    else if (!isUpdateUnderWay(service)) return refuseFor(service, "has no update in progress");
    else if (service.updateStatus?.state === "ROLLBACK_STARTED") {
      // A rollback already starts only tasks of the proven version.
      writeStatus(tx, service, "ROLLBACK_PAUSED", "rollback paused by the user");
    } else writeHold(tx, service, { ...newHold, since: now, isPaused: true }, now);
    return undefined;
  });
}

export function resumeUpdate(
  { serviceId }: ResumeUpdateRequest,
  tx: WriteTransaction,
  { now }: ControlContext,
): Outcome<ReleaseResponse> {
  return changeUpdate(tx, serviceId, (service, hold) => {
    if (hold !== undefined) return checkWriters(service, tx) ?? resumeHold(tx, service, hold, now);
    if (!isUpdatePaused(service) && !isUpdateUnderWay(service))
      return refuseFor(service, "has no paused update");
    const state = service.updateStatus?.state;
    if (state === "PAUSED") writeStatus(tx, service, "UPDATING", "update in progress");
    if (state === "ROLLBACK_PAUSED")
      writeStatus(tx, service, "ROLLBACK_STARTED", "rollback resumed");
    return undefined;
  });
}

function resumeHold(
  tx: WriteTransaction,
  service: Service,
  hold: HoldRecord,
  now: number,
): Refusal | undefined {
  const { failure, isPaused, stage } = hold;
  if (stage === "hook" && failure !== "") return refuseFailedHook(service);
  // Ending the user's pause does not release the service before the rest of its stack.
  if (hold.hasHookPassed && !(isPaused && hold.isStaged)) {
    writeHold(tx, service, findHoldAfterHook(service, now), now);
    return undefined;
  }
  if (stage === "promotion" && failure === "" && !isPaused) {
    return refuseFor(
      service,
      `is waiting for its canaries to be promoted; run 'swarmctl service promote ${serviceName(service)}'`,
    );
  }
  // Failed canaries are monitored again, as if they were new.
  const resumed = {
    ...hold,
    stage: failure === "" ? stage : "canary",
    since: now,
    isPaused: false,
    failure: "",
  };
  writeHold(tx, service, stage === "rollout" ? undefined : resumed, now);
  return undefined;
}

export function promoteUpdate(
  { force, serviceId, otherServiceIds }: PromoteUpdateRequest,
  tx: WriteTransaction,
  { now }: ControlContext,
): Outcome<ReleaseResponse> {
  const services: Service[] = [];
  for (const id of new Set([serviceId, ...otherServiceIds])) {
    const found = getById(tx, "service", id);
    if (!found.ok) return found;
    const refusal = checkPromotion(tx, found.value, force) ?? checkWriters(found.value, tx);
    if (refusal !== undefined) return refusal;
    services.push(found.value);
  }
  for (const service of services) {
    const waivesHook = findHold(tx, service)?.stage === "hook";
    writeHold(tx, service, waivesHook ? findHoldAfterHook(service, now) : undefined, now);
  }
  return succeed({ service: tx.get("service", serviceId) });
}

function checkPromotion(view: ReadView, service: Service, force: boolean): Refusal | undefined {
  const hold = findHold(view, service);
  if (hold === undefined || hold.stage === "rollout" || hold.hasHookPassed) {
    const remedy = isUpdatePaused(service)
      ? `; run 'swarmctl service resume ${serviceName(service)}' to continue its update`
      : "";
    return refuseFor(service, `has no canaries to promote${remedy}`);
  }
  if (hold.stage === "hook") {
    if (hold.failure === "") return refuseFor(service, "is waiting for its pre-deploy hook");
    return force ? undefined : refuseFailedHook(service);
  }
  const doubt = force ? undefined : findDoubt(view, service, hold);
  return doubt === undefined
    ? undefined
    : refuseFor(service, `${doubt}; use --force to promote anyway`);
}

function findDoubt(view: ReadView, service: Service, hold: HoldRecord): string | undefined {
  if (hold.failure !== "") return "has a failed canary";
  if (hold.stage === "canary") return "is still updating its canaries";
  const tasks = [...findCanaryTasks(view, service, hold).values()].flat();
  if (tasks.length === 0) return "has no canary left, for example because it was scaled down";
  if (tasks.filter(isWanted).some(isUnrouted)) return "has a canary that is unhealthy";
  if (findHealthySince(view, service, hold) === undefined)
    return "has a canary that is not running";
  // With the failure action `continue`, a canary in a crash loop is running most of the time.
  return findCrashedCanaries(view, service, hold).length > 0
    ? "has a canary that has crashed"
    : undefined;
}

export function restoreService(
  request: RestoreServiceRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<ReleaseResponse> {
  const { cause, serviceId, serviceVersion, spec } = request;
  if (cause.length > causeLengthMax) {
    return refuse("invalid-argument", `the cause is longer than ${causeLengthMax} characters`);
  }
  if (serviceId === "") return createService({ spec }, tx, context, { cause });
  return updateService({ serviceId, serviceVersion, spec, rollback: "NONE" }, tx, context, {
    cause,
  });
}

export function stageService(
  { serviceId, serviceVersion, spec }: StageServiceRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<ReleaseResponse> {
  const staging = { ...context, isStaged: true };
  const written =
    serviceId === ""
      ? createService({ spec }, tx, staging)
      : updateService({ serviceId, serviceVersion, spec, rollback: "NONE" }, tx, staging);
  if (!written.ok) return written;
  return changeUpdate(tx, written.value.service?.id ?? "", (service, hold) => {
    if (hold?.stage !== "hook") return checkWriters(service, tx);
    writeHold(tx, service, { ...hold, isStaged: true }, context.now);
    return undefined;
  });
}

export function runJob(
  { serviceId }: RunJobRequest,
  tx: WriteTransaction,
  { ids, now }: ControlContext,
): Outcome<ReleaseResponse> {
  const found = getById(tx, "service", serviceId);
  if (!found.ok) return found;
  const owner = found.value;
  if (!isCronJob(owner.spec)) return refuseFor(owner, "is not a cron job");
  const active = listRuns(tx, serviceId).filter((run) => isRunActive(tx, run));
  const limit = readPolicy(cronOverlapPolicy, owner.spec) === "allow" ? activeRunsMax : 1;
  const oldest = active.at(-1);
  if (oldest !== undefined && active.length >= limit) {
    const { name, result } = oldest;
    const remedy =
      result === "running" && tx.get("service", oldest.serviceId) !== undefined
        ? `wait for it, or stop it with 'swarmctl service rm ${name}'`
        : "try again when its tasks have stopped";
    return refuseFor(owner, `is still running as ${name}; ${remedy}`);
  }
  const id = ids();
  startRun(tx, owner, { id, trigger: "manual", plannedAt: 0, now });
  return succeed({ service: tx.get("service", id) });
}

function changeUpdate(
  tx: WriteTransaction,
  serviceId: string,
  change: (service: Service, hold: HoldRecord | undefined) => Refusal | undefined,
): Outcome<ReleaseResponse> {
  const found = getById(tx, "service", serviceId);
  if (!found.ok) return found;
  return (
    change(found.value, findHold(tx, found.value)) ??
    succeed({ service: tx.get("service", serviceId) })
  );
}

function writeStatus(
  tx: WriteTransaction,
  service: Service,
  state: UpdateStatus["state"],
  message: string,
): void {
  tx.update("service", { ...service, updateStatus: { ...service.updateStatus, state, message } });
}

function refuseFailedHook(service: Service): Refusal {
  const remedy = `run it again with 'swarmctl service update --force ${serviceName(service)}', or skip it with 'swarmctl service promote --force ${serviceName(service)}'`;
  return refuseFor(service, `has a failed pre-deploy hook; ${remedy}`);
}
