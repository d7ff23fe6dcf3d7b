// Exchanges codes for ID tokens, and verifies their signature, issuer and times. The audience and the key binding depend
// on the rule, so `core/users/login.ts` checks them. This module is loaded on first use.

import { createHash } from "node:crypto";
import type { LoginCode } from "@swarmkit/proto/types";
import { isSameIssuer } from "@swarmkit/spec/access";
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
import { type Claims, textOf } from "../../../core/users/claims.ts";
import type { Environment } from "../gateway/outbound-proxy.ts";
import {
  discover,
  endpointOf,
  explainFailure,
  getJson,
  type IssuerRoute,
  requestTokens,
  requestUserInfo,
  type Tokens,
} from "./issuer-requests.ts";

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
/** More than the share of one source IP, so that a single client cannot use all of them. */
const exchangesMax = 64;

interface Metadata {
  readonly configuration: Claims;
  readonly keys: JWTVerifyGetKey;
}

interface Issuer {
  /** From the last fetch that succeeded. */
  known?: { readonly at: Millis; readonly metadata: Metadata };
  attempt?: { readonly at: Millis; readonly metadata: Promise<Outcome<Metadata>> };
}

export class TokenVerifier {
  readonly #wallNow: () => Millis;
  readonly #environment: Environment;
  readonly #issuers = new Map<string, Issuer>();
  #exchanges = 0;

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
        const metadata = await this.#getMetadata(issuer, ca, ageMsMax);
        if (!metadata.ok) return metadata;
        const { payload } = await jwtVerify(token, metadata.value.keys, {
          algorithms,
          clockTolerance: clockToleranceSeconds,
          currentDate: new Date(this.#wallNow()),
          issuer: String(metadata.value.configuration["issuer"]),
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

  /** Returns an ID token that has not been verified. A rule must name the code's issuer. */
  exchange(code: LoginCode, secret: string, ca: string): Promise<Outcome<Tokens>> {
    return this.#ask(code.issuer, ca, (configuration, route) =>
      requestTokens(configuration, code, secret, route),
    );
  }

  /** `claims` must be verified. `isFromCaller` is false if the leader has received the access token from the issuer. */
  async readUserInfo(
    claims: Claims,
    { accessToken, isFromCaller }: { readonly accessToken: string; readonly isFromCaller: boolean },
    ca: string,
  ): Promise<Outcome<Claims>> {
    if (accessToken.length > tokenLengthMax || !/^[!-~]+$/.test(accessToken))
      return refuse("permission-denied", "the login has no valid access token");
    // With the token of another client, the same person could get claims that this client's settings do not give.
    if (isFromCaller && !hasHash(accessToken, textOf(claims["at_hash"])))
      return refuse(
        "permission-denied",
        "the token's at_hash is missing or wrong, and the rule has no client secret",
      );
    return await this.#ask(textOf(claims["iss"]), ca, (configuration, route) =>
      requestUserInfo(configuration, accessToken, route),
    );
  }

  async #ask<T>(
    issuer: string,
    ca: string,
    send: (configuration: Claims, route: IssuerRoute) => Promise<Outcome<T>>,
  ): Promise<Outcome<T>> {
    if (this.#exchanges >= exchangesMax)
      return refuse("resource-exhausted", "too many logins are in progress; try again in a minute");
    this.#exchanges += 1;
    try {
      const metadata = await this.#getMetadata(issuer, ca, keysAgeMsMax);
      if (!metadata.ok) return metadata;
      return await send(metadata.value.configuration, { ca, environment: this.#environment });
    } finally {
      this.#exchanges -= 1;
    }
  }

  async #getMetadata(url: string, ca: string, ageMsMax: Millis): Promise<Outcome<Metadata>> {
    const name = `${url.replace(/\/$/, "")} ${ca}`;
    const issuer = this.#issuers.get(name) ?? {};
    setNewest(this.#issuers, name, issuer, issuersMax);
    const now = this.#wallNow();
    if (issuer.known && Math.abs(now - issuer.known.at) < ageMsMax)
      return succeed(issuer.known.metadata);
    if (issuer.attempt === undefined || Math.abs(now - issuer.attempt.at) >= refetchDelayMs)
      issuer.attempt = { at: now, metadata: this.#fetchMetadata(url, ca) };
    const { at, metadata } = issuer.attempt;
    const fetched = await metadata;
    if (fetched.ok) issuer.known = { at, metadata: fetched.value };
    return fetched;
  }

  async #fetchMetadata(issuer: string, ca: string): Promise<Outcome<Metadata>> {
    const route = { ca, environment: this.#environment };
    try {
      const configuration = await discover(issuer, route);
      if (!isSameIssuer(String(configuration["issuer"]), issuer))
        throw new Error("its discovery document names another issuer");
      const keys: unknown = await getJson(endpointOf(configuration, "jwks_uri"), route);
      return succeed({ configuration, keys: createLocalJWKSet(keys as JSONWebKeySet) });
    } catch (error) {
      return explainFailure(`get the keys of ${issuer}`, error);
    }
  }
}

/** An `at_hash` is the left half of a digest, whose function depends on the signature's algorithm. */
function hasHash(accessToken: string, hash: string): boolean {
  return ["sha256", "sha384", "sha512"].some((algorithm) => {
    const digest = createHash(algorithm).update(accessToken).digest();
    return digest.subarray(0, digest.length / 2).toString("base64url") === hash;
  });
}

function deny(why: string): Outcome<never> {
  return refuse(
    "permission-denied",
    `the token is not valid: ${why}; get a new token from an issuer that a login rule names`,
  );
}
