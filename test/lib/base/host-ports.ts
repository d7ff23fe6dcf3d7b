import type { Controller } from "../../../packages/swarmd/src/shell/worker/executor/port.ts";
import { callEngine } from "../../../scripts/lib/engine/engine-api.ts";

/**
 * Returns the engine's distinct bindings of a task's TCP port, in the form of a port status. Docker 20.10 allocates the
 * IPv4 and IPv6 bindings separately, so there are one or two.
 */
export async function listHostPorts(
  socketPath: string,
  controller: Controller,
  targetPort: number,
): Promise<readonly object[]> {
  const path = `/containers/${(await controller.containerStatus())?.containerId}/json`;
  const { NetworkSettings } = JSON.parse(await callEngine(socketPath, { method: "GET", path }));
  const bindings: { HostPort: string }[] = NetworkSettings.Ports[`${targetPort}/tcp`];
  const numbers = new Set(bindings.map(({ HostPort }) => Number(HostPort)));
  const port = { protocol: "TCP", targetPort, publishMode: "HOST" };
  return [...numbers].map((publishedPort) => ({ ...port, publishedPort }));
}
