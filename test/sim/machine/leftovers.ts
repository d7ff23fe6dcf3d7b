import { autoscaleRecords } from "../../../packages/spec/src/autoscale/index.ts";
import { isIngress, isPredefined } from "../../../packages/spec/src/index.ts";
import { rebalanceRecords } from "../../../packages/spec/src/placement/index.ts";
import {
  cronRecords,
  holdRecords,
  messageRecords,
  revisionRecords,
  runRecords,
} from "../../../packages/spec/src/releases/index.ts";
import type { Cluster } from "./cluster.ts";

/** Describes anything that remains of removed services, networks and volumes. Returns undefined if nothing does. */
export function findLeftover(cluster: Cluster): string | undefined {
  const view = cluster.leader()?.view();
  if (view === undefined) return "nobody leads";
  const [task] = view.find("task", { by: "all" });
  if (task !== undefined) {
    return `task ${task.id} is ${task.desiredState}/${task.status.state} on ${task.nodeId}`;
  }
  const kinds: readonly string[] = [
    autoscaleRecords,
    cronRecords,
    holdRecords,
    messageRecords,
    rebalanceRecords,
    revisionRecords,
    runRecords,
  ].map(({ kind }) => kind);
  const record = view.find("resource", { by: "all" }).find(({ kind }) => kinds.includes(kind));
  if (record !== undefined) return `record ${record.annotations.name} is there`;
  const network = view
    .find("network", { by: "all" })
    .find((other) => !isIngress(other) && !isPredefined(other.spec));
  if (network !== undefined) return `network ${network.spec.annotations.name} is there`;
  const [volume] = view.find("volume", { by: "all" });
  if (volume !== undefined) return `volume ${volume.spec.annotations.name} is there`;
  const disk = cluster.storage.findDisk();
  if (disk !== undefined) return `the storage has a disk of ${disk}`;
  for (const { id, attachments } of view.find("node", { by: "all" })) {
    const place = attachments.find((other) => other.network?.spec.ingress !== true);
    if (place !== undefined) return `${id} has ${place.addresses} on a network that is gone`;
  }
  const busy = cluster.agents.find(({ executor }) => executor.traces().length > 0);
  return busy && `${busy.name} has containers`;
}
