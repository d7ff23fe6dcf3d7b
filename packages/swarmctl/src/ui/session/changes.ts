// Translates each action into the operations that its command uses.
import type { Node, PlanChangesResponse, Service, ServiceSpec } from "@swarmkit/proto/types";
import { isUpdatePaused } from "@swarmkit/spec";
import { moveVolumesPolicy, readPolicy } from "@swarmkit/spec/policies";
import { isActive } from "@swarmkit/spec/problems";
import { canaryPolicy, findHoldReason, isCronJob } from "@swarmkit/spec/releases";
import { usageError } from "../../base/errors.ts";
import type { CommandContext } from "../../cli/command/context.ts";
import { nodeName, serviceName } from "../../format/names.ts";
import { findChanges } from "../../operations/diff/find-changes.ts";
import { isPlainJob } from "../../operations/job/find-runs.ts";
import { changeNode } from "../../operations/node/change-node.ts";
import { warnOfLocalData } from "../../operations/node/warn-of-local-data.ts";
import { changeService } from "../../operations/service/change-service.ts";
import { forceUpdate } from "../../operations/service/change-spec.ts";
import {
  findTarget,
  restoreService,
  toRestore,
  toRollback,
} from "../../operations/service/rollback.ts";
import { isChange, resize } from "../../operations/service/scale.ts";
import { loadTaskPlan, toUpdate } from "../../operations/task-plan.ts";
import type { Action } from "../model/session.ts";
import type { NodeActionKind } from "../model/summaries.ts";

const canaryHold = "the update pauses until its canaries are promoted";

interface Steps {
  /** Returns a summary instead if the managers have no dry run for the request. */
  readonly plan: () => Promise<PlanChangesResponse | string>;
  readonly apply: () => Promise<unknown>;
}

export interface Change extends Steps {
  readonly title: string;
  /** Shown once the change is accepted. */
  readonly message: string;
  /** The arguments of the equivalent command. */
  readonly words: readonly string[];
  readonly fields?: readonly string[];
  /** Why the update would pause, if the plan says that it does. */
  readonly hold?: string;
}

export function prepareNodeChange(
  context: CommandContext,
  node: Node,
  kind: NodeActionKind,
): Change {
  const name = nodeName(node);
  const isDrain = kind === "drain";
  const availability = isDrain ? "DRAIN" : "ACTIVE";
  return {
    title: `${isDrain ? "Drain" : "Activate"} ${name}`,
    message: `${isDrain ? "Draining" : "Activated"} ${name}`,
    words: ["node", kind, name],
    fields: [`availability ${node.spec.availability} → ${availability}`.toLowerCase()],
    async plan() {
      if (isDrain) await warnOfLocalData(context, node, readPolicy(moveVolumesPolicy, node.spec));
      return await loadTaskPlan(context, [
        { updateNode: { nodeId: node.id, spec: { ...node.spec, availability } } },
      ]);
    },
    apply: () => changeNode(context, node, { availability }),
  };
}

export async function prepareServiceChange(
  context: CommandContext,
  service: Service,
  action: Extract<Action, { readonly serviceId: string }>,
): Promise<Change> {
  const name = serviceName(service);
  switch (action.kind) {
    case "scale":
      return scale(context, service, action.replicas);
    case "rollback":
      return action.revision === undefined
        ? rollBack(context, service)
        : await restore(context, service, action.revision);
    case "restart":
      checkNotPaused(service);
      return {
        title: `Restart ${name}`,
        message: `Restarting ${name}`,
        words: ["service", "update", "--force", name],
        ...(readPolicy(canaryPolicy, service.spec).amount > 0 && { hold: canaryHold }),
        ...update(context, service, forceUpdate),
      };
    case "promote":
      return {
        title: `Promote the canaries of ${name}`,
        message: `Promoted the canaries of ${name}`,
        words: ["service", "promote", name],
        plan: async () => `Tasks: ${await countOutdated(context, service)} to replace`,
        apply: () => context.client.call("PromoteUpdate", { serviceId: service.id }),
      };
    case "run-job":
      return {
        title: `Run ${name} now`,
        message: `Started ${name}`,
        words: ["job", "run", name],
        ...runJob(context, service),
      };
  }
}

