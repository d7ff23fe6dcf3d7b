import type { Node } from "@swarmkit/proto/types";

/** Parses the output of `node ls --format json`, which has one object per line. */
export function readNodes(output: string): readonly Node[] {
  return readObjects(output);
}

/** Parses the output of a list command with `--format json`. */
export function readObjects<T>(output: string): readonly T[] {
  return output
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line) as T);
}

export function isManager({ spec }: Node): boolean {
  return spec.desiredRole === "MANAGER";
}

/** Whether the node is a manager that the leader has heard from recently. */
export function isReachable({ managerStatus }: Node): boolean {
  return managerStatus?.leader === true || managerStatus?.reachability === "REACHABLE";
}
