import type { ContainerSpec, HealthConfig } from "@swarmkit/proto/types";
import { lacksCommand } from "../health-check.ts";
import { checkZeroOrMillisecond } from "./durations.ts";
import { checkFileReferences } from "./file-references.ts";
import { explainImageFault, isImageReference } from "./image-reference.ts";
import { refuse, type SpecRefusal } from "./refusal.ts";

/** Validates a container spec with SwarmKit's rules. */
export function checkContainerSpec(container: ContainerSpec): SpecRefusal | undefined {
  return (
    checkImage(container.image) ??
    checkMountTargets(container) ??
    checkHealthConfig(container.healthcheck) ??
    checkFileReferences(container)
  );
}

function checkImage(image: string): SpecRefusal | undefined {
  if (image === "") return refuse("ContainerSpec: image reference must be provided");
  if (isImageReference(image)) return undefined;
  const quoted = JSON.stringify(image);
  const known = `ContainerSpec: ${quoted} is not a valid repository/tag`;
  const cause = explainImageFault(image);
  return refuse(cause === undefined ? known : `${known}: ${cause}`);
}

function checkMountTargets({ mounts }: ContainerSpec): SpecRefusal | undefined {
  const targets = new Set<string>();
  for (const { target } of mounts) {
    if (targets.has(target)) return refuse(`ContainerSpec: duplicate mount point: ${target}`);
    targets.add(target);
  }
  return undefined;
}

function checkHealthConfig(config: HealthConfig | undefined): SpecRefusal | undefined {
  if (config === undefined) return undefined;
  if (lacksCommand(config)) return refuse("ContainerSpec: Test in HealthConfig has no command");
  return (
    checkZeroOrMillisecond(config.interval, "ContainerSpec: Interval in HealthConfig") ??
    checkZeroOrMillisecond(config.timeout, "ContainerSpec: Timeout in HealthConfig") ??
    checkZeroOrMillisecond(config.startPeriod, "ContainerSpec: StartPeriod in HealthConfig") ??
    checkZeroOrMillisecond(config.startInterval, "ContainerSpec: StartInterval in HealthConfig") ??
    checkRetries(config.retries)
  );
}

function checkRetries(retries: number): SpecRefusal | undefined {
  if (retries >= 0) return undefined;
  return refuse("ContainerSpec: Retries in HealthConfig cannot be negative");
}
