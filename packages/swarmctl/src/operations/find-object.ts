// Resolves a name, ID or ID prefix to an object.

import type {
  Cluster,
  Config,
  Network,
  Node,
  Secret,
  Service,
  Task,
  Volume,
} from "@swarmkit/proto/types";
import { suggest } from "@swarmkit/spec/parse";
import { listPodContainers } from "@swarmkit/spec/pods";
import { servingTask } from "@swarmkit/spec/problems";
import { stackLabel } from "@swarmkit/spec/stack";
import { CliError } from "../base/errors.ts";
import { ignoring } from "../client/rpc-error.ts";
import type { CommandContext } from "./command/context.ts";
import type { ObjectKind } from "./command/define-command.ts";

/** The lookups for one kind of object. */
interface Source<T> {
  readonly kind: ObjectKind;
  readonly get: (id: string) => Promise<T | undefined>;
  readonly list: (filters: {
    readonly names?: readonly string[];
    readonly idPrefixes?: readonly string[];
  }) => Promise<readonly T[]>;
  readonly nameOf: (object: T) => string;
  /** Resolves a keyword such as `self`. An object with that name takes precedence. */
  readonly mean?: (word: string) => Promise<T | undefined>;
  /** Returns a more specific error than "not found", given all objects. */
  readonly explain?: (all: readonly T[]) => CliError | undefined;
}

export function findNode({ client }: CommandContext, wanted: string): Promise<Node> {
  return findObject(wanted, {
    kind: "node",
    get: async (nodeId) => (await client.call("GetNode", { nodeId })).node,
    list: async (filters) => (await client.call("ListNodes", { filters })).nodes,
    nameOf: ({ description }) => description?.hostname ?? "",
    mean: async (word) => (word === "self" ? await findOwnNode(client) : undefined),
  });
}

/**
 * Finds the node behind the socket, which is always a manager. Other SwarmKit implementations do not report their node
 * ID.
 */
async function findOwnNode(client: CommandContext["client"]): Promise<Node> {
  const nodeId = await client.findNodeId("named");
  const { nodes } = await client.call("ListNodes", {});
  const managers = nodes.filter(({ managerStatus }) => managerStatus !== undefined);
  const isOwn = ({ id }: Node): boolean => id === nodeId;
  const own = nodeId === undefined && managers.length === 1 ? managers[0] : nodes.find(isOwn);
  if (own !== undefined) return own;
  throw new CliError("failed", {
    what: "cannot resolve node self",
    why: "the manager does not report its node ID",
    remedy: "specify the node by name; run 'swarmctl node ls' to list nodes",
  });
}

export function findService({ client }: CommandContext, wanted: string): Promise<Service> {
  return findObject(wanted, {
    kind: "service",
    get: async (serviceId) => (await client.call("GetService", { serviceId })).service,
    list: async (filters) => (await client.call("ListServices", { filters })).services,
    nameOf: ({ spec }) => spec.annotations.name,
    explain: (all) => explainSidecar(wanted, all),
  });
}

/** A sidecar is a service in its Compose file, but not in the swarm. */
function explainSidecar(wanted: string, services: readonly Service[]): CliError | undefined {
  for (const { annotations, task } of services.map(({ spec }) => spec)) {
    const stack = annotations.labels[stackLabel];
    const sidecar = listPodContainers(task).find(({ name }) => `${stack}_${name}` === wanted);
    if (sidecar?.kind !== "SIDECAR") continue;
    return new CliError("not-found", {
      what: `service ${wanted} not found`,
      why: `${sidecar.name} is a sidecar of ${annotations.name}`,
      remedy: `name that service, as in 'swarmctl service logs --container ${sidecar.name} ${annotations.name}'`,
    });
  }
  return undefined;
}

/** `choose` selects the task that a slot name such as `web.2` refers to. */
export async function findTask(
  { client }: CommandContext,
  wanted: string,
  choose: (tasks: readonly Task[]) => Task | undefined = servingTask,
): Promise<Task> {
  const inSlot = choose(await listSlot(client, wanted));
  if (inSlot !== undefined) return inSlot;
  return await findObject(wanted, {
    kind: "task",
    get: async (taskId) => (await client.call("GetTask", { taskId })).task,
    list: async (filters) => (await client.call("ListTasks", { filters })).tasks,
    nameOf: ({ annotations }) => annotations.name,
  });
}

