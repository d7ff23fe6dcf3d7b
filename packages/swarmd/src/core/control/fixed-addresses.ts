// Rejects fixed addresses that the service's task could never get. Earlier releases accepted them, so an update is
// rejected only for a problem that the service does not have already.

import type {
  Network,
  NetworkAttachment,
  NetworkAttachmentConfig,
  Service,
  ServiceSpec,
} from "@swarmkit/proto/types";
import {
  isGlobal,
  isTerminal,
  isWanted,
  meetsConstraints,
  parseIpv4,
  parseSubnet,
  usableRange,
} from "@swarmkit/spec";
import { hasSwarmAddresses, isLanNetwork } from "@swarmkit/spec/addresses";
import { autoscaleOf } from "@swarmkit/spec/autoscale";
import { listVersions } from "@swarmkit/spec/in-force";
import { knownAddressesOf } from "@swarmkit/spec/overlay";
import { isCronJob } from "@swarmkit/spec/releases";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { findFailureAction } from "@swarmkit/spec/update-rules";
import { type Refusal, refuse } from "../lib/outcome.ts";
import {
  fixedAttachmentsOf,
  isFixed,
  reservedAttachmentsOf,
} from "../model/networks/fixed-addresses.ts";
import type { ReadView } from "../store/types.ts";

/** `before` is undefined for a new service. */
export function checkFixedAddresses(
  service: Service,
  before: Service | undefined,
  view: ReadView,
): Refusal | undefined {
  const problems = listProblems(service, view);
  const known = before === undefined || problems.length === 0 ? [] : listProblems(before, view);
  const added = problems.find((problem) => !known.includes(problem));
  return added === undefined ? undefined : refuse("invalid-argument", added);
}

function listProblems({ id, spec }: Service, view: ReadView): readonly string[] {
  return fixedAttachmentsOf(spec).flatMap(({ addresses, target }) => {
    const network = view.get("network", target);
    if (network === undefined || !hasSwarmAddresses(network)) return [];
    // The protocol allows a list of addresses, of which each task takes the first free one.
    const obstacles = addresses.map((address) => findObstacle(address, network, id, view));
    const obstacle = obstacles.includes(undefined) ? undefined : obstacles[0];
    const what = `fixed address ${addresses.join(", ")} on network ${network.spec.annotations.name}`;
    return [obstacle, findExcessTasks(spec, addresses.length, view)].flatMap((why) =>
      why === undefined ? [] : [`${what} ${why}`],
    );
  });
}

function findExcessTasks(spec: ServiceSpec, tasksMax: number, view: ReadView): string | undefined {
  const advise = (remedy: string): string =>
    `cannot be shared by several tasks; ${remedy}, or remove the address`;
  if (isCronJob(spec)) return "would not apply to the runs of a cron job; remove the address";
  if ((autoscaleOf(spec)?.max ?? 0) > tasksMax)
    return advise("use one replica without autoscaling");
  if ((spec.replicated?.replicas ?? 0) > tasksMax) return advise("use one replica");
  if (!isGlobal(spec)) return undefined;
  const nodes = view
    .find("node", { by: "all" })
    .filter((node) => meetsConstraints(spec.task, node));
  return nodes.length > tasksMax ? advise("use a replicated service with one replica") : undefined;
}

function findObstacle(
  address: string,
  network: Network,
  serviceId: string,
  view: ReadView,
): string | undefined {
  const number = parseIpv4(address);
  if (number === undefined)
    return "is not an IPv4 address: request an IPv4 address, from which any IPv6 address is derived";
  const subnets = ((network.ipam ?? network.spec.ipam)?.configs ?? []).map(({ subnet }) => subnet);
  const ranges = subnets
    .flatMap((text) => parseSubnet(text) ?? [])
    .map((subnet) => usableRange(subnet, ""));
  // In a dry run, a new network may have no subnet yet.
  if (ranges.length > 0 && !ranges.some(({ first, last }) => first <= number && number <= last))
    return `is not a host address of its subnet; choose an address in ${subnets.join(" or ")}`;
  const use = findUse(number, network, serviceId, view);
  return use === undefined
    ? findReservation(number, network, serviceId, view)
    : `is ${use}; choose another address`;
}

function findReservation(
  address: number,
  network: Network,
  serviceId: string,
  view: ReadView,
): string | undefined {
  const isIt = ({ addresses, target }: NetworkAttachmentConfig): boolean =>
    target === network.id && addresses.some((text) => parseIpv4(text) === address);
  for (const service of view.find("service", { by: "all" })) {
    if (service.id === serviceId) continue;
    const [name, on] = [service.spec.annotations.name, network.spec.annotations.name];
    const what = `is reserved for service ${name}; choose another address`;
    if (fixedAttachmentsOf(service.spec).some(isIt) || listUnreleased(service, view).some(isIt)) {
      const release = `swarmctl service update ${name} --network-rm ${on} --network-add ${on}`;
      return `${what}, or release it with '${release}' (unless an update is already changing it) and wait for the update to complete`;
    }
  }
  return undefined;
}

/** A manual rollback is checked when it is requested, so only an automatic one keeps previous addresses from other services. */
function listUnreleased(service: Service, view: ReadView): readonly NetworkAttachmentConfig[] {
  const held = listVersions(view, service).flatMap(({ spec }) => fixedAttachmentsOf(spec));
  if (findFailureAction(service, findCluster(view)?.spec) !== "ROLLBACK") return held;
  // An update has no status until it starts, as in a dry run. Its old task is still wanted then.
  const tasks = view.find("task", { by: "service", serviceId: service.id }).filter(isWanted);
  return [
    ...held,
    ...reservedAttachmentsOf(service),
    ...tasks.flatMap(({ spec }) => spec.networks),
  ];
}

function findUse(
  address: number,
  network: Network,
  serviceId: string,
  view: ReadView,
): string | undefined {
  const isIt = (text: string): boolean => parseIpv4(text) === address;
  const hasIt = (it: NetworkAttachment): boolean =>
    it.network?.id === network.id && it.addresses.some(isIt);
  for (const { gateway, reserved } of (network.ipam ?? network.spec.ipam)?.configs ?? []) {
    if (isIt(gateway)) return "the gateway's address";
    if (Object.values(reserved).some(isIt)) return "excluded as an auxiliary address";
  }
  for (const service of view.find("service", { by: "all" })) {
    const { name } = service.spec.annotations;
    if (service.endpoint?.virtualIps.some((it) => it.networkId === network.id && isIt(it.addr)))
      return `the virtual IP of service ${name}`;
  }
  for (const node of view.find("node", { by: "all" })) {
    const { attachments, description, id } = node;
    if (attachments.some(hasIt) || (isLanNetwork(network) && knownAddressesOf(node).some(isIt)))
      return `in use by node ${description?.hostname || id}`;
  }
  for (const task of view.find("task", { by: "all" })) {
    if (task.serviceId === serviceId || !isWanted(task) || isTerminal(task.status.state)) continue;
    // A task whose fixed address is no longer reserved is about to be replaced or removed.
    if (!task.networks.some((it) => hasIt(it) && !isFixed(task, it))) continue;
    const { name } = task.serviceAnnotations;
    return `in use by ${task.serviceId === "" ? "a standalone container" : `a task of service ${name}`}`;
  }
  return undefined;
}
