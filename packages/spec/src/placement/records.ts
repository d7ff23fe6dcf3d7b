import { resourceKinds } from "../labels.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";

/** A service's latest rebalance, keyed by service ID. */
export interface RebalanceRecord {
  /** A `skipped` service has tasks that must not move, and `reason` says why. */
  readonly state: "running" | "done" | "skipped" | "failed";
  readonly isAutomatic: boolean;
  /** The moves that have been requested so far. */
  readonly movesCount: number;
  /** The comma-separated slots whose moves are in progress, and when they were requested. */
  readonly slots: string;
  readonly since: number;
  readonly reason: string;
}

export const newRebalance: RebalanceRecord = {
  state: "running",
  isAutomatic: false,
  movesCount: 0,
  slots: "",
  since: 0,
  reason: "",
};

export const rebalanceRecords: RecordKind<RebalanceRecord> = defineRecordKind(
  resourceKinds.rebalance,
  "The latest rebalance of each service",
  newRebalance,
);

/** Keeps a request within one Raft entry. A client sends more services in several requests. */
export const rebalancedServicesMax = 100;

/** The reason for skipping a service whose replicas `service move` can move. Earlier leaders write it too. */
export const localVolumesObstacle = "it has local volumes";
