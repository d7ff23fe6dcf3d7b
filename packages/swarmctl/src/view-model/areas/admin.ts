// Users, secrets, notifications, the setup of a swarm, and the record of what has happened.
import type { EventSentence } from "../../format/event-sentence.ts";
import type { Chore } from "../../format/offboarding.ts";
import { flag, list, name, objectId, optional, text } from "../checks.ts";
import type { ActionTable, Listing, NoRequest, Query, QueryTable } from "../tables.ts";

/** The part of a user's rights that the page edits. */
export interface Rights {
  readonly role: string;
  readonly stacks: readonly string[];
  readonly exec: boolean;
}

export type AdminAction =
  /** `isByLink` chooses a login link over a credential for swarmctl. */
  | ({ readonly kind: "invite"; readonly name: string; readonly isByLink: boolean } & Rights)
  | ({ readonly kind: "change-role"; readonly name: string } & Rights)
  | { readonly kind: "login-link" | "test-receiver" | "remove-receiver"; readonly name: string }
  /** `keep` has the values of `--keep`. */
  | { readonly kind: "offboard"; readonly name: string; readonly keep: readonly string[] }
  /** Without a key, it revokes the user. */
  | {
      readonly kind: "revoke";
      readonly name: string;
      readonly keyId: string;
      readonly includesIssued: boolean;
    }
  | { readonly kind: "rotate-secret"; readonly name: string; readonly data: string }
  /** The stack is empty for a secret that belongs to none. */
  | {
      readonly kind: "create-secret";
      readonly name: string;
      readonly stack: string;
      readonly data: string;
    }
  | {
      readonly kind: "add-receiver";
      readonly name: string;
      readonly format: string;
      readonly url: string;
      readonly deployments: boolean;
      readonly logLines: boolean;
    }
  | { readonly kind: "enable-https"; readonly email: string };

export const newReceiver: AdminAction = {
  kind: "add-receiver",
  name: "",
  format: "slack",
  url: "",
  deployments: false,
  logLines: false,
};

const rights = { name: text, role: name, stacks: list(name), exec: flag };

export const adminActions: ActionTable<AdminAction> = {
  invite: { label: "Invite", right: "swarm", isTyped: true, fields: { ...rights, isByLink: flag } },
  "change-role": { label: "Change role", right: "swarm", isTyped: true, fields: rights },
  "login-link": { label: "Create link", right: "swarm", fields: { name } },
  offboard: { label: "Remove", right: "swarm", fields: { name, keep: list(name) } },
  revoke: { label: "Revoke", right: "swarm", fields: { name, keyId: text, includesIssued: flag } },
  "rotate-secret": {
    label: "Rotate",
    right: "services",
    isTyped: true,
    fields: { name, data: text },
  },
  "create-secret": {
    label: "Create secret",
    right: "services",
    isTyped: true,
    fields: { name: text, stack: text, data: text },
  },
  "add-receiver": {
    label: "Add receiver",
    right: "swarm",
    isTyped: true,
    fields: { name: text, format: name, url: text, deployments: flag, logLines: flag },
  },
  "test-receiver": { label: "Send test", right: "swarm", fields: { name } },
  "remove-receiver": { label: "Remove", right: "swarm", fields: { name } },
  "enable-https": {
    label: "Enable HTTPS",
    right: "swarm",
    isTyped: true,
    fields: { email: name },
  },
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
  readonly sentence: EventSentence;
}

export interface AccountSummary extends Rights {
  readonly id: string;
  readonly name: string;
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

export interface RemovalSummary {
  readonly name: string;
  readonly startedAt: number;
  readonly isFinished: boolean;
}

export interface IssuedSummary {
  /** The value of `--keep` that keeps it. */
  readonly keep: string;
  /** Such as "user ci (created by eve)". */
  readonly text: string;
}

export interface AuditSummary {
  readonly id: string;
  readonly at: number;
  readonly keyId: string;
  /** Such as "alice updated service shop_web". */
  readonly sentence: string;
  readonly result: string;
  /** The stack, fields, count and address. */
  readonly details: string;
}

/** Has no URL, which is a secret. */
export interface ReceiverSummary {
  readonly name: string;
  readonly format: string;
  /** `new` before the first delivery, then `ok` or `failing` by the latest one. */
  readonly state: string;
  readonly since: number;
  readonly error: string;
  readonly createdBy: string;
  /** Such as "problems after 30s" or "2 queued". */
  readonly facts: readonly string[];
}

export interface SetupState {
  readonly state: "missing" | "unfinished" | "failing" | "done" | "unknown";
  /** Empty if the state is `missing` or `done`. */
  readonly detail: string;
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
  /** The people whose removal has begun: unfinished ones first, then the newest. */
  readonly removals: Query<NoRequest, Listing<RemovalSummary>>;
  /** What a person's removal can keep instead of revoking it, and what it leaves to an administrator. */
  readonly removal: Query<
    { readonly name: string },
    { readonly issued: readonly IssuedSummary[]; readonly chores: readonly Chore[] }
  >;
  /** The newest entries that contain every word of the text, in any case. */
  readonly audit: Query<{ readonly text: string }, Listing<AuditSummary>>;
  readonly receivers: Query<NoRequest, Listing<ReceiverSummary>>;
  readonly setup: Query<NoRequest, Record<"https" | "backups" | "notifications", SetupState>>;
}

export const adminQueries: QueryTable<AdminQueries> = {
  events: {
    refreshMs: 3000,
    fields: { serviceId: optional(objectId), nodeId: optional(objectId) },
  },
  // A config never changes, and each read is audited.
  config: { refreshMs: 3_600_000, fields: { id: objectId } },
  users: { refreshMs: 3000, fields: {} },
  removals: { refreshMs: 3000, fields: {} },
  removal: { refreshMs: 10_000, fields: { name } },
  // A search may read the whole log.
  audit: { refreshMs: 30_000, fields: { text } },
  receivers: { refreshMs: 3000, fields: {} },
  setup: { refreshMs: 5000, fields: {} },
};
