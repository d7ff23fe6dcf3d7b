// Decides when a running job of the repository must stop.

import { backupTimeoutPolicy, swarmKey, verificationRecords } from "@swarmkit/spec/backups";
import { readPolicy } from "@swarmkit/spec/policies";
import type { Millis } from "../lib/time.ts";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { findServiceOfKey, findStatus } from "./backup-status.ts";
import { isReplaced } from "./check-job.ts";
import { checkNoRestore } from "./repository.ts";
import type { Interruption, RepositoryJob } from "./repository-planner.ts";
import { findInterval, findVerification, type VerifyJob } from "./verification.ts";

const hourMs: Millis = 3_600_000;
const baseLimitMs: Millis = 6 * hourMs;
/** Nothing tells how large the first backup is. */
const firstLimitMs: Millis = 48 * hourMs;
const bytesPerHourMin = 2 ** 30;

const postponed: Interruption = { error: "the job was postponed", isPostponed: true };

export function findInterruption(
  view: ReadView,
  job: RepositoryJob,
  elapsedMs: Millis,
): Interruption | undefined {
  if (job.kind === "restore" || job.kind === "images") return undefined;
  if (job.kind === "check" && isReplaced(view, job))
    return { error: "the check was canceled", isPostponed: true };
  const failure = job.kind === "save" ? checkSave(view, job.key, elapsedMs) : undefined;
  if (failure !== undefined) return failure;
  if (checkNoRestore(view) !== undefined) return postponed;
  return job.kind === "verify" ? checkVerification(view, job, elapsedMs) : undefined;
}

/** An automatic verification gives way to a requested one, and to a change of its commands. */
function checkVerification(
  view: ReadView,
  { before, key }: VerifyJob,
  elapsedMs: Millis,
): Interruption | undefined {
  const { digest, isCanceled, serviceId } = findVerification(view, key);
  const givesWay =
    digest !== before.digest ||
    findInterval(view, key) === Infinity ||
    [...listRecords(view, verificationRecords).values()].some((it) => it.isRequested);
  if (isCanceled || serviceId !== before.serviceId || (givesWay && !before.isRequested))
    return postponed;
  // Loading a dump takes much longer than saving it.
  const limitMs = Math.max(findTimeout(view, key), estimateLimit(view, key));
  return checkLimit("verification", elapsedMs, limitMs);
}

function checkSave(view: ReadView, key: string, elapsedMs: Millis): Interruption | undefined {
  if (findStatus(view, key).isCanceled) return { error: "the backup was canceled" };
  const limitMs = findTimeout(view, key) || estimateLimit(view, key);
  // The swarm's backup has no policy, and includes the prune. restic's own limits apply to it.
  return key === swarmKey ? undefined : checkLimit("backup", elapsedMs, limitMs);
}

function checkLimit(what: string, elapsedMs: Millis, limitMs: Millis): Interruption | undefined {
  if (elapsedMs < limitMs) return undefined;
  const error = `the ${what} did not finish within ${backupTimeoutPolicy.type.format(limitMs)}; if it needs longer, raise --backup-timeout`;
  return { error };
}

/** Returns 0 if the service sets none. */
function findTimeout(view: ReadView, key: string): Millis {
  const service = findServiceOfKey(view, key);
  return service === undefined ? 0 : readPolicy(backupTimeoutPolicy, service.spec);
}

function estimateLimit(view: ReadView, key: string): Millis {
  const { bytes } = findStatus(view, key);
  return bytes === 0 ? firstLimitMs : baseLimitMs + Math.floor(bytes / bytesPerHourMin) * hourMs;
}
