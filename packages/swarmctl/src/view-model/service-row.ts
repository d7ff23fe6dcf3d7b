import type { Service, ServiceSpec, UpdateStatusUpdateState } from "@swarmkit/proto/types";
import { isGlobal, isJob } from "@swarmkit/spec";
import { autoscaleOf } from "@swarmkit/spec/autoscale";
import { listLongRunning } from "@swarmkit/spec/pods";
import type { SlotCounts } from "@swarmkit/spec/problems";
import { findHealth, toCounts } from "@swarmkit/spec/problems";
import { findHoldReason, isCronJob, ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { formatRelease } from "../format/images.ts";
import { isLoopbackPort } from "../format/rows/ports.ts";
import { toMs } from "../format/time.ts";
import { toResources } from "./node-row.ts";
import type { RolloutSummary, ServiceActionKind, ServiceSummary } from "./summaries.ts";

const rolloutStates: Readonly<
  Record<UpdateStatusUpdateState, RolloutSummary["state"] | undefined>
> = {
  UNKNOWN: undefined,
  UPDATING: "updating",
  PAUSED: "paused",
  COMPLETED: "completed",
  ROLLBACK_STARTED: "rolling back",
  ROLLBACK_PAUSED: "rollback paused",
  ROLLBACK_COMPLETED: "rolled back",
};

export function toServiceRow(
  service: Service,
  slots: SlotCounts,
  latestRunId: string,
): ServiceSummary {
  const { endpoint, id, meta, spec } = service;
  const counts = toCounts(spec, slots);
  const autoscale = autoscaleOf(spec);
  return {
    id,
    name: spec.annotations.name,
    stack: stackOf(service) ?? "",
    ownerId: ownerIdOf(spec) ?? "",
    latestRunId,
    mode: toMode(spec),
    image: formatRelease(spec.task.container?.image ?? ""),
    health: findHealth(service, counts, slots),
    counts,
    ports: (endpoint?.ports ?? []).map((port) => {
      const address = isLoopbackPort(spec, port) ? "127.0.0.1:" : "";
      return `${address}${port.publishedPort || "*"}:${port.targetPort}/${port.protocol.toLowerCase()}`;
    }),
    reservations: toResources(spec.task.resources?.reservations),
    limits: sumLimits(spec.task),
    rollout: toRollout(service, slots),
    autoscale: autoscale && {
      min: autoscale.min,
      max: autoscale.max,
      cpuPercent: autoscale.cpu ?? 0,
      memoryPercent: autoscale.memory ?? 0,
    },
    actions: listActions(service),
    updatedAt: toMs(meta.updatedAt),
  };
}

function toMode(spec: ServiceSpec): ServiceSummary["mode"] {
  if (isCronJob(spec)) return "cron";
  const mode = isGlobal(spec) ? "global" : "replicated";
  return isJob(spec) ? `${mode}-job` : mode;
}

function toRollout(
  service: Service,
  { outdated = 0, running = 0 }: SlotCounts,
): RolloutSummary | undefined {
  const {
    completedAt,
    message = "",
    startedAt,
    state: code = "UNKNOWN",
  } = service.updateStatus ?? {};
  const state = rolloutStates[code];
  if (state === undefined) return undefined;
  return {
    state,
    message,
    ...(findHoldReason(service) === "paused" && { isPausedByUser: true }),
    updated: running - outdated,
    outdated,
    startedAt: toMs(startedAt),
    completedAt: toMs(completedAt),
  };
}

function listActions(service: Service): readonly ServiceActionKind[] {
  const { previousSpec, spec } = service;
  if (ownerIdOf(spec) !== undefined) return [];
  if (isJob(spec) || isCronJob(spec)) return ["run-job"];
  const actions: ServiceActionKind[] = [];
  if (spec.replicated !== undefined && autoscaleOf(spec) === undefined) actions.push("scale");
  actions.push("restart");
  if (previousSpec !== undefined) actions.push("rollback");
  if (findHoldReason(service) === "promotion") actions.push("promote");
  return actions;
}

/** A pod's usage is the sum of its containers, so it has a limit only if each of them has one. */
function sumLimits(task: Service["spec"]["task"]): ServiceSummary["limits"] {
  const [, ...sidecars] = listLongRunning(task).map(({ spec }) => spec);
  const sum = (key: "memoryBytes" | "nanoCpus"): number =>
    [task, ...sidecars]
      .map(({ resources }) => resources?.limits?.[key] ?? 0)
      .reduce((total, limit) => total && limit && total + limit);
  return toResources({ memoryBytes: sum("memoryBytes"), nanoCpus: sum("nanoCpus") });
}
