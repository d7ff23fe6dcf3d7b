// What the stacks consist of: their revisions, jobs, routes, networks, files and data.
import { name, objectId } from "../checks.ts";
import type { ActionTable, Listing, NoRequest, Query, QueryTable } from "../tables.ts";

/** `name` is that of a service. */
export type DataAction =
  | { readonly kind: "back-up"; readonly name: string }
  | { readonly kind: "verify"; readonly name: string; readonly backupId: string }
  | { readonly kind: "restore"; readonly name: string; readonly backupId: string };

export const dataActions: ActionTable<DataAction> = {
  "back-up": { label: "Back up now", right: "services", fields: { name } },
  verify: { label: "Verify", right: "services", fields: { name, backupId: objectId } },
  restore: { label: "Restore", right: "swarm", fields: { name, backupId: objectId } },
};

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

export interface InventoryQueries {
  /** Newest first. */
  readonly history: Query<{ readonly serviceId: string }, Listing<RevisionSummary>>;
  /** Newest first. */
  readonly deployments: Query<{ readonly stack: string }, Listing<RevisionSummary>>;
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
}

export const inventoryQueries: QueryTable<InventoryQueries> = {
  history: { refreshMs: 3000, fields: { serviceId: objectId } },
  deployments: { refreshMs: 2000, fields: { stack: name } },
  jobs: { refreshMs: 3000, fields: {} },
  routes: { refreshMs: 3000, fields: {} },
  // Each node's engine measures its volumes.
  volumes: { refreshMs: 60_000, fields: {} },
  secrets: { refreshMs: 5000, fields: {} },
  configs: { refreshMs: 5000, fields: {} },
  networks: { refreshMs: 5000, fields: {} },
  // The leader reads the repository.
  backups: { refreshMs: 60_000, fields: {} },
  backupStatus: { refreshMs: 2000, fields: {} },
};
