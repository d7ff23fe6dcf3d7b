// Builds Traefik's routers for the hosts that share a path, a target and their options.
import { isRestrictedRoute, isWildcardHost } from "@swarmkit/spec/gateway";
import {
  type GroupOptions,
  type ProxyTraits,
  type Section,
  toBufferedRule,
  toMiddlewares,
} from "./route-middlewares.ts";

export interface RouterGroup extends GroupOptions {
  /** The name of Traefik's services, without the scheme. */
  readonly name: string;
  /** Either all are wildcards, or none is. */
  readonly hosts: string[];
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
/** Every wildcard's router is below this priority, and every other route's router is above it. */
const shieldPriority = conditionsMax * 500;
export const routePriorityMax: number = 2 * shieldPriority;

interface Variant {
  readonly name: string;
  readonly condition?: string;
}

interface Router {
  readonly rule: string;
  readonly priority: number;
  readonly middlewares: readonly string[];
  readonly service: string;
}

export function addRouters(group: RouterGroup, proxy: ProxyTraits, sections: Sections): void {
  const { bodyLimit, id } = group;
  const rule = toRule(group);
  const base = group.hosts.some(isWildcardHost) ? 0 : shieldPriority;
  // A gRPC stream cannot be buffered.
  const buffered = bodyLimit && `!${isGrpc} && ${toBufferedRule(bodyLimit)}`;
  const kinds: readonly Variant[] = [
    { name: "http" },
    ...(group.redirect ? [] : [{ name: "h2c", condition: isGrpc }]),
    ...(buffered ? [{ name: "buffered", condition: buffered }] : []),
  ];
  const isBehindProxy = proxy.trustedProxies.length > 0;
  const sources: readonly Variant[] = [
    { name: "direct" },
    ...(isBehindProxy && group.allow ? [{ name: "forwarded", condition: isForwarded }] : []),
  ];
  for (const source of sources) {
    const skipped = source.condition === undefined ? [] : proxy.trustedProxies;
    for (const kind of kinds) {
      const own = toMiddlewares(group, skipped, proxy);
      if (kind.name === "buffered")
        own[`${id}-limit`] = { buffering: { maxRequestBodyBytes: bodyLimit } };
      Object.assign(sections.middlewares, own);
      const conditions = [rule, kind.condition ?? [], source.condition ?? []].flat();
      const scheme = kind.name === "h2c" ? "h2c" : "http";
      const router = {
        rule: conditions.join(" && "),
        priority: base + conditionsMax * group.path.length + conditions.length,
        middlewares: [...Object.keys(own), "retry"],
        service: group.redirect ? "noop@internal" : `${group.name}-${scheme}`,
      };
      addRouter(`${id}-${kind.name}-${source.name}`, router, proxy, sections);
    }
  }
}

/** Answers with 404 for the paths of these hosts that have no route, so that no wildcard gets them. */
export function addShield(hosts: readonly string[], proxy: ProxyTraits, sections: Sections): void {
  if (hosts.length === 0) return;
  // Traefik has no service that answers with 404. No client has the broadcast address.
  const ipAllowList = { sourceRange: ["255.255.255.255"], rejectStatusCode: 404 };
  sections.middlewares["shield"] = { ipAllowList };
  const router = {
    rule: toHostRule(hosts),
    priority: shieldPriority,
    middlewares: ["shield"],
    service: "noop@internal",
  };
  addRouter("shield", router, proxy, sections);
}

function addRouter(name: string, router: Router, proxy: ProxyTraits, { routers }: Sections): void {
  routers[name] = { ...router, entryPoints: ["https"], tls: {} };
  if (proxy.trustedProxies.length === 0) return;
  // A proxy that terminates TLS would follow the redirect to HTTPS forever.
  const rule = `${router.rule} && ${isOffloaded}`;
  routers[`${name}-offloaded`] = { ...router, rule, entryPoints: ["http"] };
}

/** Both matchers see the host in lowercase and without its port, but only `Host` ignores a trailing dot. */
function toHostRule(hosts: readonly string[]): string {
  const matchers = hosts.map((host) =>
    isWildcardHost(host)
      ? `HostRegexp(\`^[a-z0-9-]{1,63}${host.slice(1).replaceAll(".", "\\.")}\\.?$\`)`
      : `Host(\`${host}\`)`,
  );
  return `(${matchers.join(" || ")})`;
}

function toRule(group: RouterGroup): string {
  const { hosts, path } = group;
  const hostRule = toHostRule(hosts);
  if (path === "") return hostRule;
  if (!isRestrictedRoute(group))
    return `${hostRule} && (Path(\`${path}\`) || PathPrefix(\`${path}/\`))`;
  // Many applications take these spellings for the same path, so they must not reach a shorter route that is open.
  const slash = "(/|%2f|%5c|\\\\)";
  const pattern = path.replace(/[.+]/g, "\\$&").replaceAll("/", `(;[^/]*)?${slash}+`);
  return `${hostRule} && PathRegexp(\`(?i)^${pattern}($|;|${slash})\`)`;
}
