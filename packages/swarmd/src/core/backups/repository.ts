// The repository's settings in the store.

import type { RecoveryKit } from "@swarmkit/proto/types";
import {
  currentKey,
  isAppendOnly,
  isRestoreActive,
  type KitVariables,
  newRepository,
  type RepositoryRecord,
  redactLocation,
  repositoryRecords,
  restoreRecords,
} from "@swarmkit/spec/backups";
import { type Outcome, type Refusal, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { isRecovering } from "../local-data/restore-holds.ts";
import {
  putInternalSecret,
  readInternalSecret,
  removeInternalSecret,
} from "../records/internal-secrets.ts";
import { findRecord, listRecords, putRecord, removeRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { obstacle } from "./backup-plan.ts";

const kitSecret = "backup/kit";
/** Stored before a repository is initialized with it, and never removed, so that no failure can lose it. */
const passwordSecret = "backup/password";
/** The other passwords that kits have had, in the order of their first use. */
const laterPasswordsSecret = "backup/later-passwords";

export function findKit(view: ReadView): Outcome<KitVariables> {
  const text = readInternalSecret(view, kitSecret);
  if (text !== undefined) return succeed(JSON.parse(text));
  return obstacle("backups are not enabled; run 'swarmctl backup enable LOCATION'");
}

export function checkEnabled(view: ReadView): Refusal | undefined {
  const kit = findKit(view);
  return kit.ok ? undefined : kit;
}

export function getRecoveryKit(_request: object, view: ReadView): Outcome<RecoveryKit> {
  const kit = findKit(view);
  return kit.ok ? succeed({ variables: kit.value }) : kit;
}

export function findRepository(view: ReadView): RepositoryRecord {
  return findRecord(view, repositoryRecords, currentKey) ?? newRepository;
}

/** Returns the variables that apply unless the user gives them. */
export function ensureDefaults(
  tx: WriteTransaction,
  location: string,
  fresh: string,
): KitVariables {
  const kit = findKit(tx);
  const current = kit.ok && kit.value["RESTIC_REPOSITORY"] === location ? kit.value : {};
  if (readInternalSecret(tx, passwordSecret) === undefined)
    putInternalSecret(tx, passwordSecret, fresh);
  return {
    RESTIC_PASSWORD: current["RESTIC_PASSWORD"] ?? listPasswords(tx).at(-1) ?? fresh,
    ...(isAppendOnly(current) && { SWARM_APPEND_ONLY: "true" }),
  };
}

/** Returns the generated password, and then the later ones. One that is used again keeps its place, because it may have leaked. */
export function listPasswords(view: ReadView): readonly string[] {
  const kit = findKit(view);
  const later: readonly string[] = JSON.parse(
    readInternalSecret(view, laterPasswordsSecret) ?? "[]",
  );
  const current = kit.ok ? kit.value["RESTIC_PASSWORD"] : undefined;
  const all = [readInternalSecret(view, passwordSecret), ...later, current];
  return [...new Set(all.flatMap((it) => it || []))];
}

/** Makes `fresh` the password of new repositories, unless they already get one that is not among the first `count`. */
export function retirePasswords(tx: WriteTransaction, count: number, fresh: string): void {
  const all = listPasswords(tx);
  if (all.length === 0 || all.length > count) return;
  const later = all.filter((it) => it !== readInternalSecret(tx, passwordSecret));
  putInternalSecret(tx, laterPasswordsSecret, JSON.stringify([...later, fresh]));
}

/** Runs before the kit is replaced or removed, which also covers a kit that an earlier release has stored. */
function rememberPassword(tx: WriteTransaction): void {
  const [, ...later] = listPasswords(tx);
  if (later.length > 0) putInternalSecret(tx, laterPasswordsSecret, JSON.stringify(later));
}

export function putKit(
  tx: WriteTransaction,
  kit: KitVariables,
  epoch: Millis,
  id: string = findRepository(tx).id,
): void {
  const location = redactLocation(kit["RESTIC_REPOSITORY"] ?? "");
  rememberPassword(tx);
  putInternalSecret(tx, kitSecret, JSON.stringify(kit));
  putRecord(tx, repositoryRecords, currentKey, {
    ...newRepository,
    id,
    location,
    epoch,
    prunedAt: epoch,
  });
}

export function disableBackups(_request: object, tx: WriteTransaction): Outcome<object> {
  const refusal = checkNoRestore(tx);
  if (refusal !== undefined) return refusal;
  rememberPassword(tx);
  removeInternalSecret(tx, kitSecret);
  removeRecord(tx, repositoryRecords, currentKey);
  return succeed({});
}

export function checkNoRestore(view: ReadView): Refusal | undefined {
  const [name] = [...listRecords(view, restoreRecords)].find(([, it]) => isRestoreActive(it)) ?? [];
  if (name === undefined) return undefined;
  const remedy = `wait, or run 'swarmctl backup restore ${name} --cancel'`;
  return obstacle(`service ${name} is being restored; ${remedy}`);
}

export function checkNoRecovery(view: ReadView): Refusal | undefined {
  if (!isRecovering(view)) return undefined;
  return obstacle("the swarm is being recovered; run 'swarmctl backup recover' first");
}
