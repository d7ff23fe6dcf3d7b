// Container routes that present the containers of all nodes as if they ran on one engine.
import { type Answer, answerPlainJson } from "../http/answer.ts";
import { ApiProblem } from "../http/api-problem.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { type DockerApiNode, openSwarm } from "../swarm/context.ts";
import type { EventFeed } from "../swarm/event-feed.ts";
import { eventRoutes } from "../swarm/events.ts";
import { networkRoutes } from "../swarm/networks.ts";
import { attachRoutes } from "./attach.ts";
import { diskRoutes } from "./disk-usage.ts";
import { findPastEvents } from "./engine-events.ts";
import { EngineMemory } from "./engine-memory.ts";
import { Engines } from "./engines.ts";
import { findContainer } from "./find-container.ts";
import { closeToReaders, parserFor } from "./for-readers.ts";
import { freeNetwork } from "./free-network.ts";
import { imageRoutes } from "./images.ts";
import { listContainers } from "./list-containers.ts";
import { pruneRoutes } from "./prune.ts";
import { refusalRoutes } from "./refusals.ts";
import { inspectRestingRun } from "./resting-runs.ts";
import { runRoutes } from "./run-routes.ts";
import { findRun, newestTask } from "./run-services.ts";
import { volumeRoutes } from "./volumes.ts";

/** Requests that are proxied to the container's engine. */
const forwarded = {
  GET: ["json", "logs", "top", "stats", "archive", "export", "changes"],
  HEAD: ["archive"],
  PUT: ["archive"],
  POST: ["exec", "pause", "unpause", "resize", "update"],
} as const;

/** Endpoints that expose a container's files, environment or arguments. */
const closedToReaders: ReadonlySet<string> = new Set(["archive", "export", "json", "top"]);

export function containerRoutes(node: DockerApiNode, feed: EventFeed): readonly Route[] {
  const memory = new EngineMemory();
  const open = (call: ApiCall): Engines => new Engines(call, openSwarm(node, call), memory);
  const passOn = async (call: ApiCall, what: string): Promise<Answer> => {
    if (closedToReaders.has(what)) closeToReaders(call);
    const engines = open(call);
    const word = call.parameters["id"] ?? "";
    if (what === "json") {
      const run = await findRun(engines.swarm, word);
      const isResting =
        run !== undefined && (await newestTask(engines.swarm, run.id)) === undefined;
      if (isResting) return answerPlainJson(inspectRestingRun(run));
    }
    const place = await findContainer(engines, word);
    const query = new URLSearchParams(call.query);
    // The details of a log line can hold environment variables.
    if (call.isReadOnly) query.delete("details");
    const path = `/containers/${encodeURIComponent(place.name)}/${what}?${query}`;
    if (call.isReadOnly && what === "changes") {
      return answerPlainJson(await engines.ask(place.node, path, parserFor(call)));
    }
    const answer = await engines.forward(place.node, path);
    return what === "exec" ? await rememberExec(answer, memory, place.node.id) : answer;
  };
  const routes = Object.entries(forwarded).flatMap(([method, names]) =>
    names.map((what) => ({
      method: method as Route["method"],
      path: `/containers/{id...}/${what}`,
      answer: (call: ApiCall) => passOn(call, what),
    })),
  );
  return [
    {
      method: "GET",
      path: "/containers/json",
      answer: async (call) => answerPlainJson(await listContainers(open(call))),
    },
    ...runRoutes(open),
    ...attachRoutes(open),
    ...routes,
    ...execRoutes(open, memory),
    ...imageRoutes(open),
    ...diskRoutes(open),
    ...volumeRoutes(open),
    ...pruneRoutes(open),
    ...networkRoutes(node, (call, network) => freeNetwork(open(call), network)),
    ...refusalRoutes(),
    ...eventRoutes(feed, (call, span) => findPastEvents(open(call), span)),
  ];
}

/** Records the node of a new exec instance, because the client's next requests carry only its ID. */
async function rememberExec(answer: Answer, memory: EngineMemory, nodeId: string): Promise<Answer> {
  if (answer.status !== 201 || typeof answer.body !== "object") return answer;
  const chunks: Uint8Array[] = [];
  for await (const chunk of answer.body) chunks.push(Buffer.from(chunk));
  const body = Buffer.concat(chunks).toString("utf8");
  memory.remember((JSON.parse(body) as { readonly Id: string }).Id, nodeId);
  return { ...answer, body };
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

/** Finds the node of an exec instance that was created through another manager. */
async function findExec(engines: Engines, id: string): Promise<string> {
  const { answers } = await engines.askAll(`/exec/${encodeURIComponent(id)}/json`);
  const [found] = answers;
  if (found === undefined) throw new ApiProblem(404, `No such exec instance: ${id}`);
  return found.node.id;
}
