// A later image may migrate a service's files, after which an earlier one cannot read them. Tags have no order, so an
// image counts as later than those that the service had before it first got that image.

import type { Mount, Service, ServiceSpec, Task, TaskSpec } from "@swarmkit/proto/types";
import { hasStarted } from "../local-data/task-moves.ts";
import { listMembers, splitMark } from "../pods/members.ts";
import { isJob } from "../service-mode.ts";
import { findResources, type SwarmState } from "../swarm-state.ts";
import { describeCurrent, readRevisionSpec, revisionRecords } from "./revisions.ts";
import { listWrites } from "./update-rules.ts";

export interface ImageChange {
  /** A downgrade goes back past an image that has run on the data. */
  readonly kind: "downgrade" | "upgrade";
  readonly mount: Mount;
  /** The image that is left behind. */
  readonly image: string;
}

interface Version {
  readonly spec: ServiceSpec;
  readonly isDeployed: boolean;
}

/** Says, for each writable mount, what a return to the `target` images means for the container that has it. */
export function compareImages(
  state: SwarmState,
  service: Service,
  target: readonly string[],
): readonly ImageChange[] {
  const isTarget = (image: string): boolean => target.some((it) => isSameImage(it, image));
  const changed = listWrites(service.spec).filter(
    (mount) => !isTarget(findImage(service.spec.task, mount)),
  );
  // A restored job does not run again.
  if (changed.length === 0 || target.length === 0 || isJob(service.spec)) return [];
  const versions = listVersions(state, service);
  const tasks = state.find("task", { by: "service", serviceId: service.id }).filter(mayHaveRun);
  return changed.flatMap((mount): readonly ImageChange[] => {
    const images = versions.map(({ spec }) => findImage(spec.task, mount));
    const isLater = (image: string): boolean => images.indexOf(image) > images.findIndex(isTarget);
    const hasRun = (image: string, index: number): boolean =>
      image !== "" &&
      (versions[index]?.isDeployed || tasks.some(({ spec }) => findImage(spec, mount) === image));
    const since = images.findLastIndex(isTarget);
    const image = images.findLast((it, index) => index > since && isLater(it) && hasRun(it, index));
    if (image !== undefined) return [{ kind: "downgrade", mount, image }];
    const current = findImage(service.spec.task, mount);
    return isLater(current) ? [] : [{ kind: "upgrade", mount, image: current }];
  });
}

export function mayHaveRun(task: Task): boolean {
  return hasStarted(task) || Boolean(task.status.container?.containerId);
}

/** Oldest first. Docker's managers and earlier releases keep only the previous spec. */
function listVersions(state: SwarmState, service: Service): readonly Version[] {
  const { id, previousSpec, spec } = service;
  const stored = findResources(state, revisionRecords, `${id}/`)
    .map((resource) => ({ ...revisionRecords.read(resource), spec: readRevisionSpec(resource) }))
    .sort((left, right) => left.number - right.number)
    .flatMap(({ outcome, spec }) => (spec ? { spec, isDeployed: outcome === "deployed" } : []));
  const earlier =
    stored.length === 0 && previousSpec ? [{ spec: previousSpec, isDeployed: true }] : stored;
  const isDeployed = describeCurrent(service, undefined).outcome === "deployed";
  return [...earlier, { spec, isDeployed }];
}

/** Returns the image of the container that has the mount, or an empty string if the task lacks that container. */
function findImage(task: TaskSpec, { target }: Mount): string {
  const [owner] = splitMark(target);
  const [main, ...others] = listMembers(task);
  const member = owner === "" ? main : others.find(({ name }) => name === owner);
  return member?.spec.container?.image ?? "";
}

/** Pinning a tag, or giving a digest another tag, leaves the program as it is. */
function isSameImage(left: string, right: string): boolean {
  const [[leftName, leftDigest], [rightName, rightDigest]] = [left.split("@"), right.split("@")];
  return leftDigest && rightDigest ? leftDigest === rightDigest : leftName === rightName;
}
