// Matches the claims of an ID token against login rules, and explains a mismatch to someone who is not admitted.
import type { LoginRule } from "@swarmkit/proto/types";

export type Claims = Readonly<Record<string, unknown>>;

const reasonsMax = 5;
const shownClaimsLengthMax = 1500;
/** The claims that say nothing about who is logging in. */
const hiddenClaims = /^(iss|aud|azp|nonce|exp|iat|nbf|jti|sid|auth_time|.+_hash)$/;

export function matches(rule: LoginRule, claims: Claims): boolean {
  return Object.keys(rule.claims).length > 0 && listUnmatched(rule, claims).length === 0;
}

/** Returns the claims that a rule needs and the token lacks, unless another claim already rules a match out. */
export function listLacking(rule: LoginRule, claims: Claims): readonly string[] {
  const isLacking = (name: string): boolean =>
    listValues(claims, name).length === 0 ||
    (name === "email" && claims["email_verified"] === undefined);
  const unmatched = listUnmatched(rule, claims);
  return unmatched.every(isLacking) ? unmatched : [];
}

/** Takes the lacking claims from a UserInfo response. Returns undefined if that is about someone else. */
export function addUserInfo(
  claims: Claims,
  info: Claims,
  lacking: readonly string[],
): Claims | undefined {
  // OpenID Connect Core, section 5.3.2.
  if (typeof info["sub"] !== "string" || info["sub"] !== claims["sub"]) return undefined;
  const found = lacking
    .filter((name) => name !== "email" && name !== "email_verified")
    .map((name) => [name, listValues(info, name)] as const)
    .filter(([, values]) => values.length > 0);
  // The flag is about the address that it came with.
  const { email, email_verified } = info;
  const takesEmail =
    lacking.some((name) => name === "email" || name === "email_verified") &&
    email !== undefined &&
    (claims["email"] ?? email) === email;
  return { ...claims, ...Object.fromEntries(found), ...(takesEmail && { email, email_verified }) };
}

/** Returns a clause that names claims, but no rule and no value of a rule. */
export function explainMismatch(rules: readonly LoginRule[], claims: Claims): string {
  const reasons = new Set(rules.flatMap((rule) => explainRule(rule, claims)));
  return reasons.size === 0 ? "" : `, because ${[...reasons].slice(0, reasonsMax).join(", and ")}`;
}

function explainRule(rule: LoginRule, claims: Claims): readonly string[] {
  const unmatched = listUnmatched(rule, claims);
  if (unmatched.length === 0) return [];
  const project = ["repository_id", "project_id"].find((name) => Object.hasOwn(rule.claims, name));
  if (project !== undefined && unmatched.includes(project))
    return [explainUnusable(project, claims) ?? explainValue([project])];
  const unusable = unmatched.flatMap((name) => explainUnusable(name, claims) ?? []);
  if (unusable.length > 0) return unusable;
  // Leaving out the claims that match would confirm their values. Only a rule's own repository may learn them.
  return project === undefined
    ? [explainValue(Object.keys(rule.claims))]
    : unmatched.map((name) => explainValue([name]));
}

function explainValue(names: readonly string[]): string {
  return `the claim ${names.join(" or ")} does not have a required value`;
}

/** Says why a claim cannot match, whatever value a rule requires. */
function explainUnusable(name: string, claims: Claims): string | undefined {
  if (listValues(claims, name).length > 0)
    return name === "email" && !isEmailVerified(claims)
      ? "the claim email is not verified (email_verified is not true)"
      : undefined;
  const isOverage =
    Object.hasOwn(Object(claims["_claim_names"]), name) ||
    (name === "groups" && textOf(claims["hasgroups"]) === "true");
  return isOverage
    ? `the provider left out the claim ${name}, which has too many values (overage)`
    : `the claim ${name} is missing or empty`;
}

function listUnmatched(rule: LoginRule, claims: Claims): readonly string[] {
  const has = (name: string): boolean =>
    (name !== "email" || isEmailVerified(claims)) &&
    listValues(claims, name).some((item) => textOf(item) === rule.claims[name]);
  return Object.keys(rule.claims).filter((name) => !has(name));
}

function listValues(claims: Claims, name: string): readonly unknown[] {
  return [findClaim(claims, name)].flat().filter((item) => item !== undefined);
}

/** Follows a path such as `realm_access.roles`. Names can contain dots too, and an exact name wins. */
function findClaim(claims: unknown, path: string): unknown {
  if (typeof claims !== "object" || claims === null) return undefined;
  if (Object.hasOwn(claims, path)) return (claims as Claims)[path];
  return Object.entries(claims)
    .filter(([name]) => path.startsWith(`${name}.`))
    .flatMap(([name, inner]) => findClaim(inner, path.slice(name.length + 1)));
}

/** Some providers send the flag as a string. */
export function isEmailVerified(claims: Claims): boolean {
  return textOf(claims["email_verified"]) === "true";
}

export function showClaims(claims: Claims): string {
  const shown = Object.entries(claims).filter(([name]) => !hiddenClaims.test(name));
  // Some providers add long claims, which must not displace the short ones.
  const pairs = shown.map(
    ([name, value]) => `${JSON.stringify(name).slice(1, -1)}=${JSON.stringify(value)}`,
  );
  const text = pairs.sort((a, b) => a.length - b.length).join(" ");
  return text.length > shownClaimsLengthMax ? `${text.slice(0, shownClaimsLengthMax)}...` : text;
}

export function textOf(value: unknown): string {
  return ["string", "number", "boolean"].includes(typeof value) ? String(value) : "";
}