/** Lists the tasks of a slot, given its display name, such as `web.2`. */
async function listSlot(
  client: CommandContext["client"],
  wanted: string,
): Promise<readonly Task[]> {
  const [, name, slot] = /^([^.]+)\.(\d+)$/.exec(wanted) ?? [];
  if (name === undefined) return [];
  const { services } = await client.call("ListServices", { filters: { names: [name] } });
  if (services.length === 0) return [];
  const filters = { serviceIds: services.map(({ id }) => id) };
  const { tasks } = await client.call("ListTasks", { filters });
  return tasks.filter((task) => task.slot === Number(slot));
}

/** The name of the single cluster object in every swarm. */
const defaultCluster = "default";

export function findCluster(
  { client }: CommandContext,
  wanted: string = defaultCluster,
): Promise<Cluster> {
  return findObject(wanted, {
    kind: "cluster",
    get: async (clusterId) => (await client.call("GetCluster", { clusterId })).cluster,
    list: async (filters) => (await client.call("ListClusters", { filters })).clusters,
    nameOf: ({ spec }) => spec.annotations.name,
  });
}

export function findNetwork({ client }: CommandContext, wanted: string): Promise<Network> {
  return findObject(wanted, {
    kind: "network",
    get: async (networkId) => (await client.call("GetNetwork", { networkId })).network,
    list: async (filters) => (await client.call("ListNetworks", { filters })).networks,
    nameOf: ({ spec }) => spec.annotations.name,
  });
}

export function findSecret({ client }: CommandContext, wanted: string): Promise<Secret> {
  return findObject(wanted, {
    kind: "secret",
    get: async (secretId) => (await client.call("GetSecret", { secretId })).secret,
    list: async (filters) => (await client.call("ListSecrets", { filters })).secrets,
    nameOf: ({ spec }) => spec.annotations.name,
  });
}

export function findConfig({ client }: CommandContext, wanted: string): Promise<Config> {
  return findObject(wanted, {
    kind: "config",
    get: async (configId) => (await client.call("GetConfig", { configId })).config,
    list: async (filters) => (await client.call("ListConfigs", { filters })).configs,
    nameOf: ({ spec }) => spec.annotations.name,
  });
}

export function findVolume({ client }: CommandContext, wanted: string): Promise<Volume> {
  return findObject(wanted, {
    kind: "volume",
    get: async (volumeId) => (await client.call("GetVolume", { volumeId })).volume,
    list: async (filters) => (await client.call("ListVolumes", { filters })).volumes,
    nameOf: ({ spec }) => spec.annotations.name,
  });
}

/** Tries an exact ID, then a name, then a unique ID prefix. */
async function findObject<T>(wanted: string, source: Source<T>): Promise<T> {
  const { kind } = source;
  if (wanted === "") {
    const parts = { what: `${kind} ""`, why: "the name is empty", remedy: `specify a ${kind}` };
    throw new CliError("usage", parts);
  }
  const exact = await source.get(wanted).catch(ignoring("NOT_FOUND"));
  if (exact !== undefined) return exact;
  const named = await source.list({ names: [wanted] });
  const meant = named.length > 0 ? undefined : await source.mean?.(wanted);
  if (meant !== undefined) return meant;
  const found = named.length > 0 ? named : await source.list({ idPrefixes: [wanted] });
  const [first] = found;
  if (first === undefined) throw await notFoundError(wanted, source);
  if (found.length > 1) throw ambiguousError(wanted, kind, found.length);
  return first;
}

/** Builds a not-found error that suggests the closest existing name. */
export function notFound(kind: ObjectKind, wanted: string, names: readonly string[]): CliError {
  // The user may have left out the name of the stack.
  const near = names.find((name) => name.endsWith(`_${wanted}`)) ?? suggest(wanted, names);
  return new CliError("not-found", {
    what: `${kind} ${wanted} not found`,
    why: "no name, ID or ID prefix matches",
    remedy:
      near === undefined ? `run 'swarmctl ${kind} ls' to list ${kind}s` : `did you mean ${near}?`,
  });
}

/** Tasks get no suggestion, because listing all of them could be expensive. */
async function notFoundError<T>(wanted: string, source: Source<T>): Promise<CliError> {
  const all = source.kind === "task" ? [] : await source.list({});
  return source.explain?.(all) ?? notFound(source.kind, wanted, all.map(source.nameOf));
}

function ambiguousError(wanted: string, kind: ObjectKind, count: number): CliError {
  return new CliError("failed", {
    what: `${kind} ${wanted} is ambiguous`,
    why: `${count} matches found`,
    remedy: "use the full ID",
  });
}

/** As in other lookups, an exact service name takes precedence over a task ID prefix. */
export async function findNamedService(
  { client }: CommandContext,
  name: string,
): Promise<Service | undefined> {
  if (name === "") return undefined;
  const { services } = await client.call("ListServices", { filters: { names: [name] } });
  return services.length === 1 ? services[0] : undefined;
}
