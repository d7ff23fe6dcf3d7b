// Records who issues access, and finds the access that outlives its creator.
import type { IssuedAccess, IssuedItem } from "@swarmkit/proto/types";
import { keyRecords, loginRuleRecords, type Provenance, userRecords } from "@swarmkit/spec/access";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { findHolders } from "../access/authenticate.ts";
import { authorOf } from "../model/author.ts";
import type { Principal } from "../model/principal.ts";
import { joinTokenRecords, joinTokenState } from "../records/join-tokens.ts";
import { findRecord, listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { identityOf, isIssued, isValid, listKeys, type UserContext } from "./keys.ts";

export interface Issued extends IssuedItem, Required<Provenance> {
  readonly isValid: boolean;
}

/** What is issued through an ordinary link is attributed to the link's creator. */
export function provenanceOf(view: ReadView, principal: Principal): Required<Provenance> {
  const ownId = principal.kind === "user" ? principal.keyId : "";
  const keyId = findRecord(view, keyRecords, ownId)?.parentKeyId || ownId;
  const key = findRecord(view, keyRecords, keyId);
  // The record of a login's key is removed within hours.
  const [rule] = key?.rule ? findHolders(view, key).values() : [];
  return { createdBy: key?.user ?? authorOf(principal), createdWith: rule?.id ?? keyId };
}

/** Includes revoked and expired keys, because what was issued with them may still be valid. */
export function listIssued(view: ReadView, context: UserContext): readonly Issued[] {
  const caller = provenanceOf(view, context.principal);
  // The two differ for a link that an administrator has created for another user.
  const callers = [caller.createdBy, authorOf(context.principal)];
  const cluster = findCluster(view);
  const toItem = (kind: string, name: string, id: string, record: Provenance): Issued => {
    const { createdBy = "", createdWith = "" } = record;
    const isInUse = kind === "user" ? callers.includes(name) : id === caller.createdWith;
    return { kind, name, id, createdBy, createdWith, isInUse, isValid: true };
  };
  const keys = listKeys(view).filter(([, key]) => isIssued(key));
  return [
    ...[...listRecords(view, userRecords)].map(([name, it]) => toItem("user", name, it.id, it)),
    ...[...listRecords(view, loginRuleRecords)].map(([name, it]) =>
      toItem("login rule", name, it.id, it),
    ),
    ...keys.map(([id, key]) => ({
      ...toItem(key.origin === "unused-link" ? "invitation" : "key", key.user, id, key),
      isValid: isValid(view, id, context.wallNow),
    })),
    ...[...listRecords(view, joinTokenRecords)].map(([id, token]) => ({
      ...toItem("join token", token.role.toLowerCase(), id, token),
      isValid: cluster !== undefined && joinTokenState(token, cluster, context) === "active",
    })),
  ];
}

/** Starts at a user, or at its keys with a prefix. What the caller has issued with its own access is trusted. */
export function traceIssued(
  all: readonly Issued[],
  user: string,
  keyPrefix: string,
): Omit<IssuedAccess, "roles"> {
  const first = all.filter(
    (it) => identityOf(it.createdBy) === identityOf(user) && it.createdWith.startsWith(keyPrefix),
  );
  const found = followIssued(all, first, ({ isInUse }) => isInUse);
  return {
    items: found.flatMap(({ createdWith: _, isValid, ...item }) => (isValid ? item : [])),
    unattributed: all.filter((it) => it.isValid && it.createdBy === "").length,
  };
}

/** Returns the first items, and then those that were issued through any item that is not trusted. */
export function followIssued(
  all: readonly Issued[],
  first: readonly Issued[],
  isTrusted: (item: Issued) => boolean,
): readonly Issued[] {
  const byUser = Map.groupBy(all, ({ createdBy }) => identityOf(createdBy));
  const byMeans = Map.groupBy(all, ({ createdWith }) => createdWith);
  const found = new Set(first);
  // The loop also visits the items that it adds.
  for (const item of found) {
    if (isTrusted(item)) continue;
    for (const next of (item.kind === "user" ? byUser.get(item.name) : byMeans.get(item.id)) ?? [])
      found.add(next);
  }
  return [...found];
}
