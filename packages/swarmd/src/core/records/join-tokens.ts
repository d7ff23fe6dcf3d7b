// Expiring join tokens. They have the format of the swarm's two permanent tokens, but only their hashes are stored.
// All times are on the wall clock, because they must mean the same to the next leader.
import type { Cluster, NodeRole } from "@swarmkit/proto/types";
import { noProvenance, type Provenance } from "@swarmkit/spec/access";
import { type Labels, resourceKinds } from "@swarmkit/spec/labels";
import {
  defineRecordKind,
  json,
  oneOf,
  type RecordKind,
  toStringMap,
} from "@swarmkit/spec/records";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { toBase36 } from "../lib/base36.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import {
  changeRecord,
  findRecord,
  findResources,
  listRecords,
  putRecord,
  removeRecord,
} from "./records.ts";

export const joinTokensMax = 1000;
const idLength = 12;
const secretBytes = 16;
const secretDigits = 25;

/** Keyed by the token's ID, which is the end of its hash. */
export interface JoinTokenRecord extends Provenance {
  readonly hash: string;
  /** The hash of the role's permanent token. Rotating that token or the root CA thus revokes this one, under any leader. */
  readonly parentHash: string;
  readonly role: NodeRole;
  readonly expiresAt: Millis;
  readonly uses: number;
  readonly used: number;
  /** The labels of new nodes. */
  readonly labels: Labels;
  /** The node that last joined with the token. */
  readonly nodeId: string;
  readonly revokedBy: "" | "user" | "recovery";
}

export const joinTokenRecords: RecordKind<JoinTokenRecord> = defineRecordKind<JoinTokenRecord>(
  resourceKinds.joinToken,
  "Expiring join tokens",
  {
    ...noProvenance,
    hash: "",
    parentHash: "",
    role: oneOf(["WORKER", "MANAGER"], { unknown: "WORKER" }),
    expiresAt: 0,
    uses: 0,
    used: 0,
    labels: json(toStringMap),
    nodeId: "",
    revokedBy: "",
  },
);

export interface JoinTokenSpec {
  readonly provenance?: Provenance | undefined;
  readonly role: NodeRole;
  readonly expiresAt: Millis;
  readonly uses: number;
  readonly labels: Labels;
}

export interface JoinTokenContext {
  /** A cryptographic hash whose text ends in at least 12 lowercase letters or digits. */
  readonly hash: (text: string) => string;
  readonly wallNow: Millis;
}

export type JoinTokenState = "active" | "used" | "revoked" | "expired";

/** At the limit, the new token replaces one that is no longer active. A refusal writes nothing. */
export function createJoinToken(
  tx: WriteTransaction,
  { role, expiresAt, uses, labels, provenance }: JoinTokenSpec,
  context: JoinTokenContext & { readonly randomBytes: (length: number) => Uint8Array },
): Outcome<{ readonly id: string; readonly token: string }> {
  const cluster = findCluster(tx);
  if (cluster === undefined) return refuse("aborted", "the swarm is still initializing; try again");
  if (findResources(tx, joinTokenRecords).length >= joinTokensMax) {
    const records = [...listRecords(tx, joinTokenRecords)];
    const spent = records.find(([, old]) => joinTokenState(old, cluster, context) !== "active");
    if (spent === undefined) {
      const message = `the swarm has ${joinTokensMax} active join tokens, which is the limit; revoke one, or wait until one expires`;
      return refuse("resource-exhausted", message);
    }
    deleteJoinToken(tx, spent[0]);
  }
  const parent = permanentToken(cluster, role);
  const token = withNewSecret(parent, context.randomBytes);
  const hash = context.hash(token);
  const id = hash.slice(-idLength);
  putRecord(tx, joinTokenRecords, id, {
    ...provenance,
    hash,
    parentHash: context.hash(parent),
    role,
    expiresAt,
    uses,
    used: 0,
    labels,
    nodeId: "",
    revokedBy: "",
  });
  return succeed({ id, token });
}

/** Does nothing if the token does not exist. */
export function deleteJoinToken(tx: WriteTransaction, id: string): void {
  removeRecord(tx, joinTokenRecords, id);
}

export function findJoinToken(view: ReadView, hash: string): JoinTokenRecord | undefined {
  const record = findRecord(view, joinTokenRecords, hash.slice(-idLength));
  return record?.hash === hash ? record : undefined;
}

export function consumeJoinToken(tx: WriteTransaction, old: JoinTokenRecord, nodeId: string): void {
  const record = { ...old, used: old.used + 1, nodeId };
  putRecord(tx, joinTokenRecords, old.hash.slice(-idLength), record);
}

export function joinTokenState(
  record: JoinTokenRecord,
  cluster: Cluster,
  { hash, wallNow }: JoinTokenContext,
): JoinTokenState {
  if (record.used >= record.uses) return "used";
  if (record.revokedBy !== "") return "revoked";
  if (record.expiresAt <= wallNow) return "expired";
  return record.parentHash === hash(permanentToken(cluster, record.role)) ? "active" : "revoked";
}

/** Keeps the token's version and root CA digest. */
export function withNewSecret(token: string, randomBytes: (length: number) => Uint8Array): string {
  const secret = toBase36(randomBytes(secretBytes), secretDigits);
  return token.slice(0, token.lastIndexOf("-") + 1) + secret;
}

function permanentToken({ rootCa }: Cluster, role: NodeRole): string {
  return role === "MANAGER" ? rootCa.joinTokens.manager : rootCa.joinTokens.worker;
}

/** After a restore, any token may have been used or revoked without the store knowing. */
export function revokeJoinTokens(tx: WriteTransaction): void {
  for (const id of listRecords(tx, joinTokenRecords).keys())
    changeRecord(tx, joinTokenRecords, id, { revokedBy: "recovery" });
}
