// Exchanges the claims of an ID token for a short-lived key. The shell has verified the token's signature, issuer and times.
import type {
  LoginCode,
  LoginProvider,
  LoginResponse,
  LoginRule,
  LogoutRequest,
  LogoutResponse,
  UserResponse,
} from "@swarmkit/proto/types";
import {
  bindToKey,
  formatOffboardCommand,
  isSameIssuer,
  isSecureUrl,
  keyRecords,
  loginKinds,
  loginRuleRecords,
  offboardingRecords,
  type Role,
  roles,
} from "@swarmkit/spec/access";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { findRecord, listRecords } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import {
  type Claims,
  explainMismatch,
  isEmailVerified,
  listLacking,
  matches,
  showClaims,
  textOf,
} from "./claims.ts";
import { readClientSecret } from "./client-secrets.ts";
import {
  describeOwner,
  hourMs,
  isSamePerson,
  isShortLived,
  registerKey,
  revokeKey,
  toUnverifiedName,
  type UserContext,
} from "./keys.ts";
import { audienceOf, readRules } from "./login-rules.ts";

export interface TokenLogin {
  readonly claims: Claims;
  /** The key of the caller's connection. */
  readonly keyId: string;
  /** Empty to choose among all matching rules. */
  readonly rule: string;
  /** Returns a SHA-256 digest in hexadecimal. */
  readonly digest: (text: string) => string;
  /** Why the claims that the token lacks could not be read from UserInfo. */
  readonly userInfoFailure?: string;
}

const lifetimesMs = { person: 12 * hourMs, pipeline: hourMs };
/** A person logs in as soon as the token is issued, whereas GitLab issues it when the job starts. */
const tokenAgesMsMax = { person: 600_000, pipeline: hourMs };
/** The codes of Entra ID have thousands of characters. */
const codeLengthMax = 16_384;

/** Anyone who can reach the users' port may see this. */
export function describeLogins(view: ReadView): LoginResponse {
  const providers = new Map<string, LoginProvider>();
  const rules = readRules(view);
  for (const { clientId, hasClientSecret, issuer: written, kind, redirect, scopes } of rules) {
    if (kind !== "people") continue;
    const issuer = rules.find((it) => isSameIssuer(it.issuer, written))?.issuer ?? written;
    const known = providers.get(`${issuer} ${clientId}`);
    const caCertificates = certificatesOf(rules, issuer) ?? "";
    providers.set(`${issuer} ${clientId}`, {
      issuer,
      clientId,
      scopes: [...new Set([...(known?.scopes ?? ["openid", "email", "profile"]), ...scopes])],
      caCertificates,
      redirect: known?.redirect ?? redirect,
      hasClientSecret,
    });
  }
  return { providers: [...providers.values()], audience: audienceOf(view), user: undefined };
}

/** Returns the CA certificates of all rules for an issuer, or undefined if no rule names it. */
export function certificatesOf(rules: readonly LoginRule[], issuer: string): string | undefined {
  const own = rules
    .filter((rule) => isSameIssuer(rule.issuer, issuer))
    .map((rule) => rule.caCertificates);
  return own.length === 0 ? undefined : [...new Set(own)].join("\n").trim();
}

/** Returns the secret with which the leader may exchange a code. Anyone can send one, so a rule must name its client. */
export function admitCode(view: ReadView, login: LoginCode): Outcome<string> {
  const { clientId, code, codeVerifier, issuer, redirectUri } = login;
  const isNamed = readRules(view).some(
    (rule) => isSameIssuer(rule.issuer, issuer) && rule.clientId === clientId,
  );
  const secret = isNamed ? readClientSecret(view, login) : undefined;
  if (secret === undefined)
    return deny("no login rule has a secret for the code's issuer and client; log in again");
  const isValid =
    code !== "" &&
    code.length + redirectUri.length <= codeLengthMax &&
    /^[\w.~-]{43,128}$/.test(codeVerifier) &&
    isSecureUrl(redirectUri);
  return isValid
    ? succeed(secret)
    : deny("the code, its PKCE verifier or its redirect URI is invalid; log in again");
}

/** Returns the claims to request from UserInfo. There are none unless the token was issued for this swarm and key. */
export function listWantedClaims(view: ReadView, login: TokenLogin): readonly string[] {
  const rules = listAddressed(view, login).filter(
    (rule) => rule.kind === "people" && isRequested(rule, login),
  );
  return [...new Set(rules.flatMap((rule) => listLacking(rule, login.claims)))];
}

export function logInWithToken(
  login: TokenLogin,
  tx: WriteTransaction,
  { wallNow }: UserContext,
): Outcome<UserResponse> {
  const { claims, digest, keyId } = login;
  if (textOf(claims["sub"]) === "")
    return deny("the token has no subject; check the issuer's settings");
  const chosen = chooseRules(login, tx);
  if (!chosen.ok) return chosen;
  const [rule, ...others] = chosen.value;
  const idOf = ({ name }: LoginRule): string => findRecord(tx, loginRuleRecords, name)?.id ?? "";
  const who = rule.kind === "people" ? "person" : "pipeline";
  if (!(wallNow - Number(claims["iat"]) * 1000 <= tokenAgesMsMax[who]))
    return deny(
      `the token was issued more than ${tokenAgesMsMax[who] / 60_000} minutes ago; get a new token`,
    );
  const user = nameOf(rule, login);
  // An unverified address can only shut its own claimant out.
  const address = textOf(claims["email"]).toLowerCase();
  const removed = [...listRecords(tx, offboardingRecords).values()].find(
    ({ name }) => isSamePerson(name, user) || name === address,
  );
  if (removed !== undefined)
    return deny(
      `${user} has been removed from this swarm; ask an administrator to run '${formatOffboardCommand(removed.name, "--forget")}'`,
    );
  const registered = registerKey(tx, keyId, {
    user,
    rule: rule.name,
    holderId: idOf(rule),
    otherRules: others.map((other) => `${other.name}:${idOf(other)}`).join(),
    createdAt: wallNow,
    expiresAt: wallNow + lifetimesMs[who],
    isRevoked: false,
    origin: "login",
    tokenId: textOf(claims["jti"]) && digest(JSON.stringify([claims["iss"], claims["jti"]])),
  });
  if (registered.ok) return describeOwner(tx, keyId, wallNow);
  const isReplay = registered.code === "already-exists";
  return isReplay
    ? deny("the token or the key has already been used; log in again with a new key")
    : registered;
}

