// Validates policy labels. Only labels that a request adds or changes are checked, so that a label that came from a Go
// manager or a later release does not block every update of its object.

import type { ClusterSpec, NodeSpec, ServiceSpec } from "@swarmkit/proto/types";
import { refuse, type SpecRefusal } from "../checks/refusal.ts";
import { referenceMs } from "../cron/expression.ts";
import {
  hasProjectLabel,
  type Labels,
  labelPrefix,
  nodeMarkers,
  readLabel,
  serviceMarkers,
} from "../labels.ts";
import { listWrittenPaths } from "../local-data/directories.ts";
import { listVolumeMounts, slotOfService } from "../local-data/volume-mounts.ts";
import { suggest } from "../parse/suggest.ts";
import { listMembers } from "../pods/members.ts";
import { fencingGraceMs } from "../pods/stop-grace.ts";
import { modeOf } from "../service-mode.ts";
import { findAutoscaleProblem } from "./autoscale-policy.ts";
import {
  backupCommandPolicy,
  backupMethodPolicy,
  backupPolicy,
  restoreCommandPolicy,
  verifyCommandPolicy,
} from "./backup-policies.ts";
import { clusterPolicies } from "./cluster-policies.ts";
import {
  containerPolicies,
  fencingMsMax,
  healthActionPolicy,
  healthRestartAfterPolicy,
  loopbackPortsPolicy,
  networkModePolicy,
  stopAfterPolicy,
} from "./container-policies.ts";
import {
  cronPolicies,
  cronPolicy,
  cronTasksPolicy,
  cronZonePolicy,
  findNextRun,
  isCronJob,
} from "./cron-policies.ts";
import { protectDataRow, readSetting } from "./defaults.ts";
import { formatLoopbackPort, isSamePort } from "./loopback-ports-type.ts";
import { nodePolicies } from "./node-policies.ts";
import { findZoneProblem } from "./placement-policies.ts";
import {
  isPolicySet,
  type Labeled,
  namePolicy,
  type Policy,
  readPolicy,
  showPolicy,
} from "./policy.ts";
import { canaryPolicy, preDeployPolicy } from "./release-policies.ts";
import { routesPolicy, servicePolicies } from "./service-policies.ts";

type Owner = "service" | "node" | "cluster";

export const policyTables: Readonly<Record<Owner, readonly Policy[]>> = {
  service: servicePolicies,
  node: nodePolicies,
  cluster: clusterPolicies,
};

const markers: Readonly<Record<Owner, readonly string[]>> = {
  service: Object.values(serviceMarkers),
  node: Object.values(nodeMarkers),
  cluster: [],
};

/** Matches the prefix with other separators or in another case, and the prefix without `ts`. */
const similarPrefix = /^swarmkit(?:[._-]ts)?[._-]/i;

/** `before` is undefined for a new service. `cluster` has the swarm's defaults. */
export function checkServicePolicies(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  cluster?: ClusterSpec,
): SpecRefusal | undefined {
  return (
    checkLabels("service", spec, before) ??
    checkCombination(spec, before, cluster) ??
    checkContainerLabels(spec, before?.task.container?.labels) ??
    checkLoopbackPorts(spec, before) ??
    checkNetworkMode(spec)
  );
}

export function checkNodePolicies(spec: NodeSpec, before: NodeSpec): SpecRefusal | undefined {
  return checkLabels("node", spec, before);
}

export function checkClusterPolicies(
  spec: ClusterSpec,
  before: ClusterSpec,
): SpecRefusal | undefined {
  return checkLabels("cluster", spec, before);
}

/** Returns the policies that a request sets to a new value other than their default. */
export function findNewPolicies(
  policies: readonly Policy[],
  spec: Labeled,
  before: Labeled | undefined,
): readonly Policy[] {
  if (!hasProjectLabel(spec.annotations.labels)) return [];
  return policies.filter((policy) => {
    const shown = showPolicy(policy, spec);
    const isDefault = shown === "" || shown === policy.type.format(policy.default);
    return !isDefault && shown !== (before && showPolicy(policy, before));
  });
}

function checkLabels(
  owner: Owner,
  spec: Labeled,
  before: Labeled | undefined,
): SpecRefusal | undefined {
  for (const [key, text] of findChanged(spec.annotations.labels, before?.annotations.labels)) {
    const policy = policyTables[owner].find(({ label }) => label === key);
    const problem = policy ? findValueProblem(policy, text) : findKeyProblem(owner, key);
    if (problem !== undefined) return refuse(problem);
  }
  return undefined;
}

function findValueProblem({ label, type }: Policy, text: string): string | undefined {
  const parsed = type.parse(text);
  if (parsed.ok) return undefined;
  return `invalid value ${JSON.stringify(text)} for label ${label}: ${parsed.why}; ${parsed.remedy}`;
}

