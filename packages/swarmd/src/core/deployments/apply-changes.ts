// The handler of ApplyChanges: several requests, and a deployment's report, in one transaction.

import type {
  ApplyChangesRequest,
  ApplyChangesResponse,
  Finding,
  PlannedChange,
  Service,
  Version,
} from "@swarmkit/proto/types";
import { readFindings, readIntent, withFindings, withIntent } from "@swarmkit/spec/admission";
import {
  canReplaceAtomically,
  replaceIds,
  transactionChangesMax,
} from "@swarmkit/spec/deployments";
import { serviceName } from "@swarmkit/spec/text";
import type { Gzip } from "../access/scope.ts";
import { authorizeChange } from "../access/write-rules.ts";
import { admit } from "../control/admission.ts";
import { releasePorts, runHandler } from "../control/check-change.ts";
import type { RequestContext } from "../control/context.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { checkReport, saveReport } from "./reports.ts";

export function applyChanges(
  request: ApplyChangesRequest,
  tx: WriteTransaction,
  context: RequestContext,
  gzip: Gzip,
): Outcome<ApplyChangesResponse> {
  const { changes, deployment } = request;
  const record = deployment && checkReport(tx, deployment, context.now);
  const refusal = record?.ok === false ? record : checkPreconditions(request, tx);
  if (refusal !== undefined) return refusal;
  const removed = listRemoved(changes, tx);
  const createdIds = new Map<string, string>();
  /** The version of each written service before the transaction. */
  const versions = new Map<string, Version | undefined>();
  const findings: Finding[] = [];
  for (const [index, planned] of changes.entries()) {
    const change = authorizeChange(withIds(planned, createdIds), context.principal, {
      view: tx,
      gzip,
    });
    if (!change.ok) return change;
    const { restoreService, stageService, updateService } = change.value;
    const before = tx.get(
      "service",
      (updateService ?? restoreService ?? stageService)?.serviceId ?? "",
    );
    const specVersion = before && (versions.get(before.id) ?? before.meta.version);
    const own = { ...context, ...context.steps?.[index], specVersion };
    const createdName = change.value.createService?.spec?.annotations.name;
    const isReplacement = removed.some((it) => serviceName(it) === createdName);
    const outcome = admit(change.value, request, tx, { ...own, isReplacement }, () =>
      runHandler(withIntentOf(request, change.value), tx, own),
    );
    if (!outcome.ok) return outcome;
    findings.push(...readFindings(outcome.value));
    const { config, network, secret, service } = outcome.value;
    const created = config ?? network ?? secret;
    if (created !== undefined) createdIds.set(planned.createdId, created.id);
    if (service === undefined) continue;
    versions.set(service.id, specVersion ?? versions.get(service.id));
    if (index < changes.length - 1) releasePorts(tx, service.id);
  }
  const services = [...versions.keys()].flatMap((id) => tx.get("service", id) ?? []);
  if (deployment && record?.ok)
    saveReport(tx, deployment, record.value, [...removed, ...services].map(serviceName));
  return succeed(withFindings({ services }, findings));
}

function checkPreconditions(
  { changes, versions }: ApplyChangesRequest,
  view: ReadView,
): Refusal | undefined {
  if (changes.length > transactionChangesMax)
    return refuse("invalid-argument", `a transaction has at most ${transactionChangesMax} changes`);
  for (const { id, index, isOfSpec } of versions) {
    const service = view.get("service", id);
    const version = isOfSpec
      ? service?.specVersion
      : (service ?? view.get("node", id))?.meta.version;
    if ((version?.index ?? 0) !== index)
      return refuse("aborted", `service or node ${id} was changed by another client`);
  }
  const mayTakeData =
    changes.some(({ removeService }) => removeService === undefined) &&
    listRemoved(changes, view).some(({ spec }) => spec.task.container?.mounts.length);
  return mayTakeData && !canReplaceAtomically(view)
    ? refuse(
        "unimplemented",
        "a manager runs an earlier release, which would not wait for the removed service's tasks",
      )
    : undefined;
}

function listRemoved(changes: readonly PlannedChange[], view: ReadView): readonly Service[] {
  return changes.flatMap(
    ({ removeService }) => view.get("service", removeService?.serviceId ?? "") ?? [],
  );
}

/** These handlers record ownership by the client's intent. */
function withIntentOf(request: ApplyChangesRequest, change: PlannedChange): PlannedChange {
  const intent = readIntent(request);
  const fields = ["createConfig", "createNetwork", "createSecret", "removeService"] as const;
  const field = fields.find((it) => change[it]);
  return intent && field
    ? { ...change, [field]: withIntent({ ...change[field] }, intent) }
    : change;
}

/** Points a service's spec at the objects that the earlier changes have created. */
function withIds(change: PlannedChange, ids: ReadonlyMap<string, string>): PlannedChange {
  for (const field of [
    "createService",
    "updateService",
    "restoreService",
    "stageService",
  ] as const) {
    const spec = change[field]?.spec;
    if (spec !== undefined && ids.size > 0)
      return { ...change, [field]: { ...change[field], spec: replaceIds([spec], ids)[0] } };
  }
  return change;
}
