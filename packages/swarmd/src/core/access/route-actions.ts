// Gives each Docker API route a verb and a resource. The RPCs and engine requests that a route makes are checked again.
import type { Action, ResourceType, Verb } from "./action.ts";

/** The routes whose responses hold no secrets or are redacted. Any other GET or HEAD has the verb "reveal". */
const readable: ReadonlySet<string> = new Set([
  ...["/_ping", "/version", "/info", "/system/df", "/events", "/swarm", "/{any...}"],
  ...["configs", "networks", "nodes", "secrets", "services", "tasks"].flatMap((objects) => [
    `/${objects}`,
    `/${objects}/{id}`,
  ]),
  ...["/services/{id}/logs", "/tasks/{id}/logs", "/volumes", "/volumes/{id...}"],
  ...["/containers/json", "/exec/{id}/json", "/images/json"],
  ...["changes", "logs", "stats"].map((what) => `/containers/{id...}/${what}`),
  // These only explain that a swarm does not support them.
  ...["/images/get", "/images/{id...}/get", "/images/search", "/plugins"],
  "/containers/{id...}/attach/ws",
]);

/** The first match wins. */
const resources: readonly (readonly [RegExp, ResourceType])[] = [
  [/\/logs$/, "log"],
  [/^\/swarm\/unlock/, "unlock-key"],
  [/^\/(swarm|info|version|_ping)/, "cluster"],
  [/^\/(auth|distribution)/, "registry"],
  [/^\/(containers|exec)/, "container"],
  ...(
    ["config", "event", "image", "network", "node", "secret", "service", "task", "volume"] as const
  ).map((resource) => [new RegExp(`^/${resource}s`), resource] as const),
];

/** `path` is the route's pattern, and `url` is the path that the client sent. */
export function findRouteAction(method: string, path: string, url: string): Action {
  const resource = resources.find(([pattern]) => pattern.test(path))?.[1] ?? "engine";
  const verb = findVerb(method, path);
  return { verb, resource, name: verb === "reveal" ? url : `${method} ${path}` };
}

function findVerb(method: string, path: string): Verb {
  if (["GET", "HEAD", "OPTIONS"].includes(method)) return readable.has(path) ? "read" : "reveal";
  if (method === "DELETE" || path.endsWith("/prune")) return "delete";
  if (/\/(exec|attach)\b/.test(path)) return "exec";
  return path.endsWith("/create") ? "create" : "update";
}
