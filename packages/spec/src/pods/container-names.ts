// How logs, usage and commands tell the containers of a pod apart. An ordinary task's container has the empty name.
import type { LogMessage, TaskSpec } from "@swarmkit/proto/types";
import { otherMarkers } from "../labels.ts";
import { isPod, listContainers, type Member } from "./members.ts";
import { listSteps } from "./steps.ts";

type Line = Pick<LogMessage, "attrs">;

/** Returns the containers that a pod starts, in that order. Empty for an ordinary task. */
export function listPodContainers(spec: TaskSpec): readonly Member[] {
  if (!isPod(spec)) return [];
  const all = listContainers(spec);
  return all
    .filter(({ parent }) => parent === "")
    .flatMap((one) => [...listSteps(all, one.name, "PRE_START"), one])
    .filter(({ isSkipped }) => !isSkipped);
}

/** Returns the containers that can still run once the pod has started, the main one first. */
export function listLongRunning(spec: TaskSpec): readonly Member[] {
  return listPodContainers(spec).filter((one) => one.parent === "" && one.completion !== "AWAITED");
}

/** Appends a container's name to the ID or name of its task. */
export function withContainer(task: string, container = ""): string {
  return container === "" ? task : `${task}/${container}`;
}

/** SwarmKit's log context ends at the task, so the container is an attribute. */
export function markLine<T extends Line>(line: T, container: string): T {
  if (container === "") return line;
  return { ...line, attrs: [{ key: otherMarkers.member, value: container }, ...line.attrs] };
}

export function containerOfLine({ attrs: [first] }: Line): string {
  return first?.key === otherMarkers.member ? first.value : "";
}
