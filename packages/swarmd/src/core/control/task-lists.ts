// Task listing for the Lists API (see packages/proto/proto/extension/v1/lists.proto).

import type { Task } from "@swarmkit/proto/types";
import { compareSlots, compareText, isCurrent } from "@swarmkit/spec";
import { isContainerAttachment } from "@swarmkit/spec/container-attachment";
import { describeRefusedStop } from "@swarmkit/spec/problems";
import type { ReadView } from "../store/types.ts";

/** Maximum number of objects per page. Preparing a full page takes a few milliseconds. */
export const pageMax = 500;

/**
 * Returns pages of tasks in display order, with only current tasks and those that refuse to stop unless `isAll` is set.
 * The tasks are selected immediately, and sorted lazily as pages are consumed.
 */
export function listTasksInOrder(view: ReadView, isAll: boolean): Iterable<readonly Task[]> {
  const all = view.find("task", { by: "all" }).filter((task) => !isContainerAttachment(task));
  const found = isAll ? all : all.filter((it) => isCurrent(it) || describeRefusedStop(it));
  const services = [...Map.groupBy(found, ({ serviceId }) => serviceId)].map(([id, tasks]) => ({
    name: view.get("service", id)?.spec.annotations.name || id,
    tasks,
  }));
  services.sort((left, right) => compareText(left.name, right.name));
  return toPages(services.map(({ tasks }) => tasks));
}

function* toPages(
  services: readonly (readonly Task[])[],
): Generator<readonly Task[], void, undefined> {
  let page: Task[] = [];
  for (const tasks of services) {
    for (const task of [...tasks].sort(compareSlots)) {
      page.push(task);
      if (page.length < pageMax) continue;
      yield page;
      page = [];
    }
  }
  if (page.length > 0) yield page;
}
