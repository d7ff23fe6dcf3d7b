import type { IncomingMessage } from "node:http";
import type { Redaction } from "../../../core/access/redaction.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type {
  LocalPrincipal,
  ReadOnlyPrincipal,
  UserPrincipal,
} from "../../../core/model/principal.ts";
import type { Answer } from "./answer.ts";

export interface BodyLimits {
  readonly bytesMax: number;
  /** Timeout for receiving the entire body. */
  readonly msMax: Millis;
}

/** A request as route handlers see it. */
export interface ApiCall {
  /** The requested API version: 41 for 1.41. */
  readonly version: number;
  /** Decoded path parameters. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  readonly request: IncomingMessage;
  /** Undefined selects the default limits. */
  readonly bodyLimits?: BodyLimits | undefined;
  readonly principal: LocalPrincipal | ReadOnlyPrincipal | UserPrincipal;
  /** The source address of a user's connection. */
  readonly address?: string | undefined;
  /** Apply this to what an engine returns. The manager's responses are already redacted. */
  readonly redaction: Redaction;
  /** The body, if it was already read for the authorization plugins. */
  readonly text?: string;
  /** Set if the client requested an upgrade to a bidirectional stream. */
  readonly upgrade?: {
    /** The bytes after the headers. Ends when the client half-closes the connection. */
    readonly input: AsyncIterable<Uint8Array>;
  };
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal;
}

/** A deployer sees only its own stacks, so what belongs to a whole engine must be left out. */
export function isDeployer({ principal }: Pick<ApiCall, "principal">): boolean {
  return principal.kind === "user" && principal.role === "deployer";
}

export interface Route {
  readonly method: "GET" | "HEAD" | "OPTIONS" | "POST" | "PUT" | "DELETE";
  /** `{name}` matches one path segment, and `{name...}` may include slashes. */
  readonly path: string;
  /** The API version that introduced the route. */
  readonly since?: number;
  /** Whether the connection may be upgraded to a bidirectional stream. */
  readonly isUpgradable?: true;
  /** Whether the bodies hold credentials, which authorization plugins must not see. */
  readonly hasCredentials?: true;
  answer(call: ApiCall): Promise<Answer> | Answer;
}

export interface FoundRoute {
  readonly route: Route;
  readonly parameters: Readonly<Record<string, string>>;
}

interface CompiledRoute {
  readonly route: Route;
  readonly pattern: RegExp;
}

/** Finds routes by method and path. The first match wins. */
export class Router {
  readonly #routes: ReadonlyMap<string, readonly CompiledRoute[]>;

  constructor(routes: readonly Route[]) {
    const compiled = routes.map((route) => ({ route, pattern: compile(route.path) }));
    this.#routes = Map.groupBy(compiled, ({ route }) => route.method);
  }

  find(method: string, path: string): FoundRoute | undefined {
    for (const { route, pattern } of this.#routes.get(method) ?? []) {
      const groups = pattern.exec(path)?.groups;
      const parameters = groups && decodeAll(groups);
      if (parameters !== undefined) return { route, parameters };
    }
    return undefined;
  }
}

function compile(path: string): RegExp {
  const pattern = path
    .replaceAll(/[.]/g, "\\.")
    .replaceAll(/\{(\w+)\\\.\\\.\\\.\}/g, "(?<$1>.+)")
    .replaceAll(/\{(\w+)\}/g, "(?<$1>[^/]+)");
  // The empty group ensures that `groups` is defined for paths without parameters.
  return new RegExp(`^${pattern}(?<_>)$`);
}

/** Returns undefined if a parameter has invalid percent-encoding. */
function decodeAll(
  groups: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> | undefined {
  try {
    return Object.fromEntries(
      Object.entries(groups).map(([name, value]) => [name, decodeURIComponent(value)]),
    );
  } catch {
    return undefined;
  }
}
