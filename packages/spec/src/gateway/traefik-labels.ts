// Translates Traefik's labels into routes. What has no equivalent becomes a <placeholder>, which is not a valid route.
// A pasted translation therefore cannot serve a site without one of its restrictions.

import { formatHeader } from "../policies/route-values.ts";
import { parseRoute } from "../policies/routes-type.ts";
import { parseTraefikRule } from "./traefik-rule.ts";

type Labels = Readonly<Record<string, string>>;
/** The labels below a prefix. Traefik ignores the case of their names. */
type Settings = ReadonlyMap<string, string>;

export interface TraefikService {
  readonly labels: Labels;
  /** The port to use if the labels name none. */
  readonly port: number | undefined;
  /** The labels with which the stack's services define middlewares. */
  readonly shared: Labels;
}

const publicEntryPoint = /^(web|https?|web-?secured?|secure)$/i;
const secureEntryPoint = /https|secure/i;
/** The settings of routers and services that a route expresses, or that the gateway does not need. */
const coveredSetting =
  /^(rule|entrypoints|middlewares|service|tls|tls\.(certresolver|domains.*)|loadbalancer\.(server\.(port|scheme)|passhostheader|healthcheck\..*))$/;
/** Bounds the leader's work and the result: the size of the labels, times the number of routes. */
const charactersMax = 128 * 1024;

/** Returns the routes in the syntax of `--route`, or none if the labels are too large. */
export function translateTraefikLabels({
  labels,
  port,
  shared,
}: TraefikService): readonly string[] {
  const [own, all] = [toSettings(labels), toSettings({ ...shared, ...labels })];
  const size = all.entries().reduce((sum, [key, value]) => sum + key.length + value.length, 0);
  if (size > charactersMax) return [];
  const middlewares = groupByName(select(all, "http.middlewares"));
  const services = groupByName(select(own, "http.services"));
  const routers = [...groupByName(select(own, "http.routers")).values()];
  // The gateway redirects HTTP, so a router for HTTP counts only if HTTPS has none with its rule.
  const secureRules = new Set(routers.filter(isSecure).map((router) => router.get("rule")));
  const targets = routers
    .filter((router) => isSecure(router) || !secureRules.has(router.get("rule")))
    .flatMap((router) => listTargets(router.get("rule")).map((it) => ({ ...it, router })));
  if (size * targets.length > charactersMax) return [];
  const routes = targets.map(({ host, path, router }) => {
    const service = findService(router, services);
    const unknown = split(router.get("entrypoints")).filter((it) => !publicEntryPoint.test(it));
    // `tls.options` can require client certificates, and `priority` can put a restricted router first.
    const others = [...router.keys(), ...(service?.keys() ?? [])].filter(
      (key) => !coveredSetting.test(key),
    );
    return [
      `${host}${path}:${findPort(service, port)}`,
      ...unknown.map((name) => `<entry point ${name}>`),
      ...others.map((key) => `<${key}>`),
      ...translateMiddlewares(split(router.get("middlewares")), middlewares, path),
    ].join(" ");
  });
  return [...new Set(routes)];
}

function listTargets(rule = ""): readonly { readonly host: string; readonly path: string }[] {
  const targets = (parseTraefikRule(rule) ?? []).map(({ host, path = "" }) => ({
    host: host ?? "<HOST>",
    path: path.replace(/\/$/, ""),
  }));
  const isValid = targets.every(
    ({ host, path }) => parseRoute(`${host === "<HOST>" ? "a" : host}${path}:1`).ok,
  );
  return targets.length > 0 && isValid ? targets : [{ host: "<HOST/PATH>", path: "" }];
}

/** Without any service in the labels, Traefik creates one with no settings. */
function findService(
  router: Settings,
  services: ReadonlyMap<string, Settings>,
): Settings | undefined {
  const name = router.get("service");
  if (name !== undefined) return services.get(toLocalName(name));
  return services.size > 1 ? undefined : (services.values().next().value ?? new Map());
}

function findPort(service: Settings | undefined, fallback: number | undefined): string {
  const port = service && (service.get("loadbalancer.server.port") ?? fallback);
  // The gateway connects to tasks without TLS.
  const isPlain = service?.get("loadbalancer.server.scheme") !== "https";
  return isPlain && /^\d+$/.test(`${port}`) ? `${port}` : "<PORT>";
}

