// Finds a service or a stack in the backups of the swarm, and pairs each backup of data with the spec that wrote it.
import type { BackupEntry, RecreateServicesRequest, Service } from "@swarmkit/proto/types";
import { restoreRecords, swarmKey } from "@swarmkit/spec/backups";
import { listDirectories } from "@swarmkit/spec/data-model";
import { findInForce } from "@swarmkit/spec/in-force";
import { nameSome } from "@swarmkit/spec/parse";
import type { Claim } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { serviceName, toMs } from "@swarmkit/spec/text";
import { isEqual } from "../../lib/equal.ts";
import { type Outcome, refuse, succeed } from "../../lib/outcome.ts";
import { findClaim, findRemovedAt, listClaims } from "../../records/claims.ts";
import { findRecord } from "../../records/records.ts";
import { findRevisedAt } from "../../releases/revisions.ts";
import type { ReadView } from "../../store/types.ts";
import { obstacle } from "../backup-plan.ts";
import { findStatus } from "../backup-status.ts";
import type { Catalog } from "../catalog.ts";
import { listWarnings } from "../catalog.ts";
import { findCheck } from "../check-job.ts";
import { listHistory } from "../lineage.ts";
import { listRestorable } from "../other-swarms.ts";

export interface SavedService {
  readonly service: Service;
  /** The backup of the swarm that has the spec, and its contents. */
  readonly source: BackupEntry;
  readonly state: ReadView;
  readonly data?: BackupEntry | undefined;
}

interface SavedServices {
  readonly members: readonly SavedService[];
  readonly warnings: readonly string[];
}

/** Yields the backups of the swarm that it needs, and is resumed with their contents. */
export type Search<T> = Generator<BackupEntry, T, ReadView>;

/** A backup's time is rounded down to a second. */
const resolutionMs = 1000;
/** Docker's client removes the services of a stack one by one. */
const removalMsMax = 5000;
/** For this long after a service was created again, its predecessor's data may be what the user wants. */
const successionMs = 7 * 24 * 3_600_000;

export function* findSavedServices(
  request: RecreateServicesRequest,
  catalog: Catalog,
  view: ReadView,
): Search<Outcome<SavedServices>> {
  const { backupId, keepsData, name } = request;
  const history = listHistoryOf(view, catalog, backupId);
  const check = findCheck(view);
  const lostIds = check.lostIds.filter((id) => !check.imagelessIds.includes(id));
  const intact = history.filter(({ id }) => !lostIds.includes(id));
  const states = intact.filter(({ service }) => service === swarmKey);
  const related = history.filter(({ service }) => `${service}_`.startsWith(`${name}_`));
  const chosen = [...related, ...states].find(({ id }) => id === backupId);
  if (backupId !== "" && chosen === undefined)
    return refuse("not-found", `${name} has no backup with the ID ${backupId}`);
  // The backups of one round end with that of the swarm.
  const end = chosen && (states.find((it) => it.timeMs >= chosen.timeMs) ?? chosen);
  const untilMs = end?.timeMs ?? (request.untilMs || Infinity);
  const eligible = related.filter((it) => it.timeMs <= untilMs);
  const latest = new Map(eligible.map((it) => [it.service, it]));
  if (chosen !== undefined) latest.set(chosen.service, chosen);

  const claims = listClaims(view, "service").filter(({ stack }) => stack === name);
  const own = request.isStack ? undefined : latest.get(name);
  if (own !== undefined && own !== chosen && claims.length > 0)
    return obstacle(
      `${name} names both a stack and a service; add --stack for the stack, or --id ${own.id} for the service`,
    );
  const select = (state: ReadView): readonly Service[] => {
    const all = state.find("service", { by: "all" }).filter(({ spec }) => !ownerIdOf(spec));
    const stack = own ? [] : all.filter((it) => stackOf(it) === name);
    return request.isStack || stack.length > 0
      ? stack
      : all.filter((it) => serviceName(it) === name);
  };
  const hints = [...latest.values()].flatMap((it) => listAround(states, it));
  const candidates = states.filter((it) => it.timeMs <= untilMs || hints.includes(it));
  const source = yield* findLast(candidates, hints, (state) => select(state).length > 0);
  if (source === undefined)
    return refuse("not-found", `no backup of the swarm has a service or stack named ${name}`);

  const state = yield source;
  const found = select(state).map((it) => toSaved(it, source, state));
  const isLatest = untilMs === Infinity;
  const lasts = own || !isLatest ? found : yield* matchLastRemoval(found, claims, states, view);
  const names = lasts.map(({ service }) => serviceName(service));
  // Only the claim of a copy has an object ID.
  const warnings = (own ? [] : claims)
    .filter((it) => it.isIdle && it.objectId === "" && !names.includes(it.name))
    .map(
      (it) =>
        `${it.name} was removed from the stack and stays removed; to get it back too, deploy it or try 'swarmctl backup restore ${it.name}'`,
    );
  const unsaved = isLatest ? describeUnsaved(view, lasts) : undefined;
  if (unsaved && keepsData && !request.force)
    return obstacle(
      `${unsaved}; deploy again from your files, which keeps the data, or add --force to use the earlier spec and secrets`,
    );
  if (unsaved) warnings.push(unsaved);
  const backups = keepsData ? [] : names.flatMap((it) => latest.get(it) ?? []);
  const members: SavedService[] = [];
  for (const last of lasts) {
    const data = backups.find((it) => it.service === serviceName(last.service));
    // A service without data of its own needs the keys and passwords for the data of the others.
    const others =
      keepsData || last.source === source
        ? backups
        : related.filter((it) => names.includes(it.service) && it.timeMs <= last.source.timeMs);
    const moment = data ?? history.findLast((it) => others.includes(it));
    const fitting = moment && (yield* findFitting(states, serviceName(last.service), moment));
    members.push({ ...(fitting ?? last), data });
    if (data !== undefined)
      warnings.push(...describeFit(data, fitting, last), ...listWarnings(data));
  }
  warnings.push(...(yield* describePredecessors(members, intact, states)));
  return succeed({ members, warnings });
}

