// Validation that SwarmKit lacks. SwarmKit accepts these specs, and the tasks then fail forever or write to an
// unintended location. Only new or changed values are checked, so that services created before these rules can still be
// updated.

import type { ContainerSpec, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { findHostNameFault } from "../host-name.ts";
import { isIpAddress, parseAddress, parseAddressBlock } from "../ip-address.ts";
import { otherMarkers, serviceMarkers } from "../labels.ts";
import { parseCapability } from "../parse/capability.ts";
import { portMax } from "../parse/port-range.ts";
import { findUlimitFault } from "../parse/ulimit.ts";
import {
  findHostEntryFault,
  findSourceFault,
  findTargetFault,
  oomScoreMax,
  swappinessMax,
} from "../parse/value-faults.ts";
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
    return refuse(`${what}; remove the sidecars and steps from the Compose file, and deploy it`);
  }
  const refusal = checkEachMember(spec.task, (member) => {
    const { container } = member.spec;
    const old = findCounterpart(member, before?.task);
    return (
      (container && checkContainer(container, old?.container)) ??
      checkNewFaults(listTaskFaults, member.spec, old)
    );
  });
  return refusal ?? checkNewFaults(listServiceFaults, spec, before);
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
    return refuse(`ContainerSpec: label ${member} is reserved for the nodes; remove it`);
  return (
    checkEnvironment(container, old) ??
    checkNulBytes(container, old) ??
    checkHostName(container, old)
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

/** Each fault quotes its value, so a fault that the old spec also has is not new. */
function checkNewFaults<Spec>(
  list: (spec: Spec) => Iterable<string>,
  spec: Spec,
  old: Spec | undefined,
): SpecRefusal | undefined {
  const faults = [...list(spec)];
  const known = new Set(old !== undefined && faults.length > 0 ? list(old) : []);
  const fault = faults.find((it) => !known.has(it));
  return fault === undefined ? undefined : refuse(fault);
}

function* listServiceFaults({
  annotations,
  endpoint,
  networks,
  task,
}: ServiceSpec): Iterable<string> {
  if ("" in annotations.labels) yield "a label has no name";
  for (const { publishedPort, targetPort } of endpoint?.ports ?? []) {
    yield* outside("target port", targetPort, 1, portMax);
    yield* outside("published port", publishedPort, 0, portMax);
  }
  for (const text of [...networks, ...task.networks].flatMap(({ addresses }) => addresses)) {
    if (text !== "" && parseAddress(text) === undefined && parseAddressBlock(text) === undefined)
      yield `fixed address ${text} is not a valid IP address`;
  }
}

function* listTaskFaults({ container, logDriver, resources }: TaskSpec): Iterable<string> {
  yield* outside("swappiness", resources?.memorySwappiness?.value ?? 0, -1, swappinessMax);
  const swap = resources?.swapBytes?.value ?? 0;
  if (swap < -1) yield `invalid swap limit ${swap}; use a size, or -1 for unlimited`;
  if (resources?.reservations?.generic.some((it) => it.discreteResourceSpec?.kind === ""))
    yield "a generic resource has no kind";
  if (logDriver && "" in logDriver.options) yield "a log option has no name";
  for (const fault of container ? listContainerFaults(container) : [])
    yield `ContainerSpec: ${fault}`;
}

function* listContainerFaults(container: ContainerSpec): Iterable<string> {
  const { capabilityAdd, capabilityDrop, dnsConfig, hosts, mounts, pidsLimit } = container;
  for (const text of dnsConfig?.nameservers ?? [])
    if (!isIpAddress(text)) yield* invalid("DNS server", text, "use an IP address without a port");
  for (const line of hosts) {
    const [address = "", name] = line.trim().split(/\s+/);
    const fault = name === undefined ? 'use "ADDRESS NAME"' : findHostEntryFault(name, address);
    yield* invalid("hosts entry", line, fault);
  }
  for (const mount of mounts) {
    const { bindOptions, target, tmpfsOptions, type } = mount;
    yield* invalid("mount target", target, findTargetFault(mount));
    yield* invalid("mount at", target, findSourceFault(mount));
    if (type === "VOLUME" && bindOptions !== undefined)
      yield* invalid("mount at", target, "bind options are not valid for a volume");
    if ((tmpfsOptions?.sizeBytes ?? 0) < 0)
      yield* invalid("mount at", target, "its size is negative");
  }
  // The Docker CLI may normalize a stored name, which must not make it a new value.
  for (const name of [...capabilityAdd, ...capabilityDrop]) {
    const parsed = parseCapability(name.trim().toUpperCase().replace(/^CAP_/, ""));
    if (!parsed.ok) yield parsed.why;
  }
  for (const it of container.ulimits)
    yield* invalid("ulimit", `${it.name}=${it.soft}:${it.hard}`, findUlimitFault(it));
  if ("" in container.labels) yield "a label has no name";
  if (pidsLimit < -1) yield `invalid process limit ${pidsLimit}; use a count, or -1 for unlimited`;
  // Docker reads whole seconds, and takes a negative number of them as no limit.
  const { seconds = 0, nanos = 0 } = container.stopGracePeriod ?? {};
  if (seconds === 0 && nanos < 0) yield `invalid stop grace period ${nanos}ns: it is negative`;
  if ("" in container.sysctls) yield "a kernel parameter has no name";
  yield* outside("OOM score adjustment", container.oomScoreAdj, -oomScoreMax, oomScoreMax);
}

function invalid(what: string, value: string, fault: string | undefined): readonly string[] {
  return fault === undefined ? [] : [`invalid ${what} ${JSON.stringify(value)}: ${fault}`];
}

function outside(what: string, value: number, min: number, max: number): readonly string[] {
  const isWithin = value >= min && value <= max;
  return isWithin ? [] : [`invalid ${what} ${value}; use an integer from ${min} to ${max}`];
}
