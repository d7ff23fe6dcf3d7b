// Finds the Compose project that `--adopt` takes over, and checks that the stack continues it with the same data.
import { posix } from "node:path";
import type { Node, ServiceSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import type { Problems } from "@swarmkit/spec/compose";
import {
  composeLabels,
  containerName,
  isActive,
  listWrittenData,
  projectOf,
} from "@swarmkit/spec/local-data-operations";
import { listParts, listWriters } from "@swarmkit/spec/pods";
import { CliError } from "../../base/errors.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import { identifyUser } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Line } from "../plan/format-plan.ts";
import type { StackPlan } from "../plan/plan.ts";
import { toPlannedSpec } from "../plan/service-plan.ts";
import { loadPresent, ofStack } from "../present.ts";
import { type ForeignContainer, startSurvey } from "./survey-nodes.ts";

export interface Adoption {
  readonly node: Node;
  /** The directory on the node against which Compose has resolved relative paths. */
  readonly directory: string | undefined;
  readonly containers: readonly ForeignContainer[];
}

/** Returns undefined if the stack has already taken the project over, so that the command can be repeated. */
export async function findAdoption(
  context: CommandContext,
  stack: string,
): Promise<Adoption | undefined> {
  const fail = (why: string, remedy: string): CliError =>
    new CliError("failed", { what: `cannot adopt Compose project ${stack}`, why, remedy });
  if (((await identifyUser(context))?.grant?.role ?? "admin") !== "admin")
    throw fail("that needs the admin role", "ask an administrator");
  const { nodes, services } = await loadPresent(context);
  const collectSurveys = startSurvey(context, nodes);
  const surveys = await collectSurveys();
  const found = surveys.flatMap(({ containers: all, node }) => {
    const own = all.filter((container) => projectOf(container) === stack);
    // A habitual `docker compose up` beside the stack leaves containers that have never run, with empty anonymous volumes.
    const containers = own.map((it) => (it.State === "created" ? { ...it, Mounts: [] } : it));
    const sample = own.find(isActive) ?? own.find(({ State }) => State !== "created");
    return own.length === 0
      ? []
      : { node, directory: sample?.Labels?.[composeLabels.directory], containers };
  });
  const [adoption, second] = found;
  const exists = ofStack(services, stack).length > 0;
  if (second !== undefined)
    throw fail(
      `it exists on ${nameSome(found.map(({ node }) => nodeName(node)))}`,
      "run 'docker compose down', without -v, on all but one of them",
    );
  if (exists && adoption?.containers.some(isActive))
    throw fail(
      `it is running on ${nodeName(adoption.node)}, and so is the stack`,
      `keep one of them: run 'swarmctl stack rm ${stack}' and adopt again, or run 'docker compose down' there, without -v`,
    );
  if (adoption !== undefined || exists) return adoption;
  const others = new Set(
    surveys.flatMap(({ containers }) => containers.flatMap((it) => projectOf(it) ?? [])),
  );
  throw fail(
    `no available node has its containers${others.size > 0 ? `, only those of ${nameSome([...others])}` : ""}`,
    "check with 'swarmctl node ls' that its node and engine are ready, pass the project's name as the stack's, or omit --adopt if you have run 'docker compose down'",
  );
}

export function serviceKeyOf({ Labels }: ForeignContainer): string {
  return Labels?.[composeLabels.service] ?? "";
}

/** Omits the time zone, which every host has. */
export function listHostPaths({ containers }: Adoption): readonly string[] {
  return containers
    .flatMap(({ Mounts }) => Mounts ?? [])
    .flatMap(({ Name, Source }) => (!Name && Source ? posix.resolve(Source) : []))
    .filter((path) => path !== "/etc/localtime" && path !== "/etc/timezone");
}

/** The files may differ from those that Compose has read, as may the profiles and the variables. */
export function checkAdoption(
  { containers, node }: Adoption,
  plan: StackPlan,
  problems: Problems,
): void {
  const sameInputs = "deploy with the files, profiles and variables that Compose was given";
  for (const container of containers) {
    const key = serviceKeyOf(container);
    const what = `cannot adopt container ${containerName(container)}`;
    const step = plan.services.find(({ wanted }) =>
      listParts(wanted).some(({ service }) => service.key === key),
    );
    if (step === undefined) {
      if (isActive(container))
        problems.refuse(undefined, {
          what,
          why: `the stack has no service ${key}`,
          remedy: `${sameInputs}, or stop the container if you no longer need it`,
        });
      continue;
    }
    const spec = toPlannedSpec(step);
    const data = listWrittenData(container);
    for (const [path, source] of data)
      if (!writesTo(spec, path, source))
        problems.refuse(step.wanted.place, {
          what,
          why: `it has ${source} at ${path}, but services.${key} would not`,
          remedy: `${sameInputs}, or first apply your changes with 'docker compose up -d'`,
        });
    if (
      data.size > 0 &&
      !(node.spec.availability === "ACTIVE" && meetsConstraints(spec.task, node))
    )
      problems.refuse(step.wanted.place, {
        what,
        why: `services.${key} cannot run on ${nodeName(node)}, which has its data`,
        remedy: "make that node active, and check the service's constraints",
      });
  }
}

function writesTo(spec: ServiceSpec, path: string, source: string): boolean {
  const isSame = (left: string, right: string): boolean =>
    posix.resolve("/", left) === posix.resolve("/", right);
  return listWriters(spec).some(
    ({ mount }) => isSame(mount.target, path) && isSame(mount.source, source),
  );
}

export function describeAdoption(
  { containers, node }: Adoption,
  plan: StackPlan,
  ownFiles: readonly Line[] = [],
): readonly Line[] {
  const data = containers.flatMap((container) =>
    [...listWrittenData(container)].map(
      ([path, source]): Line => ["=", "data", `${serviceKeyOf(container)}:${path}`, source],
    ),
  );
  const reruns = plan.services
    .filter((step) => step.kind === "create" && step.spec.replicated?.replicas !== 0)
    .flatMap(({ wanted }) => listParts(wanted))
    .filter(({ service }) => {
      const own = containers.filter((it) => serviceKeyOf(it) === service.key);
      return own.length > 0 && own.every(({ State }) => State === "exited");
    })
    .map(
      ({ service }): Line => [
        "+",
        "run",
        service.key,
        "has exited under Compose, and will run again",
      ],
    );
  const remark = `on ${nodeName(node)}; stops ${nameSome(containers.map(containerName))}, and removes them once the stack runs`;
  return [...data, ...ownFiles, ...reruns, ["-", "project", plan.stack, remark]];
}
