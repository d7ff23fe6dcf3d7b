// Chooses the way back from a failed or held release. Every message that advises a rollback takes it from here.

import type { Mount, Service } from "@swarmkit/proto/types";
import { nameRisk } from "../admission/risks.ts";
import { nameMount, toContainerPath } from "../backups/data-mounts.ts";
import { formatBackupTime } from "../backups/problems.ts";
import { statusRecords } from "../backups/records.ts";
import { listMembers } from "../clusters/places.ts";
import { listStackRevisions } from "../deployments/records.ts";
import { isEqual } from "../equal.ts";
import { protectsData } from "../local-data/protection.ts";
import { formatShellLine } from "../parse/shell-line.ts";
import { listImages } from "../pods/members.ts";
import { compareImages, mayHaveRun } from "../releases/downgrades.ts";
import { findHoldReason } from "../releases/holds.ts";
import { parseImageUses, type StackRecord } from "../releases/stack-revisions.ts";
import { hasSafeUpdates, listWrites } from "../releases/update-rules.ts";
import { stackOf } from "../stack/labels.ts";
import { findCluster, findRecord, type SwarmState } from "../swarm-state.ts";
import { isTaskDirty } from "../task-dirty.ts";
import { type Action, advise, type Remedy } from "../text/action.ts";
import { nameSome, serviceName } from "../text/names.ts";
import { toMs } from "../text/time.ts";
import { isUpdatePaused } from "../update-state.ts";

export interface Release {
  /** Without a stack, only the service returns to its previous spec. */
  readonly stack?: string | undefined;
  /** The service that has failed or is held. By default, the first of the stack's that is. */
  readonly service?: Service | undefined;
  /** The deployment may have stopped before its revision was recorded. */
  readonly isInterrupted?: boolean;
}

export interface WayBack {
  /** Undefined if no rollback is known to help. */
  readonly action?: Action;
  /** The data that the new version may have migrated, so that only the user can tell whether the action is safe. */
  readonly data?: readonly string[];
  /** The risk that the action must accept. */
  readonly risk?: string | undefined;
  /** How to get the data back after the action, if the service has a backup. */
  readonly restore?: string | undefined;
}

/** Prefers the whole stack, unless that would give the data of a service that has not failed to an earlier image. */
export function chooseWayBack(state: SwarmState, release: Release): WayBack {
  const { isInterrupted, stack } = release;
  const services = stack === undefined ? [] : listServices(state, stack);
  const service = release.service ?? services.find(isUpdatePaused);
  const own = service ? chooseOwnWay(state, service) : {};
  // The stack's last good revision has the version that this service could not return to.
  if (stack === undefined || service?.updateStatus?.state === "ROLLBACK_PAUSED") return own;
  const history = listStackRevisions(state, stack);
  const good = findGoodRevision(history);
  const latest = history.at(-1);
  // If the last deployment has succeeded, the failed update was of this service alone.
  if (good === undefined || (good === latest && !isInterrupted)) return own;
  const uses = Map.groupBy(parseImageUses(good), ({ service: name }) => name);
  const downgrades = services.flatMap((one) => {
    const images = uses.get(serviceName(one))?.map(({ image }) => image) ?? [];
    const found = compareImages(state, one, images).filter(({ kind }) => kind === "downgrade");
    return found.map(({ mount }) => ({ one, mount }));
  });
  if (downgrades.some(({ one }) => one.id !== service?.id)) return own;
  // Without a revision, the command would repeat a rollback that has failed.
  const needsNumber = isInterrupted || latest?.cause.startsWith("rollback");
  const action: Action = {
    kind: "rollback-stack",
    name: stack,
    ...(needsNumber && { revision: good.number }),
  };
  const [first] = downgrades;
  if (first === undefined) return { ...(service && isUpdatePaused(service) && own), action };
  const data = nameData(downgrades.map(({ mount }) => mount));
  const risk = nameDowngrade(state, first.one, first.mount);
  return { action, data, risk, ...adviseRestore(state, first.one) };
}

