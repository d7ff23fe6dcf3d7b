// A stand-in is a job that runs a replica's program on its data: a loader, a verification, a hook or a one-off command.

import type { Service, Task } from "@swarmkit/proto/types";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { readLabel, serviceMarkers } from "@swarmkit/spec/labels";
import { ownerIdOf } from "@swarmkit/spec/releases";
import type { ReadView } from "../store/types.ts";

export interface StandIn {
  /** The version that the replica runs. */
  readonly owner: Service;
  /** 0 for a global service. */
  readonly slot: number;
}

export function findStandIn(view: ReadView, task: Task): StandIn | undefined {
  const { serviceAnnotations: annotations } = task;
  const text = readLabel(annotations.labels, serviceMarkers.standsIn);
  const stored = text && view.get("service", ownerIdOf({ annotations }) ?? "");
  if (!stored) return undefined;
  const slot = Number(text) || 0;
  return { owner: findVersionFor(view, stored, { slot, nodeId: "" }), slot };
}
