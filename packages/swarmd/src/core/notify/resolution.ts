// Tells a recovery from the other ways in which a problem can disappear.

import { isStopped } from "@swarmkit/spec";
import { keyRecords } from "@swarmkit/spec/access";
import {
  currentKey,
  repositoryRecords,
  statusRecords,
  verificationRecords,
} from "@swarmkit/spec/backups";
import { listStackRevisions } from "@swarmkit/spec/deployments";
import { backupKey, backupRecords } from "@swarmkit/spec/local-data";
import { receiverProblemId } from "@swarmkit/spec/problems";
import { isCronJob } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { describeGateway } from "../gateway/gateway-status.ts";
import type { Millis } from "../lib/time.ts";
import { groupRecords } from "../records/node-groups.ts";
import { findRecord, listRecords } from "../records/records.ts";
import { listRuns } from "../releases/runs.ts";
import type { ReadView } from "../store/types.ts";
import { type Resolution, receiverRecords } from "./records.ts";

/** `key` is the ID of a problem that the scan no longer finds. */
export function findResolution(
  view: ReadView,
  key: string,
  openedAt: Millis,
  wallNow: Millis,
): Resolution {
  const [kind = ""] = key.split("/");
  const id = key.slice(kind.length + 1);
  switch (kind) {
    case "node":
    case "node-warning":
      return view.get("node", id.split("/")[0] ?? "") ? "recovered" : "removed";
    case "node-group-error":
    case "node-group-warning":
      return findRecord(view, groupRecords, id)?.state === "active" ? "recovered" : "removed";
    case "down":
    case "service":
    case "release":
    case "cron":
    case "data":
      return ofService(view, id, kind, openedAt);
    case "backup-failed":
    case "backup-unscheduled":
      return findRecord(view, statusRecords, id)?.schedule ? "recovered" : "stopped";
    case "backup-damaged":
    case "backup-check-failed":
      return findRecord(view, repositoryRecords, currentKey) ? "recovered" : "stopped";
    case "restore-failed":
      return view.find("service", { by: "name", name: id }).length > 0 ? "settled" : "removed";
    case "verification-failed":
      return (findRecord(view, verificationRecords, id)?.verifiedAt ?? 0) >= openedAt
        ? "recovered"
        : "stopped";
    case "key-expiring": {
      const keys = [...listRecords(view, keyRecords).values()].filter(({ user }) => user === id);
      return keys.some((key) => (key.expiresAt || Infinity) > wallNow) ? "recovered" : "removed";
    }
    case "receiver-failing": {
      const receivers = [...listRecords(view, receiverRecords).values()];
      return receivers.some((it) => receiverProblemId(it.id) === key) ? "recovered" : "removed";
    }
    case "snapshot":
      return findRecord(view, backupRecords, backupKey)?.error ? "stopped" : "recovered";
    case "certificate": {
      const { certificates, serviceId } = describeGateway(view, wallNow);
      if (serviceId === "") return "stopped";
      return certificates.some((one) => one.id.toLowerCase() === id) ? "recovered" : "removed";
    }
    case "deployment-interrupted": {
      const stacks = view.find("service", { by: "all" }).map(stackOf);
      const stack = stacks.find((name) => name?.toLowerCase() === id);
      if (stack === undefined) return "removed";
      return listStackRevisions(view, stack).at(-1)?.outcome === "deployed"
        ? "recovered"
        : "superseded";
    }
    default:
      return "recovered";
  }
}

function ofService(view: ReadView, id: string, kind: string, openedAt: Millis): Resolution {
  const spec = view.get("service", id)?.spec;
  if (spec === undefined) return "removed";
  if (isStopped(spec)) return "stopped";
  if (kind === "cron") {
    if (!isCronJob(spec)) return "stopped";
    // Removing the failed run uncovers an earlier success.
    const hasRun = listRuns(view, id).some(
      ({ endedAt, result }) =>
        result === "running" || (result === "succeeded" && endedAt >= openedAt),
    );
    return hasRun ? "recovered" : "removed";
  }
  if (spec.replicated?.replicas === 0) return "stopped";
  // The task may have returned to its data, or that data may have been given up.
  return kind === "data" ? "settled" : "recovered";
}
