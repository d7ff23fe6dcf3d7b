import type { Node } from "@swarmkit/proto/types";

/** From what `node ls --format json` prints: one object a line. */
export function readNodes(output: string): readonly Node[] {
  return output
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line) as Node);
}

export function isManager({ spec }: Node): boolean {
  return spec.desiredRole === "MANAGER";
}

/** Whether it is a manager that the leader hears from, or did a moment ago. */
export function isReachable({ managerStatus }: Node): boolean {
  return managerStatus?.leader === true || managerStatus?.reachability === "REACHABLE";
}
