// Says what a deployment takes from its surroundings and what it exposes, which neither the command line nor the plan
// shows. All of it goes to stderr, because scripts read the plan.

import { relative } from "node:path";
import type { PortConfig, Service, ServiceSpec } from "@swarmkit/proto/types";
import type { LoadedProject } from "@swarmkit/spec/compose";
import { nameSome } from "@swarmkit/spec/parse";
import { loopbackPortsPolicy, readPolicy } from "@swarmkit/spec/policies";
import { toPrintable } from "../../format/printable.ts";
import { formatPorts } from "../../format/rows/ports.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Message } from "../../view-model/steps.ts";
import type { StackPlan } from "../plan/plan.ts";
import { toPlannedSpec } from "../plan/service-plan.ts";
import type { BuiltImages } from "./build-images.ts";

export function describeFiles({ sources, variables }: LoadedProject, directory: string): string {
  const show = (path: string): string =>
    path === "-" ? "standard input" : relative(directory, path);
  const files = sources.files.map((path, index) => {
    if (sources.origin === "COMPOSE_FILE") return `${show(path)} (from COMPOSE_FILE)`;
    return sources.origin === "discovery" && index > 0
      ? `${show(path)} (merged automatically)`
      : show(path);
  });
  const taken = new Set(variables.taken.flatMap(({ isRemoved, name }) => (isRemoved ? [] : name)));
  // Whoever has an env file may have deleted a line, and expect the variable to be gone.
  const hasEnvFile = [...sources.envFiles, ...variables.envFiles].some((path) =>
    sources.others.includes(path),
  );
  const advice = hasEnvFile ? "; to unset one, run 'swarmctl stack env rm'" : "";
  const stored = taken.size === 0 ? [] : [`stored variables (${nameSome([...taken])})${advice}`];
  return `Using ${toPrintable([...files, ...sources.others.map(show), ...stored].join(", "))}\n`;
}

/** On a terminal, a deployment mentions only what it changes, and its last line has the addresses. */
export function describeInputs(
  { terminal }: CommandContext,
  plan: StackPlan,
  { folded }: BuiltImages,
  isDryRun: boolean,
): readonly Message[] {
  const built = folded.map((text): Message => ({ kind: "info", text }));
  if (terminal === undefined || isDryRun) return [...built, ...describePorts(plan)];
  const services = plan.services.filter(({ kind }) => kind !== "keep");
  const keysOf = (spec: ServiceSpec): string =>
    listPorts(spec)
      .map(({ key }) => key)
      .join();
  const republished = services.filter(
    (step) => step.kind === "create" || keysOf(step.service.spec) !== keysOf(toPlannedSpec(step)),
  );
  return services.length === 0 ? [] : [...built, ...describePorts({ services: republished })];
}

/** Returns a line for each service that publishes ports, and marks the ports that are not open yet. */
function describePorts({ services }: Pick<StackPlan, "services">): readonly Message[] {
  return services.flatMap((step): readonly Message[] => {
    const known = new Set(
      step.kind === "create" ? [] : listPorts(step.service.spec).map(({ key }) => key),
    );
    const ports = listPorts(step.kind === "keep" ? step.service.spec : step.spec);
    const groups = Map.groupBy(
      ports,
      ({ key, scope }) => `${scope}${known.has(key) ? "" : " (new)"}`,
    );
    const parts = [...groups].map(
      ([scope, group]) => `${formatGroup(group.map(({ port }) => port))} ${scope}`,
    );
    const text = `Ports of ${step.wanted.name}: ${parts.join("; ")}`;
    return parts.length === 0 ? [] : [{ kind: "info", text }];
  });
}

interface ScopedPort {
  readonly port: PortConfig;
  readonly scope: string;
  readonly key: string;
}

function listPorts(spec: ServiceSpec): readonly ScopedPort[] {
  const loopback = readPolicy(loopbackPortsPolicy, spec);
  return (spec.endpoint?.ports ?? []).map((port) => {
    const { protocol, publishedPort, publishMode, targetPort } = port;
    const isLoopback = loopback.some(
      (one) =>
        one.protocol === protocol &&
        one.publishedPort === publishedPort &&
        one.targetPort === targetPort,
    );
    const scope =
      publishMode === "INGRESS"
        ? "on every node"
        : `on its tasks' nodes${isLoopback ? ", loopback only" : ""}`;
    return { port, scope, key: `${publishedPort} ${targetPort} ${protocol} ${scope}` };
  });
}

function formatGroup(ports: readonly PortConfig[]): string {
  const assigned = ports
    .filter(({ publishedPort }) => publishedPort === 0)
    .map(({ protocol, targetPort }) => `auto->${targetPort}/${protocol.toLowerCase()}`);
  return [formatPorts(ports).replaceAll("*:", ""), ...assigned]
    .filter((text) => text !== "")
    .join(", ");
}

/** A forgotten `--profile` leaves a deployed service on its old version or, with `--prune`, removes it. */
export function warnOfInactiveServices(
  { report }: CommandContext,
  { inactive }: LoadedProject,
  deployed: ReadonlyMap<string, Service>,
  prunes: boolean,
): void {
  for (const [name, [profile]] of inactive) {
    if (!deployed.has(name)) continue;
    const what = `service ${name} is ${prunes ? "removed" : "not updated"}`;
    report({
      kind: "warning",
      text: `${what}: its profile is not enabled; use --profile ${profile} to deploy it`,
    });
  }
}
