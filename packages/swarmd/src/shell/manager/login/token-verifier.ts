// Verifies the signature, issuer and times of ID tokens. The audience and the key binding depend on the rule, so
// `core/users/login.ts` checks them. This module is loaded at the first login.

import { isSecureUrl } from "@swarmkit/spec/access";
import {
  createLocalJWKSet,
  decodeJwt,
  errors,
  type JSONWebKeySet,
  type JWTVerifyGetKey,
  jwtVerify,
} from "jose";
import { setNewest } from "../../../core/lib/keyed.ts";
import { type Outcome, refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Claims } from "../../../core/users/login.ts";
import { messageOf } from "../../base/message-of.ts";
import { readBody } from "../../base/read-body.ts";
import { type Environment, findProxy, sendRequest } from "../gateway/outbound-proxy.ts";

const timeoutMs = 5000;
const responseBytesMax = 256 * 1024;

/** Asymmetric only: with HS256, a public key or a client ID could serve as the secret. */
const algorithms = [
  "RS256",
  "RS384",
  "RS512",
  "PS256",
  "PS384",
  "PS512",
  "ES256",
  "ES384",
  "ES512",
  "EdDSA",
  "Ed25519",
];
const tokenLengthMax = 32_768;
const clockToleranceSeconds = 60;
const issuersMax = 100;
/** How long a key that the issuer has withdrawn is still trusted. */
const keysAgeMsMax = 600_000;
/** Anyone can send a token, so neither an unknown key ID nor a failure may cause a request more often than this. */
const refetchDelayMs = 10_000;

interface Issuer {
  /** The keys of the last fetch that succeeded. */
  known?: { readonly at: Millis; readonly keys: JWTVerifyGetKey };
  attempt?: { readonly at: Millis; readonly keys: Promise<Outcome<JWTVerifyGetKey>> };
}

export class TokenVerifier {
  readonly #wallNow: () => Millis;
  readonly #environment: Environment;
  readonly #issuers = new Map<string, Issuer>();

  constructor(wallNow: () => Millis, environment: Environment) {
    this.#wallNow = wallNow;
    this.#environment = environment;
  }

  /** `findCertificates` returns undefined for an issuer that no rule names, which is never contacted. */
  async verify(
    token: string,
    findCertificates: (issuer: string) => string | undefined,
  ): Promise<Outcome<Claims>> {
    try {
      if (token.length > tokenLengthMax)
        return deny(`it is longer than ${tokenLengthMax} characters`);
      const { iss: issuer = "" } = decodeJwt(token);
      const ca = findCertificates(issuer);
      if (ca === undefined)
        return deny(`no login rule names its issuer, ${JSON.stringify(issuer).slice(0, 200)}`);
      const verifyWith = async (ageMsMax: Millis): Promise<Outcome<Claims>> => {
        const keys = await this.#getKeys(issuer, ca, ageMsMax);
        if (!keys.ok) return keys;
        const { payload } = await jwtVerify(token, keys.value, {
          algorithms,
          clockTolerance: clockToleranceSeconds,
          currentDate: new Date(this.#wallNow()),
          issuer,
          // Also rejects a token from the future. The rule's kind sets the real limit.
          maxTokenAge: "1 day",
          requiredClaims: ["aud", "exp", "sub"],
        });
        return succeed(payload);
      };
      return await verifyWith(keysAgeMsMax).catch((error: unknown) => {
        if (error instanceof errors.JWKSNoMatchingKey) return verifyWith(refetchDelayMs);
        throw error;
      });
    } catch (error) {
      return deny(
        error instanceof errors.JOSEError
          ? error.message.slice(0, 200)
          : "it is not a valid JSON Web Token",
      );
    }
  }

  async #getKeys(url: string, ca: string, ageMsMax: Millis): Promise<Outcome<JWTVerifyGetKey>> {
    const name = `${url} ${ca}`;
    const issuer = this.#issuers.get(name) ?? {};
    setNewest(this.#issuers, name, issuer, issuersMax);
    const now = this.#wallNow();
    if (issuer.known && Math.abs(now - issuer.known.at) < ageMsMax)
      return succeed(issuer.known.keys);
    if (issuer.attempt === undefined || Math.abs(now - issuer.attempt.at) >= refetchDelayMs)
      issuer.attempt = { at: now, keys: this.#fetchKeys(url, ca) };
    const { at, keys } = issuer.attempt;
    const fetched = await keys;
    if (fetched.ok) issuer.known = { at, keys: fetched.value };
    return fetched;
  }

  async #fetchKeys(issuer: string, ca: string): Promise<Outcome<JWTVerifyGetKey>> {
    const get = (url: string): Promise<unknown> => getJson(url, ca, this.#environment);
    try {
      const found = await get(`${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`);
      const configuration: Claims = { ...(found as Claims) };
      if (configuration["issuer"] !== issuer)
        throw new Error("its discovery document names another issuer");
      const keysUrl = String(configuration["jwks_uri"]);
      if (issuer.startsWith("https:") && !keysUrl.startsWith("https:"))
        throw new Error("its jwks_uri does not use HTTPS");
      return succeed(createLocalJWKSet((await get(keysUrl)) as JSONWebKeySet));
    } catch (error) {
      // Node.js appends advice about its own flags.
      const why = messageOf(error).replace(/;.*/s, "");
      const remedy =
        "check that the managers can reach it, and set the rule's --issuer-ca if it has a private CA";
      // Clients would try another manager after "unavailable".
      return refuse(
        "failed-precondition",
        `the leader cannot get the keys of ${issuer}: ${why}; ${remedy}`,
      );
    }
  }
}

function deny(why: string): Outcome<never> {
  return refuse(
    "permission-denied",
    `the token is not valid: ${why}; get a new token from an issuer that a login rule names`,
  );
}

/** `ca` is empty to trust the system's roots. */
async function getJson(url: string, ca: string, environment: Environment): Promise<unknown> {
  if (!isSecureUrl(url)) throw new Error("it names an endpoint that does not use HTTPS");
  const target = new URL(url);
  const signal = AbortSignal.timeout(timeoutMs);
  const proxy = findProxy(environment, target);
  try {
    const headers = { accept: "application/json" };
    const response = await sendRequest(target, { headers, ca, allowsHttp: true, proxy, signal });
    const body = await readBody(response, responseBytesMax);
    if (response.statusCode !== 200) throw new Error(`HTTP status ${response.statusCode}`);
    return JSON.parse(body.toString());
  } catch (error) {
    // The parser's message quotes the response, which the client may have no right to read.
    if (error instanceof SyntaxError) throw new Error("the response is not JSON");
    throw signal.aborted ? new Error("the request timed out") : error;
  }
}
