// Parses the body of `containers/create`, as sent by both old and new clients.
import { type Outcome, refuse, succeed } from "../../../core/lib/outcome.ts";
import type { readPorts } from "./run-ports.ts";

/** The fields that this API reads. Any of them may be missing or null. */
export interface RunBody {
  readonly Image?: string;
  readonly Cmd?: readonly string[] | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly Env?: readonly string[] | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly Hostname?: string;
  readonly User?: string;
  readonly WorkingDir?: string;
  readonly Tty?: boolean;
  readonly OpenStdin?: boolean;
  readonly StopSignal?: string;
  /** In seconds. */
  readonly StopTimeout?: number | null;
  readonly Healthcheck?: object | null;
  readonly HostConfig?: RunHostConfig | null;
  readonly NetworkingConfig?: {
    readonly EndpointsConfig?: Readonly<Record<string, RunEndpoint | null>> | null;
  } | null;
}

interface RunEndpoint {
  readonly Aliases?: readonly string[] | null;
}

export interface RunHostConfig {
  readonly Binds?: readonly string[] | null;
  readonly Mounts?: readonly object[] | null;
  readonly Tmpfs?: Readonly<Record<string, string>> | null;
  readonly PortBindings?: Parameters<typeof readPorts>[0];
  readonly RestartPolicy?: { readonly Name?: string; readonly MaximumRetryCount?: number } | null;
  readonly AutoRemove?: boolean;
  readonly NetworkMode?: string;
  readonly CapAdd?: readonly string[] | null;
  readonly CapDrop?: readonly string[] | null;
  readonly Dns?: readonly string[] | null;
  readonly DnsOptions?: readonly string[] | null;
  readonly DnsSearch?: readonly string[] | null;
  readonly ExtraHosts?: readonly string[] | null;
  readonly GroupAdd?: readonly string[] | null;
  readonly ReadonlyRootfs?: boolean;
  readonly Sysctls?: Readonly<Record<string, string>> | null;
  readonly Ulimits?: readonly object[] | null;
  readonly OomScoreAdj?: number;
  readonly Init?: boolean | null;
  readonly SecurityOpt?: readonly string[] | null;
  readonly LogConfig?: {
    readonly Type?: string;
    readonly Config?: Readonly<Record<string, string>> | null;
  } | null;
  readonly NanoCpus?: number;
  readonly Memory?: number;
  readonly MemoryReservation?: number;
  readonly PidsLimit?: number | null;
}

type Kind = "text" | "texts" | "flag" | "number" | "list" | "object";

const bodyKinds: Readonly<Record<string, Kind>> = {
  Image: "text",
  Hostname: "text",
  User: "text",
  WorkingDir: "text",
  StopSignal: "text",
  Cmd: "texts",
  Entrypoint: "texts",
  Env: "texts",
  StopTimeout: "number",
  Tty: "flag",
  OpenStdin: "flag",
  Labels: "object",
  Healthcheck: "object",
  HostConfig: "object",
  NetworkingConfig: "object",
};

const hostKinds: Readonly<Record<string, Kind>> = {
  Binds: "texts",
  CapAdd: "texts",
  CapDrop: "texts",
  Dns: "texts",
  DnsOptions: "texts",
  DnsSearch: "texts",
  ExtraHosts: "texts",
  GroupAdd: "texts",
  SecurityOpt: "texts",
  Mounts: "list",
  Ulimits: "list",
  NetworkMode: "text",
  AutoRemove: "flag",
  Init: "flag",
  ReadonlyRootfs: "flag",
  Tmpfs: "object",
  PortBindings: "object",
  Sysctls: "object",
  RestartPolicy: "object",
  LogConfig: "object",
  OomScoreAdj: "number",
  NanoCpus: "number",
  Memory: "number",
  MemoryReservation: "number",
  PidsLimit: "number",
};

export function readRunBody(text: string): Outcome<RunBody> {
  const body = parse(text);
  if (!isObject(body)) return refuse("invalid-argument", "invalid JSON: expected an object");
  // Older clients send the command as a string.
  const words = Object.fromEntries(
    ["Cmd", "Entrypoint"].flatMap((name) => {
      const value = body[name];
      return typeof value === "string" ? [[name, value === "" ? [] : [value]]] : [];
    }),
  );
  const read = { ...body, ...words };
  const host = isObject(read["HostConfig"]) ? read["HostConfig"] : {};
  const wrong = findWrong(read, bodyKinds) ?? findWrong(host, hostKinds);
  if (wrong !== undefined) return refuse("invalid-argument", `invalid JSON: ${wrong}`);
  return succeed(read);
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function findWrong(
  fields: Readonly<Record<string, unknown>>,
  kinds: Readonly<Record<string, Kind>>,
): string | undefined {
  const wrong = Object.entries(kinds).find(([name, kind]) => {
    const value = fields[name];
    return value !== undefined && value !== null && !isKind(value, kind);
  });
  return wrong && `${wrong[0]} must be ${names[wrong[1]]}`;
}

const names: Readonly<Record<Kind, string>> = {
  text: "a string",
  texts: "a list of strings",
  flag: "true or false",
  number: "a number",
  list: "a list",
  object: "an object",
};

function isKind(value: unknown, kind: Kind): boolean {
  if (kind === "object") return isObject(value);
  if (kind === "list") return Array.isArray(value);
  if (kind === "texts") return Array.isArray(value) && value.every((it) => typeof it === "string");
  return typeof value === { text: "string", flag: "boolean", number: "number" }[kind];
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
