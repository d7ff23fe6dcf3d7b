// Finds task settings that are invalid or that require a container.

import type {
  ContainerSpec,
  HealthConfig,
  PortConfig,
  Privileges,
  Task,
} from "@swarmkit/proto/types";
import { fromDuration, lacksCommand } from "@swarmkit/spec";
import { isPod } from "@swarmkit/spec/pods";
import { findRequiredFeatures } from "@swarmkit/spec/policies";
import { isFileName } from "../../base/file-name.ts";
import { hostPorts, lacksRoutingMesh } from "../executor/host-ports.ts";
import { parseSignal } from "../executor/stop-signal.ts";
import { hasUnknownSettings, unknownSettings } from "../executor/unknown-settings.ts";

type Check = readonly [string, (container: ContainerSpec) => boolean];

const containerOnly: readonly Check[] = [
  ["a sidecar or lifecycle hook", (container) => isPod({ container })],
  ["a container policy", (container) => findRequiredFeatures(container).length > 0],
  ["a mount", ({ mounts }) => mounts.length > 0],
  ["a hostname", ({ hostname }) => hostname !== ""],
  ["a terminal", ({ tty }) => tty],
  ["an open stdin", ({ openStdin }) => openStdin],
  ["a read-only file system", ({ readOnly }) => readOnly],
  ["DNS configuration", ({ dnsConfig }) => isAsking(dnsConfig)],
  ["an entry in the hosts file", ({ hosts }) => hosts.length > 0],
  ["a kernel parameter", ({ sysctls }) => Object.keys(sysctls).length > 0],
  ["changing capabilities", ({ capabilityAdd }) => capabilityAdd.length > 0],
  ["changing capabilities", ({ capabilityDrop }) => capabilityDrop.length > 0],
  ["an isolation mode", ({ isolation }) => isolation !== "ISOLATION_DEFAULT"],
  ["a security profile", ({ privileges }) => hasProfile(privileges)],
];

const mistakes: readonly Check[] = [
  ["the working directory is not an absolute path", ({ dir }) => dir !== "" && dir[0] !== "/"],
  ["the command, environment or working directory contains a NUL byte", hasZeroByte],
  [
    "environment variable names may contain only letters, digits and _",
    ({ env }) => !env.every(isNamed),
  ],
  ["the stop signal is invalid", ({ stopSignal }) => !isSignal(stopSignal)],
  [
    "the health check must be CMD or CMD-SHELL followed by a command",
    ({ healthcheck }) => !isCheck(healthcheck),
  ],
  ["health check durations must be at least 1 ms", ({ healthcheck }) => !hasTimes(healthcheck)],
  [
    "the OOM score adjustment must be between -1000 and 1000",
    ({ oomScoreAdj }) => Math.abs(oomScoreAdj) > 1000,
  ],
  ["a ulimit has an unknown name or an invalid range", ({ ulimits }) => !ulimits.every(isLimit)],
];

/** The supported ulimit names. */
const limitNames: ReadonlySet<string> = new Set(
  "core cpu data fsize locks memlock msgqueue nice nofile nproc rss rtprio rttime sigpending stack".split(
    " ",
  ),
);

/** The network in which processes run. */
export const hostNetwork = "host";

/** Log drivers that are accepted as equivalent to the default, because their logs can be read back. */
export const logDrivers: readonly string[] = ["json-file", "local"];

/**
 * Returns the reason why a task cannot run as a host process, or undefined. The image is the only setting that is
 * ignored: the task's command runs directly on the host.
 */
export function findUnsupported(task: Task): string | undefined {
  const { container, generic, attachment } = task.spec;
  if (attachment !== undefined) return "attaching containers to networks is not supported";
  if (container === undefined) return "the task does not specify what to run";
  if (generic !== undefined && !isFileName(generic.kind)) {
    return `invalid task kind "${generic.kind}": it must be a valid program name`;
  }
  if (commandOf(container).length === 0) {
    return (
      "this node runs commands as processes, without their images (swarmd --executor process), and the service has " +
      "no command: start swarmd on this node with --executor docker, or use another node"
    );
  }
  const asked = containerOnly.find(([, isAsked]) => isAsked(container))?.[0];
  if (asked !== undefined) return needsDocker(asked);
  if (hasUnknownSettings(container)) return unknownSettings;
  return mistakes.find(([, isMade]) => isMade(container))?.[0] ?? findUnsupportedSurroundings(task);
}

