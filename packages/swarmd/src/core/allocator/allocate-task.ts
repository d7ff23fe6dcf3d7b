import type { Endpoint, Network, NetworkAttachment, Service, Task } from "@swarmkit/proto/types";
import { needsIngress, wantedNetworks } from "@swarmkit/spec";
import { hasSwarmAddresses } from "@swarmkit/spec/addresses";
import { resolvePorts } from "@swarmkit/spec/merge-specs";
import { isEqual } from "../lib/equal.ts";
import { keepsAddressesOn } from "../model/networks/kept-addresses.ts";
import { withTaskLabels } from "../model/task-markers.ts";
import { pickAddress, placeAt } from "./addresses.ts";
import { findAllocated, noIngress, type ServiceFacts } from "./allocate-service.ts";
import { type Allocation, allocated } from "./allocation.ts";
import { explainHandover, findSharers } from "./fixed-addresses.ts";
import {
  findInheritance,
  findRememberedAddresses,
  type Inheritance,
  toIdentityLabels,
} from "./identities.ts";
import { taskKey } from "./keys.ts";

type TaskState = Pick<Task, "annotations" | "networks" | "endpoint">;

/** Allocates the task's network attachments, ingress network first, and gives it its identity and its service's endpoint. */
export function allocateTask(
  task: Task,
  service: Service | undefined,
  facts: ServiceFacts,
): Allocation<TaskState> {
  const { held, ingress, reserveOf } = facts;
  const owner = taskKey(task.id);
  const inheritance = findInheritance(facts.view, task, service);
  const networks: NetworkAttachment[] = [];
  if (needsIngress(task.endpoint?.spec)) {
    if (ingress === undefined) return noIngress;
    const address = pickAddress(held, owner, ingress, { reserve: reserveOf(ingress.id) });
    if (!address.ok) return address;
    const addresses = placeAt(address.value, ingress);
    networks.push({ network: ingress, addresses, aliases: [], driverAttachmentOpts: {} });
  }
  for (const requested of wantedNetworks(task.spec, service?.spec)) {
    const found = findAllocated(requested.target, facts);
    if (!found.ok) return found;
    const network = found.value;
    const { aliases, driverAttachmentOpts } = requested;
    let { addresses } = requested;
    if (hasSwarmAddresses(network)) {
      const address =
        addresses.length === 0
          ? pickOwnAddress(owner, network, inheritance, facts)
          : pickAddress(held, owner, network, {
              requests: addresses,
              sharers: findSharers(task, facts.view, facts.reservations),
            });
      if (!address.ok)
        return { ...address, why: explainHandover(task, requested, facts.view) ?? address.why };
      addresses = placeAt(address.value, network);
    }
    networks.push({ network, addresses, aliases, driverAttachmentOpts });
  }
  const isPlain = inheritance.hostname === "" && inheritance.addresses === undefined;
  const { annotations } = isPlain
    ? task
    : withTaskLabels(task, toIdentityLabels({ ...task, networks }, inheritance));
  return allocated({ annotations, networks, endpoint: endpointOf(task, service?.endpoint) });
}

/** A replica gets another address only if its network has lost that subnet, or has had to give the address away. */
function pickOwnAddress(
  owner: string,
  network: Network,
  { addresses, siblings }: Inheritance,
  { held, reserveOf, view }: ServiceFacts,
): Allocation<string> {
  const own = keepsAddressesOn(network) && addresses?.get(network.spec.annotations.name);
  const sharers = siblings.map(({ id }) => taskKey(id));
  const kept = own ? pickAddress(held, owner, network, { requests: [own], sharers }) : undefined;
  if (kept?.ok) return kept;
  const remembered = findRememberedAddresses(view, network);
  return pickAddress(held, owner, network, { remembered, reserve: reserveOf(network.id) });
}

/**
 * Returns the task's copy of the service endpoint. A task created from an older spec keeps its own endpoint spec, or it
 * would appear to be up to date.
 */
function endpointOf({ endpoint }: Task, shared: Endpoint | undefined): Endpoint | undefined {
  if (endpoint === undefined || (shared === undefined && endpoint.spec === undefined)) {
    return endpoint;
  }
  if (shared !== undefined && isEqual(shared.spec, endpoint.spec)) return shared;
  return {
    ...endpoint,
    ports: resolvePorts(endpoint.spec, shared),
    virtualIps: shared?.virtualIps ?? [],
  };
}
