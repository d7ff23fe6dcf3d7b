// Single-use login links. A link is stored like a key, so it expires, is revoked and is swept like one.
import type { CreateLoginLinkResponse, UserResponse } from "@swarmkit/proto/types";
import { findWebOrigin, keyRecords, userRecords, webName } from "@swarmkit/spec/access";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { findRecord, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { describeOwner, hourMs, isValid, registerKey, type UserContext } from "./keys.ts";

const linkLifetimeMs = 600_000;
const keyLifetimeMs = 12 * hourMs;

/** `digest` is that of the link's token, which the shell generates. */
export function createLink(
  request: { readonly name: string; readonly digest: string },
  tx: WriteTransaction,
  { principal, wallNow }: UserContext,
): Outcome<Omit<CreateLoginLinkResponse, "token">> {
  const parentKeyId = principal.kind === "user" ? principal.keyId : "";
  const parent = findRecord(tx, keyRecords, parentKeyId);
  if (
    principal.kind === "user" &&
    (parent?.origin === "link" || !isValid(tx, parentKeyId, wallNow))
  )
    return refuse(
      "permission-denied",
      "a key that came from a link cannot create links; use your own key",
    );
  const user = request.name.toLowerCase() || parent?.user;
  if (user === undefined)
    return refuse(
      "invalid-argument",
      "root has no key, so a link cannot log in as root; name a user from 'swarmctl user ls'",
    );
  const isOwn = user === parent?.user;
  if (!isOwn && principal.kind === "user" && principal.role !== "admin")
    return refuse("permission-denied", "only an admin may create a link for another user");
  const holderId = isOwn ? parent.holderId : findRecord(tx, userRecords, user)?.id;
  if (holderId === undefined)
    return refuse(
      "not-found",
      `user ${user.slice(0, 100)} not found among the added users; a person with single sign-on logs in at the provider`,
    );
  const expiresAt = limitExpiry(tx, parentKeyId, wallNow + linkLifetimeMs);
  const rule = isOwn ? parent.rule : "";
  const link = {
    user,
    rule,
    holderId,
    otherRules: (isOwn && parent.otherRules) || "",
    createdAt: wallNow,
    expiresAt,
    isRevoked: false,
    origin: "unused-link",
    parentKeyId,
  };
  const registered = registerKey(tx, `link-${request.digest}`, link);
  if (!registered.ok) return registered;
  const [web] = tx.find("service", { by: "name", name: webName });
  const webOrigin = (web && findWebOrigin(web.spec)) ?? "";
  return succeed({ name: user, expiresAt: toTimestamp(expiresAt), webOrigin });
}

export function useLink(
  { digest, keyId }: { readonly digest: string; readonly keyId: string },
  tx: WriteTransaction,
  { wallNow }: UserContext,
): Outcome<UserResponse> {
  const linkId = `link-${digest}`;
  const link = findRecord(tx, keyRecords, linkId);
  if (link === undefined || !isValid(tx, linkId, wallNow))
    return refuse(
      "permission-denied",
      "the link has been used, has expired or has been revoked; create another with 'swarmctl web link'",
    );
  removeRecord(tx, keyRecords, linkId);
  const expiresAt = limitExpiry(tx, link.parentKeyId ?? "", wallNow + keyLifetimeMs);
  const registered = registerKey(tx, keyId, {
    ...link,
    origin: "link",
    createdAt: wallNow,
    expiresAt,
  });
  return registered.ok ? describeOwner(tx, keyId, wallNow) : registered;
}

function limitExpiry(view: ReadView, parentKeyId: string, wanted: Millis): Millis {
  return Math.min(wanted, findRecord(view, keyRecords, parentKeyId)?.expiresAt || Infinity);
}
