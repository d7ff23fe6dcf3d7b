// The handlers that remove a person. Each call of `offboardUser` does what one transaction can do, and is idempotent.
// Nothing is rotated for good while the person could read its replacement, through issued access or the backups.

import type { Cluster, Offboarding, OffboardingRequest } from "@swarmkit/proto/types";
import {
  loginRuleRecords,
  type OffboardingRecord,
  offboardingRecords,
  userRecords,
} from "@swarmkit/spec/access";
import { swarmKey } from "@swarmkit/spec/backups";
import { nameSome } from "@swarmkit/spec/parse";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { findStatus } from "../backups/backup-status.ts";
import { findRepository, listPasswords, retirePasswords } from "../backups/repository.ts";
import { nextJoinTokens } from "../control/cluster-update.ts";
import type { RandomBytes } from "../control/context.ts";
import { revokeJoinToken } from "../control/expiring-tokens.ts";
import { assert } from "../lib/assert.ts";
import { toBase36 } from "../lib/base36.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { removeReceiver } from "../notify/receivers.ts";
import {
  changeRecord,
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
} from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { settleClientSecret } from "../users/client-secrets.ts";
import type { Issued } from "../users/issued.ts";
import { identityOf, revokeKey, type UserContext } from "../users/keys.ts";
import { listAdvice } from "./advice.ts";
import {
  canReadBackups,
  digestRoots,
  digestUnlockKey,
  findRootState,
  hasExternalCa,
  listExposedRepositories,
  savesBackups,
} from "./exposure.ts";
import { findPerson, hasAccessToRevoke, hasKeptAdminKey, type Person } from "./person.ts";
import { listSteps } from "./steps.ts";

export interface OffboardingContext extends UserContext {
  readonly randomBytes: RandomBytes;
}

/** With the person's own keys, their revocation stays within the 200 changes of a transaction. */
const itemsPerCallMax = 30;
const recordsMax = 1000;
const repositoriesMax = 20;
/** Keeps a response within one gRPC message. */
const listedItemsMax = 5000;
const passwordBytes = 24;
const passwordDigits = 38;

export function planOffboarding(
  request: OffboardingRequest,
  view: ReadView,
  context: UserContext,
): Outcome<Offboarding> {
  const person = findPerson(view, request, context);
  if (!person.ok) return person;
  const cluster = findCluster(view);
  if (cluster === undefined) return initializing;
  const { hasBegun, issued, record } = person.value;
  const current = { ...person.value, record: rewind(view, person.value) };
  return succeed({
    name: record.name,
    wasAdmin: record.wasAdmin,
    hasBegun,
    items: issued
      .slice(0, listedItemsMax)
      .map(({ createdWith: _, isValid: __, isKept, ...item }) => ({ item, isKept })),
    itemCount: issued.length,
    steps: listSteps(view, cluster, current, context),
    advice: listAdvice(view, cluster, current),
  });
}

export function offboardUser(
  request: OffboardingRequest,
  tx: WriteTransaction,
  context: OffboardingContext,
): Outcome<Offboarding> {
  const before = findPerson(tx, request, context);
  if (!before.ok) return before;
  if (findCluster(tx) === undefined) return initializing;
  const { name } = before.value.record;
  const key = identityOf(name);
  const full = findRecord(tx, offboardingRecords, key) ? undefined : makeRoom(tx);
  if (full !== undefined) return full;
  putRecord(tx, offboardingRecords, key, rewind(tx, before.value));
  revokeSome(tx, before.value, context.wallNow);
  // The record has the choices now.
  const again = { name, keep: [], wasAdmin: false };
  const after = findPerson(tx, again, context);
  if (!after.ok) return after;
  const record = advance(tx, after.value, context);
  // This cannot wait for the last rotation, because a manager's token gives full access.
  if (record.wasAdmin && hasAccessToRevoke(before.value)) rotateJoinTokens(tx, context);
  putRecord(tx, offboardingRecords, key, record);
  const plan = planOffboarding(again, tx, context);
  const isFinished = plan.ok && plan.value.steps.every(({ state }) => state === "done");
  putRecord(tx, offboardingRecords, key, { ...record, isFinished });
  return plan;
}

const initializing = refuse("aborted", "the swarm is still initializing; try again");

/** Starts over if the person could have read what has been rotated. */
function rewind(view: ReadView, person: Person): OffboardingRecord {
  const { record } = person;
  const hasRotated = record.phase === "rotating" || record.phase === "rotated";
  const isExposed =
    hasAccessToRevoke(person) ||
    hasKeptAdminKey(view, person) ||
    (hasRotated && canReadBackups(view, record));
  return isExposed ? { ...record, phase: "revoking" } : record;
}

