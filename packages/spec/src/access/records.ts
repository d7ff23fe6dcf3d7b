// The store's records of users, their keys and the rules for logins. Times are Unix milliseconds.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
import { type GrantFields, noGrantFields } from "./grant.ts";

/** Who has issued a user, key, login rule or join token. Empty in the records of earlier releases. */
export interface Provenance {
  readonly createdBy?: string;
  /** The ID of the creator's added key or login rule. Someone other than the named user may hold that key. */
  readonly createdWith?: string;
}

export const noProvenance: Required<Provenance> = { createdBy: "", createdWith: "" };

/** A record from which keys get their rights. */
export interface GrantHolder extends GrantFields, Provenance {
  /** Random, so that the keys of a removed holder stay invalid if its name is used again. */
  readonly id: string;
  readonly createdAt: number;
}

/** A user that an administrator has added. Keyed by the user's name. */
export type UserRecord = GrantHolder;

const noHolder: Required<GrantHolder> = { ...noGrantFields, ...noProvenance, id: "", createdAt: 0 };

export const userRecords: RecordKind<UserRecord> = defineRecordKind<UserRecord>(
  resourceKinds.user,
  "Users and their roles",
  noHolder,
);

/** Gives a grant to the ID tokens that match it. Keyed by the rule's name. */
export interface LoginRuleRecord extends GrantHolder {
  /** One of `loginKinds`. A rule of a kind that is unknown here matches nothing. */
  readonly kind: string;
  readonly issuer: string;
  readonly clientId: string;
  /** Separated by spaces. */
  readonly scopes: string;
  /** A JSON object with string values. */
  readonly claims: string;
  readonly caCertificates: string;
  readonly allowBearerTokens: boolean;
  readonly redirect?: string;
  /** Tells the feature checks, which cannot see internal secrets, that the rule's client has one. */
  readonly hasClientSecret?: boolean;
}

export const loginRuleRecords: RecordKind<LoginRuleRecord> = defineRecordKind<LoginRuleRecord>(
  resourceKinds.loginRule,
  "Rules that map ID tokens to roles",
  {
    ...noHolder,
    kind: "",
    issuer: "",
    clientId: "",
    scopes: "",
    claims: "{}",
    caCertificates: "",
    allowBearerTokens: false,
    redirect: "",
    hasClientSecret: false,
  },
);

/**
 * Keyed by the key's ID: the SHA-256 digest of its SubjectPublicKeyInfo, in lowercase hexadecimal. A login link that has
 * not been used is stored as a key too, under `link-` and the digest of its token, which no client's key can have as its ID.
 * An invitation and its login have a provenance instead of a parent.
 */
export interface KeyRecord extends Provenance {
  /** The name under which the key's requests are audited. */
  readonly user: string;
  /** The login rule that holds the key's grant. Empty if the record of `user` holds it. */
  readonly rule: string;
  /** The `id` of that holder. */
  readonly holderId: string;
  /** Further rules that the login matched, as `NAME:ID`, separated by commas. Earlier releases ignore them. */
  readonly otherRules?: string;
  readonly createdAt: number;
  /** 0 if the key does not expire. */
  readonly expiresAt: number;
  /** A revoked key keeps its record for a while, so that neither the key nor its token can be used to log in again. */
  readonly isRevoked: boolean;
  /** "login", "link" or "unused-link" for a short-lived key. Omitted or "added" for one that an administrator has added. */
  readonly origin?: string;
  /** The key that created the link. This key is valid only while that one is. */
  readonly parentKeyId?: string;
  /** Identifies the invitation or ID token that was exchanged for the key, if the token had an ID. */
  readonly tokenId?: string;
}

export const keyRecords: RecordKind<KeyRecord> = defineRecordKind<KeyRecord>(
  resourceKinds.userKey,
  "The public keys of users",
  {
    ...noProvenance,
    user: "",
    rule: "",
    holderId: "",
    otherRules: "",
    createdAt: 0,
    expiresAt: 0,
    isRevoked: false,
    origin: "added",
    parentKeyId: "",
    tokenId: "",
  },
);

const noticeMsMin = 10 * 60_000;
const noticeMsMax = 7 * 24 * 3_600_000;

/** How long before its expiry a key is reported. A key that is meant to be short-lived is not reported from the start. */
export function expiryNoticeMs(lifetimeMs: number): number {
  return Math.min(noticeMsMax, Math.max(noticeMsMin, lifetimeMs / 4));
}
