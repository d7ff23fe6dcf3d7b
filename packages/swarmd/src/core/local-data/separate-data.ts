// A restore holds volumes by name, but another service may have unrelated data under that name on its own node.
import type { Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { restoreRecords } from "@swarmkit/spec/backups";
import { isHeldBy, slotOfService } from "@swarmkit/spec/local-data";
import { listVersions } from "../records/in-force.ts";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { findMount, VolumeLocator } from "./volume-locator.ts";

/** Whether the task writes to its own copy on a node to which no restore can write, and whose data none gives up. */
export function isApartFromRestores(view: ReadView, task: Task, name: string): boolean {
  const locator = new VolumeLocator(view);
  const [node, mount] = [view.get("node", task.nodeId), findMount(task, name)];
  const own = mount?.isWritable ? locator.locate(task, mount) : undefined;
  if (node === undefined || own?.isOwn !== true || own.node?.id !== node.id) return false;
  const holding = [...listRecords(view, restoreRecords).values()].filter(({ heldVolumes }) =>
    heldVolumes.includes(name),
  );
  return holding.every(({ serviceId }) => {
    const restored = view.get("service", serviceId);
    if (restored === undefined || locator.ownerOf(task)?.id === serviceId) return false;
    if (listVersions(view, restored).some(({ spec }) => meetsConstraints(spec.task, node)))
      return false;
    const slots = view.find("task", { by: "service", serviceId }).map(({ slot }) => slot);
    return [...new Set([1, ...slots])]
      .flatMap((slot) => locator.locateAll(slotOfService(restored, slot)))
      .filter((it) => it.mount.name === name)
      .flatMap(({ current, alternatives }) => [current, ...alternatives])
      .every((copy) => !isHeldBy(copy, node.id) && copy.rivals.length === 0);
  });
}
