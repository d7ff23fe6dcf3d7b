// Finds the person who is being removed, and the access that they have issued.
import type { OffboardingRequest } from "@swarmkit/proto/types";
import {
  findNameFault,
  type GrantHolder,
  newOffboarding,
  type OffboardingRecord,
  offboardingRecords,
  readGrant,
  userRecords,
} from "@swarmkit/spec/access";
import { findHolders } from "../access/authenticate.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { receiverRecords } from "../notify/records.ts";
import { findRecord, listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { followIssued, type Issued, listIssued, provenanceOf } from "../users/issued.ts";
import {
  identityOf,
  isNamedAfter,
  isSamePerson,
  isValid,
  listKeys,
  type UserContext,
} from "../users/keys.ts";
import { resolveName } from "../users/users.ts";

/** The record lists their IDs. */
const keptMax = 500;
const idPrefixLengthMin = 12;

export interface Person {
  /** What the record is once it has the request's choices. */
  readonly record: OffboardingRecord;
  /** Whether this removal has changed anything yet. */
  readonly hasBegun: boolean;
  /** Whether the person is an added user, or has a valid key. */
  readonly hasAccess: boolean;
  readonly keyIds: readonly string[];
  /** Valid access, with each item before those that were issued through it. */
  readonly issued: readonly (Issued & { readonly isKept: boolean })[];
  /** How much valid access in the swarm has no recorded creator. */
  readonly unattributed: number;
}

export function findPerson(
  view: ReadView,
  request: OffboardingRequest,
  context: UserContext,
): Outcome<Person> {
  const all = [...listIssued(view, context), ...listReceivers(view)];
  const found = findName(view, request, context, all);
  if (!found.ok) return found;
  const name = found.value;
  const lockout = checkCaller(view, name, context);
  if (lockout !== undefined) return lockout;
  const keys = listKeys(view).filter(([, key]) => isSamePerson(name, key.user));
  const keyIds = keys.flatMap(([id]) => (isValid(view, id, context.wallNow) ? id : []));
  const user = findRecord(view, userRecords, name);
  const hasAccess = user !== undefined || keyIds.length > 0;
  // Whoever has access could have written the record, or has the name of someone who left earlier.
  const stored = hasAccess ? undefined : findRecord(view, offboardingRecords, identityOf(name));
  if (stored?.phase === "unknown")
    return refuse("failed-precondition", "a later release has begun this removal; upgrade swarmd");
  const holders = [user ?? [], ...keys.map(([, key]) => [...findHolders(view, key).values()])];
  const begun = stored ?? startRecord(name, holders.flat(), context);
  const chosen = addKept(begun, request.keep, all);
  if (!chosen.ok) return chosen;
  const issued = trace(chosen.value, all);
  // Only an administrator can issue access, so this also finds one who has been demoted.
  const wasAdmin = begun.wasAdmin || request.wasAdmin || issued.length > 0;
  return succeed({
    record: {
      ...chosen.value,
      wasAdmin,
      hadReceivers: begun.hadReceivers || hasReceiver(view, []),
    },
    hasBegun: stored !== undefined,
    hasAccess,
    keyIds,
    issued: issued
      .filter((it) => it.isValid)
      .map((it) => ({ ...it, isKept: chosen.value.kept.includes(it.id) })),
    unattributed: all.filter((it) => it.isValid && it.createdBy === "").length,
  });
}

/** swarmctl has generated each key on its creator's computer, so the person may have a copy of these. */
export function listKeptKeys({ issued }: Person): readonly Issued[] {
  return issued.filter(({ isKept, kind }) => isKept && kind === "key");
}

export function hasKeptAdminKey(view: ReadView, person: Person): boolean {
  return listKeptKeys(person).some(
    ({ name }) => findRecord(view, userRecords, name)?.role === "admin",
  );
}

export function hasAccessToRevoke({ hasAccess, issued }: Person): boolean {
  return hasAccess || issued.some(({ isKept }) => !isKept);
}

/** Whether problems are still reported once the items that are not kept have been revoked. */
export function hasReceiver(view: ReadView, issued: Person["issued"]): boolean {
  return [...listRecords(view, receiverRecords).values()].some(
    ({ format, id }) => format !== "heartbeat" && !issued.some((it) => it.id === id && !it.isKept),
  );
}

function listReceivers(view: ReadView): readonly Issued[] {
  return [...listRecords(view, receiverRecords)].map(([name, { createdBy, createdWith, id }]) => ({
    kind: "receiver",
    name,
    id,
    createdBy,
    createdWith,
    isInUse: false,
    isValid: true,
  }));
}

/** A command that is repeated must not move on to a login that merely has a similar name. */
function findName(
  view: ReadView,
  request: OffboardingRequest,
  context: UserContext,
  all: readonly Issued[],
): Outcome<string> {
  const name = request.name.toLowerCase();
  if (findRecord(view, userRecords, name) !== undefined) return succeed(name);
  const exact = findRecord(view, offboardingRecords, identityOf(name));
  if (exact !== undefined) return succeed(exact.name);
  const current = resolveName(view, { name, mayBeRevoked: true }, context, all);
  if (!current.ok && current.code !== "not-found") return current;
  const earlier = [...listRecords(view, offboardingRecords).values()].flatMap((it) =>
    isNamedAfter(name, it.name) ? it.name : [],
  );
  const names = [...(current.ok ? [current.value] : []), ...earlier];
  const [first, second] = new Map(names.map((it) => [identityOf(it), it])).values();
  if (second !== undefined)
    return refuse(
      "invalid-argument",
      `${name} is ambiguous; use a full name, such as ${first} or ${second}`,
    );
  if (first !== undefined) return succeed(first);
  const isLogin = /^[\w.+-]{1,64}@[\w.-]{1,100}$|^[^\s#]{1,80}#[\da-f]{12}$/.test(name);
  const fault = isLogin ? undefined : findNameFault(name);
  if (fault !== undefined) return refuse("invalid-argument", fault);
  if (request.wasAdmin) return succeed(name);
  return refuse(
    "not-found",
    `user ${name} not found; see 'swarmctl user ls', or add --admin for an administrator who has been revoked, is not logged in, or has used only SSH`,
  );
}

function checkCaller(
  view: ReadView,
  name: string,
  { principal }: UserContext,
): Refusal | undefined {
  if (principal.kind !== "user") return undefined;
  // A link's key is valid only while its creator's is.
  const { createdBy } = provenanceOf(view, principal);
  if (![principal.name, createdBy].some((it) => isSamePerson(name, it))) return undefined;
  return refuse(
    "failed-precondition",
    `your own access depends on ${name}; run the command as another administrator, or on a manager`,
  );
}

function startRecord(
  name: string,
  holders: readonly GrantHolder[],
  { wallNow }: UserContext,
): OffboardingRecord {
  const grants = holders.map(readGrant);
  return {
    ...newOffboarding,
    name,
    wasAdmin: grants.some(({ role }) => role === "admin"),
    stacks: [...new Set(grants.flatMap(({ stacks }) => stacks))],
    startedAt: Math.floor(wallNow),
  };
}

/** Adds what the request names, and what the caller's access depends on. */
function addKept(
  record: OffboardingRecord,
  wanted: readonly string[],
  all: readonly Issued[],
): Outcome<OffboardingRecord> {
  // The person knows these tokens, and could use them at any time.
  const isNamed = ({ id, kind, name }: Issued, text: string): boolean =>
    kind !== "join token" &&
    kind !== "invitation" &&
    (name.toLowerCase() === text.toLowerCase() ||
      (kind === "key" && text.length >= idPrefixLengthMin && id.startsWith(text)));
  const unknown = wanted.find((text) => !all.some((it) => isNamed(it, text)));
  if (unknown !== undefined)
    return refuse(
      "not-found",
      `no user, key, login rule or receiver is named ${JSON.stringify(unknown.slice(0, 100))}; correct --keep`,
    );
  const traced = trace(record, all);
  const named = traced.filter((it) => it.isInUse || wanted.some((text) => isNamed(it, text)));
  // A key is of no use without its user.
  const owners = named.flatMap(({ kind, name }) => (kind === "key" ? name : []));
  const added = [
    ...named,
    ...traced.filter((it) => it.kind === "user" && owners.includes(it.name)),
  ];
  const union = (ids: readonly string[], items: readonly Issued[]): readonly string[] => [
    ...new Set([...ids, ...items.map(({ id }) => id)]),
  ];
  const kept = union(record.kept, added);
  if (kept.length > keptMax)
    return refuse("resource-exhausted", `at most ${keptMax} items can be kept; keep fewer`);
  // The person may have used a kept key. The caller vouches for their own.
  const vouched = added.filter(({ isInUse, kind }) => isInUse || kind !== "key");
  return succeed({ ...record, kept, trusted: union(record.trusted, vouched) });
}

/** Also starts at the kept items, because what has led to them may have been revoked. */
function trace(record: OffboardingRecord, all: readonly Issued[]): readonly Issued[] {
  const [kept, trusted] = [new Set(record.kept), new Set(record.trusted)];
  const first = all.filter((it) => isSamePerson(record.name, it.createdBy) || kept.has(it.id));
  return followIssued(all, first, ({ id, isInUse }) => isInUse || trusted.has(id));
}
