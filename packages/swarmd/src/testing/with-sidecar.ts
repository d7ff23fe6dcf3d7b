import type { Service } from "@swarmkit/proto/types";
import { joinMembers, mainRole } from "@swarmkit/spec/pods";

/** Turns the service into a pod, whose sidecar takes the mounts of `sources` from the main container. */
export function withSidecar(service: Service, sources: readonly string[]): Service {
  const { task } = service.spec;
  const { container } = task;
  const specOf = (isSidecar: boolean) => ({
    ...task,
    container: container && {
      ...container,
      mounts: container.mounts.filter(({ source }) => sources.includes(source) === isSidecar),
    },
  });
  const pod = joinMembers([
    { ...mainRole, name: "main", spec: specOf(false) },
    { ...mainRole, name: "sidecar", kind: "SIDECAR", spec: specOf(true) },
  ]);
  return { ...service, spec: { ...service.spec, task: pod } };
}
