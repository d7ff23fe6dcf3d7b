import type {
  GenericResource,
  GenericRuntimeSpec,
  Placement,
  Resources,
  RestartPolicy,
  TaskSpec,
} from "@swarmkit/proto/types";
import { parseConstraints } from "../constraint.ts";
import { findLeadingZero } from "../ip-address.ts";
import { findPodProblem } from "../pods/check-pod.ts";
import { toInitSpec } from "../pods/steps.ts";
import { checkContainerSpec } from "./container-spec.ts";
import { checkNotNegative } from "./durations.ts";
import { checkEachMember } from "./pod-members.ts";
import { refuse, type SpecRefusal } from "./refusal.ts";

/** The smallest CPU limit or reservation: 0.001 CPUs. */
const nanoCpusMin = 1e6;

/** The smallest memory limit or reservation, which is Docker Engine's minimum. */
const memoryBytesMin = 4 * 1024 * 1024;

/** Generic runtime kinds that would be confused with the built-in runtimes. */
const reservedKinds: readonly string[] = ["container", "attachment"];

/** Validates a task spec with SwarmKit's rules, in SwarmKit's order. */
export function checkTaskSpec(task: TaskSpec): SpecRefusal | undefined {
  const problem = findPodProblem(task);
  if (problem !== undefined) return refuse(problem);
  // A step without an image uses that of its container.
  return checkEachMember(task, ({ parent, spec }) =>
    checkMember(parent === "" ? spec : toInitSpec(spec, task)),
  );
}

function checkMember(spec: TaskSpec): SpecRefusal | undefined {
  return (
    checkResources(spec.resources?.limits) ??
    checkResources(spec.resources?.reservations) ??
    checkRestartPolicy(spec.restart) ??
    checkPlacement(spec.placement) ??
    checkRuntime(spec)
  );
}

function checkResources(resources: Resources | undefined): SpecRefusal | undefined {
  if (resources === undefined) return undefined;
  const { nanoCpus, memoryBytes } = resources;
  if (nanoCpus !== 0 && nanoCpus < nanoCpusMin) {
    const cpus = formatFloat(nanoCpus / 1e9);
    return refuse(`invalid cpu value ${cpus}: Must be at least 0.001`);
  }
  if (memoryBytes !== 0 && memoryBytes < memoryBytesMin) {
    return refuse(`invalid memory value ${memoryBytes}: Must be at least 4MiB`);
  }
  return checkGenericResources(resources.generic);
}

/** A task requests a count of a resource kind, and the scheduler picks the instances. SwarmKit does not check this. */
function checkGenericResources(resources: readonly GenericResource[]): SpecRefusal | undefined {
  for (const { discreteResourceSpec: discrete, namedResourceSpec: named } of resources) {
    if (discrete !== undefined && discrete.value >= 0) continue;
    const kind = discrete?.kind ?? named?.kind ?? "";
    const remedy = "specify a non-negative count";
    return refuse(`invalid argument for resource ${kind}: ${remedy}`);
  }
  return undefined;
}

function checkRestartPolicy(policy: RestartPolicy | undefined): SpecRefusal | undefined {
  return (
    checkNotNegative(policy?.delay, "TaskSpec: restart-delay") ??
    checkNotNegative(policy?.window, "TaskSpec: restart-window")
  );
}

function checkPlacement(placement: Placement | undefined): SpecRefusal | undefined {
  const parsed = parseConstraints(placement?.constraints ?? []);
  // SwarmKit returns this message with code UNKNOWN, but it is a client error.
  if (!parsed.ok) return refuse(parsed.message);
  for (const { key, value } of parsed.constraints) {
    const cause = key.toLowerCase() === "node.ip" ? findLeadingZero(value) : undefined;
    if (cause !== undefined) return refuse(`value '${value}' is not a valid IP address: ${cause}`);
  }
  return undefined;
}

function checkRuntime(spec: TaskSpec): SpecRefusal | undefined {
  if (spec.container !== undefined) return checkContainerSpec(spec.container);
  if (spec.generic !== undefined) return checkGenericRuntime(spec.generic);
  if (spec.attachment !== undefined) {
    return refuse("RuntimeSpec: unimplemented runtime in service spec", "unimplemented");
  }
  return refuse("TaskSpec: missing runtime");
}

function checkGenericRuntime({ kind, payload }: GenericRuntimeSpec): SpecRefusal | undefined {
  const quoted = JSON.stringify(kind);
  if (kind.length < 3) return refuse(`Generic runtime: Invalid name ${quoted}`);
  if (reservedKinds.includes(kind.toLowerCase())) {
    return refuse(`Generic runtime: ${quoted} is a reserved name`);
  }
  if (payload === undefined) return refuse("Generic runtime is missing payload");
  if (payload.typeUrl === "") return refuse("Generic runtime is missing payload type");
  if (payload.value.length === 0) return refuse("Generic runtime has an empty payload");
  return undefined;
}

/** Formats a number like Go's `%g`: values below 0.0001 get an exponent of at least two digits. */
function formatFloat(value: number): string {
  if (value === 0 || Math.abs(value) >= 1e-4) return String(value);
  return value.toExponential().replace(/e-([0-9])$/, "e-0$1");
}