/** Expands chains. Each middleware is visited once, so a cycle ends. */
function translateMiddlewares(
  names: readonly string[],
  middlewares: ReadonlyMap<string, Settings>,
  path: string,
): readonly string[] {
  const queue = new Set(names.map(toLocalName));
  const options = new Set<string>();
  let allowLists = 0;
  for (const name of queue) {
    const settings = middlewares.get(name) ?? new Map<string, string>();
    for (const link of split(settings.get("chain.middlewares"))) queue.add(toLocalName(link));
    const translated = [...settings].map(([key, value]) => translateSetting(key, value, path));
    for (const word of translated.flatMap((words) => words ?? [])) options.add(word);
    if (translated.length === 0 || translated.includes(undefined))
      options.add(`<middleware ${name}>`);
    if (isAllowList(settings)) allowLists += 1;
  }
  // A client must be on every list of Traefik's, but in only one of a route's ranges.
  return [...options, ...(allowLists > 1 ? ["<common ranges>"] : [])];
}

function isAllowList(middleware: Settings): boolean {
  return middleware.keys().some((key) => /^ip(allow|white)list\./.test(key));
}

/** Returns undefined if the setting has no equivalent. Never returns a password. */
function translateSetting(key: string, value: string, path: string): readonly string[] | undefined {
  const header = /^headers\.customresponseheaders\.(.+)/.exec(key)?.[1];
  if (header !== undefined) return toOptions("header", [formatHeader({ name: header, value })]);
  if (/^(chain|redirectscheme|retry)\./.test(key)) return [];
  if (/^ip(allow|white)list\.sourcerange$/.test(key)) return toOptions("allow", split(value));
  if (/^basicauth\.(users|usersfile|realm)$/.test(key)) return ["auth=<SECRET>"];
  if (key === "forwardauth.trustforwardheader") return [];
  // Without its path, the address could lead to a login page, whose status 200 would admit everyone.
  if (key === "forwardauth.address")
    return [
      `forward-auth=<AUTHENTICATOR HOST>${/^\w+:\/\/[^/?#]*([^?#]*)/.exec(value)?.[1] ?? ""}`,
    ];
  if (key === "forwardauth.authresponseheaders") return toOptions("auth-header", split(value));
  if (key === "buffering.maxrequestbodybytes") return toOptions("body-limit", [value]);
  const isStripped = split(value).some((prefix) => prefix.replace(/\/$/, "") === path);
  return key === "stripprefix.prefixes" && isStripped && path !== "" ? ["strip-path"] : undefined;
}

function toOptions(name: string, values: readonly string[]): readonly string[] | undefined {
  const options = values.map((value) => `${name}=${value}`);
  const isValid = (option: string): boolean => parseRoute(`a:1 forward-auth=b ${option}`).ok;
  return options.length > 0 && options.every(isValid) ? options : undefined;
}

function isSecure(router: Settings): boolean {
  const hasTls = [...router].some(([key, value]) => /^tls\b/.test(key) && value !== "false");
  return hasTls || secureEntryPoint.test(router.get("entrypoints") ?? "");
}

/** A name with another provider, such as `@file`, matches no label. */
function toLocalName(name: string): string {
  return name.toLowerCase().replace(/@(docker|swarm)$/, "");
}

function toSettings(labels: Labels): Settings {
  const entries = Object.entries(labels).map(([key, value]) => [key.toLowerCase(), value] as const);
  return select(new Map(entries), "traefik");
}

function select(settings: Settings, prefix: string): Settings {
  const entries = [...settings].filter(([key]) => key.startsWith(`${prefix}.`));
  return new Map(entries.map(([key, value]) => [key.slice(prefix.length + 1), value]));
}

function groupByName(settings: Settings): ReadonlyMap<string, Settings> {
  const groups = Map.groupBy(settings, ([key]) => key.split(".", 1).join());
  return new Map([...groups].map(([name, entries]) => [name, select(new Map(entries), name)]));
}

function split(list = ""): readonly string[] {
  return list.split(",").flatMap((item) => item.trim() || []);
}