/** Placeholder image names, needed because a service must specify an image. */
const noImages: ReadonlySet<string> = new Set(["", "none", "scratch"]);

/** Returns an error if the task has a real image, because its command expects that image's files. */
export function findImage({ spec }: Task): string | undefined {
  const image = spec.container?.image ?? "";
  if (noImages.has(image)) return undefined;
  return (
    `the Docker Engine was not responding when swarmd started on this node, so image ${image} cannot run: start the engine and ` +
    "restart swarmd, or start swarmd with --executor process to run commands without their images"
  );
}

/** Checks the settings outside the container spec. */
function findUnsupportedSurroundings(task: Task): string | undefined {
  const { spec, networks, logDriver } = task;
  const { swapBytes, memorySwappiness } = spec.resources ?? {};
  if (swapBytes !== undefined || memorySwappiness !== undefined) return needsDocker("a swap limit");
  if (networks.some(({ network }) => network?.spec.ingress)) return lacksRoutingMesh;
  const isElsewhere = networks.some(
    ({ network }) => network?.spec.annotations.name !== hostNetwork,
  );
  if (isElsewhere) return needsDocker("a network other than host");
  const { name = "", options = {} } = logDriver ?? {};
  if (name !== "" && !logDrivers.includes(name)) return needsDocker(`log driver ${name}`);
  if (Object.keys(options).length > 0) return needsDocker("a log driver option");
  const mapped = hostPorts(task).find(isMapped);
  if (mapped === undefined) return undefined;
  return (
    `cannot map port ${mapped.publishedPort} to port ${mapped.targetPort}: ` +
    "a process listens directly on the host, so publish the port that it listens on"
  );
}

/**
 * Returns the program and its arguments. As with an image without an entrypoint, the arguments alone can be the
 * command.
 */
export function commandOf({ command, args }: ContainerSpec): readonly string[] {
  return [...command, ...args];
}

/** Whether a health check is configured. The Docker CLI sends an empty one by default. */
export function isHealthCheck(check: HealthConfig | undefined): check is HealthConfig {
  return check !== undefined && check.test.length > 0 && check.test[0] !== "NONE";
}

/** Whether any field is set. The Docker CLI sends empty messages, for example for DNS settings. */
function isAsking(message: object | undefined): boolean {
  return Object.values(message ?? {}).some((value: unknown) =>
    Array.isArray(value) ? value.length > 0 : value !== undefined && value !== false,
  );
}

function hasProfile(privileges: Privileges | undefined): boolean {
  return isAsking({ ...privileges, noNewPrivileges: false });
}

function hasZeroByte({ command, args, env, dir }: ContainerSpec): boolean {
  return [...command, ...args, ...env, dir].some((text) => text.includes("\0"));
}

/** The shells that start a task drop variables with any other name. */
function isNamed(variable: string): boolean {
  return /^[A-Za-z_]\w*(=|$)/.test(variable);
}

function isSignal(text: string): boolean {
  return text === "" || parseSignal(text) !== undefined;
}

function isCheck(check: HealthConfig | undefined): boolean {
  if (!isHealthCheck(check)) return true;
  return ["CMD", "CMD-SHELL"].includes(check.test[0] ?? "") && !lacksCommand(check);
}

function hasTimes(check: HealthConfig | undefined): boolean {
  const { interval, timeout, startPeriod, startInterval } = check ?? {};
  return [interval, timeout, startPeriod, startInterval].every((time) => {
    const timeMs = time === undefined ? 0 : fromDuration(time);
    return timeMs === 0 || timeMs >= 1;
  });
}

/** -1 means unlimited. */
function isLimit({ name, soft, hard }: ContainerSpec["ulimits"][number]): boolean {
  const [low, high] = [soft, hard].map((value) => (value === -1 ? Infinity : value));
  return limitNames.has(name) && low !== undefined && high !== undefined && 0 <= low && low <= high;
}

/** Published port 0 means any port, which for a process is its target port. */
function isMapped({ targetPort, publishedPort }: PortConfig): boolean {
  return publishedPort !== 0 && publishedPort !== targetPort;
}

function needsDocker(what: string): string {
  return `${what} requires a container, but this node runs plain processes: use a node with Docker`;
}
