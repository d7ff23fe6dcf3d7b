// Finds a service or a stack in the backups of the swarm, and pairs each backup of data with the spec that wrote it.
import type {
  BackupEntry,
  RecreateServicesRequest,
  Service,
  Timestamp,
} from "@swarmkit/proto/types";
import { restoreRecords, swarmKey } from "@swarmkit/spec/backups";
import { type Claim, claimKey, claimRecords } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { serviceName } from "@swarmkit/spec/text";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { fromTimestamp } from "../lib/time.ts";
import { listClaims } from "../records/claims.ts";
import { findInForce } from "../records/in-force.ts";
import { findRecord, findResource } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { obstacle } from "./backup-plan.ts";
import type { Catalog } from "./catalog.ts";
import { findCheck } from "./check-job.ts";
import { listHistory } from "./lineage.ts";

export interface SavedService {
  readonly service: Service;
  /** The backup of the swarm that has the spec, and its contents. */
  readonly source: BackupEntry;
  readonly state: ReadView;
  readonly data?: BackupEntry | undefined;
}

export interface SavedServices {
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
  const states = history.filter(({ id, service }) => service === swarmKey && !lostIds.includes(id));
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
  const pruned = own || untilMs < Infinity ? [] : listRemovedEarlier(view, claims);
  const services = select(state).filter((it) => !pruned.includes(serviceName(it)));
  const names = services.map(serviceName);
  const warnings = (own ? [] : claims)
    .filter((it) => it.isIdle && !names.includes(it.name))
    .filter((it) => latest.has(it.name) || select(state).map(serviceName).includes(it.name))
    .map(
      (it) =>
        `${it.name} was removed from the stack earlier; to get it back too, run 'swarmctl backup restore ${it.name}'`,
    );
  const backups = keepsData ? [] : names.flatMap((it) => latest.get(it) ?? []);
  const newest = history.findLast((it) => backups.includes(it));
  const members: SavedService[] = [];
  for (const last of services.map((it) => toSaved(it, source, state))) {
    const data = backups.find((it) => it.service === serviceName(last.service));
    // A service without data of its own needs the keys and passwords for the data of the others.
    const moment = data ?? newest;
    const fitting = moment && (yield* findFitting(states, serviceName(last.service), moment));
    const member = { ...(fitting ?? last), data };
    members.push(member);
    if (data !== undefined)
      warnings.push(
        ...describeFit(data, fitting, last),
        ...describePredecessor(member, data, history),
      );
  }
  return succeed({ members, warnings });
}

/** Only an ID can select the backups of another lineage. */
function listHistoryOf(view: ReadView, catalog: Catalog, backupId: string): readonly BackupEntry[] {
  const history = listHistory(view, catalog);
  const chosen = catalog.complete.find(({ id }) => id === backupId);
  if (chosen === undefined || history.includes(chosen)) return history;
  return catalog.complete.filter(({ lineage }) => lineage === chosen.lineage);
}

/** The last backup of a removed stack may still have such services. A claim is last written when its service is removed. */
function listRemovedEarlier(view: ReadView, claims: readonly Claim[]): readonly string[] {
  if (!claims.every(({ isIdle }) => isIdle)) return [];
  const removedAt = (claim: Claim): number =>
    toMs(findResource(view, claimRecords, claimKey(claim))?.meta.updatedAt);
  const lastAt = Math.max(...claims.map(removedAt));
  return claims.filter((it) => removedAt(it) < lastAt - removalMsMax).map(({ name }) => name);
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

function describePredecessor(
  { service, state }: SavedService,
  data: BackupEntry,
  history: readonly BackupEntry[],
): readonly string[] {
  const since = toMs(service.meta.createdAt) - resolutionMs;
  const restore = findRecord(state, restoreRecords, data.service);
  const isRestored = restore?.serviceId === service.id && restore.phase === "done";
  if (isRestored || data.timeMs <= since || data.timeMs > since + successionMs) return [];
  const earlier = history.findLast((it) => it.service === data.service && it.timeMs <= since);
  if (earlier === undefined) return [];
  return [
    `backup ${data.id} was saved after ${data.service} had been removed and created again; for the data from before that, use --id ${earlier.id}`,
  ];
}

function toMs(time: Timestamp | undefined): number {
  return time === undefined ? 0 : fromTimestamp(time);
}
