// Builds Traefik's dynamic configuration. Traefik expands Go templates in the file and parses rules, so only validated
// routes, addresses and canonical PEM go into it.

import type { GatewayRoute } from "@swarmkit/proto/types";
import { parseRoute, responderPort } from "@swarmkit/spec/gateway";
import { findUserProblem } from "../records/htpasswd.ts";
import type { Backend } from "./backends.ts";
import type { KeyPair } from "./certificate-store.ts";
import {
  addRouters,
  isOffloaded,
  type RouterGroup,
  routePriorityMax,
  type Section,
} from "./route-routers.ts";

/** A request for this host returns the revision of the configuration in effect, in `revisionHeader`. */
export const revisionHost = "gateway.swarmkit.invalid";
export const revisionHeader = "x-gateway-revision";
export const challengePath: RegExp = /^\/\.well-known\/acme-challenge\/([\w-]{1,256})$/;

export interface ProxyState {
  readonly routes: readonly GatewayRoute[];
  /** Returns the healthy tasks that serve a route. */
  readonly backendsOf: (route: GatewayRoute) => readonly Backend[];
  readonly certificates: readonly KeyPair[];
  /** Served for unknown hosts. Without it, Traefik generates an RSA key on every reload. */
  readonly fallback: KeyPair;
  readonly httpsPort: number;
  readonly trustedProxies: readonly string[];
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
    addRouters(group, state.trustedProxies, { routers, middlewares });
    if (group.redirect === undefined) addServices(group, services);
  }
  return {
    http: { routers, middlewares, ...(Object.keys(services).length > 0 && { services }) },
    tls: {
      stores: { default: { defaultCertificate: toFiles(fallback) } },
      ...(certificates.length > 0 && { certificates: certificates.map(toFiles) }),
    },
  };
}

interface RouteGroup extends RouterGroup {
  readonly backends: readonly Backend[];
}

/** Traefik's reload time grows with the number of routers, so hosts with the same target and options share one. */
function groupRoutes({ routes, backendsOf }: ProxyState): Iterable<RouteGroup> {
  const groups = new Map<string, RouteGroup>();
  // During an update, the routes to one port can have different tasks.
  const variants = new Map<string, string[]>();
  for (const given of routes) {
    // Checked again, because the manager may be of another release.
    const route = parseRoute(formatGatewayRoute(given));
    if (!route.ok) continue;
    const { host, ...shared } = route.value;
    const users = given.users.filter((line) => findUserProblem(line) === undefined);
    const isClosed = shared.auth !== undefined && users.length === 0;
    const backends = isClosed ? [] : backendsOf(given);
    const [target, variant] = [
      `${given.serviceId.replace(/\W/g, "_")}-${shared.port}`,
      JSON.stringify(backends),
    ];
    const known = variants.get(target) ?? [];
    if (!known.includes(variant)) variants.set(target, [...known, variant]);
    const number = variants.get(target)?.indexOf(variant);
    const name = number === 0 ? target : `${target}-${number}`;
    const key = `${name} ${JSON.stringify(shared)}`;
    const id = `${host.replaceAll(".", "_")}-${groups.size}`;
    const group = groups.get(key) ?? { ...shared, id, name, users, hosts: [], backends };
    group.hosts.push(host);
    groups.set(key, group);
  }
  return groups.values();
}

function formatGatewayRoute({ host, options, path, port }: GatewayRoute): string {
  return [port === 0 ? host + path : `${host}${path}:${port}`, ...options].join(" ");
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
