// Builds Traefik's dynamic configuration. Traefik expands Go templates in the file and parses rules, so only validated
// routes, addresses and canonical PEM go into it, and `formatProxyConfig` escapes the rest.

import type { GatewayRoute } from "@swarmkit/proto/types";
import {
  findAuthenticatorFault,
  isWildcardHost,
  parseHostName,
  parseListedRoute,
  type Route,
  responderPort,
  routeKey,
  wildcardOf,
} from "@swarmkit/spec/gateway";
import { findUserProblem } from "../routes/htpasswd.ts";
import type { Backend } from "./backends.ts";
import type { KeyPair } from "./certificate-store.ts";
import type { ProxyTraits, Section } from "./route-middlewares.ts";
import {
  addRouters,
  addShield,
  isOffloaded,
  type RouterGroup,
  routePriorityMax,
} from "./route-routers.ts";

/** A request for this host returns the revision of the configuration in effect, in `revisionHeader`. */
export const revisionHost = "gateway.swarmkit.invalid";
export const revisionHeader = "x-gateway-revision";
export const challengePath: RegExp = /^\/\.well-known\/acme-challenge\/([\w-]{1,256})$/;

export interface ProxyState extends ProxyTraits {
  readonly routes: readonly GatewayRoute[];
  /** The hosts that no wildcard may serve, in addition to those of `routes`. */
  readonly reservedHosts?: readonly string[];
  /** Differs between proxies, so that they use different tasks of an authenticator. */
  readonly seed?: number;
  /** Returns the healthy tasks that serve a route. */
  readonly backendsOf: (route: GatewayRoute) => readonly Backend[];
  readonly certificates: readonly KeyPair[];
  /** Served for unknown hosts. Without it, Traefik generates an RSA key on every reload. */
  readonly fallback: KeyPair;
  readonly httpsPort: number;
  /** The addresses of the challenge responders to use. There are several, because a node's swarmd may be down. */
  readonly responders: readonly string[];
  readonly revision: string;
}

export function toProxyConfig(state: ProxyState): object {
  const { certificates, fallback, httpsPort, responders, revision } = state;
  const entryPoints = ["http"];
  const service = "noop@internal";
  const routers: Section = {
    redirect: {
      entryPoints,
      rule: `!${isOffloaded}`,
      priority: 1,
      middlewares: ["redirect"],
      service,
    },
    revision: {
      entryPoints,
      rule: `Host(\`${revisionHost}\`)`,
      priority: routePriorityMax + 2,
      middlewares: ["revision"],
      service,
    },
  };
  const services: Section = {};
  if (responders.length > 0) {
    const rule = `PathRegexp(\`${challengePath.source}\`) && Method(\`GET\`)`;
    const middlewares = ["retryChallenge"];
    const router = { rule, priority: routePriorityMax + 1, middlewares, service: "challenge" };
    routers["challenge"] = { ...router, entryPoints };
    // The CA follows the redirect of a CDN or a load balancer to HTTPS.
    routers["challenge-https"] = { ...router, entryPoints: ["https"], tls: {} };
    const servers = responders.map((address) => ({ url: `http://${address}:${responderPort}` }));
    services["challenge"] = { loadBalancer: { servers } };
  }
  const middlewares: Section = {
    redirect: { redirectScheme: { scheme: "https", port: String(httpsPort), permanent: true } },
    revision: { headers: { customResponseHeaders: { [revisionHeader]: revision } } },
    // Traefik retries only a request that it has not sent, as when a task has crashed or its node is down.
    // Concurrent requests share the rotation, so one request can meet the same server several times.
    retry: { retry: { attempts: 10 } },
    retryChallenge: { retry: { attempts: 10 } },
  };
  for (const group of groupRoutes(state)) {
    addRouters(group, state, { routers, middlewares });
    if (group.redirect === undefined) addServices(group, services);
  }
  addShield(listShieldedHosts(state), state, { routers, middlewares });
  return {
    http: { routers, middlewares, ...(Object.keys(services).length > 0 && { services }) },
    tls: {
      stores: { default: { defaultCertificate: toFiles(fallback) } },
      ...(certificates.length > 0 && { certificates: certificates.map(toFiles) }),
    },
  };
}

/** A header's value may contain `{{`. In JSON, these characters occur together only inside a string. */
export function formatProxyConfig(config: object): string {
  return JSON.stringify(config).replaceAll("{{", "{\\u007b");
}

