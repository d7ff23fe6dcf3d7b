// Finds the containers that join or leave a pod with their data. Such a container changes its swarm service, so no
// update orders its stop and its start. The old service must be removed first.
import type { Mount, Service, ServiceSpec } from "@swarmkit/proto/types";
import { isWanted, meetsConstraints } from "@swarmkit/spec";
import { isSpread, isWritableBind, localVolumesOf } from "@swarmkit/spec/local-data";
import { isPod, listContainers, listMounts } from "@swarmkit/spec/pods";
import { findHoldReason } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import { nodeName } from "../format/names.ts";
import { mountsOf } from "../format/shared-volumes.ts";
import { nameOf, type Present } from "./present.ts";

export interface Handover {
  readonly from: Service;
  readonly to: ServiceSpec;
  /** The volume or host path. */
  readonly source: string;
}

interface Writer {
  /** The name that the container would have as a service. */
  readonly name: string;
  readonly program: string | undefined;
  readonly source: string;
  readonly isSidecar: boolean;
}

/** Compares a stack's services with all the specs that it should have. */
export function findHandovers(
  services: readonly Service[],
  specs: readonly ServiceSpec[],
): readonly Handover[] {
  if (![...services.map(({ spec }) => spec), ...specs].some(({ task }) => isPod(task))) return [];
  const wanted = new Map(specs.map((spec) => [nameOf({ spec }), spec]));
  const running = new Map(
    services.map((one) => [nameOf(one), findHoldReason(one) ? one.previousSpec : one.spec]),
  );
  const arrivals = specs.flatMap((to) =>
    subtract(to, running.get(to.annotations.name)).map((writer) => ({ to, writer })),
  );
  return services.flatMap((from) => {
    const versions = [from.spec, running.get(nameOf(from))];
    const leaving = versions.flatMap((spec) => subtract(spec, wanted.get(nameOf(from))));
    return arrivals
      .filter(({ to }) => to.annotations.name !== nameOf(from))
      .filter(({ writer }) => leaving.some((old) => succeeds(writer, old)))
      .map(({ to, writer }) => ({ from, to, source: writer.source }));
  });
}

/** Returns why the container would not find its data in the new service. */
export function findHandoverObstacle(
  { from, source, to }: Handover,
  { nodes, services, tasks }: Present,
): { readonly why: string; readonly remedy: string } | undefined {
  const [old, mount] = [from.spec, to].map((it) => mountsOf(it).find((m) => m.source === source));
  if (old === undefined || mount === undefined) return undefined;
  const { name } = to.annotations;
  if (old.name !== mount.name)
    return { why: `volume ${old.name} is named after its service`, remedy: "write out its name" };
  if (isSpread(from.spec, old) || old.isPerSlot) return undefined;
  if (isSpread(to, mount)) {
    const why = `several tasks of ${name} would write to volume ${source} or to an empty one`;
    return { why, remedy: "run one replica" };
  }
  const findNode = (service: Service | undefined) => {
    const task = tasks.find((it) => it.serviceId === service?.id && isWanted(it) && it.nodeId);
    return nodes.find(({ id }) => id === task?.nodeId);
  };
  const home = findNode(from);
  if (home === undefined) return undefined;
  const where = `volume ${source} is on ${nodeName(home)}`;
  const remedy = `first move ${nameOf(from)} with 'swarmctl service move'`;
  if (!meetsConstraints(to.task, home))
    return { why: `${where}, where ${name} cannot run`, remedy };
  const needed = localVolumesOf(to.task).filter(
    (it) => !localVolumesOf(from.spec.task).includes(it),
  );
  const distant = services
    .filter(({ spec }) => spec.replicated?.replicas === 1)
    .filter(({ spec }) => localVolumesOf(spec.task).some((it) => needed.includes(it)))
    .map(findNode)
    .find((node) => node !== undefined && node !== home);
  return (
    distant && { why: `${where}, but ${name} also needs data on ${nodeName(distant)}`, remedy }
  );
}

/** The image without its tag and digest. */
export function programOf({ container }: ServiceSpec["task"]): string | undefined {
  return container?.image.replace(/(:[\w.-]+)?(@.*)?$/, "");
}

function succeeds(next: Writer, old: Writer): boolean {
  const isSame = next.name === old.name || next.program === old.program;
  return isSame && next.source === old.source && (next.isSidecar || old.isSidecar);
}

function subtract(
  spec: ServiceSpec | undefined,
  other: ServiceSpec | undefined,
): readonly Writer[] {
  const kept = listWriters(other);
  return listWriters(spec).filter(
    ({ name, source }) => !kept.some((one) => one.name === name && one.source === source),
  );
}

function listWriters(spec: ServiceSpec | undefined): readonly Writer[] {
  if (spec === undefined) return [];
  return listContainers(spec.task).flatMap((member, _, members) => {
    const mounts = listMounts(members, member.name).filter(isData);
    const isSidecar = member.kind !== "MAIN";
    const name = isSidecar ? `${stackOf({ spec })}_${member.name}` : nameOf({ spec });
    return mounts.map(({ source }) => ({
      name,
      program: programOf(member.spec),
      source,
      isSidecar,
    }));
  });
}

function isData(mount: Mount): boolean {
  return mount.type === "BIND" ? isWritableBind(mount) : !mount.readonly && mount.source !== "";
}
