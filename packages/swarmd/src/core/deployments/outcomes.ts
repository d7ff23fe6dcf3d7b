// Writes a deployment's outcome to its revision in the stack's history.

import type { Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isJob, isOfThisRun, isTaskDirty, isTerminal, isWanted } from "@swarmkit/spec";
import {
  type DeploymentRecord,
  findOwnRevision,
  judgeServices,
  monitorMs,
} from "@swarmkit/spec/deployments";
import { isNeeded } from "@swarmkit/spec/problems";
import { deploymentRecords } from "@swarmkit/spec/records";
import {
  digestRevision,
  type RevisionOutcome,
  revisionKey,
  stackRecords,
} from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { cacheByIdentity } from "@swarmkit/spec/swarm-state";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";
import { statusTime } from "../model/task-time.ts";
import { changeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

const failedStates: ReadonlySet<string> = new Set(["FAILED", "REJECTED"]);
const crashLoopCrashesMin = 3;
/** After a crash, the next task must run this long. */
const settledMs: Millis = 60_000;

/** For a deployment that is applied. A failed update can be resumed, so only success and a later change end it. */
export function recordOutcome(
  tx: WriteTransaction,
  stack: string,
  record: DeploymentRecord,
  now: Millis,
): void {
  const revision = findOwnRevision(tx, stack, record);
  const outcome = revision?.outcome === "deployed" ? undefined : judge(tx, stack, record, now);
  if (revision !== undefined && outcome !== undefined) {
    const isUnreleased = revision.isUnreleased && outcome !== "deployed";
    changeRecord(tx, stackRecords, revisionKey(stack, revision.number), {
      outcome,
      isUnreleased,
      isUnattended: true,
    });
    if (outcome !== "deployed" && outcome !== "rolled back") return;
  }
  changeRecord(tx, deploymentRecords, stack, { state: "ended" });
}

/** Undefined if another client has changed a service since, so that the stack says nothing about the deployment. */
function judge(
  view: ReadView,
  stack: string,
  { fingerprint, startedAt }: DeploymentRecord,
  now: Millis,
): RevisionOutcome | undefined {
  const services = listServices(view, stack);
  const isUndone = ({ updateStatus }: Service): boolean =>
    updateStatus?.state.startsWith("ROLLBACK") === true && toMs(updateStatus.startedAt) > startedAt;
  if (services.some(isUndone)) return "rolled back";
  if (takeFingerprint(view, stack) !== fingerprint) return undefined;
  const tasksOf = ({ id }: Service): readonly Task[] =>
    view.find("task", { by: "service", serviceId: id });
  const nodes = view.find("node", { by: "all" });
  const outcome = judgeServices(services, { nodes, tasks: services.flatMap(tasksOf) });
  const doubts = services.map((service) => {
    const tasks = tasksOf(service).filter(({ nodeId }) =>
      isNeeded(service, view.get("node", nodeId)),
    );
    return findDoubt(service, tasks, startedAt, now);
  });
  if (doubts.includes("failed")) return "failed";
  return outcome === "deployed" && doubts.includes("in progress") ? "in progress" : outcome;
}

/** A task in a crash loop is running for a moment, and one that is not restarted leaves no wanted task behind. */
function findDoubt(
  service: Service,
  tasks: readonly Task[],
  startedAt: Millis,
  now: Millis,
): RevisionOutcome | undefined {
  const current = tasks.filter(
    (task) =>
      task.desiredState !== "REMOVE" &&
      isOfThisRun(task, service) &&
      !isTaskDirty(service, task, undefined),
  );
  const doubts = [...Map.groupBy(current, ({ nodeId, slot }) => slot || nodeId).values()].map(
    (slot) => {
      const crashes = slot.filter(
        (task) => failedStates.has(task.status.state) && statusTime(task) >= startedAt,
      );
      const live = slot.find((task) => isWanted(task) && !isTerminal(task.status.state));
      if (live === undefined) {
        const hasEnded =
          crashes.length === 0 || slot.some(({ status }) => status.state === "COMPLETE");
        return hasEnded ? undefined : "failed";
      }
      const provenMs = Math.max(monitorMs(service), crashes.length > 0 ? settledMs : 0);
      if (
        !isJob(service.spec) &&
        live.status.state === "RUNNING" &&
        now - statusTime(live) >= provenMs
      )
        return undefined;
      return crashes.length >= crashLoopCrashesMin ? "failed" : "in progress";
    },
  );
  return doubts.includes("failed") ? "failed" : doubts.find(Boolean);
}

const digestOf = cacheByIdentity((spec: ServiceSpec) => Number.parseInt(digestRevision(spec), 16));

/** Changes with any new revision of a service of the stack, but not with scaling. */
export function takeFingerprint(view: ReadView, stack: string): number {
  return listServices(view, stack).reduce((sum, { spec }) => sum + digestOf(spec), 0);
}

function listServices(view: ReadView, stack: string): readonly Service[] {
  return view.find("service", { by: "all" }).filter((service) => stackOf(service) === stack);
}
