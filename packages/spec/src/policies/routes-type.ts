// The routes of a service, in the syntax of `--route`. The characters of hosts and paths have no meaning in the
// proxy's rules, so a route can never become anything but a host and a path.
import { accept, type Parsed, parseEach, refuse } from "../parse/parsed.ts";
import { parseAddressRange } from "./address-ranges.ts";
import type { PolicyType } from "./policy.ts";
import {
  formatBodyLimit,
  formatHeader,
  parseBodyLimit,
  parseHeaderName,
  parseHeaders,
  type ResponseHeader,
  splitOutsideQuotes,
} from "./route-values.ts";
import { listType } from "./types.ts";

export interface Route {
  /** Lowercase ASCII. An internationalized name is in Punycode. A leading `*.` stands for one label. */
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
  /** `HOST[/PATH]`. The service whose route has this address decides whether a request is admitted. */
  readonly forwardAuth?: string;
  /** The headers that the authenticator may set, in addition to the common identity headers. */
  readonly authHeaders?: readonly string[];
  /** Whether `path` is removed from the request. */
  readonly stripPath?: true;
  readonly headers?: readonly ResponseHeader[];
  /** The size limit of a request's body, in bytes. */
  readonly bodyLimit?: number;
}

type Options = Omit<Route, "host" | "path" | "port">;

const hostLengthMax = 253;
const pathLengthMax = 255;
const hostLabel = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;
const pathSegment = /^[\w.~@+=-]+$/;
const example = "use HOST[/PATH]:PORT, such as shop.example.com/api:8080";
const option =
  /^(?:(?:allow|auth|redirect|forward-auth|auth-header|header|body-limit)=.|strip-path$)/;

/**
 * The options are part of the route's text. A release that does not know them therefore rejects the route, instead of
 * serving it to everyone.
 */
export function parseRoute(text: string): Parsed<Route> {
  const [target = "", ...words] = splitOutsideQuotes(text, "space");
  if (target.includes("://")) return refuse("a route has no scheme", example);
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
  const host = parseRouteHost(hostText);
  if (!host.ok) return host;
  if (host.value === redirect) return refuse("it redirects to itself", "name another host");
  const path = parsePath(pathText);
  if (!path.ok) return path;
  if (options.value.stripPath && path.value === "")
    return refuse("strip-path needs a path", "use HOST/PATH:PORT, or remove strip-path");
  return accept({ host: host.value, path: path.value, port, ...options.value });
}

/** Parses a route as the API's messages have it. */
export function parseListedRoute(
  route: Pick<Route, "host" | "path" | "port"> & { readonly options: readonly string[] },
): Parsed<Route> {
  const target = route.port === 0 ? routeKey(route) : `${routeKey(route)}:${route.port}`;
  return parseRoute([target, ...route.options].join(" "));
}

