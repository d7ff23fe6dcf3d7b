// A route's port can change without a new task, so no proof would notice that nothing listens there. The leader asks a
// running task instead.
import type { Task } from "@swarmkit/proto/types";
import { routesOf } from "../gateway/routes.ts";
import { isAvailable } from "../health.ts";
import { isWanted } from "../liveness.ts";
import { routeKey } from "../policies/routes-type.ts";
import { hasSafeUpdates } from "../releases/update-rules.ts";
import { isSameVersion } from "../releases/versions.ts";
import { stackOf } from "../stack/labels.ts";
import { findCluster, type SwarmState } from "../swarm-state.ts";
import {
  type AdmissionFacts,
  type AdmittedChange,
  type MovedRoute,
  type Objections,
  Proposal,
  type ProposedService,
} from "./proposal.ts";

/** Each route costs its node up to two short-lived processes. */
const movedRoutesMax = 8;

/** The leader connects to these ports before it judges the change. */
export function listMovedRoutes(
  state: SwarmState,
  changes: readonly AdmittedChange[],
  facts: AdmissionFacts = {},
): readonly MovedRoute[] {
  const proposal = new Proposal(state, changes, facts);
  return [...proposal.services.values()]
    .flatMap((service) => listOwn(service, proposal))
    .slice(0, movedRoutesMax);
}

export function findClosedRoutes(service: ProposedService, proposal: Proposal): Objections {
  const { closedRoutes = [] } = proposal.facts;
  return closedRoutes
    .filter(({ task }) => task.serviceId === service.before?.id)
    .map(({ key, oldPort, port }) => ({
      reason: `route ${key} would fail, because service ${service.name} accepts connections on port ${oldPort}, but not on port ${port}`,
      remedy: `keep port ${oldPort}, or change the port together with the setting that makes the service listen there`,
    }));
}

function listOwn({ after, before }: ProposedService, proposal: Proposal): readonly MovedRoute[] {
  const { state } = proposal;
  if (before === undefined || !proposal.sees(stackOf(before))) return [];
  const old = new Map(routesOf(before.spec).map((route) => [routeKey(route), route.port]));
  const moved = routesOf(after).flatMap((route) => {
    const [key, oldPort] = [routeKey(route), old.get(routeKey(route))];
    return oldPort && route.port && oldPort !== route.port
      ? { key, oldPort, port: route.port }
      : [];
  });
  if (moved.length === 0 || !hasSafeUpdates(after, findCluster(state)?.spec)) return [];
  // The leader adds the gateway's network later.
  const isKept = ({ spec }: Task): boolean =>
    isSameVersion(spec, { ...after.task, networks: spec.networks });
  const task = state
    .find("task", { by: "service", serviceId: before.id })
    .find((it) => isWanted(it) && isAvailable(it.status) && isKept(it));
  return task === undefined ? [] : moved.map((route) => ({ ...route, task }));
}
