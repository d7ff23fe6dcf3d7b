import type { Endpoint, NetworkAttachment, Service, Task } from "@swarmkit/proto/types";
import { needsIngress, wantedNetworks } from "@swarmkit/spec";
import { hasSwarmAddresses } from "@swarmkit/spec/addresses";
import { resolvePorts } from "@swarmkit/spec/merge-specs";
import { isEqual } from "../lib/equal.ts";
import { pickAddress, placeAt } from "./addresses.ts";
import { findAllocated, noIngress, type ServiceFacts } from "./allocate-service.ts";
import { type Allocation, allocated } from "./allocation.ts";
import { explainHandover, findSharers } from "./fixed-addresses.ts";
import { taskKey } from "./keys.ts";

type TaskState = Pick<Task, "networks" | "endpoint">;

/** Allocates the task's network attachments, ingress network first, and copies its service's endpoint. */
export function allocateTask(
  task: Task,
  service: Service | undefined,
  facts: ServiceFacts,
): Allocation<TaskState> {
  const { held, ingress, reserveOf } = facts;
  const owner = taskKey(task.id);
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
      const address = pickAddress(held, owner, network, {
        requests: addresses,
        sharers: addresses.length === 0 ? [] : findSharers(task, facts.view, facts.reservations),
        reserve: reserveOf(network.id),
      });
      if (!address.ok)
        return { ...address, why: explainHandover(task, requested, facts.view) ?? address.why };
      addresses = placeAt(address.value, network);
    }
    networks.push({ network, addresses, aliases, driverAttachmentOpts });
  }
  return allocated({ networks, endpoint: endpointOf(task, service?.endpoint) });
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
