import type { PortConfig, Task } from "@swarmkit/proto/types";
import { publishedPortKey } from "@swarmkit/spec";

/** Returns the host ports that a task occupies, as protocol and port keys. Dynamically assigned ports are excluded. */
export function hostPorts(task: Task): readonly string[] {
  return (task.endpoint?.ports ?? []).filter(isFixedHostPort).map(publishedPortKey);
}

function isFixedHostPort(port: PortConfig): boolean {
  return port.publishMode === "HOST" && port.publishedPort !== 0;
}
