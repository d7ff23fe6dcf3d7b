// Translates each action on a service into the operations that its command uses.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isUpdatePaused, isUpdateUnderWay } from "@swarmkit/spec";
import { readPolicy } from "@swarmkit/spec/policies";
import { isActive } from "@swarmkit/spec/problems";
import { canaryPolicy, findHoldReason, isCronJob } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { CliError, usageError } from "../../base/errors.ts";
import { variableName } from "../../base/parse/environment.ts";
import type { FindItems, FindRemoval } from "../../cli/service-settings/list-setting.ts";
import type { Values } from "../../cli/service-settings/setting.ts";
import { findChange } from "../../cli/service-settings/table.ts";
import { serviceName } from "../../format/names.ts";
import { submit } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { toServiceChange } from "../../operations/diff/service-change.ts";
import { awaitRun } from "../../operations/job/await-run.ts";
import { isPlainJob } from "../../operations/job/find-runs.ts";
import { changeService } from "../../operations/service/change-service.ts";
import { forceUpdate, isSameSpec } from "../../operations/service/change-spec.ts";
import {
  findTarget,
  restoreService,
  toRestore,
  toRollback,
} from "../../operations/service/rollback.ts";
import {
  alignHeldCount,
  findCountInForce,
  isChange,
  resize,
} from "../../operations/service/scale.ts";
import { type CheckedPlan, loadCheckedPlan, toUpdate } from "../../operations/task-plan.ts";
import type { Action, CommandAction, Edits } from "../../view-model/actions.ts";
import { type Follow, followService } from "./follow.ts";

const canaryHold = "the update pauses until its canaries are promoted";

interface Steps {
  /** Returns a summary instead if the managers have no dry run for the request. */
  readonly plan: () => Promise<CheckedPlan | string>;
  readonly apply: () => Promise<unknown>;
  /** Set if the outcome is not known when `apply` returns. */
  readonly follow?: Follow;
}

/** The steps that are reported while a change is prepared are part of its plan. */
export interface Change extends Steps {
  readonly title: string;
  /** Shown once the change is accepted. */
  readonly message: string;
  /** The arguments of the equivalent command. */
  readonly words: readonly string[];
  /** Why the update would pause, if the plan says that it does. */
  readonly hold?: string;
  readonly isDestructive?: boolean;
  /** Completes "the … was modified after the plan was made". */
  readonly noun?: string;
  /** The result of a lookup, which must be the same when the change is applied. */
  readonly resolved?: string;
}

export interface SessionContext extends CommandContext {
  /** Passed in, because commands are a layer above the session. */
  readonly prepareCommand: (context: CommandContext, action: CommandAction) => Promise<Change>;
}

export function stalePlan(noun: string): CliError {
  return new CliError("conflict", {
    what: "nothing was changed",
    why: `the ${noun} was modified after the plan was made`,
    remedy: "start the action again to see a new plan",
  });
}

export async function prepareServiceChange(
  context: CommandContext,
  service: Service,
  action: Extract<Action, { readonly serviceId: string }>,
): Promise<Change> {
  const name = serviceName(service);
  if (action.kind !== "promote" && action.kind !== "run-job")
    await warnOfDeployment(context, service);
  switch (action.kind) {
    case "scale":
      return await scale(context, service, action.replicas);
    case "rollback":
      return action.revision === undefined
        ? await rollBack(context, service)
        : await restore(context, service, action.revision);
    case "restart":
      checkNotPaused(service);
      return {
        title: `Restart ${name}`,
        message: `Restarting ${name}`,
        words: ["service", "update", "--force", name],
        ...(readPolicy(canaryPolicy, service.spec).amount > 0 && { hold: canaryHold }),
        ...update(context, service, forceUpdate),
        follow: followService(service, `Restarted ${name}`),
      };
    case "image":
      return await edit(context, service, {
        noun: "image",
        flags: { image: action.image },
        words: ["--image", action.image],
      });
    case "environment":
      return await edit(context, service, toEnvironmentEdit(action));
    case "remove":
      return remove(context, service);
    case "promote":
      return {
        title: `Promote the canaries of ${name}`,
        message: `Promoting the canaries of ${name}`,
        words: ["service", "promote", name],
        plan: async () => `Tasks: ${await countOutdated(context, service)} to replace`,
        apply: () =>
          submit(context, "PromoteUpdate", { serviceId: service.id }, ["partial-release"]),
        follow: followService(service, `Promoted the canaries of ${name}`),
      };
    case "run-job":
      return {
        title: `Run ${name} now`,
        message: `Running ${name}`,
        words: ["job", "run", name],
        ...runJob(context, service),
      };
  }
}

