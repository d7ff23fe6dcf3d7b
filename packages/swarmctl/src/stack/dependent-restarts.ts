// `depends_on` with `restart: true`: a service is restarted after its dependency has changed. The change of the dependency
// records that debt in a label, as `SERVICE_ID=FORCE_UPDATE` pairs, so that an interrupted deployment loses no restart.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { restartsLabel } from "@swarmkit/spec/stack";

/** The value of `forceUpdate` that the dependent must reach for this dependency; 0 if it owes nothing. */
export function findOwedRestart(dependent: Service, dependency: Service | undefined): number {
  const pairs = dependency?.spec.annotations.labels[restartsLabel]?.split(" ") ?? [];
  const count = Number(pairs.find((pair) => pair.startsWith(`${dependent.id}=`))?.split("=")[1]);
  return Number.isSafeInteger(count) ? count : 0;
}

/** The spec of a dependency that is about to change, with a restart for each of the dependents. */
export function withOwedRestarts(spec: ServiceSpec, dependents: readonly Service[]): ServiceSpec {
  if (dependents.length === 0) return spec;
  const pairs = dependents.map(({ id, spec: { task } }) => `${id}=${task.forceUpdate + 1}`);
  const labels = { ...spec.annotations.labels, [restartsLabel]: pairs.join(" ") };
  return { ...spec, annotations: { ...spec.annotations, labels } };
}
