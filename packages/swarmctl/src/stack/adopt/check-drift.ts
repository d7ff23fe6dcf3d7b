// Compares the project's containers with the services that replace them. Compose may have been given other files,
// variables or flags, and the containers are the only record of those.
import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { getCodec } from "@swarmkit/proto";
import type { ContainerSpec, ServiceSpec } from "@swarmkit/proto/types";
import { fromDuration } from "@swarmkit/spec";
import type { Problems, Stack, StackService } from "@swarmkit/spec/compose";
import { containerName, isActive } from "@swarmkit/spec/local-data-operations";
import { listParts } from "@swarmkit/spec/pods";
import { loopbackPortsPolicy, readPolicy } from "@swarmkit/spec/policies";
import { nameSome } from "../../format/names.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type Adoption, serviceKeyOf } from "./adoption.ts";
import type { ForeignContainer } from "./survey-nodes.ts";

interface Config {
  readonly Image: string;
  readonly Env?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly User?: string;
  readonly WorkingDir?: string;
  /** The timeout is in nanoseconds. */
  readonly Healthcheck?: { readonly Test?: readonly string[]; readonly Timeout?: number } | null;
}

interface Inspected {
  readonly Image: string;
  readonly Config: Config;
  readonly HostConfig: {
    readonly ReadonlyRootfs: boolean;
    readonly PortBindings: Readonly<
      Record<string, readonly { readonly HostIp: string; readonly HostPort: string }[] | null>
    > | null;
  };
  readonly State: {
    readonly ExitCode: number;
    readonly Health?: {
      readonly Status: "starting" | "healthy" | "unhealthy";
      readonly Log?: readonly { readonly ExitCode: number }[] | null;
    } | null;
  };
}

/** Compose adds these from the Docker client's configuration. */
const proxyVariable = /^(https?|ftp|all|no)_proxy$/i;
/** Docker's default timeout of a health check. */
const checkTimeoutMs = 30_000;

export async function checkDrift(
  context: CommandContext,
  { containers, node }: Adoption,
  stack: Stack,
  problems: Problems,
): Promise<void> {
  if (!containers.some(isActive)) return;
  const inspect = async (path: string): Promise<Inspected> =>
    (await askEngine(context, {
      nodeId: node.id,
      method: "GET",
      path: `/${path}/json`,
    })) as Inspected;
  for (const owner of stack.services)
    for (const { service } of listParts(owner)) {
      const own = containers.filter((it) => serviceKeyOf(it) === service.key);
      const sample = own.find(isActive) ?? own[0];
      if (sample === undefined) continue;
      const actual = await inspect(`containers/${sample.Id}`);
      // With the containerd store, a rebuild can delete the image of a running container.
      const image = await inspect(`images/${actual.Image}`).catch(() => actual);
      for (const container of own.filter(({ State }) => State === "running")) {
        const found = container === sample ? actual : await inspect(`containers/${container.Id}`);
        if (checkHealth(service, container, found, image.Config, problems)) break;
      }
      const differences = listDifferences(service, actual, image.Config);
      if (differences.length > 0)
        problems.cannot(service.place, {
          what: `services.${service.key} differs from container ${containerName(sample)}`,
          why: `it would change ${nameSome(differences)}`,
          remedy:
            "deploy with the files and variables that Compose was given, or add --lenient if you want that change",
        });
      else if (service.key === owner.key) checkCount(owner, own, actual, problems);
    }
  checkNames(stack, containers, problems);
}

function toSpec({ spec }: StackService): ServiceSpec {
  return getCodec("ServiceSpec").create(spec);
}

/** Compose sends traffic to a container whatever its health, but a task gets none until it passes. Returns whether it refused. */
function checkHealth(
  service: StackService,
  container: ForeignContainer,
  { Config: actual, State: { Health } }: Inspected,
  image: Config,
  problems: Problems,
): boolean {
  const isStarting = Health?.Status === "starting" && Boolean(Health.Log?.at(-1)?.ExitCode);
  const isFailing = isStarting || Health?.Status === "unhealthy";
  if (!isFailing || !keepsCheck(service, actual, image)) return false;
  const name = containerName(container);
  const first = isStarting ? "wait until it is healthy, or " : "";
  problems.refuse(service.keyPlaces.get("healthcheck") ?? service.place, {
    what: `cannot adopt container ${name}`,
    why: `its health check is failing, and services.${service.key} would get no traffic until the same check passes`,
    remedy: `${first}run 'docker inspect ${name}' on its node to see the check's output; if the application works, correct healthcheck.test in the Compose file, or set healthcheck: {disable: true}`,
  });
  return true;
}

function keepsCheck(service: StackService, actual: Config, image: Config): boolean {
  const { healthcheck, image: wanted } = toSpec(service).task.container ?? {};
  // The check of another image is unknown.
  const isSameImage = service.build !== undefined || wanted === actual.Image;
  const inherited = isSameImage ? image.Healthcheck?.Test : undefined;
  const timeoutMs = healthcheck?.timeout ? fromDuration(healthcheck.timeout) : 0;
  return (
    isDeepStrictEqual(
      healthcheck?.test.length ? healthcheck.test : inherited,
      actual.Healthcheck?.Test,
    ) && timeoutMs <= ((actual.Healthcheck?.Timeout ?? 0) / 1e6 || checkTimeoutMs)
  );
}

