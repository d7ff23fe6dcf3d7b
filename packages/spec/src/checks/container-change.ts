// Validation that SwarmKit lacks. SwarmKit accepts these specs, and the tasks then fail forever or write to an
// unintended location. Only new or changed values are checked, so that services created before these rules can still be
// updated.
import type { ContainerSpec, Mount, ServiceSpec } from "@swarmkit/proto/types";
import { findHostNameFault } from "../host-name.ts";
import { refuse, type SpecRefusal } from "./refusal.ts";

/** Validates the values that differ from the previous spec. `before` is undefined for a new service. */
export function checkContainerChange(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): SpecRefusal | undefined {
  const { container } = spec.task;
  if (container === undefined) return undefined;
  const old = before?.task.container;
  return checkHostName(container, old) ?? checkMounts(container, old);
}

function checkHostName(
  { hostname }: ContainerSpec,
  old: ContainerSpec | undefined,
): SpecRefusal | undefined {
  if (hostname === old?.hostname || hostname.includes("{{")) return undefined;
  const fault = findHostNameFault(hostname);
  return fault === undefined ? undefined : refuse("invalid-argument", `ContainerSpec: ${fault}`);
}

function checkMounts(
  { mounts }: ContainerSpec,
  old: ContainerSpec | undefined,
): SpecRefusal | undefined {
  const known = new Set(old?.mounts.map(({ target }) => target));
  for (const mount of mounts) {
    const fault = known.has(mount.target) ? undefined : findTargetFault(mount);
    if (fault === undefined) continue;
    const what = `ContainerSpec: invalid mount target ${JSON.stringify(mount.target)}`;
    return refuse("invalid-argument", `${what}: ${fault}`);
  }
  return undefined;
}

/** Validates only the text outside template expressions. Windows drive letters and named pipes are allowed. */
function findTargetFault({ type, target }: Mount): string | undefined {
  if (type === "NPIPE") return undefined;
  const path = target.replace(/\{\{.*?\}\}/gs, "/").replace(/^[A-Za-z]:[\\/]/, "/");
  if (!path.startsWith("/")) return "it must be an absolute path in the container";
  if (!path.includes(":")) return undefined;
  return "it contains a colon; options such as ro are not part of the path";
}
