// Steers a task that brings data to a node toward one where the data's other users can follow.

import type { Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import {
  findDataNode,
  listCopies,
  listOpenPaths,
  listPathPeers,
  sharersOf,
} from "@swarmkit/spec/data-model";
import { findServiceOf } from "@swarmkit/spec/in-force";
import { isSpread, listVolumeMounts, moveMarkerOf, slotOfService } from "@swarmkit/spec/local-data";
import { findMoveGroup, hasOtherData } from "@swarmkit/spec/local-data-operations";
import type { ReadView } from "../store/types.ts";
import type { Filter } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";

export function listVolumePreferences(task: Task, view: ReadView): readonly Filter[] {
  return [...preferForVolumes(task, view), ...preferForPaths(task, view)];
}

/** The first user of a path that has no files yet decides where its other users will run. */
function preferForPaths(task: Task, view: ReadView): readonly Filter[] {
  const peers = listOpenPaths(view, task)
    .flatMap(({ binding }) => listPathPeers(view, binding))
    .filter(({ service }) => service.id !== task.serviceId);
  return peers.map(({ service }) => {
    const own = findDataNode(view, slotOfService(service, 1));
    return prefer(({ id, node }) =>
      own?.isRequired ? own.nodeId === id : meetsConstraints(service.spec.task, node),
    );
  });
}

function preferForVolumes(task: Task, view: ReadView): readonly Filter[] {
  const mounts = listVolumeMounts(task);
  const service = mounts.length === 0 ? undefined : findServiceOf(view, task);
  if (service === undefined) return [];
  if (moveMarkerOf(task) === "planned") {
    const sourceId = findDataNode(view, task)?.nodeId ?? "";
    const { volumes, services } = findMoveGroup(view, task, sourceId);
    return [
      prefer(({ id }) => !volumes.some((name) => hasOtherData(view, name, id))),
      prefer(({ node }) => services.every(({ spec }) => meetsConstraints(spec.task, node))),
    ];
  }
  const names = mounts
    .filter((mount) => !isSpread(service.spec, mount, view))
    .map(({ name }) => name);
  const others = names
    .flatMap((name) => sharersOf(view, name))
    .filter((sharer) => sharer.service.id !== service.id);
  // A node that joined later lacks the definition of a network volume, and would create a local one.
  const defined = mounts.flatMap(({ name }) => {
    const remote = listCopies(view, name).filter(({ state }) => state === "remote");
    return remote.length === 0
      ? []
      : prefer(({ id }) => remote.some(({ nodeId }) => nodeId === id));
  });
  if (others.length === 0) return defined;
  return [
    ...defined,
    prefer(({ node }) => others.every((it) => meetsConstraints(it.service.spec.task, node))),
    // A reader that has started first would otherwise have to be replaced.
    prefer((node) => others.some((it) => node.activeCountOf(it.service.id) > 0)),
  ];
}

function prefer(passes: (node: NodeInfo) => boolean): Filter {
  return { isStatic: true, reason: "constraints", passes };
}
