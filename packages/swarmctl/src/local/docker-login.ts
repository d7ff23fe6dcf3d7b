// Finds the user's registry credentials in $DOCKER_AUTH_CONFIG, in Docker's configuration file, or through a credential
// helper. They are sent only to the manager and never appear in errors.
import { execFile } from "node:child_process";
import { createReadStream } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { defaultRegistry } from "@swarmkit/spec";
import { CliError } from "../base/errors.ts";
import { describeFileTrouble } from "../base/file-trouble.ts";
import { readWithinLimit } from "../base/input-limits.ts";

/** Long, because a credential helper may prompt the user to unlock a keychain. */
const helperTimeoutMs = 60_000;
const helperBytesMax = 1024 * 1024;

/** The key of the default registry in Docker's configuration. */
const defaultRegistryKey = "https://index.docker.io/v1/";

export interface LoginOptions {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly signal: AbortSignal;
  /** Receives a line for stderr. */
  readonly warn: (text: string) => void;
  readonly helperTimeoutMs?: number;
}

/**
 * Returns the credentials encoded for PullOptions, or undefined if there are none. Throws CliError if they cannot be
 * read.
 */
export async function findRegistryAuth(
  registry: string,
  options: LoginOptions,
): Promise<string | undefined> {
  const key = registry === defaultRegistry ? defaultRegistryKey : registry;
  const given = readEntry(findEntry(readVariable(options), "auths", registry));
  const credentials = isEmpty(given) ? await findStored(registry, key, options) : given;
  if (isEmpty(credentials)) return undefined;
  const text = JSON.stringify({ ...credentials, serveraddress: key });
  // The engine requires the base64url alphabet with padding, which Node's base64url omits.
  return Buffer.from(text).toString("base64").replaceAll("+", "-").replaceAll("/", "_");
}

/** CI systems pass a configuration in this variable. As in Docker's client, an invalid one is ignored. */
function readVariable({ environment, warn }: LoginOptions): unknown {
  try {
    return parseConfiguration(environment["DOCKER_AUTH_CONFIG"] ?? "");
  } catch {
    warn("Warning: ignoring $DOCKER_AUTH_CONFIG: it is not valid JSON\n");
    return {};
  }
}

async function findStored(
  registry: string,
  key: string,
  options: LoginOptions,
): Promise<Credentials> {
  const directory = options.environment["DOCKER_CONFIG"] || join(homedir(), ".docker");
  const configuration = await readConfiguration(join(directory, "config.json"));
  const helper =
    findEntry(configuration, "credHelpers", registry) ?? fieldOf(configuration, "credsStore");
  return typeof helper === "string" && helper !== ""
    ? await askHelper(helper, key, options)
    : readEntry(findEntry(configuration, "auths", registry));
}

function isEmpty(credentials: Credentials): boolean {
  return Object.values(credentials).every((value) => value === "");
}

function parseConfiguration(text: string): unknown {
  return text.trim() === "" ? {} : JSON.parse(text);
}

async function readConfiguration(path: string): Promise<unknown> {
  let text: string;
  try {
    text = Buffer.from(await readWithinLimit(createReadStream(path), "docker-config")).toString();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return {};
    throw unreadable(path, describeFileTrouble(error));
  }
  try {
    return parseConfiguration(text);
  } catch {
    // Drop the parser's error, which could quote credentials.
    throw unreadable(path, "it is not valid JSON");
  }
}

function unreadable(path: string, why: string): CliError {
  const remedy = "fix the file, or set $DOCKER_CONFIG to another directory";
  return new CliError("failed", { what: `cannot read ${path}`, why, remedy });
}

/** Finds a registry's entry. Old Docker versions used full URLs as keys: `https://HOST/v1/`. */
function findEntry(configuration: unknown, table: string, registry: string): unknown {
  const entries = fieldOf(configuration, table);
  if (typeof entries !== "object" || entries === null) return undefined;
  const exact = fieldOf(entries, registry === defaultRegistry ? defaultRegistryKey : registry);
  return exact ?? Object.entries(entries).find(([key]) => registryOf(key) === registry)?.[1];
}

function registryOf(key: string): string {
  const [host = ""] = key.replace(/^https?:\/\//, "").split("/");
  return host === "index.docker.io" ? defaultRegistry : host;
}

type Credentials = Readonly<Record<string, string>>;

function readEntry(entry: unknown): Credentials {
  const account = Buffer.from(textOf(entry, "auth"), "base64").toString("utf8");
  const colon = account.indexOf(":");
  return {
    username: colon < 0 ? textOf(entry, "username") : account.slice(0, colon),
    password: colon < 0 ? textOf(entry, "password") : account.slice(colon + 1).replace(/\0+$/, ""),
    identitytoken: textOf(entry, "identitytoken"),
    registrytoken: textOf(entry, "registrytoken"),
  };
}

/** Runs `docker-credential-NAME` with the registry on its standard input. */
async function askHelper(name: string, key: string, options: LoginOptions): Promise<Credentials> {
  const program = `docker-credential-${name}`;
  const { status, output } = await runHelper(program, key, options);
  if (status !== undefined) {
    if (output.includes("credentials not found")) return {};
    throw helperFailed(program, status);
  }
  try {
    const answer: unknown = JSON.parse(output);
    const [username, secret] = [textOf(answer, "Username"), textOf(answer, "Secret")];
    // This reserved user name marks the secret as an identity token.
    return username === "<token>" ? { identitytoken: secret } : { username, password: secret };
  } catch {
    throw helperFailed(program, "its output is not valid JSON");
  }
}

interface HelperAnswer {
  /** The reason for the failure, or undefined on success. */
  readonly status: string | undefined;
  readonly output: string;
}

function runHelper(program: string, key: string, options: LoginOptions): Promise<HelperAnswer> {
  const { promise, resolve } = Promise.withResolvers<HelperAnswer>();
  const timeout = options.helperTimeoutMs ?? helperTimeoutMs;
  const settings = {
    env: options.environment,
    signal: options.signal,
    timeout,
    maxBuffer: helperBytesMax,
    killSignal: "SIGKILL",
  } as const;
  const child = execFile(program, ["get"], settings, (error, output) => {
    resolve({ status: error === null ? undefined : describeEnd(error, timeout), output });
  });
  // If the helper exits without reading its input, its exit status reports the failure.
  child.stdin?.on("error", () => undefined);
  child.stdin?.end(key);
  return promise;
}

function describeEnd(
  error: Error & { code?: unknown; killed?: boolean },
  timeoutMs: number,
): string {
  if (error.code === "ENOENT") return "the program was not found";
  if (error.name === "AbortError") return "it was interrupted";
  if (error.killed === true)
    return `it timed out after ${timeoutMs / 1000} s or produced too much output`;
  return `it exited with status ${String(error.code)}`;
}

function helperFailed(program: string, why: string): CliError {
  const what = `cannot get your credentials from the Docker credential helper ${program}`;
  return new CliError("failed", { what, why, remedy: "check that 'docker pull' works" });
}

function fieldOf(value: unknown, name: string): unknown {
  const isObject = typeof value === "object" && value !== null;
  return isObject && Object.hasOwn(value, name) ? Reflect.get(value, name) : undefined;
}

function textOf(value: unknown, name: string): string {
  const field = fieldOf(value, name);
  return typeof field === "string" ? field : "";
}
