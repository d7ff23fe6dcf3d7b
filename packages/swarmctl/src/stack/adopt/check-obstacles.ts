// Names the Compose projects, containers and networks that are in a deployment's way. Only what the deployment adds is
// checked, so a routine one asks no node, and nothing that already works is refused.
import type { Node, PortConfig, ServiceSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import type { Problems, StackService } from "@swarmkit/spec/compose";
import {
  composeLabels,
  containerName,
  isActive,
  listWrittenData,
  projectOf,
} from "@swarmkit/spec/local-data-operations";
import { listWriters, type Writer } from "@swarmkit/spec/pods";
import { nameSome, nodeName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Prepared } from "../check/plan-and-check.ts";
import type { StackPlan } from "../plan/plan.ts";
import type { ServiceStep } from "../plan/service-plan.ts";
import { type Adoption, serviceKeyOf } from "./adoption.ts";
import { type ForeignContainer, type NodeSurvey, startSurvey } from "./survey-nodes.ts";

interface Addition {
  readonly wanted: StackService;
  readonly spec: ServiceSpec;
  readonly writers: readonly Writer[];
  readonly ports: readonly PortConfig[];
  readonly networks: readonly string[];
}

/**
 * Starts to ask the nodes, which can overlap with the leader's dry run. The result reports the obstacles, and need not
 * be called.
 */
export function findObstacles(
  context: CommandContext,
  { input, plan }: Prepared,
  adoption: Adoption | undefined,
): (problems: Problems) => Promise<void> {
  const additions = plan.services.flatMap((step) => findAddition(step) ?? []);
  const nodes = input.present.nodes.filter(
    (node) =>
      node.spec.availability === "ACTIVE" &&
      additions.some(({ spec }) => meetsConstraints(spec.task, node)),
  );
  const collect = startSurvey(context, nodes);
  return async (problems) =>
    checkObstacles({ additions, adoption, nodes, plan }, await collect(), problems);
}

interface Facts {
  readonly plan: StackPlan;
  readonly additions: readonly Addition[];
  /** The nodes that may run an addition. */
  readonly nodes: readonly Node[];
  readonly adoption: Adoption | undefined;
}

function checkObstacles(
  { additions, adoption, nodes, plan }: Facts,
  surveys: readonly NodeSurvey[],
  problems: Problems,
): void {
  const isFirst = plan.services.every(({ kind }) => kind === "create");
  const overlays = plan.networks.flatMap((step) => {
    const spec = step.kind === "keep" ? step.network.spec : step.wanted.spec;
    return (spec?.driverConfig?.name || "overlay") === "overlay" ? step.wanted.name : [];
  });
  for (const found of surveys) {
    const own = additions.filter(({ spec }) => meetsConstraints(spec.task, found.node));
    const isAdopted = found.node.id === adoption?.node.id;
    const survey = isAdopted ? withoutProject(found, plan.stack) : found;
    // The project is the cause of everything else that would be reported.
    if (isFirst && reportProject(survey, plan.stack, problems)) continue;
    checkNetworks(
      survey,
      overlays.filter((name) => own.some(({ networks }) => networks.includes(name))),
      problems,
    );
    for (const addition of own)
      for (const container of survey.containers.filter(isActive)) {
        checkData(addition, container, survey, problems);
        checkPorts(addition, container, survey, nodes.length === 1, problems);
      }
  }
}

function findAddition(step: ServiceStep): Addition | undefined {
  if (step.kind === "keep") return undefined;
  const { spec, wanted } = step;
  const before = step.kind === "create" ? undefined : step.service.spec;
  const sources = listWriters(before).map(({ mount }) => mount.source);
  const writers = listWriters(spec).filter(({ mount }) => !sources.includes(mount.source));
  const ports = (spec.endpoint?.ports ?? []).filter(
    ({ publishedPort }) =>
      !before?.endpoint?.ports.some((old) => old.publishedPort === publishedPort),
  );
  const joins = spec.task.networks.some(
    ({ target }) => !before?.task.networks.some((old) => old.target === target),
  );
  if (before !== undefined && !joins && writers.length + ports.length === 0) return undefined;
  const networks = (joins ? (wanted.spec.task?.networks ?? []) : []).map(
    ({ target = "" }) => target,
  );
  return { wanted, spec, writers, ports, networks };
}

/** Returns what remains once the project has stopped. The engine keeps a network that another container uses. */
function withoutProject({ containers, networks, node }: NodeSurvey, project: string): NodeSurvey {
  const others = containers.filter((container) => projectOf(container) !== project);
  return {
    node,
    containers: others,
    networks: networks.filter(
      ({ Labels, Name }) =>
        Labels?.[composeLabels.project] !== project || listMembers(others, Name).length > 0,
    ),
  };
}

function listMembers(
  containers: readonly ForeignContainer[],
  network: string,
): readonly ForeignContainer[] {
  return containers.filter(
    (it) => isActive(it) && it.NetworkSettings?.Networks?.[network] !== undefined,
  );
}

function reportProject(
  { containers, node }: NodeSurvey,
  stack: string,
  problems: Problems,
): boolean {
  const own = containers.filter((container) => projectOf(container) === stack);
  // A stopped container can start again with the engine, and has its anonymous volumes.
  if (!own.some((it) => isActive(it) || listWrittenData(it).size > 0)) return false;
  problems[own.some(isActive) ? "refuse" : "cannot"](undefined, {
    what: `Compose project ${stack} exists on ${nodeName(node)}`,
    why: `its containers (${nameSome(own.map(containerName))}) have the volumes, networks and ports that the stack needs`,
    remedy:
      "add --adopt to take it over with all its data, or first run 'docker compose down' there, without -v, which keeps named volumes and directories but abandons anonymous volumes",
  });
  return true;
}

function checkNetworks(
  { containers, networks, node }: NodeSurvey,
  names: readonly string[],
  problems: Problems,
): void {
  for (const { Driver, Labels, Name } of networks.filter((it) => names.includes(it.Name))) {
    const project = Labels?.[composeLabels.project];
    const members = nameSome(listMembers(containers, Name).map(containerName));
    const free = members
      ? `disconnect or stop ${members} first`
      : `run 'docker network rm ${Name}' there if nothing needs it`;
    problems.refuse(undefined, {
      what: `network ${Name} cannot be used on ${nodeName(node)}`,
      why: `a ${Driver} network ${project ? `of Compose project ${project}` : "outside the swarm"} has that name`,
      remedy: `give the stack's network another name, or ${free}`,
    });
  }
}

function checkData(
  { wanted, writers }: Addition,
  container: ForeignContainer,
  { node }: NodeSurvey,
  problems: Problems,
): void {
  for (const [path, source] of listWrittenData(container)) {
    const writer = writers.find(({ mount }) => mount.source === source);
    if (writer === undefined) continue;
    const isSameImage = container.Image.replace(/(:[\w.-]+)?(@.*)?$/, "") === writer.program;
    const isSameService =
      projectOf(container) !== undefined && serviceKeyOf(container) === wanted.key;
    // Many programs share a directory of the host, such as one for media files.
    const isRival =
      isSameImage ||
      (writer.mount.target === path && (isSameService || writer.mount.type === "VOLUME"));
    problems[isSameImage && isSameService ? "refuse" : isRival ? "cannot" : "warn"](
      wanted.keyPlaces.get("volumes") ?? wanted.place,
      {
        what: `services.${wanted.key} would share ${source} with ${describe(container)} on ${nodeName(node)}`,
        why: "both can write to it, which corrupts data such as a database's",
        remedy: isRival
          ? adviseOn(container)
          : "stop that container, unless they are meant to share it",
      },
    );
  }
}

/** With several nodes, the others still serve the port. */
function checkPorts(
  { ports, wanted }: Addition,
  container: ForeignContainer,
  { node }: NodeSurvey,
  isOnlyNode: boolean,
  problems: Problems,
): void {
  for (const { protocol, publishedPort } of ports) {
    if (
      !container.Ports?.some(
        ({ PublicPort, Type }) => PublicPort === publishedPort && Type === protocol.toLowerCase(),
      )
    )
      continue;
    problems[isOnlyNode ? "refuse" : "warn"](wanted.keyPlaces.get("ports") ?? wanted.place, {
      what: `services.${wanted.key} cannot be reached at port ${publishedPort} of ${nodeName(node)}`,
      why: `${describe(container)} has that port`,
      remedy: "choose another port, or stop that container first",
    });
  }
}

function describe(container: ForeignContainer): string {
  const project = projectOf(container);
  return `container ${containerName(container)}${project ? ` of Compose project ${project}` : ""}`;
}

function adviseOn(container: ForeignContainer): string {
  const project = projectOf(container);
  return `stop that container first${project ? `, or take its project over with 'swarmctl stack deploy --adopt ${project}'` : ""}`;
}
