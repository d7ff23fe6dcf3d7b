// The proxy's settings that need a restart. Traefik's arguments are their only record, so that every node applies them
// and an argument that was set with `service update` is kept.
import type { ContainerSpec } from "@swarmkit/proto/types";
import { otherMarkers, readLabel } from "../labels.ts";
import { parseAddressRange } from "../policies/address-ranges.ts";
import { durationType } from "../policies/types.ts";

export interface SiteSettings {
  /** The addresses and ranges whose `X-Forwarded-*` headers are believed. */
  readonly trustedProxies: readonly string[];
  /** Whether the trusted proxies may send a PROXY protocol header. */
  readonly proxyProtocol: boolean;
  readonly accessLog: boolean;
  /** Infinity for no limit. */
  readonly readTimeoutMs: number;
}

export const defaultReadTimeoutMs: number = 10 * 60_000;
export const defaultClientConnectionsMax = 1000;

const onBothPorts = (name: string): readonly string[] =>
  ["http", "https"].map((entryPoint) => `--entryPoints.${entryPoint}.${name}`);

const names = {
  headers: onBothPorts("forwardedHeaders.trustedIPs"),
  protocol: onBothPorts("proxyProtocol.trustedIPs"),
  log: ["--accessLog"],
  logFormat: ["--accessLog.format"],
  timeout: ["--entryPoints.https.transport.respondingTimeouts.readTimeout"],
} as const;

export function readSiteSettings(args: readonly string[]): SiteSettings {
  const [headers, protocol] = [names.headers, names.protocol].map((it) => findValue(args, it));
  const timeout = findValue(args, names.timeout) ?? "60";
  const parsed = durationType.parse(/^\d+$/.test(timeout) ? `${timeout}s` : timeout);
  return {
    trustedProxies: (headers ?? protocol ?? "").split(",").flatMap((word) => {
      const range = parseAddressRange(word.trim());
      return range.ok ? range.value : [];
    }),
    proxyProtocol: protocol !== undefined,
    accessLog: (findValue(args, names.log) ?? "false") !== "false",
    readTimeoutMs: (parsed.ok && parsed.value) || Number.POSITIVE_INFINITY,
  };
}

/** Leaves the arguments of the other settings as they are, so that repeating a command restarts nothing. */
export function withSiteSettings(
  args: readonly string[],
  changes: { readonly [Key in keyof SiteSettings]?: SiteSettings[Key] | undefined },
): readonly string[] {
  const old = readSiteSettings(args);
  const { trustedProxies = old.trustedProxies, proxyProtocol = old.proxyProtocol } = changes;
  const { accessLog, readTimeoutMs } = changes;
  let result = args;
  if (changes.trustedProxies !== undefined || changes.proxyProtocol !== undefined) {
    const trusted = trustedProxies.join() || undefined;
    result = withValue(result, names.headers, trusted);
    result = withValue(result, names.protocol, proxyProtocol ? trusted : undefined);
  }
  if (accessLog !== undefined) {
    result = withValue(result, names.log, accessLog ? "true" : undefined);
    // The common log format lacks the host name.
    result = withValue(result, names.logFormat, accessLog ? "json" : undefined);
  }
  if (readTimeoutMs === undefined) return result;
  const timeout = Number.isFinite(readTimeoutMs) ? durationType.format(readTimeoutMs) : "0s";
  return withValue(result, names.timeout, timeout);
}

/** Release 0.3.0 stored no limit as `0`, whereas a user who asks for none gets `0s`. Returns `args` if they are current. */
export function upgradeArguments(args: readonly string[]): readonly string[] {
  const isOutdated = findValue(args, names.timeout) === "0";
  return isOutdated ? withSiteSettings(args, { readTimeoutMs: defaultReadTimeoutMs }) : args;
}

/** The node enforces this limit, because Traefik has none for HTTP. Zero means no limit. */
export function readClientConnectionsMax(container: ContainerSpec | undefined): number {
  const text = readLabel(container?.labels, otherMarkers.clientConnections) ?? "";
  return /^\d{1,7}$/.test(text) ? Number(text) : defaultClientConnectionsMax;
}

/** Traefik ignores the case of a name, and a name without a value means `true`. */
function split(argument: string): readonly [string, string] {
  const [name = "", value = "true"] = argument.split(/=(.*)/s);
  return [name.toLowerCase(), value];
}

/** Returns the value of the last name, which is that for HTTPS. */
function findValue(args: readonly string[], all: readonly string[]): string | undefined {
  return args.map(split).findLast(([name]) => name === all.at(-1)?.toLowerCase())?.[1];
}

function withValue(
  args: readonly string[],
  all: readonly string[],
  value: string | undefined,
): readonly string[] {
  const wanted = value === undefined ? [] : all.map((name) => `${name}=${value}`);
  const isNamed = (it: string): boolean => all.some((name) => name.toLowerCase() === split(it)[0]);
  const kept = args.filter((it) => !isNamed(it) || wanted.includes(it));
  return [...kept, ...wanted.filter((it) => !kept.includes(it))];
}