/** Only an ID can select the backups of another lineage or swarm. */
function listHistoryOf(view: ReadView, catalog: Catalog, backupId: string): readonly BackupEntry[] {
  const history = listHistory(view, catalog);
  const all = listRestorable(catalog);
  const chosen = all.find(({ id }) => id === backupId);
  if (chosen === undefined || history.includes(chosen)) return history;
  return all.filter(
    (it) => it.lineage === chosen.lineage && it.otherSwarmId === chosen.otherSwarmId,
  );
}

/** The last backup that has any of a stack may have services that left earlier, and lack some that were removed with the others. */
function* matchLastRemoval(
  found: readonly SavedService[],
  claims: readonly Claim[],
  states: readonly BackupEntry[],
  view: ReadView,
): Search<readonly SavedService[]> {
  const saved = new Map(found.map((it) => [serviceName(it.service), it]));
  const times = claims.filter((it) => saved.has(it.name)).map((it) => findRemovedAt(view, it));
  const lastAt = Math.max(...times);
  for (const claim of claims.filter(({ isIdle }) => isIdle)) {
    const { name, stack } = claim;
    const removedAt = findRemovedAt(view, claim);
    const isTogether = Math.abs(removedAt - lastAt) <= removalMsMax;
    if (!isTogether && !times.includes(0)) saved.delete(name);
    if (!isTogether || saved.has(name)) continue;
    const find = (state: ReadView): Service | undefined =>
      state.find("service", { by: "name", name }).find((it) => stackOf(it) === stack);
    const before = states.filter((it) => it.timeMs <= removedAt);
    const source = yield* findLast(before, [], (state) => find(state) !== undefined);
    if (source === undefined) continue;
    const state = yield source;
    saved.set(name, toSaved(find(state) as Service, source, state));
  }
  return [...saved.values()];
}

function describeUnsaved(view: ReadView, lasts: readonly SavedService[]): string | undefined {
  const names = lasts.flatMap(({ service, state }) => {
    const name = serviceName(service);
    if (view.find("service", { by: "name", name }).length > 0) return [];
    const claim = findClaim(view, { kind: "service", name, stack: stackOf(service) ?? "" });
    const { revisedAt } = claim ?? findStatus(view, name);
    const wasHeld = state.get("service", service.id) !== service;
    return wasHeld || revisedAt > findRevisedAt(state, service) ? name : [];
  });
  if (names.length === 0) return undefined;
  return `the last deployment of ${nameSome(names)} was not saved before the removal, so its changes to specs and secrets cannot be restored`;
}

/** Includes the backups of the same second, whose order is unknown. The more likely ones come first. */
function listAround(
  states: readonly BackupEntry[],
  { timeMs }: BackupEntry,
): readonly BackupEntry[] {
  return [
    states.findLast((it) => it.timeMs === timeMs) ?? [],
    states.find((it) => it.timeMs > timeMs) ?? [],
    states.findLast((it) => it.timeMs < timeMs) ?? [],
  ].flat();
}

