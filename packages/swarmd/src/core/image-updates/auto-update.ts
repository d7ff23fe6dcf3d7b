// Decides whether a service may get its newer images without a user, and releases them.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isStopped, isUpdatePaused, isUpdateUnderWay } from "@swarmkit/spec";
import { withIntent } from "@swarmkit/spec/admission";
import {
  backupPolicy,
  isRestoreActive,
  isRestoreWatched,
  restoreRecords,
  withoutOutput,
} from "@swarmkit/spec/backups";
import type { ImageWatch } from "@swarmkit/spec/images";
import {
  autoUpdatePolicy,
  checkImagesPolicy,
  listTrackedImages,
  type ServiceImage,
  withNewerImages,
} from "@swarmkit/spec/images";
import { isPolicySet, readPolicy } from "@swarmkit/spec/policies";
import { deploymentRecords } from "@swarmkit/spec/records";
import { hasProvedItself, isCronJob, isUpdateHeld } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { listWrites } from "@swarmkit/spec/update-rules";
import { findStatus, requestBackup } from "../backups/backup-status.ts";
import { admitted } from "../control/admission.ts";
import type { ControlContext } from "../control/context.ts";
import { updateService } from "../control/services.ts";
import type { Millis } from "../lib/time.ts";
import { isRecovering } from "../local-data/restore-holds.ts";
import { isDrill } from "../records/drill.ts";
import { findRecord, listRecords } from "../records/records.ts";
import { changeWatch, findWatch, listBarred, remember } from "../releases/image-watch.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** An update that could not follow its backup within this time needs another one. */
const backupAgeMsMax: Millis = 10 * 60_000;

export const automaticCause = "automatic update";

export interface NewerImage extends ServiceImage {
  readonly latest: string;
}

/** Infinity while the swarm does not check. A drill must not change what it has restored. */
export function findIntervalMs(view: ReadView): Millis {
  const cluster = findCluster(view);
  return cluster === undefined || isDrill(view)
    ? Infinity
    : readPolicy(checkImagesPolicy, cluster.spec);
}

function listNewerImages({ spec }: Service, { checks }: ImageWatch): readonly NewerImage[] {
  return listTrackedImages(spec).flatMap((own) => {
    const latest = checks.find(({ image }) => image === own.image)?.latest;
    return latest && latest !== own.digest ? { ...own, latest } : [];
  });
}

export function toUpdatedSpec(spec: ServiceSpec, images: readonly NewerImage[]): ServiceSpec {
  return withNewerImages(spec, new Map(images.map(({ image, latest }) => [image, latest])));
}

/** Returns the images to release now. */
export function listDueImages(
  view: ReadView,
  service: Service,
  now: Millis,
): readonly NewerImage[] {
  if (!readPolicy(autoUpdatePolicy, service.spec)) return [];
  const watch = findWatch(view, service.id);
  const due = listNewerImages(service, watch).filter((it) => !watch.barred.includes(it.latest));
  return due.length > 0 && findObstacle(view, service, now) === undefined ? due : [];
}

/** Says why a newer digest is not being released automatically. Empty if it is, or if nobody would expect that. */
export function explainWait(view: ReadView, service: Service, digest: string, now: Millis): string {
  if (listBarred(view, service).includes(digest))
    return "the newer image has already failed, or was rolled back or replaced";
  const obstacle = readPolicy(autoUpdatePolicy, service.spec) && findObstacle(view, service, now);
  return obstacle ? `not updated automatically: ${obstacle}` : "";
}

function findObstacle(view: ReadView, service: Service, now: Millis): string | undefined {
  const { id, spec } = service;
  if (findIntervalMs(view) === Infinity) return "the swarm does not check for newer images";
  if (isStopped(spec) || (!spec.global && !spec.replicated?.replicas && !isCronJob(spec)))
    return "the service is stopped";
  const isUnfinished =
    isUpdateUnderWay(service) || isUpdatePaused(service) || isUpdateHeld(service);
  if (isUnfinished || !hasProvedItself(view, service, now))
    return "its last update has not finished";
  const deployment = findRecord(view, deploymentRecords, stackOf(service) ?? "");
  if (deployment !== undefined && deployment.state !== "ended")
    return "the deployment of its stack has not finished";
  const isRestored = [...listRecords(view, restoreRecords).values()].some(
    (it) => it.serviceId === id && (isRestoreActive(it) || isRestoreWatched(it)),
  );
  if (isRestored || isRecovering(view)) return "its data is being restored";
  return withoutOutput(findWatch(view, id).failure) || undefined;
}

type BackupState = "missing" | "running" | "ready" | { readonly error: string };

/** Only a backup that has begun after the update asked for it counts. */
export function findBackupState(
  view: ReadView,
  { id, spec }: Service,
  wallNow: Millis,
): BackupState {
  if (!isPolicySet(backupPolicy, spec)) return "ready";
  const { requestedAt, ticket } = findWatch(view, id);
  const status = findStatus(view, spec.annotations.name);
  if (ticket === 0 || ticket > status.requested) return "missing";
  if (ticket > status.served) return "running";
  if (status.error !== "") return { error: status.error };
  // A backup's time has whole seconds. `plannedAt` is when it ended.
  const isOwn = status.savedAt >= requestedAt - (requestedAt % 1000) && !status.isOutdated;
  return isOwn && Math.abs(wallNow - status.plannedAt) <= backupAgeMsMax ? "ready" : "missing";
}

export function beginBackup(tx: WriteTransaction, { id, spec }: Service, wallNow: Millis): void {
  changeWatch(tx, id, { ticket: requestBackup(tx, spec.annotations.name), requestedAt: wallNow });
}

/** The update is tried again after the next check. */
export function recordFailure(tx: WriteTransaction, serviceId: string, failure: string): void {
  changeWatch(tx, serviceId, { failure, ticket: 0 });
}

/** Sends the request that a user would, and accepts none of its risks. */
export function release(
  tx: WriteTransaction,
  { id: serviceId, meta, spec }: Service,
  images: readonly NewerImage[],
  context: ControlContext,
): void {
  const request = {
    serviceId,
    serviceVersion: meta.version,
    spec: toUpdatedSpec(spec, images),
    rollback: "NONE",
  } as const;
  const update = admitted("UpdateService", updateService);
  const outcome = update(withIntent(request, {}), tx, { ...context, cause: automaticCause });
  if (!outcome.ok) {
    recordFailure(tx, serviceId, outcome.message);
    return;
  }
  // Barring the new digests now covers a rollback by any leader. The old ones have worked, so the tag may return to
  // them, unless the new ones may migrate data.
  const { barred } = findWatch(tx, serviceId);
  const worked = listWrites(spec).length > 0 ? [] : images.map(({ digest }) => digest);
  const applied = images.map(({ latest }) => latest);
  const others = barred.filter((it) => !worked.includes(it));
  changeWatch(tx, serviceId, {
    applied,
    barred: remember(others, applied),
    failure: "",
    ticket: 0,
  });
}
