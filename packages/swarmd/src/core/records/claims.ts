// Records what stacks own, in the transactions that create, change and remove their objects.
import type { Message, ServiceSpec } from "@swarmkit/proto/types";
import { readIntent } from "@swarmkit/spec/admission";
import { routeKey, routesOf } from "@swarmkit/spec/gateway";
import { otherMarkers } from "@swarmkit/spec/labels";
import {
  type Claim,
  type ClaimKey,
  claimKey,
  claimRecords,
  deploymentRecords,
  newClaim,
} from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf, withoutDigest } from "@swarmkit/spec/stack";
import { fromTimestamp, type Millis } from "../lib/time.ts";
import type { ReadView, Tables, WriteTransaction } from "../store/types.ts";
import { changeRecord, findRecord, findResources, putRecord, removeRecord } from "./records.ts";

export type ObjectKind = "config" | "network" | "secret";

/** The records of a huge port range would not fit in a transaction. A stack has the rest only while it uses them. */
const claimsPerServiceMax = 500;
/** How long a deployment may take from a secret or config to its first service. */
const deploymentGapMsMax: Millis = 120_000;

export function findClaim(view: ReadView, key: ClaimKey): Claim | undefined {
  return findRecord(view, claimRecords, claimKey(key));
}

/** For a route, this includes the claims to the paths below it. */
export function listClaims(view: ReadView, kind: string, name?: string): readonly Claim[] {
  const prefix = name === undefined ? `${kind}/` : claimKey({ kind, name, stack: "" });
  return findResources(view, claimRecords, prefix).map(claimRecords.read);
}

export function listObjectClaims(
  view: ReadView,
  kind: ObjectKind,
  { id, spec }: Tables[ObjectKind],
): readonly Claim[] {
  return listClaims(view, kind, spec.annotations.name).filter(({ objectId }) => objectId === id);
}

export function putClaim(tx: WriteTransaction, claim: ClaimKey & Partial<Claim>): void {
  putRecord(tx, claimRecords, claimKey(claim), { ...newClaim, ...claim });
}

export function removeClaims(tx: WriteTransaction, claims: readonly ClaimKey[]): void {
  for (const claim of claims) removeRecord(tx, claimRecords, claimKey(claim));
}

/** Returns the name, routes and ports of a service. */
export function listUses(spec: ServiceSpec | undefined): readonly ClaimKey[] {
  if (spec === undefined || ownerIdOf(spec) !== undefined) return [];
  const stack = stackOf({ spec }) ?? "";
  const ports = (spec.endpoint?.ports ?? []).filter(({ publishedPort }) => publishedPort !== 0);
  return [
    { kind: "service", name: spec.annotations.name, stack },
    ...routesOf(spec).map((route) => ({ kind: "route", name: routeKey(route), stack })),
    ...ports.map(({ publishedPort }) => ({ kind: "port", name: String(publishedPort), stack })),
  ].slice(0, claimsPerServiceMax);
}

/** Authorization has allowed the service what it uses, so a stack that has merely kept the same thing loses it. */
export function claimUses(tx: WriteTransaction, uses: readonly ClaimKey[]): void {
  for (const use of uses) {
    const claims = listClaims(tx, use.kind, use.name);
    const own = claims.find(({ name, stack }) => name === use.name && stack === use.stack);
    if (own === undefined)
      removeClaims(
        tx,
        claims.filter(({ isIdle, stack }) => isIdle && stack !== use.stack),
      );
    if (use.stack !== "" && own?.isIdle !== false)
      putClaim(tx, { creator: tx.author, ...own, ...use, isIdle: false });
  }
}

/** Call this after the write. `dropped` says what becomes of the claims that the stack no longer uses. */
export function recordService(
  tx: WriteTransaction,
  before: ServiceSpec | undefined,
  after: ServiceSpec | undefined,
  dropped: "kept" | "released" = "kept",
): void {
  const old = listUses(before);
  const uses = listUses(after);
  claimUses(tx, without(uses, old));
  const given = without(old, uses).filter(({ stack }) => stack !== "");
  const siblings = given.some(({ kind }) => kind !== "service")
    ? tx.find("service", { by: "all" }).filter((service) => stackOf(service) === given[0]?.stack)
    : [];
  const unused = without(
    given,
    siblings.flatMap(({ spec }) => listUses(spec)),
  );
  if (dropped === "released") removeClaims(tx, unused);
  else for (const use of unused) changeRecord(tx, claimRecords, claimKey(use), { isIdle: true });
}

export function without<T extends ClaimKey>(
  claims: readonly T[],
  others: readonly ClaimKey[],
): readonly T[] {
  const keys = new Set(others.map(claimKey));
  return claims.filter((claim) => !keys.has(claimKey(claim)));
}

/** Records an object that has just joined a stack. */
export function recordObject(
  tx: WriteTransaction,
  kind: ObjectKind,
  object: Tables[ObjectKind],
  request: Message,
  isByDeployer: boolean,
): void {
  const stack = stackOf(object);
  if (!stack) return;
  const key = { kind, name: object.spec.annotations.name, stack };
  const origin = findOrigin(tx, key, object, request);
  const isManual = origin !== "deployment";
  putClaim(tx, {
    ...key,
    creator: tx.author,
    objectId: object.id,
    isManual,
    isLent: isManual && !isByDeployer,
    isPresumed: origin === "unknown",
  });
}

function findOrigin(
  view: ReadView,
  key: ClaimKey,
  { spec }: Tables[ObjectKind],
  request: Message,
): "deployment" | "manual" | "unknown" {
  if (isSingleCommand(request)) return "manual";
  // A rerun of `docker stack deploy` does not touch its networks, so they could not be confirmed.
  if (key.kind === "network" || isDeploying(view, key.stack)) return "deployment";
  const series = withoutDigest(key.name);
  if (series !== key.name)
    return findClaim(view, { ...key, name: series })?.isManual ? "manual" : "deployment";
  return otherMarkers.content in spec.annotations.labels ? "deployment" : "unknown";
}

/** `docker stack deploy` and `docker secret create` send the same request, but only the first goes on to write a service. */
export function confirmDeployed(
  tx: WriteTransaction,
  spec: ServiceSpec,
  request: Message,
  now: Millis,
): void {
  const stack = stackOf({ spec });
  if (!stack || isSingleCommand(request) || isDeploying(tx, stack)) return;
  for (const kind of ["config", "secret"] as const) {
    for (const claim of listClaims(tx, kind)) {
      if (!claim.isPresumed || claim.stack !== stack || claim.creator !== tx.author) continue;
      const writtenAt = tx.get(kind, claim.objectId)?.meta.updatedAt;
      if (writtenAt && now - fromTimestamp(writtenAt) <= deploymentGapMsMax)
        putClaim(tx, { ...claim, isManual: false, isLent: false, isPresumed: false });
    }
  }
}

function isSingleCommand(request: Message): boolean {
  return readIntent(request)?.isReviewed === false;
}

function isDeploying(view: ReadView, stack: string): boolean {
  return findRecord(view, deploymentRecords, stack)?.state === "running";
}
