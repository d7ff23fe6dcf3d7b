// What the stacks consist of: their revisions, jobs, routes, networks, files and data.
import { list, name, objectId, objectIds, optional, text } from "../checks.ts";
import type { ActionTable, Listing, NoRequest, Query, QueryTable } from "../tables.ts";

/** The cards that one query describes, each of which costs a request for the stack's history. */
export const stackCardsMax = 24;

/** `name` is that of a service, except in `revert-copy`. */
export type DataAction =
  | { readonly kind: "back-up" | "update-image"; readonly name: string }
  | { readonly kind: "update-images"; readonly stack: string }
  | { readonly kind: "verify"; readonly name: string; readonly backupId: string }
  /** Without an ID, it restores the latest backup. */
  | { readonly kind: "restore"; readonly name: string; readonly backupId?: string }
  /** Puts back an old copy, together with those that the same operation has left. `node` may be empty. */
  | { readonly kind: "revert-copy"; readonly name: string; readonly node: string };

export const dataActions: ActionTable<DataAction> = {
  "back-up": { label: "Back up now", right: "services", fields: { name } },
  verify: { label: "Verify", right: "services", fields: { name, backupId: objectId } },
  restore: { label: "Restore", right: "swarm", fields: { name, backupId: optional(objectId) } },
  "revert-copy": { label: "Put back", right: "swarm", fields: { name, node: text } },
  "update-image": { label: "Update image", right: "services", fields: { name } },
  "update-images": { label: "Update images", right: "services", fields: { stack: name } },
};

/** What the live rows do not say about a stack. */
export interface StackDetails {
  readonly name: string;
  /** The routes, and then the published ports. An address without a scheme is not known to be a site. */
  readonly urls: readonly string[];
  /** The image of the service that users reach. */
  readonly image: string;
  readonly deployment?:
    | Pick<RevisionSummary, "author" | "createdAt" | "number" | "outcome">
    | undefined;
  /** The services for which the leader's last check has found a newer image. Only administrators may read that. */
  readonly outdated: readonly string[];
  /** One for each service with data. */
  readonly backups: readonly Pick<
    BackupStatusSummary,
    "isPartial" | "name" | "savedAt" | "state"
  >[];
}

export interface MountSummary {
  /** A volume's name, or a path: relative if it is the project's own, and otherwise the host's. */
  readonly name: string;
  /** The path in the container. */
  readonly target: string;
  readonly isExcluded: boolean;
}

/** The old copies that one operation has left. */
export interface OldCopiesSummary {
  /** The name of one of them, and its node. */
  readonly name: string;
  readonly nodeId: string;
  /** As in `volume ls --old`. */
  readonly reason: string;
  readonly createdAt: number;
  /** The data that they are copies of, named like mounts. */
  readonly originals: readonly string[];
  readonly hosts: readonly string[];
}

export interface DataSummary {
  /** The name of the service. */
  readonly name: string;
  readonly mounts: readonly MountSummary[];
  /** Newest first. */
  readonly oldCopies: readonly OldCopiesSummary[];
}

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
  readonly url: string;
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
  /** Whether the latest backup lacks some of the data, although the user has not excluded it. */
  readonly isPartial: boolean;
  /** Whether the leader would refuse a backup, because the service has no method. */
  readonly lacksMethod: boolean;
  /** The lines about this service alone, for a list that shows only some services. */
  readonly notes: readonly string[];
}

export interface InventoryQueries {
  readonly stacks: Query<{ readonly names: readonly string[] }, Listing<StackDetails>>;
  /** Has a row for each of these services that has data or old copies. */
  readonly data: Query<{ readonly serviceIds: readonly string[] }, Listing<DataSummary>>;
  /** Newest first. */
  readonly history: Query<{ readonly serviceId: string }, Listing<RevisionSummary>>;
  /** Newest first. */
  readonly deployments: Query<{ readonly stack: string }, Listing<RevisionSummary>>;
  readonly jobs: Query<NoRequest, Listing<JobSummary>>;
  readonly routes: Query<NoRequest, Listing<RouteSummary> & { readonly isEnabled: boolean }>;
  readonly volumes: Query<NoRequest, Listing<VolumeSummary>>;
  readonly secrets: Query<NoRequest, Listing<ResourceSummary>>;
  readonly configs: Query<NoRequest, Listing<ResourceSummary>>;
  readonly networks: Query<NoRequest, Listing<NetworkSummary>>;
  /** Newest first. */
  readonly backups: Query<NoRequest, Listing<BackupSummary>>;
  /** `details` has a line for each error or warning, and for the state of the repository. */
  readonly backupStatus: Query<
    NoRequest,
    {
      readonly rows: readonly BackupStatusSummary[];
      readonly details: readonly string[];
      readonly isEnabled: boolean;
      readonly isDamaged?: boolean;
    }
  >;
}

export const inventoryQueries: QueryTable<InventoryQueries> = {
  stacks: {
    refreshMs: 10_000,
    fields: { names: (value) => list(name)(value) && (value as unknown[]).length <= stackCardsMax },
  },
  // The nodes that have old copies list their volumes.
  data: { refreshMs: 15_000, fields: { serviceIds: objectIds } },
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
