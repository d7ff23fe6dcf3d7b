// Makes the running services keep their anonymous volumes once their data is protected. The control API does that for
// each spec that it stores, and the scheduler for each task that it assigns.
// Reads the cluster, services and nodes, and writes the mounts of services and tasks, and the tasks' labels.

import type { Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "@swarmkit/spec";
import { canKeepVolumes, keepsAnonymousVolumes } from "@swarmkit/spec/data-model";
import { keepInService, withKeepLabel } from "../../local-data/anonymous-volumes.ts";
import { changesReplaceAfter } from "../../records/slot-data.ts";
import type { Component } from "../../store/component.ts";
import type { Batch, Commit } from "../../store/types.ts";

export class VolumeNamer implements Component {
  readonly name = "volume-namer";

  start(store: Batch): void {
    for (const service of store.find("service", { by: "all" })) nameVolumes(store, service);
  }

  handle({ events }: Commit, store: Batch): void {
    for (const event of events) {
      if (event.kind !== "update") continue;
      if (event.table === "node" && !canKeepVolumes(event.old) && canKeepVolumes(event.object))
        labelTasks(store, store.find("task", { by: "node", nodeId: event.object.id }));
      if (!changesReplaceAfter(event)) continue;
      if (event.table === "cluster") this.start(store);
      const service = event.table === "service" && store.get("service", event.object.id);
      if (service) nameVolumes(store, service);
    }
  }

  tick(): void {}

  nextDeadline(): undefined {
    return undefined;
  }
}

function nameVolumes(store: Batch, service: Service): void {
  if (!keepsAnonymousVolumes(store, service.spec)) return;
  store.update((transaction) => keepInService(transaction, service, []));
  labelTasks(store, store.find("task", { by: "service", serviceId: service.id }));
}

function labelTasks(store: Batch, tasks: readonly Task[]): void {
  for (const task of tasks.filter((it) => isAssigned(it) && !isTerminal(it.status.state))) {
    const labeled = withKeepLabel(store, task, store.get("node", task.nodeId));
    if (labeled !== task) store.update((transaction) => transaction.update("task", labeled));
  }
}

function isAssigned({ status }: Task): boolean {
  return compareTaskStates(status.state, "ASSIGNED") >= 0;
}
