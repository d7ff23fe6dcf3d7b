// Finds the containers that join or leave a pod with their data. Such a container changes its swarm service, so no
// update orders its stop and its start. The old service must be removed first.

import type { Node, Service, ServiceSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "../../constraint.ts";
import { isWanted } from "../../liveness.ts";
import { localVolumesOf } from "../../local-data/local-volumes.ts";
import { meantBy } from "../../local-data/read-model/volume-index.ts";
import { isSpread } from "../../local-data/volume-mounts.ts";
import { isPod } from "../../pods/members.ts";
import { listWriters, type Writer } from "../../pods/writers.ts";
import type { Reason } from "../../problems/reason.ts";
import { findHoldReason } from "../../releases/holds.ts";
import { stackOf } from "../../stack/labels.ts";
import { cacheByIdentity, groupByEach } from "../../swarm-state.ts";
import { compareText } from "../../task-lists.ts";
import { nodeName, serviceName } from "../../text/names.ts";
import type { Objections, Proposal } from "../proposal.ts";
import { volumeMountsOf } from "./volume-rules.ts";

export interface Handover {
  readonly from: Service;
  readonly to: ServiceSpec;
  /** What `from` is recreated as, unless it is removed. */
  readonly remainder: ServiceSpec | undefined;
  /** The volume or host path. */
  readonly source: string;
}

/** Compares a stack's services with all the specs that it should have. */
export function findHandovers(
  services: readonly Service[],
  specs: readonly ServiceSpec[],
): readonly Handover[] {
  if (![...services.map(({ spec }) => spec), ...specs].some(({ task }) => isPod(task))) return [];
  const wanted = new Map(specs.map((spec) => [spec.annotations.name, spec]));
  const running = new Map(
    services.map((one) => [serviceName(one), findHoldReason(one) ? one.previousSpec : one.spec]),
  );
  const arrivals = specs.flatMap((to) =>
    subtract(to, running.get(to.annotations.name)).map((writer) => ({ to, writer })),
  );
  const bySource = Map.groupBy(arrivals.entries(), ([, { writer }]) => writer.mount.source);
  return services.flatMap((from) => {
    const versions = [from.spec, running.get(serviceName(from))];
    const remainder = wanted.get(serviceName(from));
    const leaving = versions.flatMap((spec) => subtract(spec, remainder));
    return [...new Set(leaving.map(({ mount }) => mount.source))]
      .flatMap((source) => bySource.get(source) ?? [])
      .sort(([left], [right]) => left - right)
      .map(([, arrival]) => arrival)
      .filter(({ to }) => to.annotations.name !== serviceName(from))
      .filter(({ writer }) => leaving.some((old) => succeeds(writer, old)))
      .map(({ to, writer }) => ({ from, to, remainder, source: writer.mount.source }));
  });
}

export function findFailedHandovers(stack: string, proposal: Proposal): Objections {
  const { state } = proposal;
  const handovers = findHandovers(
    state.find("service", { by: "all" }).filter((service) => stackOf(service) === stack),
    proposal.specs.filter((spec) => stackOf({ spec }) === stack && !proposal.isOrphan(spec)),
  );
  return handovers.flatMap((handover) => {
    const { from, source, to } = handover;
    const name = serviceName(from);
    const rivalry = {
      why: `${name} would keep running, and two writers can corrupt the data`,
      remedy: `deploy with --prune, or remove service ${name} first`,
    };
    const obstacle =
      findObstacle(handover, proposal) ??
      findStranded(handover, proposal) ??
      (proposal.isOrphan(from.spec) && rivalry);
    if (!obstacle) return [];
    const subject = to.annotations.name;
    const reason = `service ${subject} cannot take over ${source} from ${name}: ${obstacle.why}`;
    return { subject, reason, remedy: obstacle.remedy };
  });
}

/** The containers that stay must find their data too. */
function findStranded({ from, remainder }: Handover, proposal: Proposal): Reason | undefined {
  if (remainder === undefined) return undefined;
  for (const mount of volumeMountsOf(remainder)) {
    if (isSpread(remainder, mount) || mount.isPerSlot) continue;
    const dataNodes = locate(mount.name, proposal, [from]);
    const obstacle = checkConstraints(remainder, mount.name, dataNodes);
    if (obstacle !== undefined) return obstacle;
  }
  return undefined;
}

/** Moving the old service first would take the other containers' volumes along. */
function checkConstraints(
  spec: ServiceSpec,
  volume: string,
  dataNodes: readonly Node[],
): Reason | undefined {
  const [dataNode] = dataNodes;
  const { name } = spec.annotations;
  if (dataNode === undefined || dataNodes.some((node) => meetsConstraints(spec.task, node)))
    return undefined;
  return {
    why: `volume ${volume} is on ${nodeName(dataNode)}, where ${name} cannot run`,
    remedy: `deploy ${name} without its constraint, run 'swarmctl service move ${name} NODE', and then add the constraint`,
  };
}

function findObstacle({ from, source, to }: Handover, proposal: Proposal): Reason | undefined {
  const [old, mount] = [from.spec, to].map((it) =>
    volumeMountsOf(it).find((m) => m.source === source),
  );
  if (old === undefined || mount === undefined) return undefined;
  const { name } = to.annotations;
  if (old.name !== mount.name)
    return { why: `volume ${old.name} is named after its service`, remedy: "write out its name" };
  if (isSpread(from.spec, old) || old.isPerSlot) return undefined;
  if (isSpread(to, mount)) {
    const why = `several tasks of ${name} would write to volume ${source} or to an empty one`;
    return { why, remedy: "run one replica" };
  }
  const dataNodes = locate(mount.name, proposal, [from]);
  const [dataNode] = dataNodes;
  if (dataNode === undefined) return undefined;
  const where = `volume ${source} is on ${nodeName(dataNode)}`;
  const distant = volumeMountsOf(to)
    .filter(({ isWritable }) => isWritable)
    .map((it) => locate(it.name, proposal, groupByVolume(proposal).get(it.name) ?? []))
    .find((nodes) => nodes.length > 0 && !nodes.some((node) => dataNodes.includes(node)))?.[0];
  if (distant === undefined) return checkConstraints(to, source, dataNodes);
  const remedy = adviseMove(from, proposal.state.find("node", { by: "all" }));
  return { why: `${where}, but ${name} also needs data on ${nodeName(distant)}`, remedy };
}

const groupByVolume = cacheByIdentity(({ state }: Proposal) =>
  groupByEach(state.find("service", { by: "all" }), ({ spec }) => localVolumesOf(spec.task)),
);

/** Tasks stand in for a volume that the index does not have yet. */
function locate(
  volume: string,
  { state }: Proposal,
  services: readonly Service[],
): readonly Node[] {
  const users = services.filter(({ spec }) => localVolumesOf(spec.task).includes(volume));
  const copies = meantBy(state, volume).map(({ record }) => record);
  const places =
    copies.length > 0
      ? copies
      : users
          .flatMap(({ id }) => state.find("task", { by: "service", serviceId: id }))
          .filter(isWanted);
  return [...new Set(places.map(({ nodeId }) => nodeId))]
    .sort(compareText)
    .flatMap((id) => state.get("node", id) ?? []);
}

/** A move needs a task, and a target that the service's constraints allow. */
function adviseMove(service: Service, nodes: readonly Node[]): string {
  const name = serviceName(service);
  const { replicated, task } = service.spec;
  const steps = [
    ...(replicated?.replicas === 0 ? [`run 'swarmctl service scale ${name}=1'`] : []),
    ...(nodes.every((node) => meetsConstraints(task, node))
      ? []
      : [`remove any constraint that keeps ${name} off the other node`]),
    `move ${name} with 'swarmctl service move ${name} NODE'`,
  ];
  return `first ${steps.join(", then ")}`;
}

function succeeds(next: Writer, old: Writer): boolean {
  const isSame = next.name === old.name || next.program === old.program;
  return isSame && next.mount.source === old.mount.source && (next.isSidecar || old.isSidecar);
}

function subtract(
  spec: ServiceSpec | undefined,
  other: ServiceSpec | undefined,
): readonly Writer[] {
  const kept = listWriters(other);
  return listWriters(spec).filter(
    ({ name, mount }) =>
      !kept.some((one) => one.name === name && one.mount.source === mount.source),
  );
}
