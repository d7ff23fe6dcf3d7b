// Runs the handlers for users and logins, which need the wall clock, digests and an issuer's keys.
import { createHash, randomBytes } from "node:crypto";
import type {
  AddLoginRuleRequest,
  CreateLoginLinkRequest,
  CreateLoginLinkResponse,
  Finding,
  LoginRequest,
  LoginResponse,
  LoginRule,
  LoginRuleResponse,
  Offboarding,
  OffboardingRequest,
  UserResponse,
} from "@swarmkit/proto/types";
import { readFindings, withFindings } from "@swarmkit/spec/admission";
import type { IdSource } from "../../../core/lib/ids.ts";
import type { Outcome } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { offboardUser } from "../../../core/offboarding/offboard.ts";
import type { ReadView, WriteTransaction } from "../../../core/store/types.ts";
import { addUserInfo, type Claims, textOf } from "../../../core/users/claims.ts";
import { judgeIssuer, planIssuerCheck } from "../../../core/users/issuer-check.ts";
import type { UserContext } from "../../../core/users/keys.ts";
import { createLink, useLink } from "../../../core/users/links.ts";
import {
  admitCode,
  certificatesOf,
  describeLogins,
  listWantedClaims,
  logInWithToken,
  type TokenLogin,
} from "../../../core/users/login.ts";
import { LoginLimiter } from "../../../core/users/login-limiter.ts";
import { readRules } from "../../../core/users/login-rules.ts";
import type { Clock } from "../../base/clock.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { hashOf } from "../../identity/join/hash.ts";
import { describeIssuerFailure, discover } from "../login/issuer-requests.ts";
import type { TokenVerifier } from "../login/token-verifier.ts";
import type { StoreClient } from "../store/store-client.ts";
import type { Call } from "./call.ts";

export interface UserApiOptions {
  readonly store: Pick<StoreClient, "readFresh" | "write">;
  readonly ids: IdSource;
  readonly clock: Pick<Clock, "now">;
  readonly wallNow: () => Millis;
}

type Handler<Request, Store, Response> = (
  request: Request,
  store: Store,
  context: UserContext,
) => Outcome<Response>;

