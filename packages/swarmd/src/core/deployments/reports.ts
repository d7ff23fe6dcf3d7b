// Keeps the record of a stack's deployment in step with its client's reports.

import type { DeploymentReport } from "@swarmkit/proto/types";
import {
  type DeploymentRecord,
  findOwnRevision,
  isUnfinished,
  keptNamesMax,
  listStackRevisions,
  noDeployment,
} from "@swarmkit/spec/deployments";
import { deploymentRecords } from "@swarmkit/spec/records";
import {
  digestRevision,
  isUndecided,
  isUpdateHeld,
  type RevisionOutcome,
  revisionKey,
  stackRecords,
} from "@swarmkit/spec/releases";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { changeRecord, findRecord, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { takeFingerprint } from "./outcomes.ts";

/** Problems quote these in commands and send them to receivers. */
const namePattern = /^[\w.-]{1,255}$/;
const causePattern = /^(?:deploy|remove|rollback to \d{1,9})$/;

/** Returns the deployment's record, unless a later deployment has taken its place. */
export function checkReport(
  tx: WriteTransaction,
  report: DeploymentReport,
  now: Millis,
): Outcome<DeploymentRecord> {
  const { ageMs, cause, digest, event, stack } = report;
  if (stack === "" || !namePattern.test(digest) || !causePattern.test(cause))
    return refuse("invalid-argument", "the deployment has an invalid stack, digest or cause");
  const old = findRecord(tx, deploymentRecords, stack);
  const superseded = refuse("aborted", `a later deployment of stack ${stack} has started`);
  const isSame = old?.digest === digest;
  if (event !== "BEGIN") return isSame ? succeed(old) : superseded;
  const startedAt = Math.floor(now - ageMs);
  // A start in the future comes from an earlier leader's clock, and must not block deployments.
  const latestAt = Math.max(startedAt, old && old.startedAt <= now ? old.startedAt : startedAt);
  if (!isSame && latestAt > startedAt) return superseded;
  if (isSame && old.state !== "ended") return succeed({ ...old, startedAt: latestAt });
  const unfinished = old && isUnfinished(old) ? old : undefined;
  if (unfinished?.state === "running")
    changeOutcome(tx, stack, unfinished, "in progress", "superseded");
  const latest = listStackRevisions(tx, stack).at(-1);
  return succeed({
    ...noDeployment,
    digest,
    cause,
    startedAt: latestAt,
    firstRevision: (latest?.number ?? 0) + 1,
    changed: unfinished?.changed ?? [],
  });
}

/** `written` names the services that the report's transaction has created, changed or removed. */
export function saveReport(
  tx: WriteTransaction,
  { event, stack, ...report }: DeploymentReport,
  old: DeploymentRecord,
  written: readonly string[],
): void {
  // A renewal can arrive after the last report.
  if (event === "RENEW" && old.state === "ended") return;
  const hasProgress = event === "BEGIN" || event === "PROGRESS" || event === "END";
  const pending = hasProgress ? report.pending : old.pending;
  const changed = new Set([...old.changed, ...written].filter((name) => !pending.includes(name)));
  const record: DeploymentRecord = {
    ...old,
    state: event === "FAIL" ? "ended" : "running",
    reports: old.reports + 1,
    changed: [...changed].slice(0, keptNamesMax),
    pending: pending.slice(0, keptNamesMax).map((name) => (namePattern.test(name) ? name : "?")),
    fingerprint: hasProgress && pending.length === 0 ? takeFingerprint(tx, stack) : old.fingerprint,
  };
  changeOutcome(tx, stack, record, "interrupted", "in progress");
  if (event === "END" || event === "ABANDON") detach(tx, stack, record);
  else putRecord(tx, deploymentRecords, stack, record);
}

/** Decides what becomes of a deployment whose client has gone. */
export function detach(tx: WriteTransaction, stack: string, record: DeploymentRecord): void {
  const revision = findOwnRevision(tx, stack, record);
  const isOpen = revision !== undefined && isUndecided(revision.outcome);
  const state = isUnfinished(record) ? "interrupted" : isOpen ? "applied" : "ended";
  if (isOpen && state === "interrupted") changeOutcome(tx, stack, record, revision.outcome, state);
  putRecord(tx, deploymentRecords, stack, {
    ...record,
    state,
    pendingDigests: digestPending(tx, record),
  });
}

/** Someone may finish an interrupted deployment by hand, or with Docker's client, which sends no reports. */
export function endIfOverwritten(
  tx: WriteTransaction,
  stack: string,
  record: DeploymentRecord,
): void {
  if (digestPending(tx, record).every((digest, index) => digest !== record.pendingDigests[index]))
    changeRecord(tx, deploymentRecords, stack, { state: "ended" });
}

/** Neither scaling nor a restart gives a service its new version, but resuming a staged one does. */
function digestPending(view: ReadView, { pending }: DeploymentRecord): readonly string[] {
  return pending.map((name) => {
    const [service] = view.find("service", { by: "name", name });
    const spec = service && (isUpdateHeld(service) ? service.previousSpec : service.spec);
    return spec ? digestRevision({ ...spec, task: { ...spec.task, forceUpdate: 0 } }) : "none";
  });
}

function changeOutcome(
  tx: WriteTransaction,
  stack: string,
  record: DeploymentRecord,
  from: RevisionOutcome,
  outcome: RevisionOutcome,
): void {
  const revision = findOwnRevision(tx, stack, record);
  if (revision?.outcome === from)
    changeRecord(tx, stackRecords, revisionKey(stack, revision.number), { outcome });
}
