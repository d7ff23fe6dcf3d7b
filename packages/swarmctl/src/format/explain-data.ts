// Explains the tasks that wait for the node with their data, or that run without that data.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { describeLeftData } from "@swarmkit/spec/events";
import {
  dataLeftOn,
  hasStickyVolumes,
  isAwaitingLostNode,
  type MoveRecord,
  moveMarkerOf,
  replaceAfterMs,
} from "@swarmkit/spec/stateful";
import type { Reason } from "./explain-placement.ts";
import { nodeName } from "./names.ts";
import { placeName } from "./task-event.ts";

export function explainAwaitedNode(task: Task): Reason {
  const why = `it ${task.status.err}`;
  if (moveMarkerOf(task) === "planned") return { why, remedy: "move the task to another node" };
  return {
    why,
    remedy: `make that node available again, or ${adviseOnMove(task, isAwaitingLostNode(task))}`,
  };
}

export function explainLeftData(task: Task, nodes: readonly Node[]): readonly Reason[] {
  const names = new Map(nodes.map((node) => [node.id, nodeName(node)]));
  const left = describeLeftData(task, names);
  if (left === undefined) return [];
  const node = names.get(dataLeftOn(task) ?? "");
  const back = `to return to that data, run 'swarmctl service move ${placeName(task, false)} ${node} --no-copy' when the node is available`;
  const bind = `'swarmctl service update ${task.serviceAnnotations.name} --sticky-volumes'`;
  return [
    {
      why: `it was scheduled ${left}, so it started with an empty volume or an outdated copy`,
      remedy: `${node === undefined ? "restore the data from a backup" : back}; to prevent this, run ${bind}`,
    },
  ];
}

/** A move that nobody waited for would otherwise fail unnoticed. */
export function explainFailedMove(move: MoveRecord | undefined): readonly Reason[] {
  if (move?.phase !== "failed") return [];
  return [
    { why: `its last move failed: ${move.error}`, remedy: "fix the problem and move it again" },
  ];
}

/** Explains why a task on a node that is down has not been replaced. */
export function explainKeptTask(
  task: Task,
  service: Service | undefined,
  node: Node,
): readonly Reason[] {
  if (service === undefined || node.status.state !== "DOWN" || replaceAfterMs(service.spec) === 0)
    return [];
  const flag = hasStickyVolumes(service.spec) ? "--sticky-volumes" : "--replace-after";
  return [
    {
      why: `it waits for ${nodeName(node)} because the service has ${flag}`,
      remedy: `if the node will not come back, ${adviseOnMove(task, true)}`,
    },
  ];
}

function adviseOnMove(task: Task, isDataLost: boolean): string {
  const move = `swarmctl service move ${placeName(task, false)} NODE`;
  return isDataLost
    ? `run '${move} --no-copy' to start it elsewhere without its data`
    : `run '${move}' to move it with its data`;
}
