// The networks that every engine has: `bridge`, `host` and `none`. The store has objects for the first two, so that
// services can use them. Their IDs stand for the networks of all engines.
import { getCodec } from "@swarmkit/proto";
import type { Network } from "@swarmkit/proto/types";
import { driverOf, predefinedLabel } from "@swarmkit/spec";
import { toDockerNetwork } from "@swarmkit/spec/docker";
import { writeJson } from "@swarmkit/spec/template";
import { ApiProblem } from "../http/api-problem.ts";
import type { ApiCall } from "../http/route.ts";
import type { DockerApiNode } from "./context.ts";
import { findObject } from "./find-object.ts";
import { askLocalEngine } from "./local-engine.ts";
import type { SwarmClient } from "./swarm-client.ts";

export const noneNetwork: Network = getCodec("Network").create({
  id: "none".padEnd(25, "0"),
  spec: {
    annotations: { name: "none", labels: { [predefinedLabel]: "true" } },
    driverConfig: { name: "null" },
  },
});

/** Like `findObject`, but also finds `none`, unless the store has a network with exactly that name. */
export async function findNetwork(swarm: SwarmClient, word: string): Promise<Network> {
  const isNone = word.startsWith("none") && noneNetwork.id.startsWith(word);
  try {
    const found = await findObject(swarm, "network", word);
    return isNone && found.spec.annotations.name !== word ? noneNetwork : found;
  } catch (error) {
    if (isNone && error instanceof ApiProblem && error.status === 404) return noneNetwork;
    throw error;
  }
}

/** The subnets, options and containers are those of the node that serves the request, if it has an engine. */
export async function describeBuiltIn(
  node: DockerApiNode,
  call: ApiCall,
  network: Network,
): Promise<object> {
  const { id, spec } = network;
  const stored = JSON.parse(writeJson(toDockerNetwork(network))) as object;
  const empty = { Containers: {}, Options: {}, Labels: {} };
  const own = await askLocalEngine<object>(node, call, `/networks/${spec.annotations.name}`);
  return { ...stored, ...empty, ...own, Id: id, Scope: "local", Driver: driverOf(spec) };
}
