// Copies a service's container policies into its task spec. There, a change replaces the tasks under any leader, and
// constraints keep the tasks off the nodes that would ignore or reject them. Clients and managers both do this, so it
// is enough if one of the two knows the policies.

import type { ContainerSpec, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { isPushedImage } from "../images/pushed-names.ts";
import { hasProjectLabel, type Labels, otherMarkers, serviceMarkers } from "../labels.ts";
import { isPod, readPodLabel } from "../pods/members.ts";
import { defaultPlacement } from "../service-defaults.ts";
import { containerPolicies } from "./container-policies.ts";
import {
  builtInFeatures,
  featureConstraint,
  type NodeFeature,
  noProcessesConstraint,
} from "./node-features.ts";
import { isPolicySet, type Labeled, type Policy, readPolicy, withPolicy } from "./policy.ts";

/** Returns the same object if the task spec is up to date. */
export function withTaskPolicies(given: ServiceSpec): ServiceSpec {
  const spec = withPodMarker(given);
  const { container, placement } = spec.task;
  if (container === undefined) return spec;
  const present = placement?.constraints ?? [];
  const hasLabels = hasProjectLabel(spec.annotations.labels) || hasProjectLabel(container.labels);
  if (!hasLabels && present.length === 0 && !isPushedImage(container.image)) return spec;
  const copied = containerPolicies.reduce(
    (labeled, policy) => withPolicy(labeled, policy, readPolicy(policy, spec)),
    asLabeled(container),
  );
  const { labels } = copied.annotations;
  const required = findRequiredFeatures({ ...container, labels }).map(featureConstraint);
  // A user may have written a constraint on a permission, and that one must stay.
  const obsolete = [...builtInFeatures, ...findRequiredFeatures(container)].map(featureConstraint);
  const kept = present.filter(
    (constraint) => required.includes(constraint) || !obsolete.includes(constraint),
  );
  const constraints = [...kept, ...required.filter((constraint) => !kept.includes(constraint))];
  const hasSameLabels = containerPolicies.every(
    ({ label }) => labels[label] === container.labels[label],
  );
  if (hasSameLabels && constraints.join() === present.join()) return spec;
  const task = {
    ...spec.task,
    container: { ...container, labels },
    placement: { ...(placement ?? defaultPlacement), constraints },
  };
  return { ...spec, task };
}

function withPodMarker(spec: ServiceSpec): ServiceSpec {
  if (isPod(spec.task) === serviceMarkers.pod in spec.annotations.labels) return spec;
  const { [serviceMarkers.pod]: _, ...others } = spec.annotations.labels;
  const labels = isPod(spec.task) ? { ...others, [serviceMarkers.pod]: "true" } : others;
  return { ...spec, annotations: { ...spec.annotations, labels } };
}

/** Returns the container labels that the user has written. */
export function omitDerivedLabels(labels: Labels): Labels {
  const derived = [
    otherMarkers.signatures,
    serviceMarkers.pod,
    ...containerPolicies.map(({ label }) => label),
  ];
  return Object.fromEntries(Object.entries(labels).filter(([key]) => !derived.includes(key)));
}

/** Returns the constraints that the user has written. */
export function omitDerivedConstraints({ container, placement }: TaskSpec): readonly string[] {
  const derived =
    container === undefined ? [] : findRequiredFeatures(container).map(featureConstraint);
  return (placement?.constraints ?? []).filter(
    (constraint) => !derived.includes(constraint) && constraint !== noProcessesConstraint,
  );
}

export function readTaskPolicy<T>(policy: Policy<T>, container: ContainerSpec): T {
  return readPolicy(policy, asLabeled(container));
}

export function findRequiredFeatures(container: ContainerSpec): readonly NodeFeature[] {
  const others = readPodLabel(container).flatMap(({ spec }) => spec?.container ?? []);
  return [...new Set([container, ...others].flatMap(findOwnFeatures))];
}

function findOwnFeatures(container: ContainerSpec): readonly NodeFeature[] {
  const features = containerPolicies
    .filter((policy) => isPolicySet(policy, asLabeled(container)))
    .flatMap((policy) => policy.requires?.(readTaskPolicy(policy, container)) ?? []);
  return [
    ...features,
    ...(isPushedImage(container.image) ? ["pushed-images" as const] : []),
    ...(serviceMarkers.gateway in container.labels ? ["gateway" as const] : []),
    ...(isPod({ container }) ? ["pods" as const] : []),
  ];
}

function asLabeled({ labels }: ContainerSpec): Labeled {
  return { annotations: { labels } };
}
