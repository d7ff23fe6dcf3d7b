// Data that is fetched only while it is shown. The conventions of summaries.ts apply.
import type { GetUsageRequest, GetUsageResponse } from "@swarmkit/proto/types";
import type { Reason } from "./summaries.ts";

export interface RevisionSummary {
  readonly number: number;
  readonly createdAt: number;
  readonly cause: string;
  readonly outcome: string;
  readonly changes: string;
  /** Why a rollback to it would be refused, if that is known. */
  readonly obstacle?: string;
  readonly isCurrent: boolean;
  /** Empty if the swarm made the revision itself. */
  readonly author: string;
}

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

export interface Explanation {
  readonly taskId: string;
  /** A sentence, such as "Task web.2 is waiting for a node". */
  readonly title: string;
  readonly reasons: readonly Reason[];
  /** The task whose log belongs to the explanation. */
  readonly quotedId?: string | undefined;
}

export interface JobSummary {
  /** The ID of its service. Its runs are the services with this `ownerId`. */
  readonly id: string;
  readonly name: string;
  /** Empty unless it is a cron job. */
  readonly schedule: string;
  readonly lastAt: number;
  /** Such as `running`, `succeeded` or `failed`. Empty before the first run. */
  readonly result: string;
  readonly error: string;
  readonly nextAt: number;
}

export interface RouteSummary {
  readonly id: string;
  /** The host and the path. */
  readonly name: string;
  readonly serviceId: string;
  readonly serviceName: string;
  readonly port: number;
  readonly healthyBackends: number;
  readonly backends: number;
  /** The certificate's state, such as `valid`, `failed` or `none`. */
  readonly certificate: string;
  readonly expiresAt: number;
}

export interface VolumeSummary {
  readonly id: string;
  readonly name: string;
  readonly scope: "local" | "cluster";
  readonly driver: string;
  readonly nodeIds: readonly string[];
  readonly status: string;
  /** The size of a local volume or the capacity of a cluster volume, if it is known. */
  readonly bytes: number | undefined;
  /** The tasks and containers that mount a local volume. */
  readonly users: readonly string[];
  /** Whether a local volume is the current copy of its data. Empty if it has none. */
  readonly copy: string;
  /** When and by whom a local volume was last used. */
  readonly lastUse: string;
  readonly stack: string;
}

/** A secret, config or network, without its data. */
export interface ResourceSummary {
  readonly id: string;
  readonly name: string;
  readonly stack: string;
  readonly createdAt: number;
  /** The services that use it. */
  readonly serviceIds: readonly string[];
}

export interface NetworkSummary extends ResourceSummary {
  readonly driver: string;
  readonly subnets: readonly string[];
}

export interface BackupSummary {
  readonly id: string;
  /** The name of its service, which may have been removed. */
  readonly name: string;
  readonly createdAt: number;
  readonly method: string;
  readonly files: readonly string[];
  /** 0 if it is not known. */
  readonly bytes: number;
  /** Such as `pinned` or `lost`. */
  readonly marks: readonly string[];
}

export interface BackupStatusSummary {
  readonly id: string;
  /** The name of a service, or the key of the swarm's own state. */
  readonly name: string;
  readonly schedule: string;
  /** As in `backup status`. */
  readonly state: string;
  /** The ID of the latest backup, or an empty string. */
  readonly backupId: string;
  readonly savedAt: number;
  readonly bytes: number;
  readonly verifiedAt: number;
  /** The lines about this service alone, for a list that shows only some services. */
  readonly notes: readonly string[];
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

export interface Listing<Row> {
  readonly rows: readonly Row[];
  /** Warnings to show with the rows, such as nodes that did not answer. */
  readonly notes: readonly string[];
}

export interface ObjectReference {
  readonly kind: "service" | "task" | "node";
  readonly id: string;
}

interface Query<Request, Result> {
  readonly request: Request;
  readonly result: Result;
}

type NoRequest = Readonly<Record<string, never>>;

export interface Queries {
  readonly usage: Query<Partial<GetUsageRequest>, GetUsageResponse>;
  /** Newest first. */
  readonly history: Query<{ readonly serviceId: string }, Listing<RevisionSummary>>;
  /** Newest first. The events of a service or node include those of its tasks. */
  readonly events: Query<
    { readonly serviceId?: string; readonly nodeId?: string },
    Listing<EventSummary>
  >;
  readonly explain: Query<{ readonly taskId: string }, Explanation>;
  /** The text of `inspect`, with environment values hidden. */
  readonly describe: Query<ObjectReference, { readonly text: string }>;
  /** The autoscaler's latest decision. Empty if there is none. */
  readonly autoscaling: Query<{ readonly serviceId: string }, { readonly text: string }>;
  readonly jobs: Query<NoRequest, Listing<JobSummary>>;
  readonly routes: Query<NoRequest, Listing<RouteSummary>>;
  readonly volumes: Query<NoRequest, Listing<VolumeSummary>>;
  readonly secrets: Query<NoRequest, Listing<ResourceSummary>>;
  readonly configs: Query<NoRequest, Listing<ResourceSummary>>;
  readonly networks: Query<NoRequest, Listing<NetworkSummary>>;
  /** Newest first. */
  readonly backups: Query<NoRequest, Listing<BackupSummary>>;
  /** `details` has a line for each error or warning, and for the state of the repository. */
  readonly backupStatus: Query<
    NoRequest,
    { readonly rows: readonly BackupStatusSummary[]; readonly details: readonly string[] }
  >;
  /** The text is undefined if the data is binary. */
  readonly config: Query<{ readonly id: string }, { readonly text: string | undefined }>;
  readonly users: Query<NoRequest, Listing<AccountSummary>>;
  /** The newest entries that contain every word of the text, in any case. */
  readonly audit: Query<{ readonly text: string }, Listing<AuditSummary>>;
  /** Newest first. */
  readonly deployments: Query<{ readonly stack: string }, Listing<RevisionSummary>>;
  /** The names of a service's environment variables. */
  readonly variables: Query<{ readonly serviceId: string }, { readonly names: readonly string[] }>;
  /** The end of a task's log, with secrets and environment values masked. */
  readonly excerpt: Query<{ readonly taskId: string }, { readonly lines: readonly string[] }>;
}

export type QueryName = keyof Queries;
export type QueryRequest<Name extends QueryName> = Queries[Name]["request"];
export type QueryResult<Name extends QueryName> = Queries[Name]["result"];

/** How long to wait after a result before asking again, while it is shown. */
export const refreshDelaysMs: Readonly<Record<QueryName, number>> = {
  usage: 5000,
  history: 3000,
  events: 3000,
  explain: 2000,
  describe: 5000,
  autoscaling: 5000,
  jobs: 3000,
  routes: 3000,
  // Each node's engine measures its volumes.
  volumes: 60_000,
  secrets: 5000,
  configs: 5000,
  networks: 5000,
  // The leader reads the repository.
  backups: 60_000,
  backupStatus: 2000,
  // A config never changes, and each read is audited.
  config: 3_600_000,
  users: 3000,
  // A search may read the whole log.
  audit: 30_000,
  deployments: 2000,
  variables: 5000,
  excerpt: 60_000,
};
