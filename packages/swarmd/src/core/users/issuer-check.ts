// Decides when a rule's issuer is checked, and what the result means. The shell fetches the discovery document.
import type { Finding, LoginRule } from "@swarmkit/proto/types";
import { findRuleFault, isSameIssuer } from "@swarmkit/spec/access";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";
import { certificatesOf } from "./login.ts";
import { readRules } from "./login-rules.ts";

export type IssuerFailure = Pick<Finding, "reason" | "remedy">;

/** Returns the CA certificates that logins will use, or undefined if the rule is invalid or keeps its issuer and CA. */
export function planIssuerCheck(view: ReadView, rule: LoginRule): string | undefined {
  const rules = readRules(view);
  const old = rules.find(({ name }) => name === rule.name.toLowerCase());
  const isKept = old?.issuer === rule.issuer && old.caCertificates === rule.caCertificates;
  if (isKept || findRuleFault(rule) !== undefined) return undefined;
  return certificatesOf([...rules.filter((it) => it !== old), rule], rule.issuer);
}

/** `named` is the issuer in the document. A failure only warns, because the provider may be deployed after the rule. */
export function judgeIssuer(
  { issuer, name }: LoginRule,
  named: string | IssuerFailure,
): Outcome<readonly Finding[]> {
  if (typeof named !== "string")
    return succeed([{ code: "issuer-unchecked", severity: "warning", subject: name, ...named }]);
  if (isSameIssuer(named, issuer)) return succeed([]);
  return refuse(
    "invalid-argument",
    `the discovery document of ${issuer} names the issuer ${JSON.stringify(named.slice(0, 200))}, so no token could match; set --issuer to the iss claim of the provider's tokens`,
  );
}
