// A backup does not know what was revoked after it was saved. Logins can be repeated, so a restore revokes their keys.
// Added keys and rules must keep working, so the operator is told to review them.

import type { StoreSnapshot } from "@swarmkit/proto/types";
import { keyRecords, loginRuleRecords } from "@swarmkit/spec/access";
import { nameSome } from "@swarmkit/spec/parse";
import type { Millis } from "../lib/time.ts";
import { listRecords } from "../records/records.ts";
import { createRoot, RootView } from "../store/root.ts";
import { fromSnapshot } from "../store/snapshot.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { isShortLived, isValid, listKeys, revokeKey } from "./keys.ts";

export interface RestoredAccess {
  /** Each is `USER:KEY_ID`, with the ID shortened as `swarmctl user ls --keys` shows it. */
  readonly keys: readonly string[];
  readonly rules: readonly string[];
}

export const restoredRootNote: string =
  "the root CA is the one in the backup; if it was rotated since, users need a new credential or CA hash, and if it was stolen, run 'swarmctl cluster ca --rotate' first";

export function revokeLogins(tx: WriteTransaction, wallNow: Millis): void {
  for (const [id, key] of listKeys(tx))
    if (isShortLived(key) && !key.isRevoked) revokeKey(tx, id, Math.floor(wallNow));
}

/** Returns undefined if the swarm has neither keys nor rules. */
export function findRestoredAccess(
  snapshot: StoreSnapshot,
  wallNow: Millis,
): RestoredAccess | undefined {
  const kinds = [keyRecords.kind, loginRuleRecords.kind];
  if (!snapshot.resources.some(({ kind }) => kinds.includes(kind))) return undefined;
  return listAccess(new RootView(fromSnapshot(snapshot, createRoot()).root), wallNow);
}

/** Returns the notes for the report of a recovery. */
export function describeRestoredAccess(view: ReadView, wallNow: Millis): readonly string[] {
  const { keys, rules } = listAccess(view, wallNow);
  const note = (what: string, names: readonly string[], command: string): readonly string[] =>
    names.length === 0
      ? []
      : [
          `these ${what} are valid again, even if they were revoked after the backup: ${nameSome(names)}; review 'swarmctl ${command}'`,
        ];
  return [
    ...note("users' keys", keys, "user ls --keys"),
    ...note("login rules", rules, "login-rule ls"),
    ...(keys.length + rules.length > 0 ? [restoredRootNote] : []),
  ];
}

function listAccess(view: ReadView, wallNow: Millis): RestoredAccess {
  const added = listKeys(view).filter(
    ([id, key]) => !isShortLived(key) && isValid(view, id, wallNow),
  );
  return {
    keys: added.map(([id, { user }]) => `${user}:${id.slice(0, 12)}`),
    rules: [...listRecords(view, loginRuleRecords).keys()],
  };
}
