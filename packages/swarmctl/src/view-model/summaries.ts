// The rows that the user interfaces show. They survive JSON, and hold no secrets or environment values.
// Times are Unix milliseconds, or 0 if there is none. Strings may hold users' text, which a renderer must escape.

import type { TaskState } from "@swarmkit/proto/types";
import type {
  Reason as Found,
  Health,
  Problem as Listed,
  ServiceCounts,
  TaskPhase,
} from "@swarmkit/spec/problems";

export { healthOrder } from "@swarmkit/spec/problems";
export type { Health, ServiceCounts, TaskPhase };

export interface Reason extends Found {
  /** The rollback that the remedy offers besides its action. */
  readonly wayBack?: Found["action"];
}

export interface Problem extends Omit<Listed, "reasons"> {
  readonly reasons: readonly Reason[];
}

/** 0 means that the amount is not set. */
export interface Resources {
  readonly cpuCores: number;
  readonly memoryBytes: number;
}

export interface StackSummary {
  /** Equal to the name. */
  readonly id: string;
  readonly name: string;
  /** The worst health of its services. */
  readonly health: Health;
  readonly services: number;
  readonly running: number;
  readonly desired: number;
}

export interface RolloutSummary {
  readonly state:
    | "updating"
    | "paused"
    | "completed"
    | "rolling back"
    | "rollback paused"
    | "rolled back";
  readonly message: string;
  readonly isPausedByUser?: boolean;
  /** Running tasks of the current version, and of earlier ones. */
  readonly updated: number;
  readonly outdated: number;
  readonly startedAt: number;
  readonly completedAt: number;
}

/** The policy. The `autoscaling` query returns what the autoscaler is doing. */
export interface AutoscaleSummary {
  readonly min: number;
  readonly max: number;
  /** Targets, or 0 if not set. */
  readonly cpuPercent: number;
  readonly memoryPercent: number;
}

export type ServiceActionKind = "scale" | "restart" | "rollback" | "promote" | "run-job";
export type NodeActionKind = "drain" | "activate";

export interface ServiceSummary {
  readonly id: string;
  readonly name: string;
  /** Empty outside a stack. */
  readonly stack: string;
  /** For a run of a cron job or a hook, the service that it belongs to. Otherwise empty. */
  readonly ownerId: string;
  /** For a cron job that has run, the service of its latest run. Otherwise empty. */
  readonly latestRunId: string;
  readonly mode: "replicated" | "global" | "replicated-job" | "global-job" | "cron";
  readonly image: string;
  readonly health: Health;
  readonly counts: ServiceCounts;
  /** Published ports, such as `8080:80/tcp` or `127.0.0.1:5432:5432/tcp`. */
  readonly ports: readonly string[];
  /** Per task. */
  readonly reservations: Resources;
  readonly limits: Resources;
  /** The latest update. */
  readonly rollout: RolloutSummary | undefined;
  readonly autoscale: AutoscaleSummary | undefined;
  /** The actions that apply to it now. */
  readonly actions: readonly ServiceActionKind[];
  readonly updatedAt: number;
}

export interface TaskSummary {
  readonly id: string;
  /** Such as `web.1`. */
  readonly name: string;
  readonly serviceId: string;
  /** Empty until the task is scheduled. */
  readonly nodeId: string;
  readonly slot: number;
  readonly image: string;
  readonly state: TaskState;
  readonly desiredState: TaskState;
  readonly phase: TaskPhase;
  /** False once it has terminated or was told to stop. */
  readonly isActive: boolean;
  /** Whether it runs an earlier version of its service. */
  readonly isOutdated: boolean;
  readonly error: string;
  readonly changedAt: number;
  /** Set for a pod, in the order in which they start. */
  readonly containers?: readonly ContainerSummary[];
}

export interface ContainerSummary {
  /** `TASK/NAME`, which is also the key of its usage. */
  readonly id: string;
  readonly name: string;
  readonly role: string;
  readonly image: string;
  /** False if it has exited by the time its task is running. */
  readonly isLongRunning: boolean;
}

export interface NodeSummary {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly role: "manager" | "worker";
  readonly state: "ready" | "down" | "disconnected" | "unknown" | "pending";
  readonly availability: "active" | "pause" | "drain";
  /** Empty for a worker. */
  readonly managerStatus: "" | "leader" | "reachable" | "unreachable" | "unknown";
  /** Such as `linux/x86_64`. */
  readonly platform: string;
  /** The swarmd version. Empty for a Docker node. */
  readonly version: string;
  readonly capacity: Resources;
  /** The sum of its active tasks' reservations. */
  readonly reserved: Resources;
  readonly labels: Readonly<Record<string, string>>;
  readonly runningTasks: number;
  /** A sentence for each move from this node that is in progress. */
  readonly moves: readonly string[];
  /** Whether its drain has failed to move some volumes. */
  readonly hasFailedMoves: boolean;
  readonly actions: readonly NodeActionKind[];
}

export interface Connection {
  /** The rows are empty while `connecting`, and stale while `reconnecting`. `failed` is final. */
  readonly state: "connecting" | "live" | "reconnecting" | "failed";
  /** The cause of `reconnecting` or `failed`. */
  readonly message: string;
}

/** The row type of each live table. */
export interface ViewRows {
  readonly problems: Problem;
  readonly stacks: StackSummary;
  readonly services: ServiceSummary;
  readonly nodes: NodeSummary;
  readonly tasks: TaskSummary;
}

export type TableName = keyof ViewRows;

export interface TablePatch<Row> {
  /** New and changed rows, in no particular order. */
  readonly set: readonly Row[];
  readonly removed: readonly string[];
}

/** Unchanged tables are omitted. */
export type TablePatches = { readonly [Name in TableName]?: TablePatch<ViewRows[Name]> };

/** A snapshot replaces all tables, and a patch changes them. */
export interface ViewUpdate extends TablePatches {
  readonly kind: "snapshot" | "patch";
  readonly connection: Connection;
}
