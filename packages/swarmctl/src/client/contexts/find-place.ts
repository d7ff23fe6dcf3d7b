// Selects the manager with Docker's precedence: flags, then environment variables, then the current context.
import type { Parsed } from "@swarmkit/spec/parse";
import { CliError, usageError } from "../../base/errors.ts";
import { defaultSocketPath, parseSocketPath } from "../../cli/parse/socket-path.ts";
import { type ManagerPlace, parseManagerPlace } from "../ssh/manager-place.ts";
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
  if (host !== undefined) return host;
  if (socket !== undefined) return { socketPath: socket };
  if (context !== undefined) return placeOf(context, contexts);
  const { SWARM_SOCKET, SWARM_HOST, SWARM_CONTEXT } = environment;
  refuseSeveral({ $SWARM_SOCKET: SWARM_SOCKET || undefined, $SWARM_HOST: SWARM_HOST || undefined });
  if (SWARM_HOST) return readVariable("SWARM_HOST", SWARM_HOST, parseManagerPlace);
  if (SWARM_SOCKET) {
    return { socketPath: readVariable("SWARM_SOCKET", SWARM_SOCKET, parseSocketPath) };
  }
  return placeOf(SWARM_CONTEXT || contexts.findCurrent(), contexts);
}

function placeOf(name: string, contexts: ContextStore): ManagerPlace {
  if (name === defaultContext) return defaultPlace;
  const { host } = contexts.read(name);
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
