// The routes of a service, in the syntax of `--route`. The accepted characters have no meaning in the proxy's
// configuration language, so a route can never become anything but a host and a path.
import { accept, type Parsed, refuse } from "../words/parsed.ts";
import type { PolicyType } from "./policy.ts";
import { listType } from "./types.ts";

export interface Route {
  /** Lowercase ASCII. An internationalized name is in Punycode. */
  readonly host: string;
  /** A prefix of whole segments, such as `/api`. Empty for the whole host. */
  readonly path: string;
  /** The container port. */
  readonly port: number;
}

const hostLengthMax = 253;
const pathLengthMax = 255;
const hostLabel = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;
const pathSegment = /^[\w.~@+=-]+$/;
const example = "use HOST[/PATH]:PORT, such as shop.example.com/api:8080";

export function parseRoute(text: string): Parsed<Route> {
  if (text.includes("://")) return refuse("a route has no scheme", example);
  const [, hostText, pathText = "", portText] = /^([^/:]*)(\/[^:]*)?:(\d{1,5})$/.exec(text) ?? [];
  if (hostText === undefined) return refuse("it does not end in a container port", example);
  const port = Number(portText);
  if (port < 1 || port > 65_535) return refuse("the port is out of range", "use 1 to 65535");
  const host = parseHostName(hostText);
  if (!host.ok) return host;
  const path = parsePath(pathText);
  return path.ok ? accept({ host: host.value, path: path.value, port }) : path;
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
  return `${routeKey(route)}:${route.port}`;
}

const routeList = listType("host[/path]:port", parseRoute, formatRoute);

export const routesType: PolicyType<readonly Route[]> = {
  ...routeList,
  parse: (text) => {
    const routes = routeList.parse(text);
    if (!routes.ok) return routes;
    const seen = new Set<string>();
    for (const key of routes.value.map(routeKey)) {
      if (seen.has(key)) return refuse(`${key} has two ports`, "keep one of them");
      seen.add(key);
    }
    return routes;
  },
};