/** Returns only names, because the values may be passwords. */
function listDifferences(
  service: StackService,
  { Config: actual, HostConfig }: Inspected,
  image: Config,
): readonly string[] {
  const { endpoint, task } = toSpec(service);
  const container = getCodec("ContainerSpec").create(task.container ?? {});
  const { env, image: wanted, readOnly } = container;
  const nameOf = (variable: string): string => variable.replace(/=.*/s, "");
  // A template has another spelling in a service.
  const changed = env
    .filter((it) => it.includes("=") && !it.includes("{{") && !actual.Env?.includes(it))
    .map(nameOf);
  const dropped = (actual.Env ?? [])
    .filter((it) => it.includes("=") && !image.Env?.includes(it))
    .map(nameOf)
    .filter((name) => !proxyVariable.test(name) && !env.map(nameOf).includes(name));
  const loopback = readPolicy(loopbackPortsPolicy, toSpec(service));
  const ports = Object.values(HostConfig.PortBindings ?? {})
    .flatMap((bindings) => bindings ?? [])
    .filter(({ HostIp, HostPort }) => {
      const kept = /^127\.|^::1$/.test(HostIp) ? loopback : (endpoint?.ports ?? []);
      return (
        Number(HostPort) > 0 &&
        !kept.some(({ publishedPort }) => publishedPort === Number(HostPort))
      );
    })
    .map(({ HostIp, HostPort }) => (HostIp ? `${HostIp}:${HostPort}` : HostPort));
  return [
    ...(service.build === undefined && wanted !== actual.Image ? ["the image"] : []),
    ...listProcessDifferences(container, actual, image),
    ...(readOnly === HostConfig.ReadonlyRootfs ? [] : ["read_only"]),
    ...[...changed, ...dropped].map((name) => `variable ${name}`),
    ...ports.map((port) => `port ${port}`),
  ];
}

/** A container's configuration includes the image's defaults, so they apply to the service too. */
function listProcessDifferences(
  { args, command, dir, user }: ContainerSpec,
  actual: Config,
  image: Config,
): readonly string[] {
  // Both [] and [""] clear the entrypoint.
  const join = (words: Config["Entrypoint"]): string => (words ?? []).join("\0");
  const normalize = (path = ""): string => posix.resolve("/", path);
  const hasCommand = args.length + command.length > 0;
  const matches = {
    "the entrypoint":
      join(command.length > 0 ? command : image.Entrypoint) === join(actual.Entrypoint),
    "the command": isDeepStrictEqual(hasCommand ? args : (image.Cmd ?? []), actual.Cmd ?? []),
    "the user": (user || image.User || "") === (actual.User ?? ""),
    "the working directory": normalize(dir || image.WorkingDir) === normalize(actual.WorkingDir),
  };
  return Object.entries(matches).flatMap(([name, isSame]) => (isSame ? [] : name));
}

function checkCount(
  service: StackService,
  containers: readonly ForeignContainer[],
  sample: Inspected,
  problems: Problems,
): void {
  const { replicated, task } = toSpec(service);
  const running = containers.filter(isActive).length;
  const hasFinished = running === 0 && sample.State.ExitCode === 0;
  const runsOnce = hasFinished && (task.restart?.condition ?? "ANY") !== "ANY";
  if (replicated === undefined || replicated.replicas === running || runsOnce) return;
  const scale = `set deploy.replicas: ${running}`;
  problems.cannot(service.place, {
    what: `services.${service.key} would ${running === 0 ? "start again and keep running" : `be scaled to ${replicated.replicas}`}`,
    why: `Compose is running ${running === 0 ? "none" : running} of its containers`,
    remedy: `${hasFinished ? `set restart: "no" if it should run once, or ` : ""}${scale}, or add --lenient if you want that change`,
  });
}

/** A name such as shop-db-1 belongs to the container, so it stops resolving. */
function checkNames(
  { services }: Stack,
  containers: readonly ForeignContainer[],
  problems: Problems,
): void {
  const tasks = services.map((service) => toSpec(service).task);
  const aliases = tasks.flatMap(({ networks }) => networks.flatMap((it) => it.aliases));
  const words = tasks
    .flatMap(({ container }) => [container?.env, container?.command, container?.args])
    .join()
    .split(/[^\w.-]/);
  for (const container of containers) {
    const name = containerName(container);
    const key = serviceKeyOf(container);
    if (words.includes(name) && !aliases.includes(name) && /[-_]\d+$/.test(name))
      problems.cannot(undefined, {
        what: `the name ${name} would no longer resolve`,
        why: "the files refer to it, but Compose has generated it",
        remedy: `set container_name: ${name} in services.${key}`,
      });
  }
}
