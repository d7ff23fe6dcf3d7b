// Presents each member of a pod as a service of its own, so that code that edits or resolves a service applies to it.

import type { ServiceSpec } from "@swarmkit/proto/types";
import type { Labels } from "../labels.ts";
import {
  containerPolicies,
  healthActionPolicy,
  healthRestartAfterPolicy,
  stopAfterPolicy,
} from "../policies/container-policies.ts";
import { featureConstraint } from "../policies/node-features.ts";
import {
  findRequiredFeatures,
  omitDerivedConstraints,
  withTaskPolicies,
} from "../policies/task-policies.ts";
import { defaultPlacement } from "../service-defaults.ts";
import { imageLabel, stackLabel } from "../stack/labels.ts";
import {
  isPod,
  joinMembers,
  listMembers,
  type Member,
  type MemberRole,
  mainRole,
} from "./members.ts";

/** The service labels that each member has for itself. The health policies and the lease apply to the whole task. */
export const memberLabels: readonly string[] = [
  imageLabel,
  stackLabel,
  ...containerPolicies
    .filter((policy) => policy !== healthActionPolicy && policy !== healthRestartAfterPolicy)
    .filter((policy) => policy !== stopAfterPolicy)
    .map(({ label }) => label),
];

export interface ServicePart {
  readonly role: MemberRole;
  /** Only the main part has the settings of the whole service. */
  readonly spec: ServiceSpec;
}

export function splitService(spec: ServiceSpec): readonly ServicePart[] {
  if (spec.task.container === undefined || !isPod(spec.task)) return [{ role: mainRole, spec }];
  // These are derived again from the parts, which may have changed.
  const derived = findRequiredFeatures(spec.task.container).map(featureConstraint);
  const { placement: old = defaultPlacement } = spec.task;
  const placement = { ...old, constraints: old.constraints.filter((it) => !derived.includes(it)) };
  return listMembers({ ...spec.task, placement }).map(({ spec: task, ...role }) => {
    if (role.kind === "MAIN") return { role, spec: withTaskPolicies({ ...spec, task }) };
    const annotations = {
      ...spec.annotations,
      labels: pick(task.container?.labels ?? {}, memberLabels),
    };
    const { [imageLabel]: _, ...labels } = task.container?.labels ?? {};
    const own = { ...task, container: task.container && { ...task.container, labels } };
    return { role, spec: { annotations, task: own, networks: [], replicated: spec.replicated } };
  });
}

/** The inverse of `splitService`. */
export function joinService(parts: readonly ServicePart[]): ServiceSpec {
  const [main] = parts;
  if (main === undefined) throw new Error("a service has at least one part");
  const task = joinMembers(parts.map(toMember));
  return withTaskPolicies({ ...main.spec, task });
}

/** Returns the settings that a sidecar cannot have for itself. */
export function omitContainerSettings({ annotations, task, ...rest }: ServiceSpec): object {
  const { container, logDriver, placement = defaultPlacement, resources, ...shared } = task;
  const labels = Object.entries(annotations.labels).filter(([key]) => !memberLabels.includes(key));
  const constraints = omitDerivedConstraints(task);
  return { ...rest, ...shared, labels, placement: { ...placement, constraints, platforms: [] } };
}

function toMember({ role, spec }: ServicePart): Member {
  if (role.kind === "MAIN") return { ...role, spec: spec.task };
  const { task } = withTaskPolicies(spec);
  const labels = { ...task.container?.labels, ...pick(spec.annotations.labels, [imageLabel]) };
  return { ...role, spec: { ...task, container: task.container && { ...task.container, labels } } };
}

function pick(labels: Labels, keys: readonly string[]): Labels {
  return Object.fromEntries(Object.entries(labels).filter(([key]) => keys.includes(key)));
}
