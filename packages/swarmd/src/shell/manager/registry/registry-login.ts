// Answers a registry's authentication challenge, and decides where credentials may be sent.

import type { RegistryCredentials } from "@swarmkit/spec/images";
import { parseObject, textOf } from "../../base/json-fields.ts";
import type { HttpAnswer } from "../../base/net/http-request.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { readRetryAfterMs } from "./rate-limit.ts";
import type { RegistryConnection } from "./registry-connections.ts";

interface Challenge {
  /** Lowercase. */
  readonly scheme: string;
  readonly parameters: ReadonlyMap<string, string>;
}

/** Matches a scheme, or a parameter with a quoted or unquoted value. */
const partPattern = /([!#$%&'*+.^_`|~\w-]+)(?:\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,"]*)))?/g;

const tokenBytesMax = 64 * 1024;
/** The characters allowed in an HTTP header. */
const tokenPattern = /^[\x20-\x7e]+$/;

export interface Login {
  /** The URL that returned the challenge. */
  readonly challenger: URL;
  /** Undefined unless credentials were provided for the challenger. */
  readonly credentials: RegistryCredentials | undefined;
  readonly repository: string;
  readonly connection: RegistryConnection;
  readonly signal: AbortSignal;
}

/** Returns the Authorization header for the challenger. Throws a `RefusalError` if authentication is impossible. */
export async function answerChallenge(header: string, login: Login): Promise<string> {
  const challenges = parseChallenges(header);
  const { credentials } = login;
  const bearer = challenges.find(({ scheme }) => scheme === "bearer");
  if (bearer !== undefined) {
    const token = credentials?.registryToken || (await fetchToken(bearer, login));
    return `Bearer ${token}`;
  }
  if (credentials !== undefined && challenges.some(({ scheme }) => scheme === "basic")) {
    return toBasic(credentials);
  }
  throw credentialsWanted();
}

export function credentialsWanted(): RefusalError {
  const message = "no such image, or different credentials are required";
  return new RefusalError("failed-precondition", message);
}

async function fetchToken({ parameters }: Challenge, login: Login): Promise<string> {
  const { connection, credentials, repository, signal } = login;
  const url = await findRealm(parameters.get("realm") ?? "", login);
  const wanted = {
    service: parameters.get("service") ?? "",
    scope: parameters.get("scope") ?? `repository:${repository}:pull`,
  };
  const request = { url, headers: {}, answerBytesMax: tokenBytesMax };
  const refresh = credentials?.identityToken;
  if (refresh) {
    const grant = { grant_type: "refresh_token", client_id: "swarmkit", refresh_token: refresh };
    const form = new URLSearchParams({ ...wanted, ...grant });
    return readToken(await connection.get({ ...request, form }, signal));
  }
  for (const [name, value] of Object.entries(wanted)) url.searchParams.set(name, value);
  const headers: Record<string, string> = {};
  if (credentials?.username) headers["authorization"] = toBasic(credentials);
  return readToken(await connection.get({ ...request, headers }, signal));
}

/** A registry delegates authentication to the token server that it names, as Docker Hub does to auth.docker.io. */
async function findRealm(realm: string, login: Login): Promise<URL> {
  const url = URL.parse(realm);
  if (url?.protocol === "https:") return url;
  if (url?.protocol !== "http:") {
    throw new RefusalError("unavailable", "the authentication challenge has no valid token server");
  }
  if (await allowsPlainHttp(url, login)) return url;
  const message = `the token server ${url.host} uses plain HTTP, which could expose credentials`;
  throw new RefusalError("unavailable", message);
}

/** Credentials go over plain HTTP only if the registry uses it, and the auth server is the registry or is marked insecure. */
async function allowsPlainHttp(realm: URL, login: Login): Promise<boolean> {
  const { challenger, connection, credentials } = login;
  if (credentials === undefined) return connection.isInsecure;
  if (challenger.protocol !== "http:") return false;
  return realm.hostname === challenger.hostname || (await connection.isInsecureHost(realm.host));
}

function readToken(answer: HttpAnswer): string {
  const { status, body } = answer;
  if (status === 400 || status === 401 || status === 403) throw credentialsWanted();
  if (status !== 200) {
    const error = new RefusalError(
      "unavailable",
      `the token server returned HTTP status ${status}`,
    );
    throw Object.assign(error, { retryAfterMs: readRetryAfterMs(answer) });
  }
  const fields = parseObject(body);
  const token = textOf(fields, "access_token") || textOf(fields, "token");
  if (tokenPattern.test(token)) return token;
  throw new RefusalError("unavailable", "the token server returned no token");
}

function toBasic({ username, password }: RegistryCredentials): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
}

/**
 * Parses a registry's authentication challenges (RFC 9110, 11.6.1). Parses the challenges of a WWW-Authenticate header,
 * in order.
 */
export function parseChallenges(header: string): readonly Challenge[] {
  const challenges: { scheme: string; parameters: Map<string, string> }[] = [];
  for (const [, name = "", quoted, plain] of header.matchAll(partPattern)) {
    const value = quoted?.replace(/\\(.)/g, "$1") ?? plain;
    if (value === undefined) challenges.push({ scheme: name.toLowerCase(), parameters: new Map() });
    else challenges.at(-1)?.parameters.set(name.toLowerCase(), value);
  }
  return challenges;
}
