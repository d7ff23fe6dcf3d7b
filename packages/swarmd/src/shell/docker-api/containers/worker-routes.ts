// A worker cannot see the swarm, so it passes requests about containers to its own engine, as Docker's workers do.
import type { CreateBody } from "../../../core/docker-api/create-body.ts";
import { createFields } from "../../../core/docker-api/create-fields.ts";
import { readFilters } from "../../../core/docker-api/filters.ts";
import { readFields } from "../../../core/docker-api/read-fields.ts";
import { readExpressions } from "../../../core/docker-api/run-expressions.ts";
import { readEngineRequest } from "../../../core/engine-exchange/engine-request.ts";
import { type Answer, answerPlainJson } from "../http/answer.ts";
import { ApiProblem, take } from "../http/api-problem.ts";
import { readText, toAnswer, toEngineCall } from "../http/proxy.ts";
import { readJsonText } from "../http/read-request.ts";
import type { ApiCall, Route } from "../http/route.ts";
import type { DockerApiNode } from "../swarm/context.ts";
import { callEngine } from "../swarm/local-engine.ts";

/**
 * The routes that a worker's engine serves. Removing volumes is not among them, because only a manager knows which hold
 * the data of services.
 */
const served: readonly RegExp[] = [
  /^\w+ \/containers\/(json|create|\{id\.{3}\}(\/\w+)?)$/,
  /^\w+ \/exec\//,
  /^\w+ \/images\/(json|create|\{id\.{3}\}(\/(json|history|tag))?)$/,
  /^GET \/(volumes|networks|events|system\/df)\b/,
];

/** The responses that are never redacted, because they are streams or hold no paths or driver options. */
const unparsed: ReadonlySet<string> = new Set([
  "/containers/{id...}/logs",
  "/containers/{id...}/stats",
  "/events",
  "/exec/{id}/json",
  "/images/json",
]);

/**
 * The node's role is checked for each request, because it can change. A user's request never goes straight to the engine,
 * because only a manager can check it.
 */
export function withWorkerAnswer(node: DockerApiNode, route: Route): Route {
  const isServed = served.some((pattern) => pattern.test(`${route.method} ${route.path}`));
  if (!isServed || node.engine === undefined) return route;
  return {
    ...route,
    answer: (call) =>
      node.status().isManager || call.principal.kind === "user"
        ? route.answer(call)
        : passOn(node, route, call),
  };
}

async function passOn(node: DockerApiNode, route: Route, received: ApiCall): Promise<Answer> {
  const call = route.path === "/containers/create" ? await checkCreate(received) : received;
  const named = route.path.replace(/\{id\.*\}/, () =>
    encodeURIComponent(call.parameters["id"] ?? ""),
  );
  const { path } = take(readEngineRequest(route.method, `${named}?${queryOf(route, call)}`));
  const reply = await callEngine(node, call, toEngineCall(call, path));
  if (call.redaction.isEmpty || unparsed.has(route.path) || reply.status !== 200)
    return toAnswer(reply);
  const value = call.redaction.parse(await readText(reply));
  // Driver options can contain passwords, and their place in a response depends on the API version.
  const text = JSON.stringify(value, (key, it: unknown) => (key === "Options" ? null : it));
  return answerPlainJson(JSON.parse(text));
}

function queryOf({ path }: Route, call: ApiCall): URLSearchParams {
  const query = new URLSearchParams(call.redaction.logQuery(call.query));
  if (path !== "/containers/json") return query;
  const filters = call.redaction.containerFilters(take(readFilters(query.get("filters"))));
  query.set("filters", JSON.stringify(Object.fromEntries(filters)));
  return query;
}

/** The engine would take a placement expression for an ordinary variable. */
async function checkCreate(call: ApiCall): Promise<ApiCall> {
  const text = await readJsonText(call);
  const { Env = [], Labels = {} } = take(readFields<CreateBody>(text, createFields)).body;
  if (take(readExpressions(Env, Labels)).expressions.length === 0) return { ...call, text };
  const why = "a worker creates containers only on its own engine";
  throw new ApiProblem(400, `constraints and affinities require a manager, because ${why}`);
}
