// Finds the deployed services that a project command acts on.

import type { Service } from "@swarmkit/proto/types";
import { suggest } from "@swarmkit/spec/parse";
import { listPodContainers } from "@swarmkit/spec/pods";
import { stackOf } from "@swarmkit/spec/stack";
import { CliError, usageError } from "../../base/errors.ts";
import { nameSome, serviceName } from "../../format/names.ts";
import { sortServices } from "../../format/service-table.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagValues, OptionalArgument } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { tellSwarm } from "../../operations/name-swarm.ts";
import {
  describeNoProject,
  findProject,
  type Project,
  type ProjectFlags,
} from "../../stack/project/find-project.ts";
import { findStackServices } from "../stack/find-stack.ts";

export const servicesArgument: OptionalArgument = {
  name: "service",
  completes: "service",
  isVariadic: true,
};

interface Member {
  readonly service: Service;
  /** Set if the name is that of a sidecar, which the Compose files list as a service. */
  readonly container?: string;
}

interface Selection {
  /** Undefined outside a project, where services go by their full names. */
  readonly stack: string | undefined;
  /** Those that were named, or else all. */
  readonly members: readonly Member[];
  /** The project's services, or else the named ones. */
  readonly all: readonly Service[];
}

/** Throws CliError if a name is unknown, or if there is nothing to act on. */
export async function findMembers(
  context: CommandContext,
  flags: FlagValues<ProjectFlags>,
  names: readonly string[],
): Promise<Selection> {
  const project = await findProject(context, flags);
  if (project === undefined) {
    if (names.length === 0) throw noProject(context);
    const all = await Promise.all(names.map((name) => findService(context, name)));
    return { stack: undefined, members: all.map((service) => ({ service })), all };
  }
  const all = await findDeployed(context, project);
  const members =
    names.length === 0
      ? all.map((service) => ({ service }))
      : names.map((name) => findMember(project, all, name));
  return { stack: project.stack, members, all };
}

export async function findOneMember(
  context: CommandContext,
  flags: FlagValues<ProjectFlags>,
  name: string,
): Promise<Member> {
  const project = await findProject(context, flags);
  if (project === undefined) return { service: await findService(context, name) };
  return findMember(project, await findDeployed(context, project), name);
}

/** For a command that changes whole services. It names the swarm, unless --quiet is set. */
export async function findChanged(
  context: CommandContext,
  flags: FlagValues<ProjectFlags & { readonly quiet: boolean }>,
  names: readonly string[],
): Promise<Selection & { readonly services: readonly Service[] }> {
  const selection = await findMembers(context, flags, names);
  const { members, stack } = selection;
  const services = listServices(members);
  for (const { container, service } of members) {
    if (container === undefined || members.some((it) => it.service === service && !it.container))
      continue;
    const why = `it is a sidecar, which runs in the tasks of ${toKey(service)}`;
    throw usageError(`cannot change ${container} alone`, why, `name ${toKey(service)} instead`);
  }
  if (flags.quiet !== true)
    tellSwarm(context, stack ? `Stack ${stack}` : `Service ${nameSome(services.map(serviceName))}`);
  return { ...selection, services };
}

/** Returns each service once. */
export function listServices(members: readonly Member[]): readonly Service[] {
  return [...new Map(members.map(({ service }) => [service.id, service])).values()];
}

/** Returns the service's name without the stack's. */
export function toKey(service: Service): string {
  const [name, prefix] = [serviceName(service), `${stackOf(service)}_`];
  return name.startsWith(prefix) ? name.slice(prefix.length) : name;
}

function findMember(project: Project, all: readonly Service[], name: string): Member {
  for (const wanted of [project.toName(name), name]) {
    const service = all.find((it) => serviceName(it) === wanted);
    if (service !== undefined) return { service };
  }
  const service = all.find(({ spec }) =>
    listPodContainers(spec.task).some((it) => it.name === name),
  );
  if (service !== undefined) return { service, container: name };
  const keys = all.map(toKey);
  const near = suggest(name, keys);
  throw new CliError("not-found", {
    what: `service ${name} not found`,
    why: `stack ${project.stack} has no such service`,
    remedy: near ? `did you mean ${near}?` : `if it is new, run 'swarmctl deploy ${name}'`,
  });
}

function noProject(context: CommandContext): CliError {
  return usageError(
    "no project was found",
    describeNoProject(context),
    "name a stack with -p; 'swarmctl stack ls' lists the stacks, and 'swarmctl task ls' all tasks",
  );
}

async function findDeployed(
  context: CommandContext,
  { stack }: Project,
): Promise<readonly Service[]> {
  const services = await findStackServices(context, stack);
  if (services.length > 0) return sortServices(services);
  throw new CliError("not-found", {
    what: `stack ${stack} not found`,
    why: "it has no services in this swarm",
    remedy:
      "run 'swarmctl deploy' to create it; if it has another name, which 'swarmctl stack ls' shows, add -p NAME",
  });
}