/** A restart is a new version, which would release the paused one. Canaries hold it again. */
function checkNotPaused(service: Service): void {
  if (!isUpdatePaused(service) || findHoldReason(service) === "promotion") return;
  const name = serviceName(service);
  throw usageError(
    `cannot restart service ${name}`,
    "its update is paused, and a restart would continue it",
    `roll it back first, or run 'swarmctl service update --force ${name}' to deploy the new version`,
  );
}

function update(
  context: CommandContext,
  service: Service,
  change: (spec: ServiceSpec) => ServiceSpec,
): Steps {
  return {
    plan: async () => await loadTaskPlan(context, [toUpdate(service, change(service.spec))]),
    apply: () => changeService(context, service, change),
  };
}

function scale(context: CommandContext, service: Service, replicas: number): Change {
  const name = serviceName(service);
  if (!Number.isSafeInteger(replicas) || replicas < 0) {
    throw usageError(
      `cannot scale service ${name}`,
      `${replicas} is not a replica count`,
      "use a non-negative integer",
    );
  }
  const { replicated, replicatedJob } = service.spec;
  const target = `${replicas} ${replicas === 1 ? "replica" : "replicas"}`;
  const nothing: Steps = { plan: () => loadTaskPlan(context, []), apply: async () => undefined };
  return {
    title: `Scale ${name} from ${replicated?.replicas ?? replicatedJob?.totalCompletions} to ${target}`,
    message: `Scaling ${name} to ${target}`,
    words: ["service", "scale", `${name}=${replicas}`],
    ...(findHoldReason(service) === "promotion" && { hold: canaryHold }),
    ...(isChange({ service, replicas })
      ? update(context, service, (spec) => resize(spec, replicas))
      : nothing),
  };
}

function rollBack(context: CommandContext, service: Service): Change {
  const name = serviceName(service);
  return {
    title: `Roll back ${name}`,
    message: `Rolling back ${name}`,
    words: ["service", "rollback", name],
    fields: findChanges(service.spec, service.previousSpec ?? service.spec).fields,
    plan: () => loadTaskPlan(context, [{ updateService: toRollback(service) }]),
    apply: () => context.client.call("UpdateService", toRollback(service)),
  };
}

async function restore(
  context: CommandContext,
  service: Service,
  revision: number,
): Promise<Change> {
  const name = serviceName(service);
  const target = await findTarget(context, service, revision);
  const request = toRestore(service, target);
  return {
    title: `Roll back ${name} to revision ${revision}`,
    message: `Rolling back ${name} to revision ${revision}`,
    words: ["service", "rollback", "--to", String(revision), name],
    fields: findChanges(service.spec, request.spec ?? service.spec).fields,
    plan: () => loadTaskPlan(context, [{ restoreService: request }]),
    apply: () => restoreService(context, service, target),
  };
}

function runJob(context: CommandContext, job: Service): Steps {
  if (isPlainJob(job)) return update(context, job, forceUpdate);
  if (!isCronJob(job.spec)) {
    throw usageError(
      `cannot run ${serviceName(job)}`,
      "it is not a job",
      "run 'swarmctl job ls' to list the jobs",
    );
  }
  return {
    plan: async () => "One run starts now, and the schedule stays the same",
    apply: () => context.client.call("RunJob", { serviceId: job.id }),
  };
}

async function countOutdated({ client }: CommandContext, { id }: Service): Promise<number> {
  const count = async (upToDate: boolean): Promise<number> => {
    const { tasks } = await client.call("ListTasks", { filters: { serviceIds: [id], upToDate } });
    return tasks.filter(isActive).length;
  };
  return Math.max(0, (await count(false)) - (await count(true)));
}