function digest(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

/** A failure does not refuse the login, because the token alone may match another rule. */
function withUserInfo(
  login: TokenLogin,
  info: Outcome<Claims>,
  wanted: readonly string[],
): TokenLogin {
  const claims = info.ok ? addUserInfo(login.claims, info.value, wanted) : undefined;
  if (claims !== undefined) return { ...login, claims };
  return { ...login, userInfoFailure: info.ok ? "it describes another subject" : info.message };
}

export class UserApi {
  readonly #options: UserApiOptions;
  readonly #limiter = new LoginLimiter();
  #verifier: Promise<TokenVerifier> | undefined;

  constructor(options: UserApiOptions) {
    this.#options = options;
  }

  async read<Request, Response>(
    run: Handler<Request, ReadView, Response>,
    request: Request,
    call: Call,
  ): Promise<Response> {
    const view = unwrap(await this.#options.store.readFresh());
    return unwrap(run(request, view, this.#contextOf(call)));
  }

  async write<Request, Response>(
    run: Handler<Request, WriteTransaction, Response>,
    request: Request,
    call: Call,
  ): Promise<Response> {
    return unwrap(await this.#options.store.write((tx) => run(request, tx, this.#contextOf(call))));
  }

  /** Adds or updates a rule, after a check of its issuer. */
  async writeRule(
    run: Handler<AddLoginRuleRequest, WriteTransaction, LoginRuleResponse>,
    request: AddLoginRuleRequest,
    call: Call,
  ): Promise<LoginRuleResponse> {
    const warnings = request.rule ? await this.#checkIssuer(request.rule) : [];
    const response = await this.write(run, request, call);
    return withFindings(response, [...readFindings(response), ...warnings]);
  }

  offboard(request: OffboardingRequest, call: Call): Promise<Offboarding> {
    const run: Handler<OffboardingRequest, WriteTransaction, Offboarding> = (_, tx, context) =>
      offboardUser(request, tx, { ...context, randomBytes });
    return this.write(run, request, call);
  }

  async createLink(request: CreateLoginLinkRequest, call: Call): Promise<CreateLoginLinkResponse> {
    const token = randomBytes(32).toString("base64url");
    const link = await this.write(createLink, { ...request, digest: digest(token) }, call);
    return { ...link, token };
  }

  async login(request: LoginRequest, call: Call): Promise<LoginResponse> {
    const { address } = call.caller;
    const { clock, store } = this.#options;
    if (request.idToken === "" && request.linkToken === "" && request.code === undefined)
      return describeLogins(unwrap(await store.readFresh()));
    // Links and codes cannot be guessed. If their failures counted, any visitor of the web UI could block all of its
    // logins, which share one address.
    const isLimited = request.idToken !== "";
    if (isLimited && !this.#limiter.begin(address, clock.now()))
      throw new RefusalError(
        "resource-exhausted",
        "too many logins from this address have failed; try again in a minute",
      );
    const { user } = await this.#exchange(request, call);
    if (isLimited) this.#limiter.succeed(address);
    return { providers: [], audience: "", user };
  }

  async #checkIssuer(rule: LoginRule): Promise<readonly Finding[]> {
    const ca = planIssuerCheck(unwrap(await this.#options.store.readFresh()), rule);
    if (ca === undefined) return [];
    const named = await discover(rule.issuer, { ca, environment: process.env }).then(
      ({ issuer }) => String(issuer),
      (error: unknown) =>
        describeIssuerFailure(`read the discovery document of ${rule.issuer}`, error),
    );
    return unwrap(judgeIssuer(rule, named));
  }

  async #exchange(request: LoginRequest, call: Call): Promise<UserResponse> {
    const { code, idToken, linkToken, rule } = request;
    const { principal } = call.caller;
    const keyId = principal.kind === "guest" || principal.kind === "user" ? principal.keyId : "";
    if (keyId === "" || [code, idToken, linkToken].filter(Boolean).length > 1)
      throw new RefusalError(
        "invalid-argument",
        "a login needs one token, and a client certificate on the users' port",
      );
    if (linkToken !== "")
      return await this.write(useLink, { digest: digest(linkToken), keyId }, call);
    const { store, wallNow } = this.#options;
    const view = unwrap(await store.readFresh());
    const rules = readRules(view);
    this.#verifier ??= import("../login/token-verifier.ts").then(
      ({ TokenVerifier }) => new TokenVerifier(wallNow, process.env),
    );
    const verifier = await this.#verifier;
    const findCertificates = (issuer: string): string | undefined => certificatesOf(rules, issuer);
    let tokens = { idToken, accessToken: request.accessToken ?? "" };
    if (code !== undefined) {
      const secret = unwrap(admitCode(view, code));
      const end = this.#limiter.beginExchange(call.caller.address);
      if (end === undefined)
        throw new RefusalError(
          "resource-exhausted",
          "too many logins from this address are in progress; try again",
        );
      const ca = findCertificates(code.issuer) ?? "";
      tokens = unwrap(await verifier.exchange(code, secret, ca).finally(end));
    }
    const claims = unwrap(await verifier.verify(tokens.idToken, findCertificates));
    const login = { claims, keyId, rule, digest };
    const wanted = listWantedClaims(view, login);
    if (wanted.length === 0) return await this.write(logInWithToken, login, call);
    const access = { accessToken: tokens.accessToken, isFromCaller: code === undefined };
    const ca = findCertificates(textOf(claims["iss"])) ?? "";
    const info = await verifier.readUserInfo(claims, access, ca);
    return await this.write(logInWithToken, withUserInfo(login, info, wanted), call);
  }

  #contextOf({ caller }: Call): UserContext {
    return {
      wallNow: this.#options.wallNow(),
      ids: this.#options.ids,
      hash: hashOf,
      principal: caller.principal,
    };
  }
}
