// The handlers for users that an administrator adds. Names ignore case, and are stored in lowercase.
import type {
  AddUserKeyRequest,
  AddUserRequest,
  ListUsersRequest,
  ListUsersResponse,
  RevokeUserRequest,
  RevokeUserResponse,
  UpdateUserRequest,
  User,
  UserKey,
  UserResponse,
  WhoAmIRequest,
} from "@swarmkit/proto/types";
import {
  findGrantFault,
  findNameFault,
  type Grant,
  type GrantFields,
  type GrantHolder,
  type KeyRecord,
  noGrantFields,
  readGrant,
  rootAuthor,
  toGrantFields,
  userRecords,
} from "@swarmkit/spec/access";
import { findHolders } from "../access/authenticate.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { fromTimestamp, type Millis } from "../lib/time.ts";
import { checkFirstUse } from "../records/manager-support.ts";
import {
  changeRecord,
  findRecord,
  findResource,
  findResources,
  listRecords,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { type Issued, listIssued, provenanceOf, traceIssued } from "./issued.ts";
import {
  describeKey,
  describeOwner,
  identityOf,
  isIssued,
  isNamedAfter,
  isShortLived,
  isValid,
  listKeys,
  registerKey,
  revokeKey,
  sweepKeys,
  type UserContext,
} from "./keys.ts";

const usersMax = 5000;

export function addUser(
  request: AddUserRequest,
  tx: WriteTransaction,
  context: UserContext,
): Outcome<UserResponse> {
  const name = request.name.toLowerCase();
  const fault = findNameFault(request.name);
  if (fault !== undefined) return refuse("invalid-argument", fault);
  const grant = checkGrant(request.grant);
  if (!grant.ok) return grant;
  if (findRecord(tx, userRecords, name) !== undefined) {
    const remedy = `change it with 'swarmctl user update ${name}', or give it another key with 'swarmctl user add-key ${name}'`;
    return refuse("already-exists", `user ${name} already exists; ${remedy}`);
  }
  if (findResources(tx, userRecords).length >= usersMax)
    return refuse(
      "resource-exhausted",
      `the swarm has ${usersMax} users, which is the limit; revoke some, or use login rules`,
    );
  putRecord(tx, userRecords, name, {
    ...grant.value,
    ...provenanceOf(tx, context.principal),
    id: context.ids(),
    createdAt: context.wallNow,
  });
  return addUserKey(request, tx, context);
}

export function addUserKey(
  request: AddUserKeyRequest,
  tx: WriteTransaction,
  { principal, wallNow }: UserContext,
): Outcome<UserResponse> {
  const name = request.name.toLowerCase();
  const holder = findRecord(tx, userRecords, name);
  if (holder === undefined) return notFound(name);
  if (!/^[0-9a-f]{64}$/.test(request.keyId))
    return refuse(
      "invalid-argument",
      "the key ID must be a SHA-256 digest in lowercase hexadecimal",
    );
  const expiresAt = request.expiresAt && Math.floor(fromTimestamp(request.expiresAt));
  if (expiresAt !== undefined && expiresAt <= wallNow)
    return refuse(
      "invalid-argument",
      "the key's expiry time has already passed; check the clocks of the client and the leader",
    );
  const unaware = checkFirstUse(tx, "users");
  if (unaware !== undefined) return unaware;
  const key = {
    ...provenanceOf(tx, principal),
    user: name,
    rule: "",
    holderId: holder.id,
    createdAt: wallNow,
    expiresAt: expiresAt ?? 0,
    isRevoked: false,
  };
  const registered = registerKey(tx, request.keyId, key);
  return registered.ok
    ? succeed({ user: describeUser(tx, name, holder, [registered.value]) })
    : registered;
}

export function updateUser(
  request: UpdateUserRequest,
  tx: WriteTransaction,
  context: UserContext,
): Outcome<UserResponse> {
  const name = request.name.toLowerCase();
  const resource = findResource(tx, userRecords, name);
  if (resource === undefined) return notFound(name);
  const grant = checkGrant(request.grant);
  if (!grant.ok) return grant;
  if (request.version !== 0 && request.version !== resource.meta.version?.index)
    return refuse("aborted", `user ${name} was changed by someone else; try again`);
  changeRecord(tx, userRecords, name, grant.value);
  sweepKeys(tx, context.wallNow);
  return succeed({ user: findUsers(tx, name, context.wallNow)[0] });
}

export function listUsers(
  { name }: ListUsersRequest,
  view: ReadView,
  { wallNow }: UserContext,
): Outcome<ListUsersResponse> {
  return succeed({ users: findUsers(view, name.toLowerCase(), wallNow) });
}

/** Works while managers are mixed, because taking access away is always safe. */
export function revokeUser(
  request: RevokeUserRequest,
  tx: WriteTransaction,
  context: UserContext,
): Outcome<RevokeUserResponse> {
  const { wallNow } = context;
  const all = sweepKeys(tx, wallNow);
  const found = resolveName(tx, request, context);
  if (!found.ok) return found;
  const name = found.value;
  // An invitation can have become a login since the caller listed it.
  const isMeant = (id: string, { origin, tokenId = "" }: KeyRecord): boolean =>
    id.startsWith(request.keyId) || (origin === "link" && tokenId.startsWith(request.keyId));
  const known = all.filter(
    ([id, key]) => identityOf(key.user) === identityOf(name) && isMeant(id, key),
  );
  const keys = known.filter(([id]) => isValid(tx, id, wallNow));
  const holders = known.flatMap(([, key]) => [...findHolders(tx, key).values()]);
  const { length: matches } = request.mayBeRevoked ? known : keys;
  if (request.keyId === "") removeRecord(tx, userRecords, name);
  else if (matches !== 1) {
    const what = `${matches === 0 ? "no" : "more than one"} valid key of ${name} has an ID that starts with that prefix`;
    return refuse(
      matches === 0 ? "not-found" : "invalid-argument",
      `${what}; see 'swarmctl user ls --keys'`,
    );
  }
  for (const [id] of keys) revokeKey(tx, id, wallNow);
  // The swarm does not record with which of a person's logins something was issued.
  const [loginId] = keys.find(([id]) => !id.startsWith(request.keyId)) ?? [];
  const keyPrefix = name.includes("#") ? "" : (loginId ?? request.keyId);
  return succeed({
    name,
    keyIds: keys.flatMap(([id, { origin }]) => (origin === "unused-link" ? [] : id)),
    rules: [
      ...new Set(keys.flatMap(([, key]) => (key.rule ? [...findHolders(tx, key).keys()] : []))),
    ],
    issued: {
      ...traceIssued(listIssued(tx, context), name, keyPrefix),
      roles: [...new Set(holders.map(({ role }) => role))],
    },
  });
}

export function whoAmI(
  _: WhoAmIRequest,
  view: ReadView,
  { principal, wallNow }: UserContext,
): Outcome<UserResponse> {
  if (principal.kind === "user") return describeOwner(view, principal.keyId, wallNow);
  const isReadOnly = principal.kind === "read-only";
  const grant = readGrant({ ...noGrantFields, role: isReadOnly ? "viewer" : "admin" });
  return succeed({
    user: { name: isReadOnly ? "read-only" : "root", grant, rule: "", keys: [], version: 0 },
  });
}

export function notFound(name: string): Refusal {
  const remedy = name.includes("#")
    ? "the rights of a login come from its rule, see 'swarmctl login-rule ls'"
    : "see 'swarmctl user ls'";
  return refuse("not-found", `user ${name.slice(0, 100)} not found; ${remedy}`);
}

function checkGrant(grant: Grant = readGrant(noGrantFields)): Outcome<GrantFields> {
  const fault = findGrantFault(grant);
  return fault === undefined ? succeed(toGrantFields(grant)) : refuse("invalid-argument", fault);
}

/** An added user's name takes precedence over the readable part of a login's name. */
export function resolveName(
  view: ReadView,
  request: Omit<RevokeUserRequest, "keyId">,
  context: UserContext,
  all?: readonly Issued[],
): Outcome<string> {
  const name = request.name.toLowerCase();
  if (findRecord(view, userRecords, name) !== undefined) return succeed(name);
  const isExact = (user: string): boolean =>
    identityOf(user) === identityOf(name) || user.startsWith(`${name}#`);
  const isNamed = (user: string): boolean => isExact(user) || isNamedAfter(name, user);
  const loggedIn = listKeys(view).flatMap(([id, { user }]) =>
    isNamed(user) && isValid(view, id, context.wallNow) ? user : [],
  );
  const issued = all ?? listIssued(view, context);
  const creators = [...new Set(issued.map(({ createdBy }) => createdBy))].filter(
    (user) =>
      user !== "" &&
      user !== rootAuthor &&
      isNamed(user) &&
      traceIssued(issued, user, "").items.length > 0,
  );
  const named = request.mayBeRevoked ? [...creators, ...loggedIn] : loggedIn;
  const matching = named.some(isExact) ? named.filter(isExact) : named;
  const [first, ...others] = new Map(matching.map((it) => [identityOf(it), it])).values();
  if (first === undefined && creators.length > 0) {
    const remedy = `see 'swarmctl user ls --keys', 'login-rule ls' and 'cluster token ls', or add --issued to revoke it`;
    return refuse(
      "not-found",
      `user ${creators[0]} not found, but access that the user has issued is still valid; ${remedy}`,
    );
  }
  if (first === undefined) return notFound(name);
  return others.length === 0
    ? succeed(first)
    : refuse(
        "invalid-argument",
        `${name} is ambiguous; use a full name, such as ${first} or ${others[0]}`,
      );
}

/** `only` is a name, or empty for all users. An added key that has expired is listed, so that someone notices. */
function findUsers(view: ReadView, only: string, wallNow: Millis): readonly User[] {
  const isWanted = (name: string): boolean => only === "" || name === only;
  const users = new Map<string, User>();
  for (const [name, holder] of listRecords(view, userRecords, only))
    if (isWanted(name)) users.set(`${name} `, describeUser(view, name, holder, []));
  for (const [id, key] of listKeys(view)) {
    const { user: name } = key;
    if (!isWanted(name) || key.isRevoked) continue;
    if (key.origin === "unused-link" && !isIssued(key)) continue;
    if (isShortLived(key) && !isValid(view, id, wallNow)) continue;
    for (const [rule, holder] of findHolders(view, key)) {
      const grant = readGrant(holder);
      const user = users.get(`${name} ${rule}`) ?? { name, grant, rule, keys: [], version: 0 };
      const keys = [...user.keys, describeKey(id, key, wallNow)];
      users.set(`${name} ${rule}`, { ...user, keys });
    }
  }
  return [...users].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, user]) => user);
}

function describeUser(
  view: ReadView,
  name: string,
  holder: GrantHolder,
  keys: readonly UserKey[],
): User {
  const version = findResource(view, userRecords, name)?.meta.version?.index ?? 0;
  return {
    name,
    grant: readGrant(holder),
    rule: "",
    keys,
    version,
    createdBy: holder.createdBy || undefined,
  };
}
