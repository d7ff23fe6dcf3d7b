// Makes Traefik send a GET or HEAD request to another task if its connection breaks before the response starts.
//
// The retry middleware repeats only a request that it has not sent. Traefik reports a broken connection as status 502,
// which a failover service can act on. That service buffers request bodies, so these requests get routers of their own.
// Its limit on a body of undeclared length also completes `body-limit`, without holding back the response.

/** The name of the middleware that repeats a request if no connection could be opened. */
const retry = "retry";
/** The limit for the body of a GET request that does not declare its length. Traefik allocates this much per request. */
const undeclaredBodyBytesMax = 4096;
const isRepeatable =
  "(Method(`GET`) || Method(`HEAD`)) && !HeaderRegexp(`Content-Length`, `[1-9]`)";

interface Router {
  readonly rule: string;
  readonly priority: number;
  readonly service: string;
  readonly middlewares?: readonly string[];
}

interface Service {
  readonly loadBalancer?: { readonly servers?: readonly { readonly url: string }[] };
}

interface HttpConfig {
  readonly routers: Readonly<Record<string, Router>>;
  readonly services?: Readonly<Record<string, Service>>;
  readonly middlewares: Readonly<Record<string, object>>;
  readonly serversTransports?: object;
}

/** Traefik before 3.7 rejects the whole file because of a field that it does not know. */
export function isOlderProxy(image: string): boolean {
  return /:v?3\.[0-6](?!\d)[^/]*$/.test(image);
}

/** Takes the result of `toProxyConfig`, and the proxy's image. */
export function withFailover(config: object, image: string): object {
  if (isOlderProxy(image)) return config;
  const { http } = config as { readonly http: HttpConfig };
  const isBuffered = ({ middlewares = [] }: Router): boolean =>
    middlewares.some((name) => "buffering" in (http.middlewares[name] ?? {}));
  const limited = new Set(
    Object.values(http.routers)
      .filter(isBuffered)
      .map((it) => it.service),
  );
  const routers: Record<string, Router> = {};
  const services: Record<string, object> = {};
  for (const [name, router] of Object.entries(http.routers)) {
    const { middlewares = [], priority, rule, service } = router;
    routers[name] = { ...router, priority: 2 * priority };
    const loadBalancer = http.services?.[service]?.loadBalancer;
    const servers = loadBalancer?.servers?.filter(({ url }) => url.startsWith("http:")) ?? [];
    const serversMin = limited.has(service) ? 1 : 2;
    if (servers.length < serversMin || !middlewares.includes(retry) || isBuffered(router)) continue;
    routers[`${name}-get`] = {
      ...router,
      rule: `(${rule}) && ${isRepeatable}`,
      priority: 2 * priority + 1,
      middlewares: middlewares.filter((middleware) => middleware !== retry),
      service: `${service}-get`,
    };
    Object.assign(services, toServices(service, loadBalancer));
  }
  if (Object.keys(services).length === 0) return config;
  const discard = { errors: { status: ["502"], service: "noop@internal" } };
  const unpooled = { maxIdleConnsPerHost: -1, forwardingTimeouts: { dialTimeout: "3s" } };
  return {
    ...config,
    http: {
      ...http,
      routers,
      services: { ...http.services, ...services },
      middlewares: { ...http.middlewares, discard },
      serversTransports: { ...http.serversTransports, unpooled },
    },
  };
}

function toServices(name: string, loadBalancer: object | undefined): object {
  const [first, second] = [`${name}-first`, `${name}-second`];
  const errors = { status: ["502"], maxRequestBodyBytes: undeclaredBodyBytesMax };
  return {
    [`${name}-get`]: { failover: { service: first, fallback: second, errors } },
    // Without `discard`, a task's own chunked 502 response is flushed, and the client receives status 200.
    [first]: { loadBalancer, middlewares: ["discard", retry] },
    // A pooled connection may lead to the same lost node.
    [second]: {
      loadBalancer: { ...loadBalancer, serversTransport: "unpooled" },
      middlewares: [retry],
    },
  };
}
