// A restore holds volumes by name, but another service may have unrelated data under that name on its own node.

import type { Service, Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { restoreRecords } from "@swarmkit/spec/backups";
import {
  findMount,
  listSlots,
  locateVolume,
  locateVolumes,
  ownerOf,
} from "@swarmkit/spec/data-model";
import { listVersions } from "@swarmkit/spec/in-force";
import { slotOfService, withRivals } from "@swarmkit/spec/local-data";
import { cacheByIdentity } from "@swarmkit/spec/swarm-state";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

/** Whether the task writes to its own copy on a node to which no restore can write, and whose data none gives up. */
export function isApartFromRestores(view: ReadView, task: Task, name: string): boolean {
  const [node, mount] = [view.get("node", task.nodeId), findMount(task, name)];
  if (node === undefined || mount?.isWritable !== true) return false;
  const isOutOfReach = (service: Service | undefined): boolean =>
    service !== undefined &&
    service.id !== ownerOf(view, task)?.id &&
    !listVersions(view, service).some(({ spec }) => meetsConstraints(spec.task, node)) &&
    !copiesOf(view)(service).has(`${name}/${node.id}`);
  const restored = [...listRecords(view, restoreRecords).values()]
    .filter(({ heldVolumes }) => heldVolumes.includes(name))
    .map(({ serviceId }) => view.get("service", serviceId));
  if (restored.length === 0 || !restored.every(isOutOfReach)) return false;
  const own = locateVolume(view, task, mount);
  return own?.isOwn === true && own.node?.id === node.id;
}

/** The copies that a restore of the service could give up, as `VOLUME/NODE_ID`. */
const copiesOf = cacheByIdentity((view: ReadView) =>
  cacheByIdentity((service: Service): ReadonlySet<string> => {
    const copies = listSlots(view, service)
      .flatMap((slot) => locateVolumes(view, slotOfService(service, slot)))
      .flatMap(({ current, alternatives }) => [current, ...alternatives].flatMap(withRivals))
      .flatMap(({ onNodes }) => onNodes);
    return new Set(copies.map(({ name, nodeId }) => `${name}/${nodeId}`));
  }),
);
