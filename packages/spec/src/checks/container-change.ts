// Validation that SwarmKit lacks. SwarmKit accepts these specs, and the tasks then fail forever or write to an
// unintended location. Only new or changed values are checked, so that services created before these rules can still be
// updated.

import type { ContainerSpec, Mount, ServiceSpec } from "@swarmkit/proto/types";
import { findHostNameFault } from "../host-name.ts";
import { isIpAddress } from "../ip-address.ts";
import { otherMarkers, serviceMarkers } from "../labels.ts";
import { isPod, splitMark } from "../pods/members.ts";
import { findCounterpart } from "../pods/updates.ts";
import { checkEachMember } from "./pod-members.ts";
import { refuse, type SpecRefusal } from "./refusal.ts";

const nulFault = "contains a NUL byte, which Linux does not allow";

/** The fields that end up in system calls as NUL-terminated strings. */
const kernelStrings: readonly (readonly [string, (spec: ContainerSpec) => readonly string[]])[] = [
  ["the command", ({ command, args }) => [...command, ...args]],
  ["the health check", ({ healthcheck }) => healthcheck?.test ?? []],
  ["the working directory", ({ dir }) => [dir]],
  ["the user or a group", ({ user, groups }) => [user, ...groups]],
  ["the hostname", ({ hostname }) => [hostname]],
  ["the name of a kernel parameter", ({ sysctls }) => Object.keys(sysctls)],
  [
    "a mount",
    ({ mounts }) =>
      mounts.flatMap(({ source, target, volumeOptions }) => [
        source,
        target,
        volumeOptions?.subpath ?? "",
      ]),
  ],
  [
    "the target of a secret or config",
    ({ secrets, configs }) => [...secrets, ...configs].map(({ file }) => file?.name ?? ""),
  ],
];

/** Validates the values that differ from the previous spec. `before` is undefined for a new service. */
export function checkContainerChange(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): SpecRefusal | undefined {
  if (before && isPod(before.task) && !isPod(spec.task) && hasMarks(spec.task.container)) {
    const what = `container label ${serviceMarkers.pod} cannot be removed, because the main container would get the others' settings`;
    return refuse(`${what}: remove the sidecars and steps from the Compose file, and deploy it`);
  }
  return checkEachMember(spec.task, (member) => {
    const { container } = member.spec;
    return container && checkContainer(container, findCounterpart(member, before?.task)?.container);
  });
}

function hasMarks(container: ContainerSpec | undefined): boolean {
  const { env = [], mounts = [], secrets = [], configs = [], pullOptions } = container ?? {};
  const files = [...secrets, ...configs].map(({ file }) => file?.name ?? "");
  const credentials = pullOptions?.registryAuth.split(",") ?? [];
  const items = [...env, ...mounts.map(({ target }) => target), ...files, ...credentials];
  return items.some((text) => splitMark(text)[0] !== "");
}

function checkContainer(
  container: ContainerSpec,
  old: ContainerSpec | undefined,
): SpecRefusal | undefined {
  const { member } = otherMarkers;
  if (member in container.labels && !(old && member in old.labels))
    return refuse(`ContainerSpec: label ${member} is reserved for the nodes: remove it`);
  return (
    checkEnvironment(container, old) ??
    checkNulBytes(container, old) ??
    checkHostName(container, old) ??
    checkNameServers(container, old) ??
    checkMounts(container, old)
  );
}

/** Never quotes a value, as the engine's and the runtime's errors for these variables do. */
function checkEnvironment(
  { env }: ContainerSpec,
  old: ContainerSpec | undefined,
): SpecRefusal | undefined {
  const known = new Set(old?.env);
  for (const [index, variable] of env.entries()) {
    const isNameless = variable === "" || variable.startsWith("=");
    if (known.has(variable) || !(isNameless || variable.includes("\0"))) continue;
    const name = /^[\w.-]+(?==)/.exec(variable)?.[0] ?? `number ${index + 1}`;
    const fault = isNameless ? "has no name" : `${nulFault}; use a secret for binary data`;
    return refuse(`ContainerSpec: environment variable ${name} ${fault}`);
  }
  return undefined;
}

function checkNulBytes(
  container: ContainerSpec,
  old: ContainerSpec | undefined,
): SpecRefusal | undefined {
  for (const [what, read] of kernelStrings) {
    const faulty = read(container).filter((text) => text.includes("\0"));
    if (faulty.length === 0) continue;
    const known = new Set(old && read(old));
    if (faulty.every((text) => known.has(text))) continue;
    return refuse(`ContainerSpec: ${what} ${nulFault}`);
  }
  return undefined;
}

function checkHostName(
  { hostname }: ContainerSpec,
  old: ContainerSpec | undefined,
): SpecRefusal | undefined {
  if (hostname === old?.hostname || hostname.includes("{{")) return undefined;
  const fault = findHostNameFault(hostname);
  return fault === undefined ? undefined : refuse(`ContainerSpec: ${fault}`);
}

function checkNameServers(
  { dnsConfig }: ContainerSpec,
  old: ContainerSpec | undefined,
): SpecRefusal | undefined {
  const invalid = dnsConfig?.nameservers.find(
    (text) => !isIpAddress(text) && !old?.dnsConfig?.nameservers.includes(text),
  );
  if (invalid === undefined) return undefined;
  return refuse(
    `ContainerSpec: invalid DNS server ${JSON.stringify(invalid)}: use an IP address without a port`,
  );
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
    return refuse(`${what}: ${fault}`);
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
