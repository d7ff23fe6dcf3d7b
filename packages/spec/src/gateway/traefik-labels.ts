// Translates Traefik's labels into routes. What has no equivalent becomes a <placeholder>, which is not a valid route.
// A pasted translation therefore cannot serve a site without one of its restrictions.

import { parseRoute } from "../policies/routes-type.ts";
import { parseTraefikRule } from "./traefik-rule.ts";

type Labels = Readonly<Record<string, string>>;
/** The labels below a prefix. Traefik ignores the case of their names. */
type Settings = ReadonlyMap<string, string>;

export interface TraefikService {
  readonly labels: Labels;
  /** The port to use if the labels name none. */
  readonly port: number | undefined;
  /** The labels of the other services that can define its middlewares. */
  readonly shared: readonly Labels[];
}

const publicEntryPoint = /^(web|https?|web-?secured?|secure)$/i;
const secureEntryPoint = /https|secure/i;

/** Returns the routes in the syntax of `--route`. */
export function translateTraefikLabels({
  labels,
  port,
  shared,
}: TraefikService): readonly string[] {
  const own = toSettings([labels]);
  const middlewares = select(toSettings([...shared, labels]), "http.middlewares");
  const routers = [...groupByName(select(own, "http.routers")).values()];
  // The gateway redirects HTTP, so a router for HTTP counts only if HTTPS has none with its rule.
  const secureRules = new Set(routers.filter(isSecure).map((router) => router.get("rule")));
  const routes = routers
    .filter((router) => isSecure(router) || !secureRules.has(router.get("rule")))
    .flatMap((router) => {
      const target = findTarget(router, groupByName(select(own, "http.services")), port);
      const unknown = split(router.get("entrypoints")).filter((it) => !publicEntryPoint.test(it));
      return listTargets(router.get("rule")).map(({ host, path }) =>
        [
          `${host}${path}:${target}`,
          ...unknown.map((name) => `<entry point ${name}>`),
          ...translateMiddlewares(split(router.get("middlewares")), middlewares, path),
        ].join(" "),
      );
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

function findTarget(
  router: Settings,
  services: ReadonlyMap<string, Settings>,
  fallback: number | undefined,
): string {
  const name = router.get("service");
  const service =
    name === undefined && services.size === 1
      ? services.values().next().value
      : services.get(toLocalName(name ?? ""));
  const isImplicit = service !== undefined || (name === undefined && services.size === 0);
  const port = service?.get("loadbalancer.server.port") ?? (isImplicit ? fallback : undefined);
  // The gateway connects to tasks without TLS.
  const isPlain = service?.get("loadbalancer.server.scheme") !== "https";
  return isPlain && /^\d+$/.test(`${port}`) ? `${port}` : "<PORT>";
}

/** Expands chains. Each middleware is visited once, so a cycle ends. */
function translateMiddlewares(
  names: readonly string[],
  middlewares: Settings,
  path: string,
): readonly string[] {
  const queue = new Set(names);
  const options: string[] = [];
  for (const name of queue) {
    const settings = select(middlewares, toLocalName(name));
    for (const link of split(settings.get("chain.middlewares"))) queue.add(link);
    const translated = [...settings].map(([key, value]) => translateSetting(key, value, path));
    const isComplete = translated.length > 0 && !translated.includes(undefined);
    options.push(...translated.flatMap((words) => words ?? []));
    if (!isComplete) options.push(`<middleware ${name}>`);
  }
  const ranges = queue
    .values()
    .filter((name) => isAllowList(select(middlewares, toLocalName(name))));
  // A client must be on every list of Traefik's, but in only one of a route's ranges.
  return [...new Set(options), ...(ranges.toArray().length > 1 ? ["<common ranges>"] : [])];
}

function isAllowList(middleware: Settings): boolean {
  return middleware.keys().some((key) => /^ip(allow|white)list\./.test(key));
}

/** Returns undefined if the setting has no equivalent. Never returns a password. */
function translateSetting(key: string, value: string, path: string): readonly string[] | undefined {
  const header = /^headers\.customresponseheaders\.(.+)/.exec(key)?.[1];
  if (header !== undefined) return toOptions("header", [`${header}:${value}`]);
  if (/^(chain|redirectscheme|retry)\./.test(key)) return [];
  if (/^ip(allow|white)list\.sourcerange$/.test(key)) return toOptions("allow", split(value));
  if (/^basicauth\.(users|usersfile|realm)$/.test(key)) return ["auth=<SECRET>"];
  if (/^forwardauth\.(address|trustforwardheader)$/.test(key))
    return ["forward-auth=<ROUTE OF THE AUTHENTICATOR>"];
  if (key === "forwardauth.authresponseheaders") return toOptions("auth-header", split(value));
  if (key === "buffering.maxrequestbodybytes") return toOptions("body-limit", [value]);
  const isStripped = split(value).some((prefix) => prefix.replace(/\/$/, "") === path);
  return key === "stripprefix.prefixes" && isStripped && path !== "" ? ["strip-path"] : undefined;
}

function toOptions(name: string, values: readonly string[]): readonly string[] | undefined {
  const options = values.map((value) => {
    const text = name === "header" ? value.replace(/:(.*[\s,].*)/, ':"$1"') : value;
    return `${name}=${text}`;
  });
  const isValid = (option: string): boolean =>
    !/"/.test(values.join()) && parseRoute(`a:1 forward-auth=b ${option}`).ok;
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

function toSettings(sources: readonly Labels[]): Settings {
  const entries = sources.flatMap((labels) => Object.entries(labels));
  return select(new Map(entries.map(([key, value]) => [key.toLowerCase(), value])), "traefik");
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
