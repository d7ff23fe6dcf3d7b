// Control API handlers for networks. Networks cannot be updated, because SwarmKit has no RPC for that.

import type {
  CreateNetworkRequest,
  CreateNetworkResponse,
  GetNetworkRequest,
  GetNetworkResponse,
  ListNetworksRequest,
  ListNetworksResponse,
  Network,
  NetworkSpec,
  RemoveNetworkRequest,
  RemoveNetworkResponse,
  Service,
  Task,
} from "@swarmkit/proto/types";
import {
  checkNetworkSpec,
  compareTaskStates,
  driverOf,
  isIngress,
  isPredefined,
  needsIngress,
  wantedNetworks,
} from "@swarmkit/spec";
import { isLanNetwork } from "@swarmkit/spec/addresses";
import { attachedContainerId, isContainerAttachment } from "@swarmkit/spec/container-attachment";
import { inForce } from "@swarmkit/spec/in-force";
import { usesNetworkPlugin } from "@swarmkit/spec/placement";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { emptyMeta } from "../model/empty.ts";
import { hostOf } from "../model/engine-support.ts";
import { hasDriver } from "../model/networks/network-plugins.ts";
import { shortIdLength } from "../model/networks/task-dns-names.ts";
import { checkFirstUse } from "../records/manager-support.ts";
import { findIngress } from "../store/find-ingress.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import type { ControlContext } from "./context.ts";
import { createOwned, getById, mapValue, traitsOf } from "./find-objects.ts";
import { checkFreeSubnets } from "./free-subnets.ts";
import { invalidArgument, notFound, toOutcome } from "./refusals.ts";
import { selectAll } from "./select.ts";

/** Engines have a network of this name. Unlike for `bridge` and `host`, no stored network holds the name. */
const reservedName = "none";

export function getNetwork(
  { networkId, name }: GetNetworkRequest,
  view: ReadView,
): Outcome<GetNetworkResponse> {
  return mapValue(findNetwork(view, networkId, name), (network) => ({ network }));
}

export function listNetworks(
  { filters }: ListNetworksRequest,
  view: ReadView,
): Outcome<ListNetworksResponse> {
  return succeed({ networks: selectAll(view, traitsOf("network"), filters) });
}

export function createNetwork(
  request: CreateNetworkRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<CreateNetworkResponse> {
  const { spec } = request;
  if (spec === undefined) return invalidArgument;
  const refusal =
    checkNetworkSpec(spec) ??
    checkNetworkPlugin(spec, tx) ??
    checkFreeSubnets(spec, tx) ??
    (isLanNetwork({ spec }) ? checkFirstUse(tx, "lan-networks") : undefined);
  if (refusal !== undefined) return refusal;
  const { name } = spec.annotations;
  // A network that already has the name is reported as a conflict, which scripts tolerate.
  if (name === reservedName && !findNetwork(tx, "", name).ok) {
    const why = "Docker reserves the name for a pre-defined network; choose another name";
    return refuse("permission-denied", `network ${name} cannot be created: ${why}`);
  }
  const present = spec.ingress ? findIngress(tx) : undefined;
  if (present !== undefined) {
    const holder = present.spec.annotations.name;
    return refuse("already-exists", `ingress network (${holder}) is already present`);
  }
  const network: Network = { id: context.ids(), meta: emptyMeta, spec, pendingDelete: false };
  return mapValue(createOwned("network", network, request, tx, context), (created) => ({
    network: created,
  }));
}

/** Accepts a plugin that no node has yet, because the tasks wait for it. */
function checkNetworkPlugin(spec: NetworkSpec, view: ReadView): Refusal | undefined {
  if (!usesNetworkPlugin(spec)) return undefined;
  const driver = driverOf(spec);
  const global = view.find("node", { by: "all" }).find((node) => hasDriver(node, "global", driver));
  if (global !== undefined) {
    return refuse(
      "invalid-argument",
      `network driver ${driver} has global scope on ${hostOf(global)}, and only node-local plugins are supported; run the plugin with local scope, or use an overlay network`,
    );
  }
  return checkFirstUse(view, "network-plugins");
}

/** Fails if the network is in use, and names the service or task that uses it. */
export function removeNetwork(
  { networkId, name }: RemoveNetworkRequest,
  tx: WriteTransaction,
): Outcome<RemoveNetworkResponse> {
  const found = findNetwork(tx, networkId, name);
  if (!found.ok) return found;
  const network = found.value;
  const title = `network ${network.spec.annotations.name}`;
  if (isPredefined(network.spec)) {
    return refuse("failed-precondition", `${title} is a pre-defined network and cannot be removed`);
  }
  const refusal = isIngress(network) ? checkMeshUnused(tx) : checkUnused(network, tx);
  return refusal ?? toOutcome(tx.remove("network", network.id), () => ({}));
}

/** Whether `removeNetwork` would find no service or task on the network, once the given tasks are gone. */
export function isNetworkUnused(
  view: ReadView,
  network: Network,
  ignoredTaskIds: readonly string[] = [],
): boolean {
  return checkUnused(network, view, ignoredTaskIds) === undefined;
}

function findNetwork(view: ReadView, id: string, name: string): Outcome<Network> {
  if (id !== "" || name === "") return getById(view, "network", id);
  const [network] = view.find("network", { by: "name", name });
  return network === undefined ? notFound("network", name) : succeed(network);
}

/** Returns each service with its newest spec, and with the one in force. */
function listUsers(view: ReadView): readonly Service[] {
  return view.find("service", { by: "all" }).flatMap((it) => [it, inForce(view, it)]);
}

function checkMeshUnused(view: ReadView): Refusal | undefined {
  const user = listUsers(view).find(({ spec }) => needsIngress(spec.endpoint));
  if (user === undefined) return undefined;
  const { name } = user.spec.annotations;
  const why = `service ${name} publishes ports through it`;
  return refuse("failed-precondition", `ingress network cannot be removed because ${why}`);
}

function checkUnused(
  network: Network,
  view: ReadView,
  ignoredTaskIds: readonly string[] = [],
): Refusal | undefined {
  const { name } = network.spec.annotations;
  const service = listUsers(view).find(({ spec }) =>
    wantedNetworks(spec.task, spec).some(({ target }) => target === network.id),
  );
  if (service !== undefined) {
    const user = service.spec.annotations.name;
    return refuse("failed-precondition", `network ${name} is in use by service ${user}`);
  }
  const task = view
    .find("task", { by: "all" })
    .find((candidate) => uses(candidate, network) && !ignoredTaskIds.includes(candidate.id));
  if (task === undefined) return undefined;
  const user = isContainerAttachment(task)
    ? `container ${attachedContainerId(task).slice(0, shortIdLength)}`
    : `task ${task.id}`;
  return refuse("failed-precondition", `network ${name} is in use by ${user}`);
}

/** A task that is shutting down does not block removal. It keeps the network until its node has stopped it. */
function uses(task: Task, { id }: Network): boolean {
  return (
    compareTaskStates(task.status.state, "RUNNING") <= 0 &&
    compareTaskStates(task.desiredState, "RUNNING") <= 0 &&
    (task.networks.some(({ network }) => network?.id === id) ||
      task.spec.networks.some(({ target }) => target === id))
  );
}
