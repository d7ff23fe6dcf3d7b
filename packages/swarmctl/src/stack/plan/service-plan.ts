// Plans the services of a stack.

import { getCodec } from "@swarmkit/proto";
import type { ClusterSpec, Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { isJob, modeOf } from "@swarmkit/spec";
import { findHandovers } from "@swarmkit/spec/admission";
import { withLiveReplicas } from "@swarmkit/spec/autoscale";
import type { StackService } from "@swarmkit/spec/compose";
import { joinService, listParts } from "@swarmkit/spec/pods";
import { loopbackPortsPolicy } from "@swarmkit/spec/policies";
import { findHoldReason } from "@swarmkit/spec/releases";
import { hasSafeUpdates, listUnstated, withUnstated } from "@swarmkit/spec/update-rules";
import { type Changes, findChanges } from "../../operations/diff/find-changes.ts";
import { findOwedRestart, withOwedRestarts } from "./dependent-restarts.ts";
import type { Retry } from "./find-retries.ts";
import { keepEquivalent } from "./keep-equivalent.ts";
import { orderServices } from "./service-order.ts";

export type ServiceStep = { readonly wanted: StackService } & (
  | { readonly kind: "keep"; readonly service: Service }
  | { readonly kind: "create"; readonly spec: ServiceSpec }
  | {
      readonly kind: "update";
      readonly service: Service;
      readonly spec: ServiceSpec;
      readonly changes: Changes;
    }
  /** Recreates a service whose mode changes, or whose containers take their data to `successors`. */
  | {
      readonly kind: "replace";
      readonly service: Service;
      readonly spec: ServiceSpec;
      readonly successors?: readonly string[];
    }
);

/** The IDs of objects that services refer to by name. Objects that do not exist yet have placeholders. */
export interface References {
  readonly networks: ReadonlyMap<string, string>;
  readonly secrets: ReadonlyMap<string, FileObject>;
  readonly configs: ReadonlyMap<string, FileObject>;
}

export interface FileObject {
  readonly id: string;
  /** The name of the version that services should use. */
  readonly name: string;
}

export interface ServiceFacts {
  readonly present: ReadonlyMap<string, Service>;
  /**
   * The services when the command started. Restarts are counted from this state, so that replanning does not repeat
   * them.
   */
  readonly initial: ReadonlyMap<string, Service>;
  /** By service ID, determined when the command started. */
  readonly retries: ReadonlyMap<string, Retry>;
  readonly references: References;
  /** By service name, a function that sets the resolved image. */
  readonly images: ReadonlyMap<string, (spec: ServiceSpec) => ServiceSpec>;
  /** Seccomp profiles by service name. */
  readonly profiles: ReadonlyMap<string, Uint8Array>;
  readonly cluster?: ClusterSpec | undefined;
}

/** Returns the steps in execution order, dependencies first. */
export function planServices(
  services: readonly StackService[],
  facts: ServiceFacts,
): readonly ServiceStep[] {
  const dependents = findRestartedDependents(services, facts);
  const changed = new Set<string>();
  const steps = orderServices(services, facts.present).map((wanted): ServiceStep => {
    const step = planService(wanted, facts, changed);
    if (step.kind === "keep") return planUnstated(planCredentials(step, facts), facts);
    changed.add(wanted.name);
    return { ...step, spec: withOwedRestarts(step.spec, dependents.get(wanted.name) ?? []) };
  });
  const handovers = findHandovers([...facts.present.values()], steps.map(toPlannedSpec));
  return steps.map((step) => {
    if (step.kind === "create") return step;
    const { service, wanted } = step;
    const successors = handovers.flatMap(({ from, to }) =>
      from === service ? to.annotations.name : [],
    );
    if (successors.length === 0) return step;
    // An update could be held or rolled back, and so keep the sidecar running beside its successor.
    return { wanted, kind: "replace", service, spec: toPlannedSpec(step), successors };
  });
}

export function toPlannedSpec(step: ServiceStep): ServiceSpec {
  return step.kind === "keep" ? step.service.spec : step.spec;
}

/** Returns, by dependency name, the services to restart when it changes. */
function findRestartedDependents(
  services: readonly StackService[],
  { initial }: ServiceFacts,
): ReadonlyMap<string, readonly Service[]> {
  const dependents = new Map<string, Service[]>();
  for (const { name, dependencies } of services) {
    const dependent = initial.get(name);
    for (const [dependency, { restarts }] of dependencies) {
      if (!restarts || dependent === undefined) continue;
      dependents.set(dependency, [...(dependents.get(dependency) ?? []), dependent]);
    }
  }
  return dependents;
}

function planService(
  wanted: StackService,
  facts: ServiceFacts,
  changed: ReadonlySet<string>,
): ServiceStep {
  const service = facts.present.get(wanted.name);
  const spec = withLiveReplicas(toSpec(wanted, facts), service?.spec);
  if (service === undefined) return { wanted, kind: "create", spec };
  if (modeOf(spec) !== modeOf(service.spec)) return { wanted, kind: "replace", service, spec };
  const update = (forceUpdate: number): Extract<ServiceStep, { kind: "update" }> => {
    const forced = { ...spec, task: { ...spec.task, forceUpdate } };
    const next = { ...forced, task: withCredentials(keepEquivalent(service.spec, forced), spec) };
    return {
      wanted,
      kind: "update",
      service,
      spec: next,
      changes: findChanges(service.spec, next),
    };
  };
  const { forceUpdate: current } = service.spec.task;
  // A restart would end the pause. The dependency's label keeps it pending for a later deployment.
  const staysPaused =
    findHoldReason(service) === "paused" && !update(current).changes.replacesTasks;
  const forceUpdate = staysPaused ? current : findForceUpdate(wanted, service, facts, changed);
  const step = update(forceUpdate);
  if (step.changes.fields.length > 0) return step;
  const isUntouched =
    facts.initial.get(wanted.name)?.specVersion?.index === service.specVersion?.index;
  switch (isUntouched ? facts.retries.get(service.id) : undefined) {
    case "rerun":
      return update(forceUpdate + 1);
    case "resume":
      return { ...step, changes: { fields: ["resumes the paused update"], replacesTasks: false } };
    case "await":
    case undefined:
      return { wanted, kind: "keep", service };
  }
}

/** A job that other services depend on runs on every deployment, and some services restart with their dependencies. */
function findForceUpdate(
  { name, dependencies, isAwaited }: StackService,
  service: Service,
  { present, initial, retries }: ServiceFacts,
  changed: ReadonlySet<string>,
): number {
  const followed = [...dependencies].flatMap(([other, { restarts }]) => (restarts ? [other] : []));
  // A migration that an interrupted or concurrent deployment has started must not be killed halfway.
  const isDue = isAwaited && isJob(service.spec) && retries.get(service.id) !== "await";
  const runsAgain = isDue || followed.some((one) => changed.has(one));
  const before = initial.get(name);
  return Math.max(
    service.spec.task.forceUpdate,
    runsAgain && before?.id === service.id ? before.spec.task.forceUpdate + 1 : 0,
    ...followed.map((other) => findOwedRestart(service, present.get(other))),
  );
}

/**
 * Stores new registry credentials without replacing tasks. A job keeps its old ones, because any update would rerun it.
 */
function planCredentials(
  step: Extract<ServiceStep, { kind: "keep" }>,
  facts: ServiceFacts,
): ServiceStep {
  const { id, spec, specVersion } = step.service;
  const before = facts.initial.get(step.wanted.name);
  const isWritten = before?.id !== id || before.specVersion?.index !== specVersion?.index;
  // A deployer cannot read back the credentials that this command has stored.
  if (isWritten && spec.task.container?.pullOptions === undefined) return step;
  const task = withCredentials(spec.task, toSpec(step.wanted, facts));
  if (task === spec.task || isJob(spec)) return step;
  const changes = { fields: ["registry credentials"], replacesTasks: false };
  return { ...step, kind: "update", spec: { ...spec, task }, changes };
}

/** Records which update settings the files state, where equal values hide that. No task or dependent restarts. */
function planUnstated(step: ServiceStep, facts: ServiceFacts): ServiceStep {
  if (step.kind !== "keep" || !hasSafeUpdates(step.service.spec, facts.cluster)) return step;
  const wanted = toSpec(step.wanted, facts);
  const unstated = listUnstated(wanted);
  if (unstated.join() === listUnstated(step.service.spec).join()) return step;
  const { rollback, update } = wanted;
  const spec = withUnstated({ ...step.service.spec, update, rollback }, unstated, facts.cluster);
  const changes = { fields: ["update settings"], replacesTasks: false };
  return { ...step, kind: "update", spec, changes };
}

/** Returns the same object unless the wanted spec has different credentials. */
function withCredentials(task: TaskSpec, wanted: ServiceSpec): TaskSpec {
  const { container } = task;
  const pullOptions = wanted.task.container?.pullOptions;
  if (container === undefined || pullOptions === undefined) return task;
  if (pullOptions.registryAuth === container.pullOptions?.registryAuth) return task;
  return { ...task, container: { ...container, pullOptions } };
}

function toSpec(wanted: StackService, facts: ServiceFacts): ServiceSpec {
  const parts = listParts(wanted);
  const whole = joinService(
    parts.map(({ role, service }) => {
      const spec = toPartSpec(service, facts);
      const before = facts.present.get(service.name)?.spec;
      return {
        role,
        spec: service.impliesHostPorts && before ? keepUnpublished(spec, before) : spec,
      };
    }),
  );
  return withUnstated(whole, wanted.unstated ?? [], facts.cluster);
}

/** Releases up to 0.4.0 ignore ports on the bridge network. The same file must not restart a service and expose it. */
function keepUnpublished(spec: ServiceSpec, before: ServiceSpec): ServiceSpec {
  const wasOnBridge = before.task.networks[0]?.target === spec.task.networks[0]?.target;
  if (!wasOnBridge || before.endpoint?.ports.length) return spec;
  const { [loopbackPortsPolicy.label]: _, ...labels } = spec.annotations.labels;
  const endpoint = spec.endpoint && { ...spec.endpoint, ports: [] };
  return { ...spec, annotations: { ...spec.annotations, labels }, endpoint };
}

function toPartSpec({ name, spec }: StackService, facts: ServiceFacts): ServiceSpec {
  const complete = getCodec("ServiceSpec").create(spec);
  const task = refer(complete.task, facts.references);
  const profile = facts.profiles.get(name);
  const { container } = task;
  const privileges = container?.privileges;
  const guarded =
    profile === undefined || container === undefined || privileges === undefined
      ? task
      : {
          ...task,
          container: {
            ...container,
            privileges: { ...privileges, seccomp: { mode: "CUSTOM" as const, profile } },
          },
        };
  const found = facts.images.get(name);
  const converted = { ...complete, task: guarded };
  return found?.(converted) ?? converted;
}

/** Replaces the names from the files with IDs. */
function refer(task: TaskSpec, { networks, secrets, configs }: References): TaskSpec {
  const { container } = task;
  const attached = task.networks.map((network) => ({
    ...network,
    target: networks.get(network.target) ?? network.target,
  }));
  if (container === undefined) return { ...task, networks: attached };
  return {
    ...task,
    networks: attached,
    container: {
      ...container,
      secrets: container.secrets.map((reference) => {
        const { id = "", name = reference.secretName } = secrets.get(reference.secretName) ?? {};
        return { ...reference, secretId: id, secretName: name };
      }),
      configs: container.configs.map((reference) => {
        const { id = "", name = reference.configName } = configs.get(reference.configName) ?? {};
        return { ...reference, configId: id, configName: name };
      }),
    },
  };
}
