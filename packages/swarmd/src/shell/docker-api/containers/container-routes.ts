// Container routes that present the containers of all nodes as if they ran on one engine.

import { isDockerCli } from "../../../core/docker-api/omitted-policies.ts";
import type { Answer } from "../http/answer.ts";
import { ApiProblem } from "../http/api-problem.ts";
import { type ApiCall, isDeployer, type Route } from "../http/route.ts";
import { findNetwork } from "../swarm/built-in-networks.ts";
import type { DockerApiNode } from "../swarm/context.ts";
import type { EventFeed } from "../swarm/event-feed.ts";
import { eventRoutes } from "../swarm/events.ts";
import { findObject } from "../swarm/find-object.ts";
import { networkRoutes } from "../swarm/networks.ts";
import { systemRoutes } from "../swarm/system.ts";
import { actionRoutes } from "./container-actions.ts";
import { countContainers } from "./count-containers.ts";
import { createContainer } from "./create-container.ts";
import { diskRoutes } from "./disk-usage.ts";
import { findPastEvents } from "./engine-events.ts";
import { EngineMemory } from "./engine-memory.ts";
import { Engines, NodeProblem } from "./engines.ts";
import { imagePath } from "./image-names.ts";
import { imageRoutes } from "./images.ts";
import { listContainers } from "./list-containers.ts";
import { loginRoute } from "./login.ts";
import { describeMembers, freeNetwork, memberRoutes } from "./network-members.ts";
import { pruneRoutes } from "./prune.ts";
import { refusalRoutes } from "./refusals.ts";
import { volumeRoutes } from "./volumes.ts";
import { withWorkerAnswer } from "./worker-routes.ts";

export function containerRoutes(node: DockerApiNode, feed: EventFeed): readonly Route[] {
  const memory = new EngineMemory();
  const open = (call: ApiCall): Engines => new Engines(call, node, memory);
  const routes: readonly Route[] = [
    {
      method: "GET",
      path: "/containers/json",
      answer: (call) => open(call).answerAll(listContainers),
    },
    { method: "POST", path: "/containers/create", answer: (call) => createContainer(open(call)) },
    ...actionRoutes(open),
    ...execRoutes(open, memory),
    ...imageRoutes(open),
    ...diskRoutes(open),
    ...volumeRoutes(open),
    ...pruneRoutes(open),
    ...memberRoutes(open),
    ...networkRoutes(node, {
      free: (call, network) => freeNetwork(open(call), network),
      describe: (call, network) => describeMembers(open(call), network),
    }),
    ...systemRoutes(node, (call) => countContainers(open(call))),
    loginRoute(node),
    ...refusalRoutes(),
    ...eventRoutes(node, feed, (call, span) => findPastEvents(open(call), span)),
  ];
  return routes.map((route) => withWorkerAnswer(node, withOtherTypes(open, route)));
}

/** `docker inspect NAME` tries one type after another, and gives up at any error but 404. */
function withOtherTypes(open: (call: ApiCall) => Engines, route: Route): Route {
  const isLookup = ["/containers/{id...}/json", "/volumes/{id...}"].includes(route.path);
  if (route.method !== "GET" || !isLookup) return route;
  const answer = async (call: ApiCall): Promise<Answer> => {
    try {
      return await route.answer(call);
    } catch (error) {
      const mayGoOn =
        error instanceof NodeProblem && isDockerCli(call.request.headers["user-agent"]);
      throw mayGoOn && (await namesAnything(open(call)))
        ? new ApiProblem(404, error.message)
        : error;
    }
  };
  return { ...route, answer };
}

async function namesAnything(engines: Engines): Promise<boolean> {
  const name = engines.call.parameters["id"] ?? "";
  const kinds = ["service", "task", "node", "secret", "config", "volume"] as const;
  const lookups = [
    ...kinds.map((kind) => findObject(engines.swarm, kind, name)),
    findNetwork(engines.swarm, name),
    // While an engine is silent, these fail unless another one has the object.
    engines.askAll(imagePath(name, "/json")),
    engines.askAll(`/volumes/${encodeURIComponent(name)}`),
  ];
  return await Promise.any(lookups).then(Boolean, () => false);
}

function execRoutes(open: (call: ApiCall) => Engines, memory: EngineMemory): readonly Route[] {
  const passOn = async (call: ApiCall, what: string): Promise<Answer> => {
    const engines = open(call);
    const id = call.parameters["id"] ?? "";
    const path = `/exec/${encodeURIComponent(id)}/${what}`;
    const nodeId = memory.findNode(id) ?? (await findExec(engines, id));
    return await engines.forward(await engines.node(nodeId), `${path}?${call.query}`);
  };
  const calls = [
    ["POST", "start"],
    ["POST", "resize"],
    ["GET", "json"],
  ] as const;
  return calls.map(([method, what]) => ({
    method,
    path: `/exec/{id}/${what}`,
    ...(what === "start" ? { isUpgradable: true as const } : {}),
    answer: (call: ApiCall) => passOn(call, what),
  }));
}

/** Finds the node of an exec instance that was created through another manager, which a deployer cannot use. */
async function findExec(engines: Engines, id: string): Promise<string> {
  const path = `/exec/${encodeURIComponent(id)}/json`;
  const { answers } = isDeployer(engines.call) ? { answers: [] } : await engines.askAll(path);
  const [found] = answers;
  if (found === undefined) throw new ApiProblem(404, `No such exec instance: ${id}`);
  return found.node.id;
}
