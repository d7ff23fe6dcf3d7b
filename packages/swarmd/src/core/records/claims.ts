// Records what stacks own, in the transactions that create, change and remove their objects.
import type { FileTarget, Message, ServiceSpec } from "@swarmkit/proto/types";
import { rootAuthor, userRecords } from "@swarmkit/spec/access";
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
import { seriesOf, stackOf, versionPrefixLengthMax, withoutDigest } from "@swarmkit/spec/stack";
import { fromTimestamp, type Millis } from "../lib/time.ts";
import type { ReadView, Tables, WriteTransaction } from "../store/types.ts";
import {
  changeRecord,
  findRecord,
  findResource,
  findResources,
  putRecord,
  removeRecord,
} from "./records.ts";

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

/** Returns the stored versions of a secret or config, whatever their stacks. */
export function listVersions(
  view: ReadView,
  kind: ObjectKind,
  member: Pick<Tables[ObjectKind], "spec">,
): readonly Tables[ObjectKind][] {
  const series = seriesOf(member);
  return view
    .find(kind, { by: "name-prefix", prefix: series.slice(0, versionPrefixLengthMax) })
    .filter((it) => kind !== "network" && seriesOf(it) === series);
}

/** A new version is lent or manual if its series is. */
export function inheritClaims(
  tx: WriteTransaction,
  kind: ObjectKind,
  object: Tables[ObjectKind],
): void {
  const own = { name: object.spec.annotations.name, objectId: object.id, creator: tx.author };
  const claims = listVersions(tx, kind, object)
    .filter((version) => stackOf(version) === stackOf(object))
    .flatMap((version) => listObjectClaims(tx, kind, version));
  for (const claim of claims)
    if (claim.isManual && !findClaim(tx, { ...claim, ...own }))
      putClaim(tx, { ...claim, ...own, isPresumed: false });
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
    const removedAt = own?.kind === "service" ? findRemovedAt(tx, own) : 0;
    if (use.stack !== "" && own?.isIdle !== false)
      putClaim(tx, { creator: tx.author, ...own, ...use, isIdle: false, removedAt });
  }
}

/** Returns 0 if the service has never been removed. An idle claim was last written by the removal. */
export function findRemovedAt(view: ReadView, claim: Claim): Millis {
  const writtenAt =
    claim.isIdle && findResource(view, claimRecords, claimKey(claim))?.meta.updatedAt;
  return writtenAt ? Math.floor(fromTimestamp(writtenAt)) : claim.removedAt;
}

/**
 * Call this after the write. `dropped` says what becomes of the claims that the stack no longer uses. A removal releases
 * only the ports and routes that an administrator has added, and only if the stack remains.
 */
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
  const hadCredentials = Boolean(before?.task.container?.pullOptions?.registryAuth);
  for (const use of unused) {
    const mayRelease =
      after !== undefined ||
      (siblings.length > 0 && use.kind !== "service" && isFromAdmin(tx, use));
    if (dropped === "released" && mayRelease) removeClaims(tx, [use]);
    else changeRecord(tx, claimRecords, claimKey(use), { isIdle: true, hadCredentials });
  }
}

/** For an administrator's transaction. An adopted claim counts, because a removal ended it under the older leader too. */
function isFromAdmin(tx: WriteTransaction, key: ClaimKey): boolean {
  const creator = findClaim(tx, key)?.creator ?? "";
  return (
    ["", rootAuthor, tx.author].includes(creator) ||
    findRecord(tx, userRecords, creator)?.role === "admin"
  );
}

export function without<T extends ClaimKey>(
  claims: readonly T[],
  others: readonly ClaimKey[],
): readonly T[] {
  const keys = new Set(others.map(claimKey));
  return claims.filter((claim) => !keys.has(claimKey(claim)));
}

