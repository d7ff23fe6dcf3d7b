// Users, secrets and the record of what has happened.
import { flag, name, objectId, optional, text } from "../checks.ts";
import type { ActionTable, Listing, NoRequest, Query, QueryTable } from "../tables.ts";

export type AdminAction =
  | { readonly kind: "rotate-secret"; readonly name: string; readonly data: string }
  /** Without a key, it revokes the user. */
  | {
      readonly kind: "revoke";
      readonly name: string;
      readonly keyId: string;
      readonly includesIssued: boolean;
    };

export const adminActions: ActionTable<AdminAction> = {
  "rotate-secret": {
    label: "Rotate",
    right: "services",
    isTyped: true,
    fields: { name, data: text },
  },
  revoke: { label: "Revoke", right: "swarm", fields: { name, keyId: text, includesIssued: flag } },
};

export interface EventSummary {
  readonly at: number;
  /** The type of the object, such as `service`. */
  readonly kind: string;
  readonly action: string;
  readonly objectId: string;
  readonly name: string;
  readonly message: string;
  /** Empty for the swarm's own changes. */
  readonly author: string;
}

export interface AccountSummary {
  readonly id: string;
  readonly name: string;
  /** Such as "deployer of shop". */
  readonly role: string;
  /** The login rule. Empty for an added user. */
  readonly rule: string;
  readonly keys: readonly KeySummary[];
}

export interface KeySummary {
  readonly id: string;
  readonly origin: string;
  readonly createdAt: number;
  readonly createdBy: string;
  /** Such as "never", "expired" or "in 3 days". */
  readonly expiry: string;
}

export interface AuditSummary {
  readonly id: string;
  readonly at: number;
  readonly user: string;
  readonly keyId: string;
  /** Such as "UpdateService shop_web". */
  readonly request: string;
  readonly result: string;
  /** The type, stack, fields, count and address. */
  readonly details: string;
}

export interface AdminQueries {
  /** Newest first. The events of a service or node include those of its tasks. */
  readonly events: Query<
    { readonly serviceId?: string; readonly nodeId?: string },
    Listing<EventSummary>
  >;
  /** The text is undefined if the data is binary. */
  readonly config: Query<{ readonly id: string }, { readonly text: string | undefined }>;
  readonly users: Query<NoRequest, Listing<AccountSummary>>;
  /** The newest entries that contain every word of the text, in any case. */
  readonly audit: Query<{ readonly text: string }, Listing<AuditSummary>>;
}

export const adminQueries: QueryTable<AdminQueries> = {
  events: {
    refreshMs: 3000,
    fields: { serviceId: optional(objectId), nodeId: optional(objectId) },
  },
  // A config never changes, and each read is audited.
  config: { refreshMs: 3_600_000, fields: { id: objectId } },
  users: { refreshMs: 3000, fields: {} },
  // A search may read the whole log.
  audit: { refreshMs: 30_000, fields: { text } },
};
