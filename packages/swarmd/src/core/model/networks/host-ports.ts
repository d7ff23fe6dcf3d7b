import type { PortConfig, Task } from "@swarmkit/proto/types";
import { publishedPortKey } from "@swarmkit/spec";

/** Shared, because the scheduler keeps the result for every task. */
const noPorts: readonly string[] = [];

/** Returns the host ports that a task occupies, as protocol and port keys. Dynamically assigned ports are excluded. */
export function hostPorts(task: Task): readonly string[] {
  if (!task.endpoint?.ports.length) return noPorts;
  return task.endpoint.ports.filter(isFixedHostPort).map(publishedPortKey);
}

function isFixedHostPort(port: PortConfig): boolean {
  return port.publishMode === "HOST" && port.publishedPort !== 0;
}