function findKeyProblem(owner: Owner, key: string): string | undefined {
  if (!similarPrefix.test(key) || markers[owner].includes(key)) return undefined;
  const names = policyTables[owner].map(({ name }) => name);
  const name = key.replace(similarPrefix, "").toLowerCase().replaceAll("_", "-");
  // Outside the namespace, only the exact name of a policy is certainly a mistake.
  if (!key.startsWith(labelPrefix) && !names.includes(name)) return undefined;
  const [other] = Object.entries(policyTables).find(([, all]) => all.some(hasLabel(key))) ?? [];
  if (other !== undefined) return `label ${key} applies to a ${other}, not to a ${owner}`;
  const closest = suggest(name, names);
  const remedy = closest
    ? `did you mean ${labelPrefix}${closest}?`
    : `the ${owner} labels under ${labelPrefix}* are ${names.join(", ")}`;
  return `unknown label ${key}: ${remedy}`;
}

function checkCombination(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  cluster: ClusterSpec | undefined,
): SpecRefusal | undefined {
  const added = findNewPolicies(servicePolicies, spec, before);
  const problem =
    findModeProblem(spec, added) ??
    findCronProblem(spec, before, added) ??
    findBackupProblem(spec, before, cluster) ??
    findAutoscaleProblem(spec, before) ??
    findHealthProblem(spec, before) ??
    findFencingProblem(spec) ??
    findZoneProblem(spec, before);
  return problem === undefined ? undefined : refuse(problem);
}

function findHealthProblem(spec: ServiceSpec, before: ServiceSpec | undefined): string | undefined {
  const hasUnusedAction = (one: ServiceSpec): boolean =>
    isPolicySet(healthActionPolicy, one) &&
    listMembers(one.task).every((member) => member.spec.container?.healthcheck?.test[0] === "NONE");
  if (hasUnusedAction(spec) && !(before !== undefined && hasUnusedAction(before)))
    return `${namePolicy(healthActionPolicy)} requires a health check, which is disabled: enable the check, or set the action to restart`;
  const hasUnusedLimit = (one: ServiceSpec): boolean =>
    isPolicySet(healthRestartAfterPolicy, one) && !isPolicySet(healthActionPolicy, one);
  if (!hasUnusedLimit(spec) || (before !== undefined && hasUnusedLimit(before))) return undefined;
  return `${namePolicy(healthRestartAfterPolicy)} requires --health-action unroute: set that too, or set the limit to never`;
}

function findFencingProblem(spec: ServiceSpec): string | undefined {
  if (!isPolicySet(stopAfterPolicy, spec)) return undefined;
  if (fencingGraceMs({ spec: spec.task }) > fencingMsMax)
    return `with ${namePolicy(stopAfterPolicy)}, every failover waits for the whole grace period: use a --stop-grace-period between 0s and ${fencingMsMax / 60_000}m for each container`;
  const phase = (["update", "rollback"] as const).find((it) => spec[it]?.order === "START_FIRST");
  if (phase === undefined) return undefined;
  return `${namePolicy(stopAfterPolicy)} never runs two tasks of a replica at once, which start-first requires: use --${phase}-order stop-first`;
}

function findModeProblem(spec: ServiceSpec, added: readonly Policy[]): string | undefined {
  const mode = modeOf(spec);
  const misplaced = added.find(
    ({ modes }) => modes !== undefined && !modes.some((supported) => supported === mode),
  );
  if (misplaced === undefined) return undefined;
  const what = `${namePolicy(misplaced)} applies only to ${misplaced.modes?.join(" and ")} services`;
  return `${what}: remove it`;
}

/** In a Compose file, `labels` is easily confused with `deploy.labels`. */
function checkContainerLabels(
  { annotations, task }: ServiceSpec,
  before: Labels | undefined,
): SpecRefusal | undefined {
  const isCopy = (name: string): boolean =>
    containerPolicies.some(hasLabel(name)) && readLabel(annotations.labels, name) !== undefined;
  const [key] =
    findChanged(task.container?.labels ?? {}, before).find(
      ([name]) => servicePolicies.some(hasLabel(name)) && !isCopy(name),
    ) ?? [];
  if (key === undefined) return undefined;
  const remedy = "set it with --label, or under deploy.labels in a Compose file";
  return refuse(`label ${key} has no effect on a container: ${remedy}`);
}

/** Returns the written container labels that `withTaskPolicies` discards. Losing the fence could corrupt data. */
export function findDiscardedLabels(
  written: Labels,
  serviceLabels: Partial<Labels>,
): readonly { readonly label: string; readonly isRefused: boolean }[] {
  return containerPolicies
    .filter(({ label }) => label in written && written[label] !== serviceLabels[label])
    .map(({ label }) => ({ label, isRefused: label === stopAfterPolicy.label }));
}

