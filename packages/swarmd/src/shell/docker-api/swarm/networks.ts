import type { CreateNetworkResponse, Network, NetworkSpec } from "@swarmkit/proto/types";
import { driverOf, isPredefined } from "@swarmkit/spec";
import { formatFinding, readFindings } from "@swarmkit/spec/admission";
import { readNetworkSpec, toDockerNetwork } from "@swarmkit/spec/docker";
import { type TemplateValue, writeJson } from "@swarmkit/spec/template";
import { isNetworkUnused } from "../../../core/control/networks.ts";
import { isBuiltInNetwork } from "../../../core/docker-api/endpoint-config.ts";
import {
  type Filters,
  matches,
  matchesPart,
  readFilters,
  readLabels,
} from "../../../core/docker-api/filters.ts";
import { describeNetworkUsers } from "../../../core/docker-api/network-services.ts";
import { measureSubnets } from "../../../core/docker-api/store-usage.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import {
  type Answer,
  answerEmpty,
  answerJson,
  answerPlainJson,
  answerTexts,
} from "../http/answer.ts";
import { ApiProblem, take } from "../http/api-problem.ts";
import { readStrictFlag } from "../http/read-request.ts";
import { type ApiCall, isDeployer, type Route } from "../http/route.ts";
import { describeBuiltIn, findNetwork, noneNetwork } from "./built-in-networks.ts";
import { type DockerApiNode, openSwarm } from "./context.ts";
import { readPruneRule } from "./prune-rule.ts";
import { readSpec } from "./read-spec.ts";
import { noteNetworkList } from "./stack-commands.ts";
import type { SwarmClient } from "./swarm-client.ts";

const filterKeys = ["name", "id", "driver", "scope", "type", "label", "dangling"];

/** From this API version on, `inspect` shows how many addresses are in use. */
const statusSince = 52;

/** What the network routes need to know about containers. */
export interface NetworkMembers {
  /** Releases the network from stopped containers before it is removed. */
  readonly free: (call: ApiCall, network: Network) => Promise<void>;
  readonly describe: (
    call: ApiCall,
    network: Network,
  ) => Promise<Readonly<Record<string, TemplateValue>>>;
}

export function networkRoutes(node: DockerApiNode, members: NetworkMembers): readonly Route[] {
  const { free } = members;
  return [
    { method: "GET", path: "/networks", answer: (call) => list(node, call) },
    {
      method: "POST",
      path: "/networks/create",
      answer: async (call) => {
        const swarm = openSwarm(node, call);
        const spec = await readSpec(call, "NetworkSpec", readNetworkSpec);
        const response = await createNetwork(swarm, spec);
        const warning = readFindings(response).map(formatFinding).join(". ");
        return answerJson({ entries: { Id: response.network?.id ?? "", Warning: warning } }, 201);
      },
    },
    { method: "GET", path: "/networks/{id}", answer: (call) => inspect(node, call, members) },
    {
      method: "POST",
      path: "/networks/prune",
      answer: async (call) => {
        const filters = take(readFilters(call.query.get("filters"), ["label", "label!", "until"]));
        const isUnwanted = take(readPruneRule(filters, Date.now()));
        const swarm = openSwarm(node, call);
        const { networks } = await swarm.call("ListNetworks");
        const removed = networks.filter(
          ({ meta, spec }) =>
            !isPredefined(spec) &&
            !spec.ingress &&
            isUnwanted({ labels: spec.annotations.labels, createdAt: meta.createdAt }),
        );
        for (const network of removed) await free(call, network);
        return answerJson({ entries: { NetworksDeleted: await removeUnused(swarm, removed) } });
      },
    },
    {
      method: "DELETE",
      path: "/networks/{id}",
      answer: async (call) => {
        const swarm = openSwarm(node, call);
        const found = await findNetwork(swarm, call.parameters["id"] ?? "");
        if (isPredefined(found.spec)) {
          const { name } = found.spec.annotations;
          throw new ApiProblem(403, `${name} is a pre-defined network and cannot be removed`);
        }
        await free(call, found);
        await swarm.call("RemoveNetwork", { networkId: found.id });
        return answerEmpty(204);
      },
    },
  ];
}

async function list(node: DockerApiNode, call: ApiCall): Promise<Answer> {
  const asked = take(readFilters(call.query.get("filters"), filterKeys));
  noteNetworkList(call, asked);
  const dangling = readDangling(asked);
  const swarm = openSwarm(node, call);
  const { networks } = await swarm.call("ListNetworks");
  const isDangling = (network: Network): boolean =>
    !network.spec.ingress &&
    !isPredefined(network.spec) &&
    swarm.measure((view) => isNetworkUnused(view, network));
  const shown = [...networks, noneNetwork]
    .filter((network) => isWanted(network, asked))
    .filter((network) => dangling === undefined || isDangling(network) === dangling);
  const builtIn = new Map<Network, string>();
  for (const network of shown.filter(({ spec }) => isPredefined(spec))) {
    const described = await describeBuiltIn(node, call, network);
    builtIn.set(network, JSON.stringify({ ...described, Containers: {}, Status: undefined }));
  }
  return answerTexts(
    shown,
    (network) => builtIn.get(network) ?? writeJson(toDockerNetwork(network)),
  );
}

