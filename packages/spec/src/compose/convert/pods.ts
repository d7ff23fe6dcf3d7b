// Folds each service with `network_mode: service:X`, and every lifecycle step, into the task of its main service.
import { dependenciesLabel, formatDependencies } from "../../dependencies.ts";
import { type MemberRole, mainRole } from "../../pods/members.ts";
import { joinParts } from "../../pods/stack-parts.ts";
import type { ComposeProject } from "../model/file.ts";
import type { Problems } from "../source/problems.ts";
import { findMainKey, toServiceName } from "./names.ts";
import * as restrictions from "./restrictions.ts";
import { ServiceReport } from "./service-report.ts";
import { mergeSidecar } from "./sidecar-settings.ts";
import { convertSteps, type PodSource } from "./steps.ts";
import type { StackDependency, StackPart, StackService } from "./types.ts";

export function foldPods(
  services: readonly StackService[],
  project: ComposeProject,
  problems: Problems,
): readonly StackService[] {
  const sources = services.map((converted): PodSource => {
    const written = project.services.get(converted.key) ?? {};
    const report = new ServiceReport(problems, converted.key, written, converted.place);
    return { written, converted, report };
  });
  const mainNames = new Map(
    services.map(({ key, name }) => [name, toServiceName(project.name, findMainKey(project, key))]),
  );
  const groups = Map.groupBy(sources, ({ converted }) => findMainKey(project, converted.key));
  const pods = sources.flatMap((main) => {
    const group = groups.get(main.converted.key);
    return group === undefined ? [] : [foldPod(project.name, orderGroup(main, group), mainNames)];
  });
  for (const source of sources) checkCycle(source, mainNames, pods);
  return pods;
}

type Group = readonly [PodSource, ...PodSource[]];
/** Maps the name of each service to the name of the service that runs it. */
type MainNames = ReadonlyMap<string, string>;

function foldPod(stack: string, group: Group, mainNames: MainNames): StackService {
  const [main, ...sidecars] = group;
  const merged = sidecars.reduce(mergeSidecar, main.converted);
  const parts = group.flatMap((source): readonly StackPart[] => [
    {
      role: toRole(source, group),
      service: source === main ? withDependencies(merged, group, mainNames) : source.converted,
    },
    ...convertSteps(stack, source, main),
  ]);
  return joinParts(parts);
}

/** Sidecars that wait for nothing come first, because the main container's health may depend on them. */
function orderGroup(main: PodSource, group: readonly PodSource[]): Group {
  const [seen, ordered] = [new Set([main]), [] as PodSource[]];
  const visit = (source: PodSource): void => {
    if (seen.has(source)) return;
    seen.add(source);
    for (const other of group) if (conditionOf(source, other) !== undefined) visit(other);
    ordered.push(source);
  };
  const waits = (source: PodSource): boolean =>
    group.some((other) => (conditionOf(source, other) ?? "started") !== "started");
  const byKey = group.toSorted((a, b) => (a.converted.key < b.converted.key ? -1 : 1));
  for (const source of [...byKey.filter((one) => !waits(one)), ...byKey]) visit(source);
  return [main, ...ordered];
}

function conditionOf(
  source: PodSource,
  other: PodSource,
): StackDependency["condition"] | undefined {
  return source.converted.dependencies.get(other.converted.name)?.condition;
}

function toRole(source: PodSource, group: Group): MemberRole {
  const [main] = group;
  const { key: name } = source.converted;
  const volumesFrom = convertVolumesFrom(source, group);
  if (source === main) return { ...mainRole, name };
  if (conditionOf(source, main) === "completed") {
    const why = `a sidecar stops with its main container, ${main.converted.key}`;
    source.report.refuse("depends_on", [why, "use another condition"]);
  }
  const afterHealthy = group
    .filter((other) => conditionOf(source, other) === "healthy")
    .map(({ converted }) => converted.key);
  const completion = toCompletion(source, main);
  return { ...mainRole, name, kind: "SIDECAR", completion, afterHealthy, volumesFrom };
}

/** Only an explicit `no` allows an exit. A server that exits with 0 would leave a task that looks healthy. */
function toCompletion(
  { converted, report, written }: PodSource,
  main: PodSource,
): MemberRole["completion"] {
  const condition = converted.spec.task?.restart?.condition;
  if (converted.isAwaited) return "AWAITED";
  if (condition === "NONE") return "ALLOWED";
  // Such a file probably relies on Compose, which leaves the container stopped.
  if (condition !== "ANY" && main.converted.spec.task?.restart?.condition === "ANY") {
    report.warn("restart", `differs from that of ${main.converted.key}`, [
      "the whole task is replaced when this sidecar exits, even with 0",
      written.deploy?.restart_policy
        ? "set deploy.restart_policy.condition to none if it is meant to exit, and otherwise to any"
        : 'set restart: "no" if it is meant to exit, and otherwise restart: always',
    ]);
  }
  return "UNEXPECTED";
}

function convertVolumesFrom({ report, written }: PodSource, group: Group): readonly string[] {
  const { volumes_from: sources = [] } = written;
  const isInPod = (text: string): boolean =>
    group.some(({ converted }) => converted.key === text.replace(/:r[ow]$/, ""));
  if (!sources.every(isInPod)) {
    report.cannot("volumes_from", restrictions.foreignVolumes.reason);
  }
  return sources.filter(isInPod).map((text) => text.replace(/:rw$/, ""));
}

const strengths = ["started", "healthy", "completed"] as const;

/** A pod waits for whatever its containers wait for, and whoever waits for a sidecar waits for its pod. */
function withDependencies(pod: StackService, group: Group, mainNames: MainNames): StackService {
  const dependencies = new Map<string, StackDependency>();
  for (const [other, wanted] of group.flatMap(({ converted }) => [...converted.dependencies])) {
    const name = mainNames.get(other) ?? other;
    if (name === pod.name) continue;
    // A task is healthy only after its awaited sidecars have completed.
    const own = name !== other && wanted.condition === "completed" ? "healthy" : wanted.condition;
    const known = dependencies.get(name);
    dependencies.set(name, {
      condition: strengths.findLast((one) => one === own || one === known?.condition) ?? own,
      isRequired: wanted.isRequired || known?.isRequired === true,
      restarts: wanted.restarts || known?.restarts === true,
    });
  }
  const needed = [...dependencies].filter(([, { isRequired }]) => isRequired);
  const label = formatDependencies(new Map(needed.map(([name, one]) => [name, one.condition])));
  const { annotations } = pod.spec;
  const labels = {
    ...annotations?.labels,
    ...(needed.length > 0 && { [dependenciesLabel]: label }),
  };
  return { ...pod, dependencies, spec: { ...pod.spec, annotations: { ...annotations, labels } } };
}

/** The file has no cycles, but folding creates one if a sidecar waits for a service that waits for its pod. */
function checkCycle(source: PodSource, mainNames: MainNames, pods: readonly StackService[]): void {
  const { dependencies, name } = source.converted;
  const own = mainNames.get(name);
  if (own === name) return;
  const reached = new Set([...dependencies.keys()].map((other) => mainNames.get(other)));
  reached.delete(own);
  for (const other of reached) {
    const pod = pods.find((one) => one.name === other);
    for (const next of pod?.dependencies.keys() ?? []) reached.add(next);
    if (!reached.has(own)) continue;
    const why = `a sidecar starts with its main service, for which ${pod?.key} waits`;
    source.report.refuse("depends_on", [why, "remove one of the two dependencies"]);
    return;
  }
}
