import type { PortConfig, Task } from "@swarmkit/proto/types";

/** The error for a task that publishes ports in the routing mesh on a node that does not support it. */
export const lacksRoutingMesh: string =
  "the routing mesh is not supported on this node: " +
  "publish the ports with mode=host, or run the service on another node";

/** Ports that the task publishes on its own host, without the routing mesh. */
export function hostPorts(task: Task): readonly PortConfig[] {
  const { endpoint } = task;
  const ports = endpoint?.ports.length ? endpoint.ports : (endpoint?.spec?.ports ?? []);
  return ports.filter(({ publishMode }) => publishMode === "HOST");
}
