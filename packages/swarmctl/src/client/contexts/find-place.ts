// Selects the manager with Docker's precedence: flags, then environment variables, then the current context.
import type { Parsed } from "@swarmkit/spec/parse";
import { CliError, usageError } from "../../base/errors.ts";
import { defaultSocketPath, parseSocketPath } from "../../base/parse/socket-path.ts";
import { type ManagerPlace, parseManagerPlace, toKnownSwarm } from "../ssh/manager-place.ts";
import { parseCredential } from "../tls/credential.ts";
import { type ContextStore, defaultContext } from "./context-store.ts";

/** The flags that select a manager. */
export interface PlaceFlags {
  readonly socket?: string;
  readonly host?: ManagerPlace;
  readonly context?: string;
}

export interface PlaceWorld {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly contexts: ContextStore;
}

/** `findPlace` returns this exact object when no manager is selected or the context is `default`. */
export const defaultPlace: ManagerPlace = { socketPath: defaultSocketPath };

/** Throws CliError if the selection is ambiguous or invalid. */
export function findPlace(flags: PlaceFlags, { environment, contexts }: PlaceWorld): ManagerPlace {
  const { socket, host, context } = flags;
  refuseSeveral({ "--socket": socket, "--host": host, "--context": context });
  const { SWARM_CREDENTIAL, SWARM_SOCKET, SWARM_HOST, SWARM_CONTEXT } = environment;
  if (host !== undefined) return host.address ? withCredential(SWARM_CREDENTIAL, host) : host;
  if (socket !== undefined) return { socketPath: socket };
  if (context !== undefined) return placeOf(context, contexts);
  if (SWARM_CREDENTIAL === "") throw emptyVariable("SWARM_CREDENTIAL", "other rights");
  refuseSeveral({ $SWARM_SOCKET: SWARM_SOCKET || undefined, $SWARM_HOST: SWARM_HOST || undefined });
  const named = SWARM_HOST ? readVariable("SWARM_HOST", SWARM_HOST, parseManagerPlace) : undefined;
  if (named?.address !== undefined) return withCredential(SWARM_CREDENTIAL, named);
  // Ignoring the credential would give a pipeline more rights than it was meant to have.
  refuseSeveral({
    $SWARM_CREDENTIAL: SWARM_CREDENTIAL,
    $SWARM_SOCKET: SWARM_SOCKET || undefined,
    $SWARM_HOST: named,
  });
  if (named !== undefined) return named;
  if (SWARM_CREDENTIAL) return withCredential(SWARM_CREDENTIAL, undefined);
  if (SWARM_SOCKET) {
    return { socketPath: readVariable("SWARM_SOCKET", SWARM_SOCKET, parseSocketPath) };
  }
  if (SWARM_CONTEXT) return placeOf(SWARM_CONTEXT, contexts);
  const current = contexts.findCurrent();
  // As with Docker, scripts clear these to reach the local manager. A saved context could be any swarm.
  const empty = ["SWARM_HOST", "SWARM_SOCKET", "SWARM_CONTEXT"].find(
    (it) => environment[it] === "",
  );
  if (empty && current !== defaultContext) throw emptyVariable(empty, `the context ${current}`);
  return placeOf(current, contexts);
}

/** CI systems expand a missing secret to an empty string. */
function emptyVariable(name: string, fallback: string): CliError {
  const why = `without it, the command would run with ${fallback}`;
  return usageError(`$${name} is set but empty`, why, "give it a value, or unset it");
}

/** `named` replaces the credential's addresses. */
function withCredential(text: string | undefined, named: ManagerPlace | undefined): ManagerPlace {
  if (!text) {
    const remedy = "set $SWARM_CREDENTIAL, or run 'swarmctl login'";
    throw usageError(`cannot use ${named?.socketPath}`, "a tcp:// address needs a key", remedy);
  }
  const parsed = parseCredential(text);
  if (!parsed.ok) throw usageError("invalid value in $SWARM_CREDENTIAL", parsed.why, parsed.remedy);
  const addresses = named?.address === undefined ? parsed.value.addresses : [named.address];
  const swarm = toKnownSwarm({ ...parsed.value, addresses });
  return { ...readVariable("SWARM_CREDENTIAL", swarm.host, parseManagerPlace), swarm };
}

function placeOf(name: string, contexts: ContextStore): ManagerPlace {
  if (name === defaultContext) return defaultPlace;
  const swarm = contexts.read(name);
  const place = readHost(name, swarm.host);
  return (place.ssh ?? place.address) === undefined ? place : { ...place, swarm, context: name };
}

/** Parses one of a context's addresses. */
export function readHost(name: string, host: string): ManagerPlace {
  const parsed = parseManagerPlace(host);
  if (parsed.ok) return parsed.value;
  const what = `context ${name} has an invalid host "${host}"`;
  throw new CliError("failed", { what, why: parsed.why, remedy: parsed.remedy });
}

function refuseSeveral(given: Readonly<Record<string, unknown>>): void {
  const names = Object.keys(given).filter((name) => given[name] !== undefined);
  if (names.length < 2) return;
  throw usageError(
    `both ${names.slice(0, 2).join(" and ")} are set`,
    "each of them selects a manager",
    "use only one of them",
  );
}

function readVariable<T>(name: string, text: string, parse: (text: string) => Parsed<T>): T {
  const parsed = parse(text);
  if (parsed.ok) return parsed.value;
  throw usageError(`invalid value "${text}" in $${name}`, parsed.why, parsed.remedy);
}
