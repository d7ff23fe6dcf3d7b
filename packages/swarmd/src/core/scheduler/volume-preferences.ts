// Steers a task that brings volumes to a node toward one where the volumes' other users can follow.
import type { Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { findServiceOf } from "@swarmkit/spec/in-force";
import { isSpread, listVolumeMounts, moveMarkerOf } from "@swarmkit/spec/local-data";
import { findDataHome } from "../local-data/data-home.ts";
import { findMoveGroup, hasOtherData } from "../local-data/move-group.ts";
import { listCopies } from "../local-data/volume-copies.ts";
import type { VolumeLocator } from "../local-data/volume-locator.ts";
import type { Filter } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";

export function listVolumePreferences(task: Task, locator: VolumeLocator): readonly Filter[] {
  const mounts = listVolumeMounts(task);
  const service = mounts.length === 0 ? undefined : findServiceOf(locator.view, task);
  if (service === undefined) return [];
  if (moveMarkerOf(task) === "planned") {
    const sourceId = findDataHome(locator, task)?.nodeId ?? "";
    const { volumes, services } = findMoveGroup(locator, task, sourceId);
    return [
      prefer(({ id }) => !volumes.some((name) => hasOtherData(locator.view, name, id))),
      prefer(({ node }) => services.every(({ spec }) => meetsConstraints(spec.task, node))),
    ];
  }
  const names = mounts.filter((mount) => !isSpread(service.spec, mount)).map(({ name }) => name);
  const others = names
    .flatMap((name) => locator.sharersOf(name))
    .filter((sharer) => sharer.service.id !== service.id);
  // A node that joined later lacks the definition of a network volume, and would create a local one.
  const defined = mounts.flatMap(({ name }) => {
    const remote = listCopies(locator.view, name).filter(({ state }) => state === "remote");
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
