// Limits a deployment to some of the services in its files.

import { getCodec } from "@swarmkit/proto";
import { isStopped } from "@swarmkit/spec";
import type { Stack, StackService } from "@swarmkit/spec/compose";
import { formatShellLine, nameSome, suggest } from "@swarmkit/spec/parse";
import { listParts } from "@swarmkit/spec/pods";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagValues } from "../../operations/command/define-command.ts";
import type { StackFiles } from "../load/load-files.ts";
import { byName, ofStack } from "../present.ts";

export interface Scope {
  /** The services' keys in the files. Empty for all services. */
  readonly keys: readonly string[];
  readonly addsDependencies: boolean;
}

/** Only `swarmctl deploy` sets it, from its arguments. */
export interface ScopeFlag {
  readonly scope: Scope;
}

/**
 * Returns the stack with the wanted services, their dependencies that do not exist yet, and the objects that those use.
 * A deployment that does not prune leaves all other objects alone.
 */
export async function selectServices(
  context: CommandContext,
  stack: Stack,
  { addsDependencies, keys }: Scope,
  files: StackFiles,
): Promise<Stack> {
  const chosen = new Set(keys.map((key) => findWanted(stack, key, files)));
  const { services: all } = await context.client.call("ListServices", {});
  const deployed = byName(ofStack(all, stack.name));
  const stopped = new Set<string>();
  for (const { dependencies } of chosen) {
    for (const other of stack.services.filter(({ name }) => dependencies.has(name))) {
      const present = deployed.get(other.name);
      if (present === undefined && addsDependencies) chosen.add(other);
      if (present && isStopped(present.spec) && !chosen.has(other)) stopped.add(other.key);
    }
  }
  if (stopped.size > 0) {
    const line = formatShellLine(["swarmctl", "start", "-p", stack.name, ...stopped]);
    context.report({ kind: "warning", text: `a dependency stays stopped; run '${line}'` });
  }
  const names = new Set([...chosen].map(({ name }) => name));
  const services = stack.services
    .filter((service) => chosen.has(service))
    .map((service) => withDependenciesAmong(service, names));
  return withUsedObjects({ ...stack, services, isPartial: true });
}

/** A sidecar stands for the service that it runs in. */
function findWanted(stack: Stack, key: string, { compose, loaded }: StackFiles): StackService {
  const found = stack.services.find((one) =>
    listParts(one).some(({ service }) => service.key === key || service.name === key),
  );
  if (found !== undefined) return found;
  throw new CliError("not-found", {
    what: `service ${key} not found`,
    ...explainUnknown(stack, key, loaded.inactive.get(compose.toServiceName(stack.name, key))),
  });
}

function explainUnknown(
  { name, services }: Stack,
  key: string,
  profiles: readonly string[] | undefined,
): { readonly why: string; readonly remedy: string } {
  if (profiles !== undefined)
    return { why: "its profile is not enabled", remedy: `add --profile ${profiles[0]}` };
  const keys = services.map((service) => service.key);
  const near = suggest(key, keys);
  return {
    why: `the Compose files of stack ${name} have no such service`,
    remedy: near
      ? `did you mean ${near}?`
      : "run 'swarmctl stack config' to see the services; to name a stack, use -p",
  };
}

/** The spec keeps the whole list, so the managers still hold a new service back until its dependencies are ready. */
function withDependenciesAmong(service: StackService, names: ReadonlySet<string>): StackService {
  const dependencies = new Map([...service.dependencies].filter(([name]) => names.has(name)));
  const parts = service.parts?.map((part) => ({
    ...part,
    service: withDependenciesAmong(part.service, names),
  }));
  return { ...service, dependencies, ...(parts && { parts }) };
}

function withUsedObjects(stack: Stack): Stack {
  const tasks = stack.services.map(({ spec }) => getCodec("TaskSpec").create(spec.task ?? {}));
  const containers = tasks.flatMap(({ container }) => container ?? []);
  const networks = tasks.flatMap((it) => it.networks.map(({ target }) => target));
  const secrets = containers.flatMap((it) => it.secrets.map(({ secretName }) => secretName));
  const configs = containers.flatMap((it) => it.configs.map(({ configName }) => configName));
  const sources = containers.flatMap((it) => it.mounts.map(({ source }) => source));
  const volumes = stack.volumes.filter(
    ({ annotations, group }) =>
      sources.includes(annotations?.name ?? "") || sources.includes(`group:${group}`),
  );
  secrets.push(...volumes.flatMap((it) => (it.secrets ?? []).map(({ secret = "" }) => secret)));
  return {
    ...stack,
    networks: stack.networks.filter(({ name }) => networks.includes(name)),
    secrets: stack.secrets.filter(({ name }) => secrets.includes(name)),
    configs: stack.configs.filter(({ name }) => configs.includes(name)),
    volumes,
  };
}

/** Adds the services that build the images of the chosen ones, or the base images of those builds. */
export function withBuilders(
  chosen: readonly StackService[],
  all: readonly StackService[],
): readonly StackService[] {
  const needed = new Set(chosen);
  for (const { build, spec } of needed)
    for (const other of all) {
      const image = other.build?.image;
      const isBuilder = !build && image !== undefined && image === spec.task?.container?.image;
      if (isBuilder || build?.needs.includes(other.key)) needed.add(other);
    }
  return all.filter((service) => needed.has(service));
}

/** A commit alone would claim that all services have its version. */
export function describeScope(
  commit: string,
  { scope }: FlagValues<ScopeFlag & { readonly quiet: boolean }>,
): string {
  if (!scope?.keys.length) return commit;
  return `Only ${nameSome(scope.keys)}${commit === "" ? "" : `: ${commit}`}`;
}