export function logOut(
  _: LogoutRequest,
  tx: WriteTransaction,
  { principal, wallNow }: UserContext,
): Outcome<LogoutResponse> {
  const keyId = principal.kind === "user" ? principal.keyId : "";
  const key = findRecord(tx, keyRecords, keyId);
  if (key === undefined || !isShortLived(key))
    return refuse(
      "failed-precondition",
      "this connection does not come from a login; revoke an added key with 'swarmctl user revoke'",
    );
  revokeKey(tx, keyId, wallNow);
  return succeed({});
}

/** The strongest role wins, and among equal roles the first name. A deployer gets the stacks of every matching rule. */
function chooseRules(
  login: TokenLogin,
  view: ReadView,
): Outcome<readonly [LoginRule, ...LoginRule[]]> {
  const { claims, keyId, userInfoFailure } = login;
  const audience = audienceOf(view);
  const addressed = listAddressed(view, login);
  if (addressed.length === 0) {
    const binding = bindToKey(audience, keyId);
    const given = JSON.stringify(claims["aud"] ?? "").slice(0, 200);
    return deny(
      `the token was not issued for this swarm and key (its audience is ${given}); request a pipeline's token with the audience ${binding}, ` +
        `or with ${audience} and an ID (jti) if its rule allows bearer tokens, and a person's token with a rule's client ID and the first value as its nonce`,
    );
  }
  const strength = ({ grant }: LoginRule): number => roles.indexOf(grant?.role as Role);
  const [rule, ...others] = addressed
    .filter((it) => isRequested(it, login) && matches(it, claims))
    .sort((a, b) => strength(b) - strength(a));
  const isDeployer = ({ grant }: LoginRule): boolean => grant?.role === "deployer";
  if (rule !== undefined)
    return succeed([rule, ...(isDeployer(rule) ? others.filter(isDeployer) : [])]);
  const which =
    login.rule === "" ? "no login rule matches" : "the requested login rule does not match";
  const failure = userInfoFailure ? ` (UserInfo was not used: ${userInfoFailure})` : "";
  return deny(
    `${which} the token${explainMismatch(addressed, claims)}${failure}; ask an administrator to add one with 'swarmctl login-rule add'. The token's claims: ${showClaims(claims)}`,
  );
}

function isRequested({ name }: LoginRule, login: TokenLogin): boolean {
  return [name, ""].includes(login.rule.toLowerCase());
}

function listAddressed(view: ReadView, login: TokenLogin): readonly LoginRule[] {
  const [audience, issuer] = [audienceOf(view), textOf(login.claims["iss"])];
  return readRules(view).filter(
    (rule) => isSameIssuer(rule.issuer, issuer) && isAddressed(rule, login, audience),
  );
}

function isAddressed(rule: LoginRule, { claims, keyId }: TokenLogin, audience: string): boolean {
  const audiences = [claims["aud"]].flat();
  const binding = bindToKey(audience, keyId);
  if (rule.kind === "people") {
    const party = claims["azp"] ?? (audiences.length === 1 ? audiences[0] : undefined);
    return (
      audiences.includes(rule.clientId) && party === rule.clientId && claims["nonce"] === binding
    );
  }
  // Another audience could log in here with the token that it was given.
  if (audiences.length !== 1 || !loginKinds.some((kind) => kind === rule.kind)) return false;
  const isBearer =
    rule.allowBearerTokens && audiences[0] === audience && textOf(claims["jti"]) !== "";
  return isBearer || audiences[0] === binding;
}

/** The subject chooses the readable part, so only the digest after "#" identifies it. */
function nameOf({ kind }: LoginRule, { claims, digest }: TokenLogin): string {
  const first = (...names: readonly string[]): string =>
    names.map((name) => textOf(claims[name])).find((text) => text !== "") ?? "";
  const toName = (readable: string, subject: string): string => {
    const identity = digest(JSON.stringify([claims["iss"], kind, first(subject)])).slice(0, 12);
    return `${[...readable].slice(0, 80).join("")}#${identity}`;
  };
  const clean = (name: string, unsafe = /[^\w.:/-]/g): string =>
    first(name).toLowerCase().replaceAll(unsafe, "_");
  if (kind === "github") return toName(`github:${clean("repository")}`, "repository_id");
  if (kind === "gitlab") return toName(`gitlab:${clean("project_path")}`, "project_id");
  if (kind !== "people") return toName(`ci:${clean("sub")}`, "sub");
  const email = isEmailVerified(claims) ? clean("email", /[^\w.@+-]/g) : "";
  return toName(email || toUnverifiedName(first("preferred_username", "sub")), "sub");
}

function deny(message: string): Refusal {
  return refuse("permission-denied", message);
}
