// A task on a node that does not answer may still be running, and still reaches shared storage. Whatever starts its
// replica on another node therefore adds a writer.

import type { Finding, Mount, Task } from "@swarmkit/proto/types";
import { nameRisk } from "../admission/risks.ts";
import { isFenced } from "../fencing.ts";
import { splitMark } from "../pods/members.ts";
import { stopAfterPolicy } from "../policies/container-policies.ts";
import { isPolicySet } from "../policies/policy.ts";
import type { SwarmState } from "../swarm-state.ts";
import { compareTaskStates } from "../task-state.ts";
import { hostPathOf, pathsOverlap, toHostName } from "./directories.ts";
import { isRemoteVolume } from "./local-volumes.ts";
import { findLabels, protectsPlace, roleOf } from "./protection.ts";
import { bindingsOf } from "./read-model/bindings.ts";
import { listMounted } from "./read-model/data.ts";
import { isOnDiskOf } from "./read-model/directory-locator.ts";
import { listMountsOf } from "./roles.ts";
import { hasStarted, hasStopped, moveMarkerOf } from "./task-moves.ts";

export interface SilentWriter extends Finding {
  readonly code: "second-writer";
  readonly risk: string;
}

/** Returns a risk for each mount on shared storage of the tasks that a request gives up. */
export function findSilentWriters(
  state: SwarmState,
  isGivenUp: (task: Task) => boolean,
  isFencedOff: (task: Task) => boolean = (task) => awaitsLease(state, task),
): readonly SilentWriter[] {
  const silent = state.find("node", { by: "all" }).filter((it) => it.status.state !== "READY");
  return silent.flatMap((node) => {
    const { hostname } = toHostName(node);
    const tasks = state
      .find("task", { by: "node", nodeId: node.id })
      .filter((it) => isGivenUp(it) && mayStillRun(state, it) && !isFencedOff(it));
    return tasks.flatMap((task) =>
      listSharedStorage(state, task).map((mount): SilentWriter => {
        const subject = task.serviceAnnotations.name;
        return {
          code: "second-writer",
          severity: "error",
          subject,
          risk: nameRisk("share", subject, splitMark(mount.target)[1]),
          reason: `${hostname} does not answer, so ${subject} may still be writing to ${hostPathOf(mount) || `volume ${mount.source}`} from there, and two writers can corrupt the data`,
          remedy: `bring ${hostname} back, or power it off first`,
        };
      }),
    );
  });
}

/** Matches by name, because the replica's service may have been removed and created again. */
export function isOfReplica(task: Task, service: string, slot: number): boolean {
  return task.slot === slot && task.serviceAnnotations.name === service;
}

/** Whether the task mounts the volume, or a path that overlaps the given one. */
export function mountsData(task: Task, name: string): boolean {
  return listMounted(task).some((it) => pathsOverlap(it.name, name));
}

/** A fenced replacement does not start until the task's lease has expired. */
function awaitsLease(state: SwarmState, task: Task): boolean {
  return isFenced(task) && isPolicySet(stopAfterPolicy, findLabels(state, task));
}

/** Once a later task has started, even one of a recreated service, there is nothing left to prevent. */
function mayStillRun(state: SwarmState, task: Task): boolean {
  const { meta, serviceAnnotations, slot, status } = task;
  if (compareTaskStates(status.state, "ASSIGNED") < 0 || task.desiredState === "READY")
    return false;
  if (hasStopped(task)) return false;
  // No other node takes over a global task.
  if (moveMarkerOf(task) === "abandoned" || (slot === 0 && !task.jobIteration)) return false;
  const createdAt = meta.createdAt?.seconds ?? 0;
  return !state
    .find("service", { by: "name", name: serviceAnnotations.name })
    .flatMap(({ id }) => state.find("task", { by: "slot", serviceId: id, slot }))
    .some((it) => hasStarted(it) && (it.meta.createdAt?.seconds ?? 0) > createdAt);
}

/** A path counts as a share until its node has said otherwise. */
function listSharedStorage(state: SwarmState, task: Task): readonly Mount[] {
  const labels = findLabels(state, task);
  if (!protectsPlace(state, labels)) return [];
  const paths = bindingsOf(state, task)
    .filter(({ isFree, kind, role }) => kind === "path" && role === undefined && !isFree)
    .filter(({ name }) => !isOnDiskOf(state, name, task.nodeId))
    .flatMap((it) => listMountsOf(task, it));
  const volumes = task.spec.container?.mounts.filter(isRemoteVolume) ?? [];
  return [...paths, ...volumes].filter((it) => !it.readonly && roleOf(labels, it) === undefined);
}