/** Records a new object for its stack and its borrowers. */
export function recordObject(
  tx: WriteTransaction,
  kind: ObjectKind,
  object: Tables[ObjectKind],
  request: Message,
  isByDeployer: boolean,
): void {
  inheritClaims(tx, kind, object);
  const stack = stackOf(object);
  if (!stack) return;
  const key = { kind, name: object.spec.annotations.name, stack };
  const origin = findOrigin(tx, key, object, request);
  const isManual = origin !== "deployment";
  const isPinned = isManual && findClaim(tx, key)?.isPinned === true;
  putClaim(tx, {
    ...key,
    creator: tx.author,
    objectId: object.id,
    isManual,
    // Without `stack lend`, a deployer's own versions stay removable, so that its rotations can prune them.
    isLent: isPinned || (isManual && !isByDeployer),
    isPinned,
    isPresumed: origin === "unknown",
  });
}

function findOrigin(
  view: ReadView,
  key: ClaimKey,
  { id, spec }: Tables[ObjectKind],
  request: Message,
): "deployment" | "manual" | "unknown" {
  const intent = readIntent(request);
  if (intent?.isReviewed === false || findClaim(view, key)?.objectId === id) return "manual";
  // A rerun of `docker stack deploy` does not touch its networks, so they could not be confirmed.
  if (intent || key.kind === "network" || withoutDigest(key.name) !== key.name) return "deployment";
  return otherMarkers.content in spec.annotations.labels ? "deployment" : "unknown";
}

/** Without an intent, a deployment and a single creation send the same request, but the first goes on to give the object to a service. */
export function confirmDeployed(
  tx: WriteTransaction,
  before: ServiceSpec | undefined,
  spec: ServiceSpec,
  request: Message,
  now: Millis,
): void {
  const stack = stackOf({ spec });
  if (!stack || readIntent(request)?.isReviewed === false) return;
  // swarmctl says which objects it deploys.
  if (isDeployedBySwarmctl(tx, stack)) return;
  for (const { file, ...key } of without(listFiles(spec, stack), listFiles(before, stack))) {
    const claim = findClaim(tx, key);
    if (!claim?.isPresumed || claim.creator !== tx.author || isExternal({ file, ...key })) continue;
    const writtenAt = tx.get(key.kind, claim.objectId)?.meta.updatedAt;
    if (writtenAt && now - fromTimestamp(writtenAt) <= deploymentGapMsMax)
      putClaim(tx, { ...claim, isManual: false, isLent: false, isPresumed: false });
  }
}

/** For an object from before ownership was recorded. */
export function looksManual(view: ReadView, kind: ObjectKind, object: Tables[ObjectKind]): boolean {
  const { labels, name } = object.spec.annotations;
  const stack = stackOf(object) ?? "";
  if (kind === "network" || otherMarkers.content in labels || withoutDigest(name) !== name)
    return false;
  // swarmctl labels every secret whose data it deploys.
  const hasData = kind === "secret" && view.get(kind, object.id)?.spec.driver === undefined;
  if (hasData && isDeployedBySwarmctl(view, stack)) return true;
  return view
    .find("service", { by: "name-prefix", prefix: `${stack}_` })
    .flatMap(({ spec }) => listFiles(spec, stack))
    .some(
      (use) =>
        use.kind === kind && withoutDigest(use.name) === name && isExternal({ ...use, name }),
    );
}

function isDeployedBySwarmctl(view: ReadView, stack: string): boolean {
  return (findRecord(view, deploymentRecords, stack)?.cause ?? "remove") !== "remove";
}

/** A deployment names the file after its key, to which the object's name adds the prefix. */
function isExternal({ file, name, stack }: FileUse): boolean {
  return name.startsWith(`${stack}_`) && file?.name.replace(/^\//, "") === name;
}

type FileUse = ClaimKey & { readonly kind: ObjectKind; readonly file: FileTarget | undefined };

export function listFiles(spec: ServiceSpec | undefined, stack: string): readonly FileUse[] {
  const { configs = [], secrets = [] } = spec?.task.container ?? {};
  return [
    ...configs.map(({ configName: name, file }) => ({
      kind: "config" as const,
      name,
      stack,
      file,
    })),
    ...secrets.map(({ secretName: name, file }) => ({
      kind: "secret" as const,
      name,
      stack,
      file,
    })),
  ];
}