/** Returns undefined if there is no way back. `phrase` receives the command in quotes. */
export function adviseWayBack(
  { action, data = [], restore, risk }: WayBack,
  phrase?: (command: string) => string,
): Remedy | undefined {
  if (action === undefined) return undefined;
  if (data.length === 0) return advise(action, phrase);
  const consent = risk === undefined ? "" : ` ${formatShellLine(["--accept-risk", risk])}`;
  const otherwise = restore === undefined ? "" : `, or roll back and then ${restore}`;
  // Without the action, no UI offers the rollback as one click.
  const { remedy } = advise(
    action,
    (run) =>
      `decide whether the previous version can still read ${nameSome(data)}, which the new one may have changed: if so, run ${run.slice(0, -1)}${consent}'; if not, deploy a fix${otherwise}`,
  );
  return { remedy };
}

/** Returns undefined if the service's downgrade needs no consent. */
export function nameDowngrade(
  state: SwarmState,
  { spec }: Service,
  { target }: Mount,
): string | undefined {
  const isGuarded = hasSafeUpdates(spec, findCluster(state)?.spec) && protectsData(state, spec);
  return isGuarded
    ? nameRisk("downgrade", spec.annotations.name, toContainerPath(target))
    : undefined;
}

export function listServices(state: SwarmState, stack: string): readonly Service[] {
  return state.find("service", { by: "all" }).filter((it) => stackOf(it) === stack);
}

/** Returns the last successful revision, unless a return to it has been tried since and has not succeeded. */
function findGoodRevision(history: readonly StackRecord[]): StackRecord | undefined {
  const good = history.findLast(({ outcome }) => outcome === "deployed");
  const wasTried = history.some(
    ({ cause, outcome }) =>
      cause === `rollback to ${good?.number}` && !["interrupted", "superseded"].includes(outcome),
  );
  return wasTried ? undefined : good;
}

function chooseOwnWay(state: SwarmState, service: Service): WayBack {
  const { previousSpec, spec } = service;
  // An automatic rollback clears the previous spec, and one that has failed keeps the spec that it was to restore.
  if (previousSpec === undefined || isSameWork(previousSpec, spec)) return {};
  const action = { kind: "rollback", name: serviceName(service) } as const;
  const writes = [spec, previousSpec].flatMap(listWrites);
  if (writes.length === 0) return { action };
  const changes = compareImages(state, service, listImages(previousSpec.task));
  const kinds = new Set(changes.map(({ kind }) => kind));
  const newest = state
    .find("task", { by: "service", serviceId: service.id })
    .filter((task) => !isTaskDirty(service, task, undefined));
  const hasRun =
    newest.length === 0 ? findHoldReason(service) === undefined : newest.some(mayHaveRun);
  // Undoing a failed rollback returns the data to the image that wrote it.
  const isDoubtful = kinds.has("downgrade") || (hasRun && !kinds.has("upgrade"));
  return isDoubtful
    ? { action, data: nameData(writes), ...adviseRestore(state, service) }
    : { action };
}

/** The swarm knows only a service's latest backup, which may already have the new version's data. */
function adviseRestore(state: SwarmState, service: Service): Pick<WayBack, "restore"> {
  const name = serviceName(service);
  const { backupId = "", savedAt = 0 } = findRecord(state, statusRecords, name) ?? {};
  // The members that the update has not reached have the data, and a backup would set one of them back.
  if (backupId === "" || listMembers(state, service).length > 1) return {};
  const startedAt = toMs(service.updateStatus?.startedAt);
  const quote = (...words: string[]): string =>
    `'${formatShellLine(["swarmctl", "backup", ...words])}'`;
  // A backup's time is rounded down to whole seconds.
  const restore =
    savedAt + 1000 <= startedAt
      ? `run ${quote("restore", name, "--id", backupId)} for the data of ${formatBackupTime(savedAt)}`
      : `restore a backup from before the update, which ${quote("ls", name)} lists`;
  return { restore };
}

function isSameWork(left: Service["spec"], right: Service["spec"]): boolean {
  return isEqual(left.task, right.task) && isEqual(left.endpoint, right.endpoint);
}

function nameData(mounts: readonly Mount[]): readonly string[] {
  return [...new Set(mounts.map(nameMount))];
}
