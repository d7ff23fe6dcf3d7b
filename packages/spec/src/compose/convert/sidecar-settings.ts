// Moves the settings that apply to a whole task from a sidecar to its main service, and rejects those that conflict.

import { isEqual } from "../../equal.ts";
import { type Labels, labelPrefix } from "../../labels.ts";
import { memberLabels } from "../../pods/service-parts.ts";
import { backupMethodPolicy, backupPresets } from "../../policies/backup-policies.ts";
import { modeOf } from "../../service-mode.ts";
import type { PodSource } from "./steps.ts";
import type { StackService } from "./types.ts";

/** Docker Engine rejects these for a container that joins another's network. */
const networkKeys = ["dns", "dns_opt", "dns_search", "extra_hosts", "hostname", "ports"] as const;
/** These policies run a command in the main container, or run the main container as a job. */
const commandPolicies = [
  "backup-command",
  "cron",
  "pre-deploy",
  "restore-command",
  "verify-command",
];

export function mergeSidecar(main: StackService, sidecar: PodSource): StackService {
  for (const key of networkKeys) {
    if (!sidecar.written[key]?.length) continue;
    const why = `a sidecar uses the network of its main container, ${main.key}`;
    sidecar.report.refuse(key, [why, `move it to services.${main.key}`]);
  }
  checkScheduling(main, sidecar);
  const annotations = { ...main.spec.annotations, labels: mergeLabels(main, sidecar) };
  return { ...main, spec: { ...main.spec, annotations } };
}

function checkScheduling(main: StackService, { converted, report, written }: PodSource): void {
  const { deploy = {}, scale } = written;
  const settings: readonly (readonly [string, unknown, (spec: StackService["spec"]) => unknown])[] =
    [
      ["mode", deploy.mode, modeOf],
      [
        "replicas",
        deploy.replicas ?? scale,
        (spec) => spec.replicated?.replicas ?? spec.replicatedJob?.totalCompletions,
      ],
      ["placement", deploy.placement, (spec) => ({ ...spec.task?.placement, platforms: [] })],
      ["update_config", deploy.update_config, (spec) => spec.update],
      ["rollback_config", deploy.rollback_config, (spec) => spec.rollback],
      ["endpoint_mode", deploy.endpoint_mode, (spec) => spec.endpoint?.mode],
    ];
  for (const [key, given, read] of settings) {
    if (given === undefined || isEqual(read(converted.spec), read(main.spec))) continue;
    const why = `a sidecar runs in the tasks of ${main.key}, which has a different value`;
    report.refuse(`deploy.${key}`, [
      why,
      key === "mode" ? adviseSwap(main, converted) : `set it only in services.${main.key}`,
    ]);
  }
  const { restart } = converted.spec.task ?? {};
  const hasLimits = Boolean(restart?.maxAttempts || restart?.delay || restart?.window);
  if (!hasLimits || isEqual(restart, main.spec.task?.restart)) return;
  report.warn(
    deploy.restart_policy ? "deploy.restart_policy" : "restart",
    "is only partly applied",
    [
      `a failed sidecar fails the whole task, which has the restart policy of ${main.key}`,
      `move the attempts and delays to services.${main.key}`,
    ],
  );
}

function mergeLabels(main: StackService, { converted, report, written }: PodSource): Labels {
  const labels = { ...main.spec.annotations?.labels } as Record<string, string>;
  const own = converted.spec.annotations?.labels ?? {};
  const hasPreset = backupPresets.some((preset) => preset === own[backupMethodPolicy.label]);
  for (const name of hasPreset ? [...commandPolicies, backupMethodPolicy.name] : commandPolicies) {
    if (own[labelPrefix + name] === undefined) continue;
    const key = name === "pre-deploy" && written["x-pre_deploy"] ? "x-pre_deploy" : "deploy.labels";
    report.refuse(key, [`${name} applies only to a main container`, adviseSwap(main, converted)]);
  }
  for (const [key, value] of written.deploy?.labels ?? []) {
    if (memberLabels.includes(key)) continue;
    if (!Object.hasOwn(labels, key)) labels[key] = value;
    if (labels[key] === value) continue;
    const why = `a sidecar's labels are added to ${main.key}, which has another value for ${key}`;
    report.refuse("deploy.labels", [why, `set the label only in services.${main.key}`]);
  }
  return labels;
}

function adviseSwap(main: StackService, { key }: StackService): string {
  return `remove it, or make ${key} the main container by giving ${main.key} network_mode: service:${key} instead`;
}