function parseOptions(words: readonly string[]): Parsed<Options> {
  const unknown = words.find((word) => !option.test(word));
  if (unknown !== undefined) {
    const remedy =
      'use allow=RANGE, auth=SECRET, forward-auth=HOST[/PATH], auth-header=NAME, header=NAME:"VALUE", body-limit=SIZE, strip-path or redirect=HOST, and commas between routes';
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
  const repeated = ["forward-auth", "body-limit"].find((name) => valuesOf(name).length > 1);
  if (repeated !== undefined) return refuse(`${repeated} is repeated`, "keep one of them");
  const guard = parseForwardAuth(valuesOf("forward-auth")[0], valuesOf("auth-header"));
  if (!guard.ok) return guard;
  const headers = parseHeaders(valuesOf("header"));
  if (!headers.ok) return headers;
  const limits = parseEach(valuesOf("body-limit"), parseBodyLimit);
  if (!limits.ok) return limits;
  const allow = [...new Set(ranges.value)].sort();
  const [[redirect], [bodyLimit]] = [redirects.value, limits.value];
  return accept({
    ...(allow.length > 0 && { allow }),
    ...(auth !== undefined && { auth }),
    ...(redirect !== undefined && { redirect }),
    ...guard.value,
    ...(words.includes("strip-path") && { stripPath: true }),
    ...(headers.value.length > 0 && { headers: headers.value }),
    ...(bodyLimit !== undefined && { bodyLimit }),
  });
}

function parseForwardAuth(text: string | undefined, names: readonly string[]): Parsed<Options> {
  const remedy = "use forward-auth=HOST[/PATH], with the host of the authenticator's route";
  if (text === undefined)
    return names.length === 0 ? accept({}) : refuse("auth-header needs forward-auth", remedy);
  if (/[:*?]/.test(text))
    return refuse("forward-auth has a scheme, a port, a query or a wildcard", remedy);
  const [, hostText = "", pathText = ""] = /^([^/]*)(.*)$/s.exec(text) ?? [];
  const [host, path] = [parseHostName(hostText), parsePath(pathText)];
  if (!host.ok) return refuse(`forward-auth is invalid: ${host.why}`, host.remedy);
  if (!path.ok) return refuse(`forward-auth is invalid: ${path.why}`, path.remedy);
  const headers = parseEach(names, parseHeaderName);
  if (!headers.ok) return headers;
  const authHeaders = [...new Set(headers.value)].sort();
  // The proxy has to list each mix of hyphens and underscores.
  const long = authHeaders.find((name) => name.split(/[-_]/).length > 6);
  if (long !== undefined) return refuse(`${long} has too many words`, "use at most 5 hyphens");
  const forwardAuth = host.value + path.value;
  return accept({ forwardAuth, ...(authHeaders.length > 0 && { authHeaders }) });
}

/** Accepts a host name, or a wildcard as in a certificate. */
export function parseRouteHost(text: string): Parsed<string> {
  if (!text.includes("*")) return parseHostName(text);
  const remedy = "use *.DOMAIN, such as *.example.com";
  if (!/^\*\.[^*]*$/.test(text)) return refuse("the wildcard is not the whole first label", remedy);
  // A letter takes the wildcard's place, so that the length limit includes it.
  const host = parseHostName(`x${text.slice(1)}`);
  if (!host.ok) return host;
  if (host.value.split(".").length < 3)
    return refuse("the wildcard covers a top-level domain", remedy);
  return accept(wildcardOf(host.value));
}

export function isWildcardHost(host: string): boolean {
  return host.startsWith("*.");
}

/** Returns the only wildcard that can serve a host name. */
export function wildcardOf(host: string): string {
  return host.replace(/^[^.]*/, "*");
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
export function listRouteOptions(route: Route): readonly string[] {
  const { allow = [], auth, redirect } = route;
  return [
    ...allow.map((range) => `allow=${range}`),
    ...(auth ? [`auth=${auth}`] : []),
    ...(redirect ? [`redirect=${redirect}`] : []),
    ...listExtendedOptions(route),
  ];
}

export function listExtendedOptions(route: Route): readonly string[] {
  const { authHeaders = [], bodyLimit, forwardAuth, headers = [], stripPath } = route;
  return [
    ...(forwardAuth ? [`forward-auth=${forwardAuth}`] : []),
    ...authHeaders.map((name) => `auth-header=${name}`),
    ...(stripPath ? ["strip-path"] : []),
    ...headers.map((header) => `header=${formatHeader(header)}`),
    ...(bodyLimit ? [`body-limit=${formatBodyLimit(bodyLimit)}`] : []),
  ];
}

export function isRestrictedRoute({
  allow,
  auth,
  forwardAuth,
}: Omit<Route, "host" | "port">): boolean {
  return (allow ?? auth ?? forwardAuth) !== undefined;
}

/** Whether the route needs the feature `extended-routes`. */
export function isExtendedRoute(route: Route): boolean {
  return isWildcardHost(route.host) || listExtendedOptions(route).length > 0;
}

const routeList = listType("host[/path]:port", parseRoute, formatRoute, (text) =>
  splitOutsideQuotes(text, "comma"),
);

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