/** Includes the host of a route that is invalid here. */
function listShieldedHosts({ reservedHosts = [], routes }: ProxyState): readonly string[] {
  const hosts = new Set(routes.map(({ host }) => host));
  return [...hosts.union(new Set(reservedHosts))].filter(
    (host) => hosts.has(wildcardOf(host)) && parseHostName(host).ok,
  );
}

interface RouteGroup extends RouterGroup {
  readonly backends: readonly Backend[];
}

interface ValidRoute {
  readonly given: GatewayRoute;
  readonly route: Route;
}

/** Traefik's reload time grows with the number of routers, so hosts with the same target and options share one. */
function groupRoutes(state: ProxyState): Iterable<RouteGroup> {
  // Checked again, because the manager may be of another release.
  const valid = state.routes.flatMap((given) => {
    const route = parseListedRoute(given);
    return route.ok ? { given, route: route.value } : [];
  });
  const byKey = new Map(valid.map((it) => [routeKey(it.route), it]));
  const identities = findIdentities(valid);
  const groups = new Map<string, RouteGroup>();
  // During an update, the routes to one port can have different tasks.
  const variants = new Map<string, string[]>();
  for (const { given, route } of valid) {
    const { host, ...shared } = route;
    const { auth, forwardAuth } = shared;
    const users = given.users.filter((line) => findUserProblem(line) === undefined);
    const authenticator = forwardAuth && toAuthenticatorUrl(byKey.get(forwardAuth), state);
    const isClosed = (auth && users.length === 0) || (forwardAuth && !authenticator);
    const backends = isClosed ? [] : state.backendsOf(given);
    const [target, variant] = [
      `${given.serviceId.replace(/\W/g, "_")}-${shared.port}`,
      JSON.stringify(backends),
    ];
    const known = variants.get(target) ?? [];
    if (!known.includes(variant)) variants.set(target, [...known, variant]);
    const number = variants.get(target)?.indexOf(variant);
    const name = number === 0 ? target : `${target}-${number}`;
    const key = `${name} ${isWildcardHost(host)} ${JSON.stringify(shared)}`;
    const id = `${host.replace(/[.*]/g, "_")}-${groups.size}`;
    const identity = identities.get(given.serviceId);
    const group = groups.get(key) ?? {
      ...shared,
      id,
      name,
      users,
      identity,
      authenticator,
      hosts: [],
      backends,
    };
    group.hosts.push(host);
    groups.set(key, group);
  }
  return groups.values();
}

/** An application cannot tell which of its routes a request took, so all of them must remove the headers that it trusts. */
function findIdentities(valid: readonly ValidRoute[]): ReadonlyMap<string, RouteGroup["identity"]> {
  const guarded = valid.filter(({ route }) => route.forwardAuth !== undefined);
  return new Map(
    [...Map.groupBy(guarded, ({ given }) => given.serviceId)].map(([serviceId, own], index) => {
      const names = new Set(own.flatMap(({ route }) => route.authHeaders ?? []));
      return [serviceId, { id: String(index), names: [...names] }];
    }),
  );
}

/**
 * Traefik takes one address. It is a task's and not the VIP, because pooled connections to a VIP would outlast a drain
 * or a lost node, and because a service may have no VIP, or two ports during an update.
 */
function toAuthenticatorUrl(
  found: ValidRoute | undefined,
  { backendsOf, seed = 0 }: ProxyState,
): string | undefined {
  if (found === undefined) return undefined;
  const { given, route } = found;
  const backends = findAuthenticatorFault(routeKey(route), route) ? [] : backendsOf(given);
  const task = backends[seed % backends.length];
  return task && `http://${task.address}:${task.port}${(!route.stripPath && route.path) || "/"}`;
}

function addServices({ name, backends }: RouteGroup, services: Section): void {
  for (const scheme of ["http", "h2c"]) {
    const service = `${name}-${scheme}`;
    const servers = backends.map(({ address, port, weight }) => ({
      url: `${scheme}://${address}:${port}`,
      ...(weight !== undefined && { weight }),
    }));
    services[service] = {
      loadBalancer: { passHostHeader: true, ...(servers.length > 0 && { servers }) },
    };
  }
}

/** Traefik accepts PEM text in place of a file name. */
function toFiles({ chainPem, keyPem }: KeyPair): object {
  return { certFile: chainPem, keyFile: keyPem };
}