/** A port that the label does not match would be open to everyone. An entry may outlive its port, though. */
function checkLoopbackPorts(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): SpecRefusal | undefined {
  const earlier = before === undefined ? [] : readPolicy(loopbackPortsPolicy, before);
  const mismatch = readPolicy(loopbackPortsPolicy, spec).find((entry) => {
    const port = spec.endpoint?.ports.find((other) => isSamePort(other, entry));
    return port === undefined
      ? !earlier.some((old) => isSamePort(old, entry))
      : port.publishMode !== "HOST";
  });
  if (mismatch === undefined) return undefined;
  const what = `label ${loopbackPortsPolicy.label} lists ${formatLoopbackPort(mismatch)}`;
  return refuse(`${what}: publish that port with mode=host, or remove it from the label`);
}

function checkNetworkMode(spec: ServiceSpec): SpecRefusal | undefined {
  if (readPolicy(networkModePolicy, spec) !== "none") return undefined;
  if (readPolicy(routesPolicy, spec).length > 0) {
    return refuse("a service with network mode none cannot have routes");
  }
  const uses = [spec.networks, spec.task.networks, spec.endpoint?.ports ?? []].flat();
  if (uses.length === 0) return undefined;
  return refuse("a service with network mode none cannot have networks or published ports");
}

function findChanged(labels: Labels, before: Labels | undefined): readonly [string, string][] {
  return Object.entries(labels).filter(([key, text]) => readLabel(before, key) !== text);
}

function hasLabel(key: string): (policy: Policy) => boolean {
  return ({ label }) => label === key;
}

/**
 * Validates the backup policies against the rest of a service's spec. A problem that the service already has does not
 * block other changes.
 */
function findBackupProblem(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  cluster: ClusterSpec | undefined,
): string | undefined {
  const problem = hasProjectLabel(spec.annotations.labels) ? describe(spec, cluster) : undefined;
  return problem === (before && describe(before, cluster)) ? undefined : problem;
}

function describe(spec: ServiceSpec, cluster: ClusterSpec | undefined): string | undefined {
  const [command, method] = [backupCommandPolicy, backupMethodPolicy].map(namePolicy);
  const hasCommand = isPolicySet(backupCommandPolicy, spec);
  const hasMethod = isPolicySet(backupMethodPolicy, spec);
  if (hasCommand && hasMethod)
    return `${command} and ${method} exclude each other: use --backup-command '' or --backup-method none`;
  if (isPolicySet(backupPolicy, spec) && !hasCommand && !hasMethod)
    return `a backup needs either ${command} or ${method}`;
  // A verification can load the dump of a database elsewhere without a volume.
  if (hasCommand && isPolicySet(verifyCommandPolicy, spec)) return undefined;
  // Protected data includes an image's VOLUME, which only a node knows. Without any, the backup fails.
  if (readSetting(protectDataRow, spec, cluster)) return undefined;
  const needy = [backupMethodPolicy, restoreCommandPolicy].find((it) => isPolicySet(it, spec));
  const hasVolume = (): boolean =>
    listVolumeMounts(slotOfService({ id: "", spec }, 1)).some(({ isWritable }) => isWritable);
  if (needy === undefined || hasVolume() || listWrittenPaths(spec.task).length > 0)
    return undefined;
  return `${namePolicy(needy)} needs a named local volume or a bind mount that the service writes to: mount one, set --protect-data to keep and save its anonymous volumes, or remove the setting`;
}

/**
 * Validates the cron policies against the rest of a service's spec. `added` are the policies that the request sets.
 * `before` is undefined for a new service.
 */
function findCronProblem(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  added: readonly Policy[],
): string | undefined {
  if (!isCronJob(spec)) {
    const orphan = added.find((policy) => cronPolicies.includes(policy));
    return orphan && `${namePolicy(orphan)} has no effect without a schedule: add --cron`;
  }
  const isNew = added.includes(cronPolicy);
  if ((isNew || added.includes(cronZonePolicy)) && findNextRun(spec, referenceMs) === undefined) {
    return "the schedule never matches in its time zone: check the expression, and avoid the hour that daylight saving time skips";
  }
  const replicas = spec.replicated?.replicas ?? 0;
  if (replicas > 0 && (isNew || replicas !== before?.replicated?.replicas)) {
    return `a cron job must have 0 replicas: use --replicas 0, or "replicas: 0" under deploy in a Compose file, and set the number of tasks in each run with ${namePolicy(cronTasksPolicy)}`;
  }
  const ports = spec.endpoint?.ports.length ?? 0;
  if (ports > (isNew ? 0 : (before?.endpoint?.ports.length ?? 0))) {
    return "a cron job cannot publish ports";
  }
  const misplaced = [canaryPolicy, preDeployPolicy, routesPolicy, stopAfterPolicy].find((policy) =>
    isNew ? isPolicySet(policy, spec) : added.includes(policy),
  );
  return misplaced && `${namePolicy(misplaced)} does not apply to a cron job: remove it`;
}
