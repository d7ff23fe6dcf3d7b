// The routes of a service, in the syntax of `--route`. The accepted characters have no meaning in the proxy's
// configuration language, so a route can never become anything but a host and a path.
import { accept, type Parsed, parseEach, refuse } from "../parse/parsed.ts";
import { parseAddressRange } from "./address-ranges.ts";
import type { PolicyType } from "./policy.ts";
import { listType } from "./types.ts";

export interface Route {
  /** Lowercase ASCII. An internationalized name is in Punycode. */
  readonly host: string;
  /** A prefix of whole segments, such as `/api`. Empty for the whole host. */
  readonly path: string;
  /** The container port. Zero for a redirect. */
  readonly port: number;
  /** The only addresses and ranges that may use the route. */
  readonly allow?: readonly string[];
  /** The file name of the service's secret that lists the users for basic authentication. */
  readonly auth?: string;
  /** The host name to which requests are redirected. */
  readonly redirect?: string;
}

const hostLengthMax = 253;
const pathLengthMax = 255;
const hostLabel = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;
const pathSegment = /^[\w.~@+=-]+$/;
const example = "use HOST[/PATH]:PORT, such as shop.example.com/api:8080";

/**
 * The options are part of the route's text. A release that does not know them therefore rejects the route, instead of
 * serving it to everyone.
 */
export function parseRoute(text: string): Parsed<Route> {
  const [target = "", ...words] = text.trim().split(/\s+/);
  if (text.includes("://")) return refuse("a route has no scheme", example);
  if (parseAddressRange(target).ok)
    return refuse("the host is an IP address", "use a DNS name, and repeat allow= for each range");
  const options = parseOptions(words);
  if (!options.ok) return options;
  const { redirect } = options.value;
  const [, hostText, pathText = "", portText] =
    /^([^/:]*)(\/[^:]*)?(?::(\d{1,5}))?$/.exec(target) ?? [];
  if (hostText === undefined || (portText ?? redirect) === undefined)
    return refuse("it does not end in a container port", example);
  if (redirect !== undefined && (portText !== undefined || words.length > 1))
    return refuse("a redirect has no port and no other option", "use HOST redirect=HOST");
  const port = Number(portText ?? 0);
  if (redirect === undefined && (port < 1 || port > 65_535))
    return refuse("the port is out of range", "use 1 to 65535");
  const host = parseHostName(hostText);
  if (!host.ok) return host;
  if (host.value === redirect) return refuse("it redirects to itself", "name another host");
  const path = parsePath(pathText);
  return path.ok ? accept({ host: host.value, path: path.value, port, ...options.value }) : path;
}

function parseOptions(words: readonly string[]): Parsed<Omit<Route, "host" | "path" | "port">> {
  const unknown = words.find((word) => !/^(allow|auth|redirect)=./.test(word));
  if (unknown !== undefined) {
    const remedy = "use allow=RANGE, auth=SECRET or redirect=HOST, and commas between routes";
    return refuse(`${JSON.stringify(unknown)} is not an option`, remedy);
  }
  const valuesOf = (name: string): readonly string[] =>
    words.flatMap((word) => (word.startsWith(`${name}=`) ? word.slice(name.length + 1) : []));
  const ranges = parseEach(valuesOf("allow"), parseAddressRange);
  if (!ranges.ok) return refuse(`a value of allow is invalid: ${ranges.why}`, ranges.remedy);
  const redirects = parseEach(valuesOf("redirect"), parseHostName);
  if (!redirects.ok) return redirects;
  const [auth, ...more] = valuesOf("auth");
  if (more.length > 0 || !/^[\w.-]{0,255}$/.test(auth ?? ""))
    return refuse("auth does not name one secret", "use auth=SECRET");
  const [allow, [redirect]] = [[...new Set(ranges.value)].sort(), redirects.value];
  return accept({
    ...(allow.length > 0 && { allow }),
    ...(auth !== undefined && { auth }),
    ...(redirect !== undefined && { redirect }),
  });
}

export function parseHostName(text: string): Parsed<string> {
  if (text.includes("*")) return refuse("the host name has a wildcard", "name each host");
  if (/[^\p{ASCII}]/u.test(text)) {
    return refuse("the host name is not ASCII", "use its Punycode form, which starts with xn--");
  }
  const host = text.toLowerCase().replace(/\.$/, "");
  const labels = host.split(".");
  if (host.length > hostLengthMax || !labels.every((label) => hostLabel.test(label))) {
    const remedy = "use letters, digits and hyphens, with at most 63 between dots";
    return refuse("the host name is not valid", remedy);
  }
  const isAddress = /^\d+$/.test(labels.at(-1) ?? "");
  return isAddress ? refuse("the host is an IP address", "use a DNS name") : accept(host);
}

function parsePath(text: string): Parsed<string> {
  const path = text.replace(/\/$/, "");
  const isValid = (segment: string): boolean =>
    pathSegment.test(segment) && segment !== "." && segment !== "..";
  if (path.length <= pathLengthMax && path.split("/").slice(1).every(isValid)) return accept(path);
  const remedy = `use up to ${pathLengthMax} ASCII letters, digits and any of . _ ~ @ + = - between slashes`;
  return refuse("the path is not valid", remedy);
}

/** Returns what only one service can own: the host and the path. */
export function routeKey({ host, path }: Pick<Route, "host" | "path">): string {
  return host + path;
}

export function formatRoute(route: Route): string {
  const target = route.redirect ? routeKey(route) : `${routeKey(route)}:${route.port}`;
  return [target, ...listRouteOptions(route)].join(" ");
}

/** Empty values, as in the API's messages, count as absent. */
export function listRouteOptions({ allow = [], auth, redirect }: Route): readonly string[] {
  return [
    ...allow.map((range) => `allow=${range}`),
    ...(auth ? [`auth=${auth}`] : []),
    ...(redirect ? [`redirect=${redirect}`] : []),
  ];
}

const routeList = listType("host[/path]:port", parseRoute, formatRoute);

export const routesType: PolicyType<readonly Route[]> = {
  ...routeList,
  parse: (text) => {
    const routes = routeList.parse(text);
    if (!routes.ok) return routes;
    const ports = new Map<string, number>();
    for (const route of routes.value) {
      const key = routeKey(route);
      const what = ports.get(key) === route.port ? "sets of options" : "ports";
      if (ports.has(key)) return refuse(`${key} has two ${what}`, "keep one of them");
      ports.set(key, route.port);
    }
    return routes;
  },
};