/** A restart is a new version, which would release the paused one. Canaries hold it again, and the leader guards a staged one. */
function checkNotPaused(service: Service): void {
  if (!isUpdatePaused(service) || ["promotion", "staged"].includes(findHoldReason(service) ?? ""))
    return;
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
    plan: async () => await loadCheckedPlan(context, [toUpdate(service, change(service.spec))]),
    apply: () =>
      changeService(context, service, (newest) => {
        if (!isSameSpec(newest, service.spec)) throw stalePlan("service");
        return change(newest);
      }),
  };
}

interface Edit {
  readonly noun: string;
  /** The parsed flags of `service update`, and their command line. */
  readonly flags: Values;
  readonly words: readonly string[];
}

function toEnvironmentEdit({ remove, set }: Edits): Edit {
  const envAdd: FindItems<string> = async () => set;
  const envRm: FindRemoval<string> = async () => (variable) =>
    remove.includes(variableName(variable)) ? undefined : variable;
  const words = [
    ...set.flatMap((variable) => ["--env-add", `${variableName(variable)}=<hidden>`]),
    ...remove.flatMap((name) => ["--env-rm", name]),
  ];
  return { noun: "environment", flags: { envAdd, envRm }, words };
}

async function edit(
  context: CommandContext,
  service: Service,
  { flags, noun, words }: Edit,
): Promise<Change> {
  const name = serviceName(service);
  const change = await findChange(context, flags, service.spec);
  const spec = change(service.spec);
  if (isSameSpec(spec, service.spec))
    throw usageError(
      "no changes detected",
      `${name} already has this ${noun}`,
      "enter another value, or restart the service",
    );
  if (isUpdatePaused(service))
    context.report({
      kind: "warning",
      text: `The last update of ${name} is paused. Its other changes are deployed with this one.`,
    });
  warnOfStack(context, service);
  context.report(toServiceChange(service.spec, spec));
  return {
    title: `Change the ${noun} of ${name}`,
    message: `Updating ${name}`,
    words: ["service", "update", ...words, name],
    resolved: spec.task.container?.image ?? "",
    ...(readPolicy(canaryPolicy, spec).amount > 0 && { hold: canaryHold }),
    ...update(context, service, change),
    follow: followService(service, `Changed the ${noun} of ${name}`),
  };
}

function remove(context: CommandContext, service: Service): Change {
  const name = serviceName(service);
  const request = { serviceId: service.id };
  context.report({ kind: "warning", text: describeRemoval(service) });
  warnOfStack(context, service);
  return {
    title: `Remove ${name}`,
    message: `Removed ${name}`,
    words: ["service", "rm", name],
    isDestructive: true,
    plan: () => loadCheckedPlan(context, [{ removeService: request }]),
    apply: () => submit(context, "RemoveService", request),
  };
}

export function describeRemoval(service: Service): string {
  const named = (service.spec.task.container?.mounts ?? [])
    .filter(({ source, type }) => (type === "VOLUME" || type === "CLUSTER") && source !== "")
    .map(({ source }) => source);
  const kept =
    named.length === 0
      ? "It has no named volumes."
      : `Its named volumes keep their data: ${named.join(", ")}.`;
  return `Removing ${serviceName(service)} deletes its containers, and the anonymous volumes that it does not keep. ${kept}`;
}

function warnOfStack({ report }: CommandContext, service: Service): void {
  const stack = stackOf(service);
  if (stack !== undefined)
    report({
      kind: "warning",
      text: `The next deployment of stack ${stack} reverts this, unless you also change its Compose file.`,
    });
}

