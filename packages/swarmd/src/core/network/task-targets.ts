import type { CarriedEndpoint } from "@swarmkit/proto/types";

export interface Target {
  readonly endpoint: CarriedEndpoint;
  readonly port: number;
}

/** Returns 0 if the task's version does not serve the published port or route. `port` is the service's container port. */
export function findTargetPort(
  { targetPorts }: CarriedEndpoint,
  key: string,
  port: number,
): number {
  return (Object.hasOwn(targetPorts, key) ? targetPorts[key] : undefined) ?? port;
}

/** Returns the tasks that serve a published port or a route. If no running version has it, all tasks get its traffic. */
export function findTargets(
  endpoints: readonly CarriedEndpoint[],
  key: string,
  port: number,
): readonly Target[] {
  const serving = endpoints
    .map((endpoint) => ({ endpoint, port: findTargetPort(endpoint, key, port) }))
    .filter((target) => target.port !== 0);
  return serving.length > 0 ? serving : endpoints.map((endpoint) => ({ endpoint, port }));
}
