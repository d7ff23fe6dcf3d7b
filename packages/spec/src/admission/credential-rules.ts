// Nodes pull with the stored credentials for as long as a service exists. Findings never quote any part of them.

import { listChangedPasswords } from "../backups/passwords.ts";
import { protectsData } from "../local-data/protection.ts";
import { listMembers } from "../pods/members.ts";
import { claimKey, claimRecords } from "../records/ownership.ts";
import { decodeFields, findRegistry, readRegistryCredentials } from "../registry-credentials.ts";
import { stackOf } from "../stack/labels.ts";
import { findRecord } from "../swarm-state.ts";
import type { Objections, Proposal, ProposedService } from "./proposal.ts";
import { nameRisk } from "./risks.ts";

const nearExpiryMs = 7 * 24 * 60 * 60_000;

/** Each pattern matches `USER:TOKEN`. */
const knownTokens: readonly (readonly [RegExp, string])[] = [
  [/:ghs_/, "a GitHub Actions or GitHub App token, which expires with its job or after an hour"],
  // GitLab accepts this user name with its lasting tokens too.
  [/:glcbt-|^gitlab-ci-token:(?!gl[a-z]+-)/, "a GitLab job token, which expires with its job"],
  [/^AWS:eyJ/, "an Amazon ECR token, which expires after 12 hours"],
  [/^oauth2accesstoken:|:ya29\./, "a Google Cloud access token, which expires after an hour"],
  [/^0{8}(-0{4}){3}-0{12}:/, "an Azure access token, which expires after 3 hours"],
];

export function findExpiringCredentials(
  { action, after, before }: ProposedService,
  { facts }: Proposal,
): Objections {
  const given = after.task.container?.pullOptions?.registryAuth;
  const stored = before?.spec.task.container?.pullOptions?.registryAuth;
  if (!given || given === stored || action === "rollback") return undefined;
  return listMembers(after.task).flatMap(({ spec }) => {
    const { image = "", pullOptions } = spec.container ?? {};
    const token = describeToken(pullOptions?.registryAuth ?? "", facts.nowMs);
    if (token === undefined) return [];
    return {
      reason: `the credentials for registry ${findRegistry(image)} are ${token}, so a later failover to a node without the image will fail`,
      remedy:
        "log in with a long-lived read-only token and use --with-registry-auth again, or store the image in the swarm with 'swarmctl image push'",
    };
  });
}

export function findLostCredentials(
  { action, after, before, name }: ProposedService,
  { state }: Proposal,
): Objections {
  if (
    action !== "restore" ||
    before !== undefined ||
    after.task.container?.pullOptions?.registryAuth
  )
    return undefined;
  const key = claimKey({ kind: "service", name, stack: stackOf({ spec: after }) ?? "" });
  if (findRecord(state, claimRecords, key)?.hadCredentials !== true) return undefined;
  return {
    reason: `service ${name} is recreated without its registry credentials, so a node without its image cannot run it`,
    remedy: `afterward, log in and run 'swarmctl service update ${name} --with-registry-auth'`,
  };
}

function describeToken(registryAuth: string, nowMs: number | undefined): string | undefined {
  const credentials = readRegistryCredentials(registryAuth);
  if (credentials === undefined) return undefined;
  const token = credentials.registryToken || credentials.identityToken || credentials.password;
  const known = knownTokens.find(([pattern]) => pattern.test(`${credentials.username}:${token}`));
  if (known !== undefined) return known[1];
  const { exp, iat, nbf } = decodeFields(token.split(".")[1] ?? "");
  if (typeof exp !== "number") return undefined;
  const leftMs = exp * 1000 - (nowMs ?? Number(iat ?? nbf) * 1000);
  return leftMs <= nearExpiryMs ? "a token that has expired or expires within 7 days" : undefined;
}

export function findRevertedPasswords(
  { action, after, before, name }: ProposedService,
  { state }: Proposal,
): Objections {
  if (before === undefined || (action !== "rollback" && action !== "restore")) return undefined;
  return listChangedPasswords(before.spec, after).map((variable) => ({
    reason: `${name} returns to an earlier ${variable}, but a rollback does not change the password in the database`,
    remedy: "if you have changed it there, deploy the earlier version with the current password",
    risk: protectsData(state, before.spec) ? nameRisk("revert", name, variable) : undefined,
  }));
}
