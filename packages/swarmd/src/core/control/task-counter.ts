import type { CountTasksResponse, Service } from "@swarmkit/proto/types";
import { countOwn, type TaskCounts } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { inForce } from "@swarmkit/spec/in-force";
import type { Commit, ReadView, StoreEvent } from "../store/types.ts";

/** Caches task counts per service. A service is recounted only after a change that affects it. */
export class TaskCounter {
  readonly #counts = new Map<string, TaskCounts>();

  /** Must be called for every commit. `view` is the state after the commit. */
  observe({ events }: Commit, view: ReadView): void {
    if (this.#counts.size === 0) return;
    for (const event of events) this.#forget(event, view);
  }

  /** Returns the current counts, omitting services whose counts are all zero. */
  count(view: ReadView): CountTasksResponse {
    const counts: CountTasksResponse["counts"][number][] = [];
    for (const service of view.find("service", { by: "all" })) {
      const own = this.#countOwn(service, view);
      if (own.completed + own.running + own.wanted > 0)
        counts.push({ serviceId: service.id, ...own });
    }
    return { counts };
  }

  /** Returns the current counts for one service, or undefined if it does not exist. */
  find(serviceId: string, view: ReadView): TaskCounts | undefined {
    const service = view.get("service", serviceId);
    return service && this.#countOwn(service, view);
  }

  #countOwn(service: Service, view: ReadView): TaskCounts {
    const known = this.#counts.get(service.id);
    if (known !== undefined) return known;
    const tasks = view.find("task", { by: "service", serviceId: service.id });
    const counts = countOwn(inForce(view, service), tasks, (nodeId) => view.get("node", nodeId));
    this.#counts.set(service.id, counts);
    return counts;
  }

  #forget(event: StoreEvent, view: ReadView): void {
    if (event.table === "service") this.#counts.delete(event.object.id);
    else if (event.table === "task") this.#counts.delete(event.object.serviceId);
    else if (event.table === "node") {
      const { isCounted } = judgeFitness(event.object);
      if (event.kind === "update" && judgeFitness(event.old).isCounted === isCounted) return;
      for (const { serviceId } of view.find("task", { by: "node", nodeId: event.object.id })) {
        this.#counts.delete(serviceId);
      }
    }
  }
}
