// Builds Traefik's routers and middlewares for the hosts that share a path, a target and their options.
import type { Route } from "@swarmkit/spec/gateway";

export type Section = Record<string, object>;

export interface RouterGroup extends Pick<Route, "allow" | "auth" | "path" | "redirect"> {
  /** Unique among the groups. */
  readonly id: string;
  /** The name of Traefik's services, without the scheme. */
  readonly name: string;
  readonly hosts: string[];
  /** `NAME:HASH`. Empty if the route needs no password. */
  readonly users: readonly string[];
}

export interface Sections {
  readonly routers: Section;
  readonly middlewares: Section;
}

/** Traefik removes the `X-Forwarded-*` headers of everyone but the trusted proxies before it matches a rule. */
export const isOffloaded = "HeaderRegexp(`X-Forwarded-Proto`, `^(https|wss)$`)";
const isForwarded = "HeaderRegexp(`X-Forwarded-For`, `.`)";
/** gRPC needs HTTP/2 to the task. gRPC-Web, like all other requests, uses HTTP/1.1. */
const isGrpc = "HeaderRegexp(`Content-Type`, `^application/grpc($|[+;])`)";

/** Each further condition raises a router's priority by one, and a longer path outranks them all. */
const conditionsMax = 4;
export const routePriorityMax: number = conditionsMax * 1000;

interface Variant {
  readonly name: string;
  readonly condition?: string;
}

export function addRouters(
  group: RouterGroup,
  trustedProxies: readonly string[],
  sections: Sections,
): void {
  const rule = toRule(group);
  const schemes: readonly Variant[] = [
    { name: "http" },
    ...(group.redirect ? [] : [{ name: "h2c", condition: isGrpc }]),
  ];
  const isBehindProxy = trustedProxies.length > 0;
  const sources: readonly Variant[] = [
    { name: "direct" },
    ...(isBehindProxy && group.allow ? [{ name: "forwarded", condition: isForwarded }] : []),
  ];
  for (const source of sources) {
    const skipped = source.condition === undefined ? [] : trustedProxies;
    const middlewares = addMiddlewares(group, skipped, sections.middlewares);
    for (const scheme of schemes) {
      const conditions = [rule, scheme.condition ?? [], source.condition ?? []].flat();
      const router = {
        priority: conditionsMax * group.path.length + conditions.length,
        middlewares,
        service: group.redirect ? "noop@internal" : `${group.name}-${scheme.name}`,
      };
      const name = `${group.id}-${scheme.name}-${source.name}`;
      const match = conditions.join(" && ");
      sections.routers[name] = { ...router, rule: match, entryPoints: ["https"], tls: {} };
      // A proxy that terminates TLS would follow the redirect to HTTPS forever.
      const offloaded = { ...router, rule: `${match} && ${isOffloaded}`, entryPoints: ["http"] };
      if (isBehindProxy) sections.routers[`${name}-offloaded`] = offloaded;
    }
  }
}

function toRule({ allow, auth, hosts, path }: RouterGroup): string {
  const hostRule = `(${hosts.map((host) => `Host(\`${host}\`)`).join(" || ")})`;
  if (path === "") return hostRule;
  if (allow === undefined && auth === undefined)
    return `${hostRule} && (Path(\`${path}\`) || PathPrefix(\`${path}/\`))`;
  // Many applications take these spellings for the same path, so they must not reach a shorter route that is open.
  const slash = "(/|%2f|%5c|\\\\)";
  const pattern = path.replace(/[.+]/g, "\\$&").replaceAll("/", `(;[^/]*)?${slash}+`);
  return `${hostRule} && PathRegexp(\`(?i)^${pattern}($|;|${slash})\`)`;
}

/** With `skipped`, the client is the last address in `X-Forwarded-For` that is not one of those. */
function addMiddlewares(
  { allow, id, redirect, users }: RouterGroup,
  skipped: readonly string[],
  middlewares: Section,
): readonly string[] {
  const own: Section = {};
  if (allow !== undefined) {
    const strategy = skipped.length > 0 && { ipStrategy: { excludedIPs: skipped } };
    own[`${id}-allow-${skipped.length}`] = { ipAllowList: { sourceRange: allow, ...strategy } };
  }
  if (users.length > 0) own[`${id}-auth`] = { basicAuth: { users, realm: "restricted" } };
  if (redirect !== undefined) {
    const regex = "^https?://[^/:]+((:[0-9]+)?/.*)$";
    const replacement = `https://${redirect}\${1}`;
    own[`${id}-redirect`] = { redirectRegex: { regex, replacement, permanent: true } };
  }
  Object.assign(middlewares, own);
  return [...Object.keys(own), "retry"];
}