function advance(
  tx: WriteTransaction,
  person: Person,
  context: OffboardingContext,
): OffboardingRecord {
  let record = rewind(tx, person);
  if (!record.wasAdmin || hasAccessToRevoke(person) || hasKeptAdminKey(tx, person)) return record;
  const { hash, randomBytes } = context;
  const newPassword = (): string => toBase36(randomBytes(passwordBytes), passwordDigits);
  const backup = findStatus(tx, swarmKey);
  if (record.phase === "revoking" || (record.phase === "revoked" && savesBackups(tx)))
    record = {
      ...record,
      phase: "revoked",
      hadBackups: record.hadBackups || savesBackups(tx),
      repositoryId: findRepository(tx).id || backup.repositoryId,
      earlierRepositoryIds: listExposedRepositories(record).slice(0, repositoriesMax),
      passwordCount: listPasswords(tx).length,
    };
  // A backup that is running still has the old kit.
  if (record.phase === "revoked" && !canReadBackups(tx, record) && !backup.isRunning) {
    retirePasswords(tx, record.passwordCount, newPassword());
    record = {
      ...record,
      phase: "rotating",
      roots: digestRoots(rotateJoinTokens(tx, context), hash),
    };
  }
  const cluster = getCluster(tx);
  const hasNewRoot = hasExternalCa(cluster) || findRootState(cluster, record, hash) === "done";
  if (record.phase !== "rotating" || !hasNewRoot) return record;
  // Until now, the old CA's key could certify a manager, which reads the unlock key and every password.
  const passwordCount = listPasswords(tx).length;
  retirePasswords(tx, passwordCount, newPassword());
  const unlockKey = digestUnlockKey(cluster, hash);
  return { ...record, phase: "rotated", backupTicket: backup.requested, passwordCount, unlockKey };
}

/** Runs when backups are enabled. The first one saves the current keys, so a later change of location is too late. */
export function reopenRemovals(tx: WriteTransaction, hasConsent: boolean): Refusal | undefined {
  const exposed = [...listRecords(tx, offboardingRecords)]
    .filter(([, it]) => it.phase !== "unknown" && canReadBackups(tx, it))
    .sort(([, left], [, right]) => right.startedAt - left.startedAt);
  const [latest] = exposed;
  if (latest === undefined) return undefined;
  if (!hasConsent)
    return refuse(
      "failed-precondition",
      `${nameSome(exposed.map(([, it]) => it.name))} could know this repository's key or password, and would read the swarm's current keys in the first backup; use a new location, with RESTIC_PASSWORD unset, and read old backups with restic and their kit; to restore from here anyway, add --expose-keys, and repeat 'swarmctl user offboard' afterwards`,
    );
  // The rotations of one removal replace the keys for all of them.
  const change = { phase: "revoking", isFinished: false, hadBackups: true } as const;
  changeRecord(tx, offboardingRecords, latest[0], change);
  return undefined;
}

/** Revokes the last items first, so that the next call can still trace the others. */
function revokeSome(tx: WriteTransaction, person: Person, wallNow: Millis): void {
  for (const id of person.keyIds) revokeKey(tx, id, wallNow);
  removeRecord(tx, userRecords, person.record.name);
  const items = person.issued.filter(({ isKept }) => !isKept);
  for (const item of items.slice(-itemsPerCallMax)) revokeItem(tx, item, wallNow);
}

/** The keys of a user or a rule are invalid without it. */
function revokeItem(tx: WriteTransaction, { id, kind, name }: Issued, wallNow: Millis): void {
  if (kind === "key" || kind === "invitation") revokeKey(tx, id, wallNow);
  else if (kind === "user") removeRecord(tx, userRecords, name);
  else if (kind === "join token") revokeJoinToken({ id }, tx);
  else if (kind === "receiver") removeReceiver({ name }, tx);
  else {
    const rule = findRecord(tx, loginRuleRecords, name);
    assert(rule !== undefined, "every other item is a login rule");
    removeRecord(tx, loginRuleRecords, name);
    settleClientSecret(tx, rule);
  }
}

/** This also revokes all expiring tokens. */
function rotateJoinTokens(tx: WriteTransaction, { randomBytes }: OffboardingContext): Cluster {
  const cluster = getCluster(tx);
  const rotation = { workerJoinToken: true, managerJoinToken: true, managerUnlockKey: false };
  const joinTokens = nextJoinTokens(cluster.rootCa.joinTokens, rotation, randomBytes);
  const written = tx.update("cluster", { ...cluster, rootCa: { ...cluster.rootCa, joinTokens } });
  assert(written.ok, "updating a cluster that was just read must succeed");
  return cluster;
}

function getCluster(view: ReadView): Cluster {
  const cluster = findCluster(view);
  assert(cluster !== undefined, "the handler has found the cluster");
  return cluster;
}

/** At the limit, forgets the oldest finished removal. */
function makeRoom(tx: WriteTransaction): Refusal | undefined {
  const records = [...listRecords(tx, offboardingRecords)];
  if (records.length < recordsMax) return undefined;
  const [oldest] = records
    .filter(([, { isFinished }]) => isFinished)
    .sort(([, left], [, right]) => left.startedAt - right.startedAt);
  if (oldest === undefined)
    return refuse(
      "resource-exhausted",
      `${recordsMax} removals are unfinished, which is the limit; finish some, or end them with --forget`,
    );
  removeRecord(tx, offboardingRecords, oldest[0]);
  return undefined;
}