/** A deployment runs in its client and holds no lock, so only the state of the services shows it. */
async function warnOfDeployment(
  { client, report }: CommandContext,
  service: Service,
): Promise<void> {
  const stack = stackOf(service);
  if (stack === undefined) return;
  const { services } = await client.call("ListServices", {
    filters: { namePrefixes: [`${stack}_`] },
  });
  const busy = services.find(
    (other) =>
      stackOf(other) === stack &&
      (findHoldReason(other) === "hook" || (other.id !== service.id && isUpdateUnderWay(other))),
  );
  if (busy !== undefined)
    report({
      kind: "warning",
      text: `A deployment of stack ${stack} appears to be running: ${serviceName(busy)} is being updated. This change can conflict with it, so wait until it has finished.`,
    });
}

async function scale(context: CommandContext, service: Service, replicas: number): Promise<Change> {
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
  const inForce = await findCountInForce(context, { service, replicas });
  const stepsFrom = (current: Service): Steps =>
    isChange({ service: current, replicas })
      ? update(context, current, (spec) => resize(spec, replicas))
      : { plan: () => loadCheckedPlan(context, []), apply: async () => undefined };
  const aligning: Steps = {
    plan: async () => `The running version is scaled to ${target}`,
    apply: async () => await stepsFrom(await alignHeldCount(context, service, replicas)).apply(),
  };
  return {
    title: `Scale ${name} from ${inForce ?? replicated?.replicas ?? replicatedJob?.totalCompletions} to ${target}`,
    message: `Scaling ${name} to ${target}`,
    words: ["service", "scale", `${name}=${replicas}`],
    ...(findHoldReason(service) === "promotion" && { hold: canaryHold }),
    ...(inForce === undefined ? stepsFrom(service) : aligning),
    follow: followService(service, `Scaled ${name} to ${target}`, { isScaling: true }),
  };
}

async function rollBack(context: CommandContext, service: Service): Promise<Change> {
  const name = serviceName(service);
  context.report(toServiceChange(service.spec, service.previousSpec ?? service.spec));
  return {
    title: `Roll back ${name}`,
    message: `Rolling back ${name}`,
    words: ["service", "rollback", name],
    plan: () => loadCheckedPlan(context, [{ updateService: toRollback(service) }]),
    apply: () => submit(context, "UpdateService", toRollback(service)),
    follow: followService(service, `Rolled back ${name}`, { isRollback: true }),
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
  context.report(toServiceChange(service.spec, request.spec ?? service.spec));
  return {
    title: `Roll back ${name} to revision ${revision}`,
    message: `Rolling back ${name} to revision ${revision}`,
    words: ["service", "rollback", "--to", String(revision), name],
    plan: () => loadCheckedPlan(context, [{ restoreService: request }]),
    apply: () => restoreService(context, service, target),
    follow: followService(service, `Rolled back ${name} to revision ${revision}`),
  };
}

function runJob(context: CommandContext, job: Service): Steps {
  const text = `The run of ${serviceName(job)} has succeeded`;
  if (isPlainJob(job))
    return { ...update(context, job, forceUpdate), follow: followService(job, text) };
  if (!isCronJob(job.spec)) {
    throw usageError(
      `cannot run ${serviceName(job)}`,
      "it is not a job",
      "run 'swarmctl job ls' to list the jobs",
    );
  }
  let run: Service | undefined;
  return {
    plan: async () => "One run starts now, and the schedule stays the same",
    async apply() {
      run = (await context.client.call("RunJob", { serviceId: job.id })).service;
    },
    async follow(own) {
      const name = run?.spec.annotations.name ?? "";
      await awaitRun(own, { ownerId: job.id, serviceId: run?.id ?? "", name }, false);
      return { tone: "ok", text };
    },
  };
}

async function countOutdated({ client }: CommandContext, { id }: Service): Promise<number> {
  const count = async (upToDate: boolean): Promise<number> => {
    const { tasks } = await client.call("ListTasks", { filters: { serviceIds: [id], upToDate } });
    return tasks.filter(isActive).length;
  };
  return Math.max(0, (await count(false)) - (await count(true)));
}
