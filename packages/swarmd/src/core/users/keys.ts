// Registers, revokes and sweeps the records of keys. No timer is involved: every write of this component sweeps.
import type { Resource, User, UserKey } from "@swarmkit/proto/types";
import { combineGrants, type KeyRecord, keyRecords, userRecords } from "@swarmkit/spec/access";
import { cacheByIdentity, keyOf } from "@swarmkit/spec/swarm-state";
import { authenticate, findHolders } from "../access/authenticate.ts";
import { assert } from "../lib/assert.ts";
import type { IdSource } from "../lib/ids.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import type { Principal } from "../model/principal.ts";
import {
  changeRecord,
  findRecord,
  findResources,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

export interface UserContext {
  /** The wall clock, because expiry times outlive a leader and are compared with an issuer's. */
  readonly wallNow: Millis;
  readonly ids: IdSource;
  /** The hash function of join tokens. */
  readonly hash: (text: string) => string;
  readonly principal: Principal;
}

export type Keys = readonly (readonly [id: string, key: KeyRecord])[];

export const hourMs = 3_600_000;
/** With `sweptKeysMax`, it keeps the revocation of a user within the 200 changes of a transaction. */
const validKeysPerUserMax = 100;
const sweptKeysMax = 50;
const recordsPerUserMax = 1000;
const recordsMax = 30_000;
/** Longer than any token is accepted, because the record is what prevents a replay. */
const shortLivedRetentionMs = 2 * hourMs;
/**
 * Until then, a client is told that its key has expired or been revoked, rather than that it is unknown, and what was
 * issued with the key can be traced.
 */
const issuedRetentionMs = 30 * 24 * hourMs;

/** Every write lists all keys, and parsing thousands of records each time would delay the leader's heartbeats. */
const toEntry = cacheByIdentity(
  (it: Resource) => [keyOf(keyRecords, it), keyRecords.read(it)] as const,
);

export function isShortLived({ origin = "added" }: KeyRecord): boolean {
  return origin !== "added";
}

/** Whether an administrator has issued the key: an added key, an invitation, or an invitation's login. */
export function isIssued(key: KeyRecord): boolean {
  return !isShortLived(key) || Boolean(key.createdBy);
}

export function isValid(view: ReadView, keyId: string, wallNow: Millis): boolean {
  return authenticate(view, keyId, wallNow).kind === "user";
}

/** Returns the part of a name that identifies the user. The readable part of a login's name can change. */
export function identityOf(name: string): string {
  return name.slice(Math.max(0, name.indexOf("#"))).toLowerCase();
}

/** Whether `user` is the person `name`. An email address stands for every login that is named after it. */
export function isSamePerson(name: string, user: string): boolean {
  return identityOf(name) === identityOf(user) || (name.includes("@") && isNamedAfter(name, user));
}

/** Whether `name` is the readable part of a login's name. Many providers do not mark an address as verified. */
export function isNamedAfter(name: string, user: string): boolean {
  return [name, toUnverifiedName(name)].some((it) => user.startsWith(`${it}#`));
}

/** A person's name without a verified address. It must not look like one. */
export function toUnverifiedName(text: string): string {
  const name = text.toLowerCase();
  // Among ASCII letters, those of other scripts could imitate a colleague's name.
  return name.replaceAll(/[a-z]/.test(name) ? /[^\w.+-]/g : /[^\p{L}\p{M}\w.+-]/gu, "_");
}

/** Removes some records that are no longer needed, and returns the others, oldest first. */
export function sweepKeys(tx: WriteTransaction, wallNow: Millis): Keys {
  const users = findResources(tx, userRecords);
  const userIds = new Set(users.map(({ annotations }) => annotations.labels["id"]));
  const isObsolete = (key: KeyRecord): boolean =>
    key.expiresAt === 0
      ? !userIds.has(key.holderId)
      : key.expiresAt + (isIssued(key) ? issuedRetentionMs : shortLivedRetentionMs) <= wallNow;
  const keys = listKeys(tx);
  const swept = new Set(keys.filter(([, key]) => isObsolete(key)).slice(0, sweptKeysMax));
  for (const [id] of swept) removeRecord(tx, keyRecords, id);
  return keys.filter((entry) => !swept.has(entry));
}

export function listKeys(view: ReadView): Keys {
  const entries = findResources(view, keyRecords).map(toEntry);
  return entries.sort(([, a], [, b]) => a.createdAt - b.createdAt);
}

/** At the limit of valid keys, the user's oldest short-lived key is revoked to make room. */
export function registerKey(tx: WriteTransaction, keyId: string, key: KeyRecord): Outcome<UserKey> {
  const { createdAt: wallNow, tokenId = "", user } = key;
  const keys = sweepKeys(tx, wallNow);
  if (findRecord(tx, keyRecords, keyId) !== undefined)
    return refuse("already-exists", "the key has been registered before; use a new key");
  if (tokenId !== "" && keys.some(([, other]) => other.tokenId === tokenId))
    return refuse("permission-denied", "the token has already been used; get a new token");
  const identity = identityOf(user);
  const own = keys.filter(([, other]) => identityOf(other.user) === identity);
  if (own.length >= recordsPerUserMax || keys.length >= recordsMax) {
    const what =
      own.length >= recordsPerUserMax
        ? `${user} has ${recordsPerUserMax}`
        : `the swarm has ${recordsMax}`;
    return refuse(
      "resource-exhausted",
      `${what} current and recent keys, which is the limit; try again later`,
    );
  }
  const valid = own.filter(([id, { isRevoked }]) => !isRevoked && isValid(tx, id, wallNow));
  if (valid.length >= validKeysPerUserMax) {
    const [oldest] = valid.find(([, other]) => isShortLived(other)) ?? [];
    const remedy = `revoke one with 'swarmctl user revoke ${user} --key ID'`;
    if (oldest === undefined)
      return refuse(
        "resource-exhausted",
        `${user} has ${validKeysPerUserMax} keys, which is the limit; ${remedy}`,
      );
    revokeKey(tx, oldest, wallNow);
  }
  putRecord(tx, keyRecords, keyId, key);
  return succeed(describeKey(keyId, key, wallNow));
}

/** The record's retention starts now. */
export function revokeKey(tx: WriteTransaction, keyId: string, wallNow: Millis): void {
  changeRecord(tx, keyRecords, keyId, { isRevoked: true, expiresAt: wallNow });
}

export function describeKey(id: string, key: KeyRecord, wallNow: Millis): UserKey {
  const { createdAt, expiresAt, origin = "added" } = key;
  return {
    id,
    origin,
    createdBy: key.createdBy || undefined,
    createdAt: toTimestamp(createdAt),
    expiresAt: expiresAt === 0 ? undefined : toTimestamp(expiresAt),
    isExpired: expiresAt !== 0 && expiresAt <= wallNow,
  };
}

/** Describes the user of one key, with only that key. */
export function describeOwner(
  view: ReadView,
  keyId: string,
  wallNow: Millis,
): Outcome<{ readonly user: User }> {
  const principal = authenticate(view, keyId, wallNow);
  if (principal.kind === "guest") return refuse("permission-denied", principal.reason);
  const key = findRecord(view, keyRecords, keyId);
  assert(key !== undefined, "a valid key has a record");
  const rule = [...findHolders(view, key).keys()].join();
  const keys = [describeKey(keyId, key, wallNow)];
  return succeed({
    user: { name: key.user, grant: combineGrants([principal]), rule, keys, version: 0 },
  });
}
