// The store's records of users, their keys and the rules for logins. Times are Unix milliseconds.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
import { type GrantFields, noGrantFields } from "./grant.ts";

/** A record from which keys get their rights. */
export interface GrantHolder extends GrantFields {
  /** Random, so that the keys of a removed holder stay invalid if its name is used again. */
  readonly id: string;
  readonly createdAt: number;
}

/** A user that an administrator has added. Keyed by the user's name. */
export type UserRecord = GrantHolder;

const noHolder: GrantHolder = { ...noGrantFields, id: "", createdAt: 0 };

export const userRecords: RecordKind<UserRecord> = defineRecordKind<UserRecord>(
  resourceKinds.user,
  "Users and their roles",
  noHolder,
);

/** Gives a grant to the ID tokens that match it. Keyed by the rule's name. */
export interface LoginRuleRecord extends GrantHolder {
  readonly issuer: string;
}

export const loginRuleRecords: RecordKind<LoginRuleRecord> = defineRecordKind<LoginRuleRecord>(
  resourceKinds.loginRule,
  "Rules that map ID tokens to roles",
  { ...noHolder, issuer: "" },
);

/** Keyed by the key's ID: the SHA-256 digest of its SubjectPublicKeyInfo, in lowercase hexadecimal. */
export interface KeyRecord {
  /** The name under which the key's requests are audited. */
  readonly user: string;
  /** The login rule that holds the key's grant. Empty if the record of `user` holds it. */
  readonly rule: string;
  /** The `id` of that holder. */
  readonly holderId: string;
  readonly createdAt: number;
  /** 0 if the key does not expire. */
  readonly expiresAt: number;
  /** A revoked login keeps its record until it expires, so that its token cannot be replayed. */
  readonly isRevoked: boolean;
}

export const keyRecords: RecordKind<KeyRecord> = defineRecordKind<KeyRecord>(
  resourceKinds.userKey,
  "The public keys of users",
  { user: "", rule: "", holderId: "", createdAt: 0, expiresAt: 0, isRevoked: false },
);
