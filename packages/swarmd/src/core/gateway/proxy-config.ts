// Builds Traefik's dynamic configuration. Traefik expands Go templates in the file and parses rules, so only validated
// routes, addresses and canonical PEM go into it.

import type { GatewayRoute } from "@swarmkit/proto/types";
import { formatRoute, parseRoute } from "@swarmkit/spec/gateway";
import type { Backend } from "./backends.ts";
import type { KeyPair } from "./certificate-store.ts";

/** A request for this host returns the revision of the configuration in effect, in `revisionHeader`. */
export const revisionHost = "gateway.swarmkit.invalid";
export const revisionHeader = "x-gateway-revision";
export const challengePath: RegExp = /^\/\.well-known\/acme-challenge\/([\w-]{1,256})$/;
/** In each node's namespace for the gateway's network. */
export const responderPort = 8089;

export interface ProxyState {
  readonly routes: readonly GatewayRoute[];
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

type Section = Record<string, object>;

export function toProxyConfig(state: ProxyState): object {
  const { certificates, fallback, httpsPort, responders, revision } = state;
  const entryPoints = ["http"];
  const service = "noop@internal";
  const routers: Section = {
    redirect: {
      entryPoints,
      rule: "PathPrefix(`/`)",
      priority: 1,
      middlewares: ["redirect"],
      service,
    },
    revision: {
      entryPoints,
      rule: `Host(\`${revisionHost}\`)`,
      priority: 3,
      middlewares: ["revision"],
      service,
    },
  };
  const services: Section = {};
  if (responders.length > 0) {
    const rule = `PathRegexp(\`${challengePath.source}\`) && Method(\`GET\`)`;
    const middlewares = ["retryChallenge"];
    routers["challenge"] = { entryPoints, rule, priority: 2, middlewares, service: "challenge" };
    const servers = responders.map((address) => ({ url: `http://${address}:${responderPort}` }));
    services["challenge"] = { loadBalancer: { servers } };
  }
  for (const group of groupRoutes(state)) addGroup(group, routers, services);
  const middlewares = {
    redirect: { redirectScheme: { scheme: "https", port: String(httpsPort), permanent: true } },
    revision: { headers: { customResponseHeaders: { [revisionHeader]: revision } } },
    // Traefik retries only a request that it has not sent, as when a task has crashed or its node is down.
    // Concurrent requests share the rotation, so one request can meet the same server several times.
    retry: { retry: { attempts: 10 } },
    retryChallenge: { retry: { attempts: 10 } },
  };
  return {
    http: { routers, middlewares, ...(Object.keys(services).length > 0 && { services }) },
    tls: {
      stores: { default: { defaultCertificate: toFiles(fallback) } },
      ...(certificates.length > 0 && { certificates: certificates.map(toFiles) }),
    },
  };
}

interface RouteGroup {
  /** The name of Traefik's service. */
  readonly name: string;
  readonly path: string;
  readonly hosts: string[];
  readonly backends: readonly Backend[];
}

/** Traefik's reload time grows with the number of routers, so hosts with the same target share one. */
function groupRoutes({ routes, backendsOf }: ProxyState): Iterable<RouteGroup> {
  const groups = new Map<string, RouteGroup>();
  // During an update, the routes to one port can have different tasks.
  const variants = new Map<string, string[]>();
  for (const { serviceId, ...text } of routes) {
    // Checked again, because the manager may be of another release.
    const route = parseRoute(formatRoute(text));
    if (!route.ok) continue;
    const { host, path, port } = route.value;
    const backends = backendsOf({ ...route.value, serviceId });
    const [target, variant] = [
      `${serviceId.replace(/\W/g, "_")}-${port}`,
      JSON.stringify(backends),
    ];
    const known = variants.get(target) ?? [];
    if (!known.includes(variant)) variants.set(target, [...known, variant]);
    const number = variants.get(target)?.indexOf(variant);
    const name = number === 0 ? target : `${target}-${number}`;
    const group = groups.get(`${name} ${path}`) ?? { name, path, hosts: [], backends };
    group.hosts.push(host);
    groups.set(`${name} ${path}`, group);
  }
  return groups.values();
}

function addGroup(
  { name, hosts, path, backends }: RouteGroup,
  routers: Section,
  services: Section,
): void {
  const hostRule = `(${hosts.map((host) => `Host(\`${host}\`)`).join(" || ")})`;
  const rule =
    path === "" ? hostRule : `${hostRule} && (Path(\`${path}\`) || PathPrefix(\`${path}/\`))`;
  // gRPC needs HTTP/2 to the task. gRPC-Web, like all other requests, uses HTTP/1.1.
  const grpcRule = `${rule} && HeaderRegexp(\`Content-Type\`, \`^application/grpc($|[+;])\`)`;
  const variants = [
    { scheme: "http", rule, priority: 2 * path.length + 1 },
    { scheme: "h2c", rule: grpcRule, priority: 2 * path.length + 2 },
  ];
  // Traefik gives `@` and `.` in names a meaning.
  const pathName = path.replace(/[^a-z0-9]/g, (character) => `_${character.charCodeAt(0)}_`);
  for (const { scheme, ...match } of variants) {
    const service = `${name}-${scheme}`;
    const servers = backends.map(({ address, port, weight }) => ({
      url: `${scheme}://${address}:${port}`,
      ...(weight !== undefined && { weight }),
    }));
    services[service] = {
      loadBalancer: { passHostHeader: true, ...(servers.length > 0 && { servers }) },
    };
    routers[`${service}-${pathName}`] = {
      ...match,
      entryPoints: ["https"],
      middlewares: ["retry"],
      service,
      tls: {},
    };
  }
}

/** Traefik accepts PEM text in place of a file name. */
function toFiles({ chainPem, keyPem }: KeyPair): object {
  return { certFile: chainPem, keyFile: keyPem };
}
