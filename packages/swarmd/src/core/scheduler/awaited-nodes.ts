// Keeps a task that could run anywhere from taking the place or the data of a replica that needs one particular node.
import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { findDataNode } from "@swarmkit/spec/data-model";
import { moveMarkerOf } from "@swarmkit/spec/local-data";
import type { ReadView } from "../store/types.ts";
import { type Filter, judge } from "./filter.ts";
import type { NodeInfo } from "./node-info.ts";
import type { NodeSet } from "./node-set.ts";
import { listVolumePreferences } from "./volume-preferences.ts";

/** Locates each service's unassigned tasks once, so it must not outlive a scheduling pass. */
export class AwaitedNodes {
  readonly #view: ReadView;
  /** By service, the IDs of its unassigned tasks and of the nodes that have their data. */
  readonly #waiting = new Map<string, readonly { taskId: string; nodeId: string }[]>();

  constructor(view: ReadView) {
    this.#view = view;
  }

  /**
   * Returns a node that the task must wait for. A replica that has been refused may wait for long, so the task then waits
   * only if no other node is as good, and otherwise relies on `avoid`.
   */
  find(
    task: Task,
    nodes: Pick<NodeSet, "get" | "values">,
    filters: readonly Filter[],
  ): { readonly node: NodeInfo; readonly isBrief: boolean } | undefined {
    const rivals = this.#findRivals(task);
    const suits = (node: NodeInfo): boolean => judge(filters, node) === undefined;
    const awaited: NodeInfo[] = [];
    for (const [nodeId, rival] of rivals) {
      const node = nodes.get(nodeId);
      if (node === undefined || rival.slot === task.slot || !suits(node)) continue;
      if (rival.status.err === "") return { node, isBrief: true };
      awaited.push(node);
    }
    if (awaited.length === 0) return undefined;
    const preferences = listVolumePreferences(task, this.#view);
    const free = [...nodes.values()].filter((it) => !rivals.has(it.id) && suits(it));
    const node = awaited.find((candidate) => {
      const met = preferences.filter((it) => it.passes(candidate));
      return free.every((it) => judge(met, it) !== undefined);
    });
    return node && { node, isBrief: false };
  }

  avoid(task: Task): readonly Filter[] {
    const rivals = this.#findRivals(task);
    if (rivals.size === 0) return [];
    return [{ isStatic: true, reason: "unavailable", passes: ({ id }) => !rivals.has(id) }];
  }

  /** Returns the service's unassigned tasks, by the nodes that have their data. */
  #findRivals({ serviceId, spec }: Task): ReadonlyMap<string, Task> {
    const rivals = new Map<string, Task>();
    if (!spec.container?.mounts.length) return rivals;
    const waiting =
      this.#waiting.get(serviceId) ??
      this.#view
        .find("task", { by: "service", serviceId })
        .filter((it) => it.nodeId === "" && isWanted(it) && moveMarkerOf(it) !== "planned")
        .flatMap((it) => {
          const data = findDataNode(this.#view, it);
          return data && !data.doubt ? { taskId: it.id, nodeId: data.nodeId } : [];
        });
    this.#waiting.set(serviceId, waiting);
    for (const { nodeId, taskId } of waiting) {
      const rival = this.#view.get("task", taskId);
      if (rival?.nodeId === "") rivals.set(nodeId, rival);
    }
    return rivals;
  }
}
