// A container can be a sidecar in one version of a stack and a service in another. Services are rolled back and scaled
// separately, so both could run on the same data.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { listVersions } from "@swarmkit/spec/in-force";
import { listSharedWrites } from "@swarmkit/spec/local-data-operations";
import { isPod, listWriters, type Writer } from "@swarmkit/spec/pods";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { findHold } from "../releases/holds.ts";
import type { ReadView } from "../store/types.ts";

/** Returns why the service must not get `spec`. Two services without sidecars can share anything. */
export function findSecondWriter(
  view: ReadView,
  serviceId: string,
  spec: ServiceSpec,
): string | undefined {
  if (!spec.task.container?.mounts.length || !isActive(spec)) return undefined;
  const listRivals = (version: ServiceSpec | undefined): readonly Writer[] =>
    listSharedWrites(spec, version)
      .filter(({ own, other, areRivals }) => areRivals && (own.isSidecar || other.isSidecar))
      .map(({ other }) => other);
  const sources = new Set(listWriters(spec).map(({ mount }) => mount.source));
  // A pod's spec has the mounts of all its members, so only the pods that may be rivals need to be decoded.
  const sharesSource = (version: ServiceSpec | undefined): boolean =>
    version?.task.container?.mounts.some(({ source }) => sources.has(source)) === true;
  for (const other of view.find("service", { by: "all" })) {
    if (!sharesSource(other.spec) && !sharesSource(other.previousSpec)) continue;
    if (other.id === serviceId || ownerIdOf(other.spec) !== undefined) continue;
    const versions = [other.spec, other.previousSpec];
    if (![spec, ...versions].some((it) => it && isPod(it.task))) continue;
    if (versions.flatMap(listRivals).length === 0) continue;
    const [rival] = listRunning(view, other).flatMap(listRivals);
    if (rival === undefined) continue;
    const who = `${rival.isSidecar ? `sidecar ${rival.member.name} of ` : ""}service ${other.spec.annotations.name}`;
    const what = `${rival.mount.type === "BIND" ? "path" : "volume"} ${rival.mount.source}`;
    return `${who} already runs the same program on ${what}, and two writers can corrupt the data`;
  }
  return undefined;
}

function isActive(spec: ServiceSpec): boolean {
  return spec.replicated?.replicas !== 0 && ownerIdOf(spec) === undefined;
}

/** Includes the tasks that an update has not replaced yet, or that are still stopping. */
function listRunning(view: ReadView, service: Service): readonly ServiceSpec[] {
  const running = view
    .find("task", { by: "service", serviceId: service.id })
    .filter(({ status }) => status.state === "STARTING" || status.state === "RUNNING")
    .filter(({ nodeId }) => view.get("node", nodeId)?.status.state === "READY")
    .map(({ spec: task }) => ({ ...service.spec, task }));
  // A staged version is checked when it is released.
  const due = findHold(view, service)?.isStaged ? [] : [service];
  const wanted = [
    ...due,
    ...(service.previousSpec === undefined ? [] : listVersions(view, service)),
  ].map(({ spec }) => spec);
  return [...wanted.filter(isActive), ...running];
}
