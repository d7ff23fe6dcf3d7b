// Finds swarm objects by ID, name or ID prefix.
import type { Config, Network, Node, Secret, Service, Task, Volume } from "@swarmkit/proto/types";
import { RefusalError } from "../../base/refusal-error.ts";
import { ApiProblem } from "../http/api-problem.ts";
import type { ApiCall } from "../http/route.ts";
import { type DockerApiNode, openSwarm } from "./context.ts";
import type { SwarmClient } from "./swarm-client.ts";

interface Sought {
  readonly service: Service;
  readonly node: Node;
  readonly task: Task;
  readonly secret: Secret;
  readonly config: Config;
  readonly network: Network;
  readonly volume: Volume;
}

type Selection = { readonly names: readonly string[] } | { readonly idPrefixes: readonly string[] };

interface Lookup<T> {
  byId(swarm: SwarmClient, id: string): Promise<T | undefined>;
  select(swarm: SwarmClient, filters: Selection): Promise<readonly T[]>;
}

const lookups: { readonly [Kind in keyof Sought]: Lookup<Sought[Kind]> } = {
  service: {
    byId: async (swarm, serviceId) => (await swarm.call("GetService", { serviceId })).service,
    select: async (swarm, filters) => (await swarm.call("ListServices", { filters })).services,
  },
  node: {
    byId: async (swarm, nodeId) => (await swarm.call("GetNode", { nodeId })).node,
    select: async (swarm, filters) => (await swarm.call("ListNodes", { filters })).nodes,
  },
  task: {
    byId: async (swarm, taskId) => (await swarm.call("GetTask", { taskId })).task,
    select: async (swarm, filters) => (await swarm.call("ListTasks", { filters })).tasks,
  },
  secret: {
    byId: async (swarm, secretId) => (await swarm.call("GetSecret", { secretId })).secret,
    select: async (swarm, filters) => (await swarm.call("ListSecrets", { filters })).secrets,
  },
  config: {
    byId: async (swarm, configId) => (await swarm.call("GetConfig", { configId })).config,
    select: async (swarm, filters) => (await swarm.call("ListConfigs", { filters })).configs,
  },
  network: {
    byId: async (swarm, networkId) => (await swarm.call("GetNetwork", { networkId })).network,
    select: async (swarm, filters) => (await swarm.call("ListNetworks", { filters })).networks,
  },
  volume: {
    byId: async (swarm, volumeId) => (await swarm.call("GetVolume", { volumeId })).volume,
    select: async (swarm, filters) => (await swarm.call("ListVolumes", { filters })).volumes,
  },
};

/** Throws an `ApiProblem` if no object matches, or more than one. */
export async function findObject<Kind extends keyof Sought>(
  swarm: SwarmClient,
  kind: Kind,
  word: string,
): Promise<Sought[Kind]> {
  const { byId, select } = lookups[kind];
  const exact = await unlessMissing(byId(swarm, word));
  if (exact !== undefined) return exact;
  for (const filters of [{ names: [word] }, { idPrefixes: [word] }]) {
    const [found, ...others] = await select(swarm, filters);
    if (others.length > 0) {
      const matches = `${others.length + 1} matches found`;
      throw new ApiProblem(400, `${kind} ${word} is ambiguous (${matches})`);
    }
    if (found !== undefined) return found;
  }
  throw new ApiProblem(404, `${kind} ${word} not found`);
}

/** Returns the object that the request path names, and the client that found it. */
export async function openObject<Kind extends keyof Sought>(
  node: DockerApiNode,
  call: ApiCall,
  kind: Kind,
): Promise<{ readonly swarm: SwarmClient; readonly found: Sought[Kind] }> {
  const swarm = openSwarm(node, call);
  return { swarm, found: await findObject(swarm, kind, call.parameters["id"] ?? "") };
}

export async function unlessMissing<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof RefusalError && error.code === "not-found") return undefined;
    throw error;
  }
}
