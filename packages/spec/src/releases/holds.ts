// A hold limits an update to its canaries, or keeps it from starting at all. Its record says why, and the service's
// update status says the same in a form that every client shows and every manager obeys.
import type { Service, UpdateStatus } from "@swarmkit/proto/types";
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
import { isUpdatePaused } from "../update-state.ts";

/**
 * - `hook`: the pre-deploy hook has not succeeded yet.
 * - `canary`: the canaries are being updated.
 * - `promotion`: the canaries have been updated, and wait to be promoted.
 * - `rollout`: nothing but the user's pause holds the update.
 */
export type HoldStage = "hook" | "canary" | "promotion" | "rollout";

/** Keyed by service ID. The resource's payload has the service's settings from before the update. */
export interface HoldRecord {
  /** The service's spec version. If it differs, a leader that ignores holds has changed the service. */
  readonly specIndex: number;
  readonly stage: HoldStage;
  /** When the stage began or was resumed. */
  readonly since: number;
  /** Set by the user, in any stage. */
  readonly isPaused: boolean;
  /** Why the hook or the canaries failed. */
  readonly failure: string;
  /** The ID of the hook's job. Empty until it is created. */
  readonly hookId: string;
  readonly hasHookPassed: boolean;
  /** Whether the update stays in the hook stage until the deployment of its stack resumes it. */
  readonly isStaged: boolean;
  /** Comma-separated slot numbers or, for a global service, node IDs. Empty until they are chosen. */
  readonly canaries: string;
}

export const newHold: HoldRecord = {
  specIndex: 0,
  stage: "rollout",
  since: 0,
  isPaused: false,
  failure: "",
  hookId: "",
  hasHookPassed: false,
  isStaged: false,
  canaries: "",
};

export const holdRecords: RecordKind<HoldRecord> = defineRecordKind(
  resourceKinds.hold,
  "Updates that wait for a hook, a promotion or the user",
  newHold,
);

/** Clients match on these messages, because a watch on the service is all that they have. */
const messages = {
  hook: "update held until the pre-deploy hook completes",
  "hook-failed": "update paused because the pre-deploy hook failed",
  staged: "update held until the deployment of the stack continues",
  promotion: "update held until the canaries are promoted",
  "canary-failed": "update paused because a canary failed",
  paused: "update paused by the user",
} as const;

const updatingCanaries = "canary update in progress";
const pausedAtCanaries = `${messages.paused} at its canaries`;
const pausedInHook = `${messages.paused} before its pre-deploy hook had completed`;

export type HoldReason = keyof typeof messages;

export function describeHold(hold: HoldRecord): Pick<UpdateStatus, "state" | "message"> {
  const { failure, hasHookPassed, isPaused, stage } = hold;
  if (failure !== "") {
    const what = messages[stage === "hook" ? "hook-failed" : "canary-failed"];
    return { state: "PAUSED", message: `${what}: ${failure}` };
  }
  if (isPaused && stage === "hook" && !hasHookPassed)
    return { state: "PAUSED", message: pausedInHook };
  if (isPaused && (stage === "canary" || stage === "promotion"))
    return { state: "PAUSED", message: pausedAtCanaries };
  if (isPaused || stage === "rollout") return { state: "PAUSED", message: messages.paused };
  if (stage === "canary") return { state: "UPDATING", message: updatingCanaries };
  return { state: "PAUSED", message: messages[hasHookPassed ? "staged" : stage] };
}

/** Returns undefined unless a hold has paused the service's update. */
export function findHoldReason(service: Service): HoldReason | undefined {
  if (!isUpdatePaused(service)) return undefined;
  const message = service.updateStatus?.message ?? "";
  const reasons = Object.keys(messages) as readonly HoldReason[];
  return reasons.find((reason) => message.startsWith(messages[reason]));
}

/** Whether the service's newest version has a hook that has not succeeded. */
export function awaitsHook(service: Service): boolean {
  const reason = findHoldReason(service);
  return (
    reason === "hook" || reason === "hook-failed" || service.updateStatus?.message === pausedInHook
  );
}

/** Whether the service's update is limited to its canaries, whatever their state. */
export function hasCanaries(service: Service): boolean {
  const [reason, message] = [findHoldReason(service), service.updateStatus?.message];
  if (reason === "promotion" || reason === "canary-failed") return true;
  return message?.startsWith(updatingCanaries) || message === pausedAtCanaries;
}