/** Goes back in doubling steps, without passing over a hint, and then bisects. */
function* findLast(
  states: readonly BackupEntry[],
  hints: readonly BackupEntry[],
  matches: (state: ReadView) => boolean,
): Search<BackupEntry | undefined> {
  let miss = states.length;
  let hit = -1;
  while (miss - hit > 1) {
    const hint = states.slice(0, miss).findLastIndex((it) => hints.includes(it));
    const stride = Math.max(1, states.length - miss);
    const index = hit < 0 ? Math.max(0, hint, miss - stride) : Math.floor((hit + miss) / 2);
    if (matches(yield states[index] as BackupEntry)) hit = index;
    else miss = index;
  }
  return states[hit];
}

/** Returns the image that a service had when its data was saved, if a backup of the swarm from after that time says so. */
export function* findSavedImage(
  view: ReadView,
  catalog: Catalog,
  data: BackupEntry,
): Search<string | undefined> {
  const states = listHistoryOf(view, catalog, data.id).filter(
    ({ service, timeMs }) => service === swarmKey && timeMs >= data.timeMs,
  );
  return (yield* findFitting(states, data.service, data))?.service.spec.task.container?.image;
}

/** A service or a secret that is younger than the data has not written it. */
function* findFitting(
  states: readonly BackupEntry[],
  name: string,
  data: BackupEntry,
): Search<SavedService | undefined> {
  for (const source of listAround(states, data)) {
    const state = yield source;
    const [service] = state.find("service", { by: "name", name });
    if (service === undefined) continue;
    const saved = toSaved(service, source, state);
    const references = saved.service.spec.task.container?.secrets ?? [];
    const secrets = references.flatMap(({ secretId }) => state.get("secret", secretId) ?? []);
    if ([service, ...secrets].every((it) => toMs(it.meta.createdAt) < data.timeMs + resolutionMs))
      return saved;
  }
  return undefined;
}

/** A version that had not passed its hook or its canaries must not be released by a restore. */
function toSaved(service: Service, source: BackupEntry, state: ReadView): SavedService {
  return { service: findInForce(state, service).pinned ?? service, source, state };
}

function describeFit(
  data: BackupEntry,
  fitting: SavedService | undefined,
  last: SavedService,
): readonly string[] {
  if (fitting === undefined || fitting.source.timeMs < data.timeMs)
    return [
      `the spec and secrets of ${data.service} were not saved with its data, so those of backup ${(fitting ?? last).source.id} may not match it`,
    ];
  if (isEqual(fitting.service.spec.task, last.service.spec.task)) return [];
  return [
    `the spec or secrets of ${data.service} were changed after its data was saved; restoring it does not bring those changes back`,
  ];
}

/** Advises one ID for the whole stack: the newest, which also selects the earlier backups of the other services. */
function* describePredecessors(
  members: readonly SavedService[],
  history: readonly BackupEntry[],
  states: readonly BackupEntry[],
): Search<readonly string[]> {
  const found: BackupEntry[] = [];
  for (const { data, service, state } of members) {
    const since = toMs(service.meta.createdAt) - resolutionMs;
    if (data === undefined || data.timeMs <= since || data.timeMs > since + successionMs) continue;
    const restore = findRecord(state, restoreRecords, data.service);
    const isRestored = restore?.serviceId === service.id && restore.phase === "done";
    const earlier = history.findLast((it) => it.service === data.service && it.timeMs <= since);
    if (isRestored || earlier === undefined) continue;
    const before = yield* findDataIds(states, earlier);
    const after = yield* findDataIds(states, data);
    if (before.length === 0 || before.some((id) => !after.includes(id))) found.push(earlier);
  }
  const newest = history.findLast((it) => found.includes(it));
  if (newest === undefined) return [];
  return [
    `the backup was saved after ${nameSome(found.map((it) => it.service))} had been removed and created again; for the data from before that, use --id ${newest.id}`,
  ];
}

/** Returns the identities of the volumes and directories that a backup was made of, or none if they are unknown. */
function* findDataIds(
  states: readonly BackupEntry[],
  data: BackupEntry,
): Search<readonly string[]> {
  for (const source of listAround(states, data)) {
    const state = yield source;
    const { backupId, dataIds } = findStatus(state, data.service);
    if (backupId !== data.id) continue;
    const directories = listDirectories(state)
      .filter((it) => it.service === data.service && it.isWritable && it.identity !== "")
      .map((it) => it.identity);
    return [...Object.values(dataIds), ...directories];
  }
  return [];
}
