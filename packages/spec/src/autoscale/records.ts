import { resourceKinds } from "../labels.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";

export interface AutoscaleStatus {
  /**
   * - `active`: the replica count fits the load.
   * - `waiting`: for new tasks, an update or the stabilization window. This needs no attention.
   * - `limited`: the load needs more replicas than the service can get.
   * - `no-metrics`: the usage of some or all tasks is unknown.
   */
  readonly state: "active" | "waiting" | "limited" | "no-metrics";
  /** Contains no measurements, so that a steady service causes no writes. */
  readonly message: string;
}

/** The status of an autoscaled service and its last scaling step, keyed by service ID. */
export interface AutoscaleRecord extends AutoscaleStatus {
  readonly serviceName: string;
  /** 0 until the first step. */
  readonly scaledAt: number;
  readonly from: number;
  readonly to: number;
  readonly reason: string;
}

export const newAutoscaleRecord: AutoscaleRecord = {
  state: "waiting",
  message: "waiting for tasks to start and warm up",
  serviceName: "",
  scaledAt: 0,
  from: 0,
  to: 0,
  reason: "",
};

export const autoscaleRecords: RecordKind<AutoscaleRecord> = defineRecordKind(
  resourceKinds.autoscale,
  "The status of each autoscaled service",
  newAutoscaleRecord,
);

export function isAutoscaleProblem({ state }: AutoscaleStatus): boolean {
  return state === "limited" || state === "no-metrics";
}

/** Empty before the first step. */
export function describeLastScaling({ from, reason, scaledAt, to }: AutoscaleRecord): string {
  return scaledAt === 0
    ? ""
    : `scaled ${to > from ? "up" : "down"} from ${from} to ${to}: ${reason}`;
}

/** Describes a scaling step, or the start or end of a problem. Undefined for any other change to the record. */
export function describeAutoscaleChange(
  old: AutoscaleRecord | undefined,
  record: AutoscaleRecord,
): string | undefined {
  const before = old ?? newAutoscaleRecord;
  const isNews = record.message !== before.message && [before, record].some(isAutoscaleProblem);
  if (record.scaledAt === before.scaledAt) return isNews ? record.message : undefined;
  return (
    describeLastScaling(record) +
    (isNews && isAutoscaleProblem(record) ? `; ${record.message}` : "")
  );
}
