// While two versions of a service run, each task gets the traffic of its own version's ports and routes.
import type { Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { publishedPortKey } from "@swarmkit/spec";
import { routeKey, routesOf } from "@swarmkit/spec/gateway";
import { findInForce } from "@swarmkit/spec/in-force";
import { resolvePorts } from "@swarmkit/spec/merge-specs";
import { isSameVersion } from "@swarmkit/spec/releases";
import { isEqual } from "../lib/equal.ts";
import type { ReadView } from "../store/types.ts";

export type TargetPorts = Readonly<Record<string, number>>;

/** Every endpoint of the task carries the differences, so a changed range of ports applies to all tasks at once. */
const differencesMax = 32;

export function isExposed(view: ReadView, service: Service): boolean {
  const { spec } = findInForce(view, service).whole;
  return (spec.endpoint?.ports.length ?? 0) + routesOf(spec).length > 0;
}

/** Returns where the task differs from its service, in the form of `CarriedEndpoint.target_ports`. */
export function findTargetPorts(view: ReadView, task: Task): TargetPorts {
  const service = view.get("service", task.serviceId);
  if (service === undefined || !isExposed(view, service)) return {};
  const { whole, pinned } = findInForce(view, service);
  const versions = [service.spec, pinned?.spec ?? service.previousSpec];
  const spec = versions.find((it) => it !== undefined && isSameVersion(it.task, task.spec)) ?? {
    ...service.spec,
    annotations: task.serviceAnnotations,
    endpoint: task.endpoint?.spec,
  };
  // Nodes get the service's allocated ports, which follow its spec only in a later commit.
  const announced = { ...whole.spec, endpoint: service.endpoint?.spec };
  if (spec === whole.spec && isEqual(spec.endpoint, announced.endpoint)) return {};
  const own = listTargets(spec, service);
  const differences = [...listTargets(announced, service)]
    .filter(([key, port]) => own.get(key) !== port)
    .map(([key]) => [key, own.get(key) ?? 0] as const);
  return differences.length > differencesMax ? {} : Object.fromEntries(differences);
}

function listTargets(spec: ServiceSpec, { endpoint }: Service): ReadonlyMap<string, number> {
  return new Map([
    ...resolvePorts(spec.endpoint, endpoint)
      .filter(({ publishMode }) => publishMode === "INGRESS")
      .map((port) => [publishedPortKey(port), port.targetPort] as const),
    ...routesOf(spec).map((route) => [routeKey(route), route.port] as const),
  ]);
}
