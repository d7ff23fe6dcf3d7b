// Single-use login links. A link is stored like a key, so it expires, is revoked and is swept like one.
// An ordinary link lends its creator's access, and ends with it. An invitation is issued like a key, and traced like one.
import type { CreateLoginLinkResponse, UserResponse } from "@swarmkit/proto/types";
import {
  findWebOrigin,
  type KeyRecord,
  keyRecords,
  rootAuthor,
  userRecords,
  webName,
} from "@swarmkit/spec/access";
import { authenticate } from "../access/authenticate.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { authorOf } from "../model/author.ts";
import { checkFirstUse } from "../records/manager-support.ts";
import { findRecord, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { provenanceOf } from "./issued.ts";
import { describeOwner, hourMs, isIssued, isValid, registerKey, type UserContext } from "./keys.ts";

const linkLifetimeMs = 600_000;
const invitationLifetimeMs = 24 * hourMs;
const keyLifetimeMs = 12 * hourMs;

interface LinkRequest {
  readonly name: string;
  readonly isInvitation?: boolean | undefined;
  /** The digest of the link's token, which the shell generates. */
  readonly digest: string;
}

type Link = Omit<KeyRecord, "createdAt" | "isRevoked" | "origin">;

export function createLink(
  { digest, isInvitation, name }: LinkRequest,
  tx: WriteTransaction,
  context: UserContext,
): Outcome<Omit<CreateLoginLinkResponse, "token">> {
  const { principal, wallNow } = context;
  const user = name.toLowerCase() || (principal.kind === "user" ? principal.name : "");
  if (user === "")
    return refuse(
      "invalid-argument",
      "root has no key, so a link cannot log in as root; name a user from 'swarmctl user ls'",
    );
  const link = (isInvitation ? planInvitation : planOrdinaryLink)(tx, user, context);
  if (!link.ok) return link;
  const record = { ...link.value, createdAt: wallNow, isRevoked: false, origin: "unused-link" };
  const registered = registerKey(tx, `link-${digest}`, record);
  if (!registered.ok) return registered;
  const [web] = tx.find("service", { by: "name", name: webName });
  return succeed({
    name: user,
    expiresAt: toTimestamp(record.expiresAt),
    webOrigin: (web && findWebOrigin(web.spec)) ?? "",
    ...(isInvitation && { isInvitation }),
  });
}

function planOrdinaryLink(
  view: ReadView,
  user: string,
  { principal, wallNow }: UserContext,
): Outcome<Link> {
  const parentKeyId = principal.kind === "user" ? principal.keyId : "";
  const parent = findRecord(view, keyRecords, parentKeyId);
  if (
    principal.kind === "user" &&
    (parent?.origin === "link" || !isValid(view, parentKeyId, wallNow))
  )
    return refuse(
      "permission-denied",
      "a key that came from a link cannot create links; use your own key",
    );
  const isOwn = user === parent?.user;
  if (!isOwn && principal.kind === "user" && principal.role !== "admin")
    return refuse("permission-denied", "only an admin may create a link for another user");
  const holderId = isOwn ? parent.holderId : findRecord(view, userRecords, user)?.id;
  if (holderId === undefined) return notAdded(user);
  return succeed({
    user,
    rule: isOwn ? parent.rule : "",
    holderId,
    otherRules: (isOwn && parent.otherRules) || "",
    expiresAt: limitExpiry(view, parentKeyId, wallNow + linkLifetimeMs),
    parentKeyId,
  });
}

/** Has the conditions of `addUserKey`, including the role, because every valid key may make this request. */
function planInvitation(
  view: ReadView,
  user: string,
  { principal, wallNow }: UserContext,
): Outcome<Link> {
  const caller =
    principal.kind === "user" ? authenticate(view, principal.keyId, wallNow) : principal;
  if (caller.kind === "user" ? caller.role !== "admin" : authorOf(caller) !== rootAuthor)
    return refuse("permission-denied", "only an admin may create an invitation");
  const holderId = findRecord(view, userRecords, user)?.id;
  if (holderId === undefined) return notAdded(user);
  const unaware = checkFirstUse(view, "invitations");
  if (unaware !== undefined) return unaware;
  const expiresAt = wallNow + invitationLifetimeMs;
  return succeed({ ...provenanceOf(view, principal), user, rule: "", holderId, expiresAt });
}

function notAdded(user: string): Refusal {
  return refuse(
    "not-found",
    `user ${user.slice(0, 100)} not found among the added users; a person with single sign-on logs in at the provider`,
  );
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
      "the link has been used, has expired or has been revoked; ask for a new one, or create one with 'swarmctl web link'",
    );
  removeRecord(tx, keyRecords, linkId);
  const expiresAt = limitExpiry(tx, link.parentKeyId ?? "", wallNow + keyLifetimeMs);
  const registered = registerKey(tx, keyId, {
    ...link,
    ...(isIssued(link) && { tokenId: linkId }),
    origin: "link",
    createdAt: wallNow,
    expiresAt,
  });
  return registered.ok ? describeOwner(tx, keyId, wallNow) : registered;
}

function limitExpiry(view: ReadView, parentKeyId: string, wanted: Millis): Millis {
  return Math.min(wanted, findRecord(view, keyRecords, parentKeyId)?.expiresAt || Infinity);
}
