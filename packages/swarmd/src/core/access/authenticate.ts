// Finds the user who holds a key. It runs for every request, so a revocation takes effect with its commit.
import {
  combineGrants,
  type GrantHolder,
  type KeyRecord,
  keyRecords,
  loginRuleRecords,
  readGrant,
  roles,
  userRecords,
} from "@swarmkit/spec/access";
import { wireTexts } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";
import type { GuestPrincipal, UserPrincipal } from "../model/principal.ts";
import { findRecord } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

const remedy = "run 'swarmctl login', or ask an administrator for a new key";

/** `keyId` is empty if the client presented no key. `wallNow` is the wall clock. */
export function authenticate(
  view: ReadView,
  keyId: string,
  wallNow: Millis,
): UserPrincipal | GuestPrincipal {
  const key = keyId === "" ? undefined : findRecord(view, keyRecords, keyId);
  const name = key?.user ?? "";
  const asGuest = (why: string): GuestPrincipal => ({
    kind: "guest",
    keyId,
    name,
    reason: `${why}; ${remedy}`,
  });
  if (keyId === "") return asGuest("the client presented no key");
  if (key === undefined) return asGuest("the key is unknown to this swarm, or has been revoked");
  const grants = [...findHolders(view, key).values()].map(readGrant);
  if (key.isRevoked || grants.length === 0) return asGuest(`the key of ${name} has been revoked`);
  const expiresAt = key.expiresAt === 0 ? Infinity : key.expiresAt;
  if (expiresAt <= wallNow) return asGuest(wireTexts.keyExpired.format(name));
  const { parentKeyId = "" } = key;
  if (parentKeyId !== "" && !isParentValid(view, parentKeyId, key, wallNow))
    return asGuest(
      `the key that created the link for ${name} has been revoked or has lost its rights`,
    );
  return {
    kind: "user",
    name,
    keyId,
    expiresAt,
    ...combineGrants(grants),
    ...(grants.length > 1 && { grants }),
  };
}

/** Returns the records that give a key its rights now, by rule. An added user is under the empty name. */
export function findHolders(view: ReadView, key: KeyRecord): ReadonlyMap<string, GrantHolder> {
  const others = key.otherRules ? key.otherRules.split(",").map((it) => it.split(":")) : [];
  const current = [[key.rule, key.holderId], ...others].flatMap(([rule = "", id]) => {
    const holder =
      rule === ""
        ? findRecord(view, userRecords, key.user)
        : findRecord(view, loginRuleRecords, rule);
    return holder !== undefined && holder.id === id ? [[rule, holder] as const] : [];
  });
  // A rule's role can change after the login.
  const strongest = roles.findLast((role) => current.some(([, holder]) => holder.role === role));
  return new Map(current.filter(([, { role }]) => strongest === undefined || role === strongest));
}

/** A parent that is newer than its child was revoked and then registered again, possibly for another user. */
function isParentValid(view: ReadView, keyId: string, child: KeyRecord, wallNow: Millis): boolean {
  const parent = findRecord(view, keyRecords, keyId);
  if (parent === undefined || parent.parentKeyId !== "" || parent.createdAt > child.createdAt)
    return false;
  const creator = authenticate(view, keyId, wallNow);
  // A demoted administrator must not keep another user's rights through a link.
  return creator.kind === "user" && (creator.name === child.user || creator.role === "admin");
}