function readDangling(asked: Filters): boolean | undefined {
  const value = asked.get("dangling")?.join();
  if (value === undefined) return undefined;
  if (["true", "1"].includes(value)) return true;
  if (["false", "0"].includes(value)) return false;
  throw new ApiProblem(400, "the dangling filter takes one value: true or false");
}

async function inspect(
  node: DockerApiNode,
  call: ApiCall,
  members: NetworkMembers,
): Promise<Answer> {
  const swarm = openSwarm(node, call);
  const isVerbose = readStrictFlag(call, "verbose");
  const word = call.parameters["id"] ?? "";
  const found = await findNetwork(swarm, word);
  const scope = call.query.get("scope") || scopeOf(found);
  if (scope === "local" && isPredefined(found.spec))
    return answerPlainJson(await describeBuiltIn(node, call, found));
  // Clients look up the networks of a service, including `host` and `bridge`, in the swarm scope.
  if (scope !== "swarm" || found === noneNetwork)
    throw new ApiProblem(404, `network ${word} not found`);
  const { fields, ...layout } = toDockerNetwork(found);
  const entries = await members.describe(call, found);
  const containers = Object.keys(entries).length > 0 && { Containers: { entries } };
  const status = call.version >= statusSince &&
    !isDeployer(call) && { Status: describeSubnets(swarm, found) };
  const users = isVerbose && (await describeUsers(swarm, found));
  return answerJson({ ...layout, fields: { ...fields, ...containers, ...users, ...status } });
}

async function describeUsers(
  swarm: SwarmClient,
  network: Network,
): Promise<Readonly<Record<string, TemplateValue>>> {
  const [{ nodes }, { services }, { tasks }, attachments] = await Promise.all([
    swarm.call("ListNodes"),
    swarm.call("ListServices"),
    swarm.call("ListTasks", { filters: { runtimes: ["container"] } }),
    swarm.call("ListTasks", { filters: { runtimes: ["attachment"] } }),
  ]);
  return describeNetworkUsers(network, {
    nodes,
    services,
    tasks: [...tasks, ...attachments.tasks],
  });
}

function scopeOf({ spec }: Network): string {
  return isPredefined(spec) ? "local" : "swarm";
}

function describeSubnets(swarm: SwarmClient, network: Network): TemplateValue {
  const subnets = swarm
    .measure((view) => measureSubnets(view, network))
    .map(({ freeCount, subnet, usedCount }) => [
      subnet,
      { entries: { IPsInUse: usedCount, DynamicIPsAvailable: freeCount } },
    ]);
  return { entries: { IPAM: { entries: { Subnets: { entries: Object.fromEntries(subnets) } } } } };
}

/** Removes the networks that are not in use, and returns their names. */
async function removeUnused(
  swarm: SwarmClient,
  networks: readonly Network[],
): Promise<readonly string[]> {
  const names: string[] = [];
  for (const { id: networkId, spec } of networks) {
    try {
      await swarm.call("RemoveNetwork", { networkId });
      names.push(spec.annotations.name);
    } catch (error) {
      const isExpected =
        error instanceof RefusalError && ["failed-precondition", "not-found"].includes(error.code);
      if (!isExpected) throw error;
    }
  }
  return names;
}

async function createNetwork(
  swarm: SwarmClient,
  spec: NetworkSpec,
): Promise<CreateNetworkResponse> {
  const { name } = spec.annotations;
  if (name !== "" && isBuiltInNetwork(name))
    throw new ApiProblem(403, `${name} is a pre-defined network and cannot be created`);
  if (driverOf(spec) === "host") {
    throw new ApiProblem(403, 'only one instance of "host" network is allowed');
  }
  try {
    return await swarm.call("CreateNetwork", { spec });
  } catch (error) {
    // Docker Engine detects this conflict itself, so its message has no gRPC prefix.
    if (!(error instanceof RefusalError) || error.code !== "already-exists") throw error;
    const message = `network with name ${name} already exists`;
    throw new ApiProblem(409, message, { cause: error });
  }
}

function isWanted(network: Network, asked: Filters): boolean {
  const { id, spec } = network;
  const { name } = spec.annotations;
  const labels: Readonly<Record<string, string>> = isPredefined(spec)
    ? {}
    : spec.annotations.labels;
  const type = isPredefined(spec) ? "builtin" : "custom";
  const wanted = Object.entries(readLabels(asked));
  return (
    matchesPart(asked, "name", name) &&
    matchesPart(asked, "id", id) &&
    matches(asked, "driver", driverOf(spec)) &&
    matches(asked, "scope", scopeOf(network)) &&
    matches(asked, "type", type) &&
    wanted.every(([key, value]) => Object.hasOwn(labels, key) && ["", labels[key]].includes(value))
  );
}
