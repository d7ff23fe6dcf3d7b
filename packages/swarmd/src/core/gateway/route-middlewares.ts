// Translates a route's options into Traefik's middlewares.
import type { Route } from "@swarmkit/spec/gateway";

export type Section = Record<string, object>;

export interface GroupOptions extends Omit<Route, "host" | "port"> {
  /** Unique among the groups. */
  readonly id: string;
  /** `NAME:HASH`. Empty if the route needs no password. */
  readonly users: readonly string[];
  /** Set for every route of a service that has `forward-auth` on any, with the service's own identity headers. */
  readonly identity: { readonly id: string; readonly names: readonly string[] } | undefined;
  /** The URL to call for `forward-auth`. */
  readonly authenticator: string | undefined;
}

export interface ProxyTraits {
  readonly trustedProxies: readonly string[];
  /** Traefik before 3.7 rejects the whole file if it has a newer field. */
  readonly isOlder?: boolean;
}

const prefixed = (prefix: string, names: string): readonly string[] =>
  names.split(" ").map((name) => `${prefix}-${name}`);

/** The headers in which oauth2-proxy, Authelia and authentik report the user. */
const identityHeaders = [
  ...prefixed("X-Auth-Request", "User Email Groups Preferred-Username Access-Token"),
  ...prefixed("X-Forwarded", "User Email Groups Preferred-Username Access-Token"),
  ...prefixed("Remote", "User Email Groups Name"),
  ...prefixed("X-Authentik", "Username Email Groups Name Uid Entitlements Jwt"),
  ...prefixed("X-Authentik-Meta", "Jwks Outpost Provider App Version"),
];
/** Authenticators prefer these to the `X-Forwarded-*` headers that Traefik sets. */
const steeringHeaders = [...prefixed("X-Original", "Url Uri Method"), "X-Auth-Request-Redirect"];
/** Traefik holds the authenticator's response in memory. This is enough for a login page. */
const authResponseBytesMax = 1024 * 1024;

/** With `skipped`, the client is the last address in `X-Forwarded-For` that is not one of those. */
export function toMiddlewares(
  group: GroupOptions,
  skipped: readonly string[],
  proxy: ProxyTraits,
): Section {
  const { allow, headers, id, path, redirect, stripPath, users } = group;
  const own: Section = {};
  // The first middleware also sees the responses of the others.
  if (headers !== undefined) {
    const customResponseHeaders = Object.fromEntries(headers.map((it) => [it.name, it.value]));
    own[`${id}-headers`] = { headers: { customResponseHeaders } };
  }
  if (allow !== undefined) {
    const strategy = skipped.length > 0 && { ipStrategy: { excludedIPs: skipped } };
    own[`${id}-allow-${skipped.length}`] = { ipAllowList: { sourceRange: allow, ...strategy } };
  }
  if (users.length > 0) own[`${id}-auth`] = { basicAuth: { users, realm: "restricted" } };
  Object.assign(own, toIdentityMiddlewares(group, proxy));
  if (stripPath) own[`${id}-strip`] = { stripPrefix: { prefixes: [path] } };
  if (redirect !== undefined) {
    const regex = "^https?://[^/:]+((:[0-9]+)?/.*)$";
    const replacement = `https://${redirect}\${1}`;
    own[`${id}-redirect`] = { redirectRegex: { regex, replacement, permanent: true } };
  }
  return own;
}

const commonRemoval = toRemoval([...identityHeaders, ...steeringHeaders]);

function toIdentityMiddlewares(group: GroupOptions, { isOlder }: ProxyTraits): Section {
  const { authenticator, authHeaders = [], id, identity } = group;
  if (identity === undefined) return {};
  // The authenticator needs the client's credentials. Its answer replaces them.
  const isReplaced = authHeaders.includes("Authorization");
  const names = identity.names.filter((name) => !isReplaced || name !== "Authorization");
  const removals = {
    identity: commonRemoval,
    ...(names.length > 0 && { [`identity-${identity.id}-${names.length}`]: toRemoval(names) }),
  };
  if (authenticator === undefined) return removals;
  // Applications that read headers as variables take any punctuation for a hyphen.
  const patterns = [...identityHeaders, ...identity.names].map((name) =>
    name.replace(/[-_]/g, "[^a-z0-9]"),
  );
  const forwardAuth = {
    address: authenticator,
    // Even a trusted proxy passes on a client's `X-Forwarded-Uri`.
    trustForwardHeader: false,
    authResponseHeadersRegex: `(?i)^(${patterns.join("|")})$`,
    ...(!isOlder && { preserveLocationHeader: true, maxResponseBodySize: authResponseBytesMax }),
  };
  return { ...removals, [`${id}-forward-auth`]: { forwardAuth } };
}

/** Traefik removes a header by its name, in any case, so each mix of hyphens and underscores needs an entry. */
function toRemoval(names: readonly string[]): object {
  const spellings = names.flatMap((name) => {
    const [first = "", ...words] = name.split(/[-_]/);
    return words.reduce(
      (starts, word) => starts.flatMap((start) => [`${start}-${word}`, `${start}_${word}`]),
      [first],
    );
  });
  return { headers: { customRequestHeaders: Object.fromEntries(spellings.map((it) => [it, ""])) } };
}

/**
 * Traefik's buffering also holds back the whole response, so only these requests pass through it: those that declare
 * too long a body, which it rejects at once, and those that declare no length. `withFailover` limits a GET request.
 */
export function toBufferedRule(bodyLimit: number): string {
  const digits = [...String(bodyLimit)];
  const sameLength = digits.flatMap((digit, index) =>
    digit === "9"
      ? []
      : `${digits.slice(0, index).join("")}[${Number(digit) + 1}-9]\\d{${digits.length - index - 1}}`,
  );
  const larger = [`[1-9]\\d{${digits.length},}`, ...sameLength].join("|");
  const hasLength = (pattern: string): string => `HeaderRegexp(\`Content-Length\`, \`${pattern}\`)`;
  return `(${hasLength(`^0*(${larger})$`)} || !(${hasLength(".")} || Method(\`GET\`) || Method(\`HEAD\`)))`;
}
