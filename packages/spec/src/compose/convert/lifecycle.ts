// Converts a service's mode, restart policy, and update and rollback configs.

import type {
  DeepPartial,
  Duration,
  RestartPolicy,
  ServiceSpec,
  UpdateConfig,
} from "@swarmkit/proto/types";
import type { Labels } from "../../labels.ts";
import { parseDuration } from "../../parse/index.ts";
import { formatShellLine } from "../../parse/shell-line.ts";
import { preDeployPolicy, preDeployTimeoutPolicy } from "../../policies/release-policies.ts";
import { listOmitted, type UpdateSetting } from "../../releases/update-rules.ts";
import type { ComposeRollout } from "../model/deploy.ts";
import type { ComposeService } from "../model/service.ts";
import * as restrictions from "./restrictions.ts";
import type { ServiceReport } from "./service-report.ts";

/** Converts a duration string from the Compose model. */
export function toWireDuration(text: string): Duration {
  const parsed = parseDuration(text);
  return parsed.ok ? parsed.value : { seconds: 0, nanos: 0 };
}

type Mode = Pick<DeepPartial<ServiceSpec>, "replicated" | "global" | "replicatedJob" | "globalJob">;

/** A service that others wait on to complete becomes a job, unless the file sets its mode. */
export function convertMode(service: ComposeService, isJob: boolean, report: ServiceReport): Mode {
  const { deploy, scale } = service;
  const mode = deploy?.mode ?? (isJob ? "replicated-job" : "replicated");
  const replicas = deploy?.replicas ?? scale;
  if (mode.startsWith("global")) {
    if (replicas !== undefined) {
      const why = `a ${mode === "global" ? "global service" : "global job"} runs one task on each node`;
      report.refuse("deploy.replicas", [why, "remove replicas"]);
    }
    return mode === "global" ? { global: {} } : { globalJob: {} };
  }
  const count = replicas ?? 1;
  return mode === "replicated-job"
    ? { replicatedJob: { maxConcurrent: count, totalCompletions: count } }
    : { replicated: { replicas: count } };
}

/** Compose also accepts the values of `restart` that mean `any`. */
const conditions = {
  any: "ANY",
  "on-failure": "ON_FAILURE",
  none: "NONE",
  always: "ANY",
  "unless-stopped": "ANY",
} as const;

/** Returns undefined for the swarm default, which restarts every task that exits. */
export function convertRestart(
  { deploy, restart }: ComposeService,
  report: ServiceReport,
): DeepPartial<RestartPolicy> | undefined {
  const policy = deploy?.restart_policy;
  if (policy === undefined) return convertOldRestart(restart);
  if (restart !== undefined) {
    report.warn("restart", "is ignored", restrictions.twoRestartPolicies.reason);
  }
  const { condition = "any", delay, max_attempts = 0, window } = policy;
  return {
    condition: conditions[condition],
    ...(delay === undefined ? {} : { delay: toWireDuration(delay) }),
    maxAttempts: max_attempts,
    ...(window === undefined ? {} : { window: toWireDuration(window) }),
  };
}

function convertOldRestart(restart = ""): DeepPartial<RestartPolicy> | undefined {
  const [policy, attempts = "0"] = restart.split(":");
  if (policy === "") return undefined;
  if (policy === "no") return { condition: "NONE" };
  const condition = policy === "on-failure" ? "ON_FAILURE" : "ANY";
  return { condition, maxAttempts: Number(attempts) };
}

const actions = { pause: "PAUSE", continue: "CONTINUE", rollback: "ROLLBACK" } as const;

export function convertRollout(
  config: ComposeRollout | undefined,
): DeepPartial<UpdateConfig> | undefined {
  if (config === undefined) return undefined;
  const { parallelism = 1, delay = "0s", failure_action = "pause", monitor } = config;
  return {
    parallelism,
    delay: toWireDuration(delay),
    failureAction: actions[failure_action],
    ...(monitor === undefined ? {} : { monitor: toWireDuration(monitor) }),
    maxFailureRatio: config.max_failure_ratio ?? 0,
    order: config.order === "start-first" ? "START_FIRST" : "STOP_FIRST",
  };
}

export function listUnstatedKeys({ deploy }: ComposeService): readonly UpdateSetting[] {
  const { failure_action: failureAction, order } = deploy?.update_config ?? {};
  return listOmitted({ failureAction, order }, deploy?.rollback_config);
}

/** Returns the labels for `x-pre_deploy`. */
export function convertPreDeploy(service: ComposeService, report: ServiceReport): Labels {
  const hook = service["x-pre_deploy"];
  if (hook === undefined) return {};
  const { command, timeout } = hook;
  // A null command clears the hook of an earlier file.
  if (command === undefined) report.refuse("x-pre_deploy", ["it has no command", "add one"]);
  if (!command?.length) return {};
  return {
    [preDeployPolicy.label]: formatShellLine(command),
    ...(timeout !== undefined && { [preDeployTimeoutPolicy.label]: timeout }),
  };
}
