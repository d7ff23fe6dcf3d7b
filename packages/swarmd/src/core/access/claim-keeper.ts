// Keeps the records of ownership in step with what no handler sees: the writes of older leaders, automatic rollbacks,
// the nodes' volumes, and revoked grants.
import type { Resource } from "@swarmkit/proto/types";
import { loginRuleRecords, readGrant, userRecords } from "@swarmkit/spec/access";
import { listCopies } from "@swarmkit/spec/data-model";
import { claimRecords, copyRecords, isObjectKind } from "@swarmkit/spec/records";
import { stackOf } from "@swarmkit/spec/stack";
import {
  claimUses,
  findClaim,
  inheritClaims,
  listClaims,
  listUses,
  looksManual,
  type ObjectKind,
  putClaim,
  recordService,
  removeClaims,
  without,
} from "../records/claims.ts";
import { findResources, listRecords } from "../records/records.ts";
import type { Component } from "../store/component.ts";
import type { Batch, Commit, StoreEvent, WriteTransaction } from "../store/types.ts";
import { isGranted } from "./stack-claims.ts";
import { recordVolume } from "./volume-owners.ts";

/** Every other claim ends with its object. The first limit keeps one stack from displacing the others' claims. */
const idleClaimsPerStackMax = 1000;
const idleClaimsMax = 10_000;

const grantKinds = [userRecords, loginRuleRecords];
const watchedKinds = new Set([...grantKinds, claimRecords, copyRecords].map(({ kind }) => kind));

export class ClaimKeeper implements Component {
  readonly name = "claim-keeper";

  concerns(event: StoreEvent): boolean {
    if (event.table === "resource") return watchedKinds.has(event.object.kind);
    if (event.table !== "service") return isObjectKind(event.table);
    return event.kind === "remove" || event.object.updateStatus?.state === "ROLLBACK_STARTED";
  }

  start(store: Batch): void {
    const uses = store.find("service", { by: "all" }).flatMap(({ spec }) => listUses(spec));
    for (const use of uses) store.update((tx) => claimUses(tx, [use]));
    for (const claim of without([...listRecords(store, claimRecords).values()], uses)) {
      const { isIdle, kind, name, objectId } = claim;
      store.update((tx) => {
        if (isObjectKind(kind)) followObject(tx, kind, name);
        if (kind === "service") followRemoval(tx, name);
        // An older leader does not say who has dropped a port or replaced a volume, so the stack loses it.
        const isLost =
          kind === "volume"
            ? !listCopies(tx, name).some(({ dataId }) => dataId === objectId || objectId === "")
            : !isIdle && (kind === "port" || kind === "route");
        if (isLost) removeClaims(tx, [claim]);
      });
    }
    for (const kind of ["config", "network", "secret"] as const) {
      // The later versions of a series inherit from the first.
      const names = store.find(kind, { by: "all" }).map(({ spec }) => spec.annotations.name);
      for (const name of names.sort()) store.update((tx) => followObject(tx, kind, name));
    }
    const volumes = listCopies(store).map(({ name }) => name);
    for (const name of new Set(volumes)) store.update((tx) => recordVolume(tx, name));
  }

  handle({ events }: Commit, store: Batch): void {
    const relevant = events.filter(this.concerns);
    for (const event of relevant) {
      if (event.table === "resource" && event.kind !== "create")
        followGrant(store, event.kind === "update" ? event.old : event.object);
      store.update((tx) => follow(tx, event));
    }
    if (
      relevant.some(
        (it) => it.table === "resource" && it.kind === "update" && isIdleClaim(it.object),
      )
    )
      limitIdleClaims(store);
  }

  tick(): void {
    // Claims do not expire.
  }

  nextDeadline(): undefined {
    return undefined;
  }
}

function follow(tx: WriteTransaction, event: StoreEvent): void {
  const { object, table } = event;
  if (table === "config" || table === "network" || table === "secret")
    followObject(tx, table, object.spec.annotations.name, event.kind === "update");
  if (table === "resource" && object.kind === copyRecords.kind)
    recordVolume(tx, copyRecords.read(object).name);
  if (event.table !== "service") return;
  if (event.kind === "remove") followRemoval(tx, event.object.spec.annotations.name);
  if (event.kind === "update")
    recordService(tx, event.old.spec, tx.get("service", object.id)?.spec);
}

/** An adopted object is not lent, because its stack's deployers could remove it under the leader that created it. */
function followObject(
  tx: WriteTransaction,
  kind: ObjectKind,
  name: string,
  isRelabeled = false,
): void {
  const [object] = tx.find(kind, { by: "name", name });
  const stack = object && stackOf(object);
  // An administrator's loan is the only claim that does not depend on the label.
  const stale = listClaims(tx, kind, name).filter(
    (it) => it.objectId !== object?.id || (it.stack !== stack && !it.isShared),
  );
  removeClaims(tx, stale);
  if (object && listClaims(tx, kind, name).length === 0) inheritClaims(tx, kind, object);
  if (stack && object.spec.annotations.name === name && !findClaim(tx, { kind, name, stack }))
    putClaim(tx, {
      kind,
      name,
      stack,
      objectId: object.id,
      isManual: isRelabeled || looksManual(tx, kind, object),
    });
}

/** Covers a restored copy, which has no stack label, and a service that an older leader has removed or replaced. */
function followRemoval(tx: WriteTransaction, name: string): void {
  const claims = listClaims(tx, "service", name).filter(
    ({ objectId }) => !tx.get("service", objectId),
  );
  for (const claim of claims) {
    const [service] = tx.find("service", { by: "name", name });
    if (service === undefined) putClaim(tx, { ...claim, isIdle: true, isLent: false });
    else if (stackOf(service) !== claim.stack) removeClaims(tx, [claim]);
  }
}

/** A stack keeps a port or route beyond its grant only if a service has it. */
function followGrant(store: Batch, old: Resource): void {
  const records = grantKinds.find(({ kind }) => kind === old.kind);
  if (records === undefined) return;
  const before = readGrant(records.read(old));
  const current = store.get("resource", old.id);
  const after = current && readGrant(records.read(current));
  for (const claim of [...listClaims(store, "port"), ...listClaims(store, "route")])
    if (claim.isIdle && isGranted(before, claim) && !(after && isGranted(after, claim)))
      store.update((tx) => removeClaims(tx, [claim]));
}

function isIdleClaim({ annotations, kind }: Resource): boolean {
  return kind === claimRecords.kind && annotations.labels["isIdle"] === "true";
}

function limitIdleClaims(store: Batch): void {
  const newestFirst = findResources(store, claimRecords)
    .filter(isIdleClaim)
    .sort((left, right) => right.meta.version.index - left.meta.version.index);
  const byStack = Map.groupBy(newestFirst, ({ annotations }) => annotations.labels["stack"]);
  const excess = new Set([...byStack.values()].flatMap((own) => own.slice(idleClaimsPerStackMax)));
  const oldest = newestFirst.filter((it) => !excess.has(it)).slice(idleClaimsMax);
  for (const { id } of [...excess, ...oldest]) store.update((tx) => tx.remove("resource", id));
}
