// The rule of each Docker API route. The RPCs and engine requests that a route makes are checked again, and those
// checks confine a deployer to its stacks.
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { UserPrincipal } from "../model/principal.ts";
import type { Action, ResourceType, Verb } from "./action.ts";
import { viewersRedaction } from "./hide-commands.ts";
import { type Redaction, unredacted } from "./redaction.ts";
import { deny } from "./scope.ts";

/** An administrator may use every route that has a rule. */
interface RouteRule {
  /** True if the response holds no secrets or is redacted. It also opens the route on the read-only socket. */
  readonly viewer: boolean;
  readonly deployer: boolean | "with exec";
}

const container = "/containers/{id...}";
const stackObjects = ["configs", "networks", "secrets", "services"];

function routes(method: string, paths: readonly string[], prefix = ""): readonly string[] {
  return paths.map((path) => `${method} ${prefix}${path}`);
}

const forEveryone = [
  ...routes("GET", ["/_ping", "/version", "/info", "/events", "/swarm", "/containers/json"]),
  ...[...stackObjects, "nodes", "tasks"].flatMap((it) => routes("GET", ["", "/{id}"], `/${it}`)),
  ...routes("GET", ["/services/{id}/logs", "/tasks/{id}/logs"]),
  ...routes("GET", ["/changes", "/logs", "/stats"], container),
  "HEAD /_ping",
  "OPTIONS /{any...}",
];

const forViewers = [
  ...routes("GET", ["/system/df", "/volumes", "/volumes/{id...}", "/images/json"]),
  // These only explain that a swarm does not support them.
  ...routes("GET", ["/images/get", "/images/{id...}/get", "/images/search", "/plugins"]),
  `GET ${container}/attach/ws`,
];

const forDeployers = [
  ...stackObjects.flatMap((it) => [`POST /${it}/create`, `DELETE /${it}/{id}`]),
  ...["configs", "secrets", "services"].map((it) => `POST /${it}/{id}/update`),
  `GET ${container}/json`,
  "GET /distribution/{name...}/json",
  "POST /auth",
];

const forExec = [
  ...routes("POST", ["/attach", "/exec", "/resize"], container),
  ...["GET", "HEAD", "PUT"].map((method) => `${method} ${container}/archive`),
  ...routes("POST", ["/exec/{id}/start", "/exec/{id}/resize"]),
];

const forAdmins = [
  ...routes("POST", ["init", "join", "leave", "unlock", "update"], "/swarm/"),
  ...["GET /swarm/unlockkey", "POST /nodes/{id}/update", "DELETE /nodes/{id}"],
  ...["build", "containers", "images", "networks", "volumes"].map((it) => `POST /${it}/prune`),
  ...routes("POST", ["/connect", "/disconnect"], "/networks/{id}"),
  ...["POST /containers/create", `DELETE ${container}`],
  // `top` passes its arguments to `ps` on the host.
  ...routes("GET", ["/export", "/top"], container),
  ...routes("POST", ["/start", "/stop", "/restart", "/kill", "/wait"], container),
  ...routes("POST", ["/pause", "/unpause", "/rename", "/update"], container),
  ...routes("GET", ["/history", "/json"], "/images/{id...}"),
  ...routes("POST", ["/create", "/load", "/{id...}/push", "/{id...}/tag"], "/images"),
  ...["DELETE /images/{id...}", "POST /plugins/{any...}", "DELETE /plugins/{any...}"],
  ...["POST /volumes/create", "PUT /volumes/{id}", "DELETE /volumes/{id...}"],
  ...routes("POST", ["/build", "/commit", "/grpc", "/session"]),
];

const groups: readonly (readonly [routes: readonly string[], RouteRule])[] = [
  [forEveryone, { viewer: true, deployer: true }],
  [forViewers, { viewer: true, deployer: false }],
  [forDeployers, { viewer: false, deployer: true }],
  [forExec, { viewer: false, deployer: "with exec" }],
  [["GET /exec/{id}/json"], { viewer: true, deployer: "with exec" }],
  [forAdmins, { viewer: false, deployer: false }],
];

const rules: ReadonlyMap<string, RouteRule> = new Map(
  groups.flatMap(([names, rule]) => names.map((name) => [name, rule] as const)),
);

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
  const route = `${method} ${path}`;
  const verb = findVerb(method, path);
  return { verb, resource, name: verb === "reveal" ? url : route, route };
}

function findVerb(method: string, path: string): Verb {
  if (["GET", "HEAD", "OPTIONS"].includes(method))
    return rules.get(`${method} ${path}`)?.viewer ? "read" : "reveal";
  if (method === "DELETE" || path.endsWith("/prune")) return "delete";
  if (/\/(exec|attach)\b/.test(path)) return "exec";
  return path.endsWith("/create") ? "create" : "update";
}

/** Refuses a route without a rule, even to an administrator. */
export function decideRoute(user: UserPrincipal, route: string): Outcome<Redaction> {
  const rule = rules.get(route);
  const name = route.replace("...}", "}");
  if (rule === undefined) return deny(user, [`no role allows ${name}`]);
  const { exec, role } = user;
  if (role === "admin") return succeed(unredacted);
  // Without the tokens, `docker swarm join-token` would print an unusable command and succeed. `/info` has the rest.
  if (route === "GET /swarm") return deny(user, [`${name} needs the admin role`]);
  if (role === "viewer" && rule.viewer) return succeed(viewersRedaction);
  if (role === "deployer" && (rule.deployer === true || (rule.deployer && exec)))
    return succeed(unredacted);
  return deny(user, [`${name} needs ${describeRight(user, rule)}`]);
}

/** Names the right that the user lacks. */
export function describeRight({ role }: UserPrincipal, { deployer, viewer }: RouteRule): string {
  if (role === "deployer" && deployer === "with exec") return "the exec grant";
  const roles = [
    ...(viewer ? ["viewer"] : []),
    ...(deployer === true ? ["deployer"] : []),
    "admin",
  ];
  const withExec = deployer === "with exec" ? ", or the deployer role with the exec grant" : "";
  return `the ${roles.join(" or ")} role${withExec}`;
}
