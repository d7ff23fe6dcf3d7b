// Reserves fixed addresses, and passes them from one task of a service to the next (docs/inside/networks.md).

import type { Network, NetworkAttachmentConfig, Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted, parseIpv4 } from "@swarmkit/spec";
import { hasSwarmAddresses } from "@swarmkit/spec/addresses";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { otherMarkers, readLabel } from "@swarmkit/spec/labels";
import { wireTexts } from "@swarmkit/spec/text";
import { isFixed, isStandby, reservedAttachmentsOf } from "../model/networks/fixed-addresses.ts";
import { changesReplaceAfter } from "../records/slot-data.ts";
import { holdsFixedAddress } from "../records/task-liveness.ts";
import type { Batch, Commit, ReadView } from "../store/types.ts";
import { type Claim, toClaims } from "./claims.ts";
import { reservationKey, taskKey } from "./keys.ts";

export function reservationsOfService(service: Service, view: ReadView): readonly Claim[] {
  return reservedAttachmentsOf(service)
    .filter(({ target }) => view.get("network", target) !== undefined)
    .flatMap(({ addresses, target }) => toClaims(target, addresses));
}

/** A stack lists its fixed addresses on the network, so that the services that it creates first do not take them. */
export function reservationsOfNetwork({ id, spec }: Network): readonly Claim[] {
  return toClaims(
    id,
    readLabel(spec.annotations.labels, otherMarkers.fixedAddresses)?.split(",") ?? [],
  );
}

/**
 * Returns the owners whose claims do not keep a task from an address that it requests. A service's task ignores all
 * reservations: earlier releases let services request the same address, and the first task gets it.
 */
export function findSharers(
  task: Task,
  view: ReadView,
  reservations: ReadonlySet<string>,
): readonly string[] {
  const { id, serviceId, slot, spec } = task;
  if (serviceId === "") return spec.networks.map(({ target }) => reservationKey(target));
  const peers = view
    .find("task", { by: "slot", serviceId, slot })
    .filter((other) => other.id !== id && (isStandby(task) || isStandby(other)));
  return [...reservations, ...peers.map((other) => taskKey(other.id))];
}

/** Returns the status of a task that waits for a stopping task's address, which is no fault of the user's. */
export function explainHandover(
  task: Task,
  { addresses, target }: NetworkAttachmentConfig,
  view: ReadView,
): string | undefined {
  const { desiredState, serviceId, slot } = task;
  const [address] = addresses;
  if (address === undefined || serviceId === "") return undefined;
  const hasIt = ({ networks, status }: Task): boolean =>
    !isTerminal(status.state) &&
    networks.some(
      (it) => it.network?.id === target && parseIpv4(it.addresses[0] ?? "") === parseIpv4(address),
    );
  for (const { description, id } of view.find("node", { by: "all" }).filter(isNodeLost)) {
    const holder = view.find("task", { by: "node", nodeId: id }).find(hasIt);
    if (holder === undefined || !holdsFixedAddress(view, holder)) continue;
    const what = `a task of ${holder.serviceAnnotations.name} that may still run on node ${description?.hostname || id}, which is down`;
    const remedy = `bring the node back, or turn it off and run 'swarmctl node rm --force ${id}'`;
    return wireTexts.addressHeld.format(address, what, remedy);
  }
  const isHeld = view
    .find("task", { by: "slot", serviceId, slot })
    .some((other) => hasIt(other) && (desiredState === "READY" || !isWanted(other)));
  return isHeld ? `waiting for the previous task to release address ${address}` : undefined;
}

/**
 * Takes the fixed addresses from a task that should stop, but has no node to report that it did. Its replacement would
 * otherwise wait until the task is orphaned.
 */
export function revokeFixedAddresses(task: Task | undefined, store: Batch): void {
  if (task === undefined || isWanted(task) || isTerminal(task.status.state)) return;
  const revoked = task.networks.filter(
    (it) => isFixed(task, it) && it.network !== undefined && hasSwarmAddresses(it.network),
  );
  if (revoked.length === 0) return;
  const isAssigned = compareTaskStates(task.status.state, "ASSIGNED") >= 0;
  if (isAssigned && (!isNodeLost(store.get("node", task.nodeId)) || holdsFixedAddress(store, task)))
    return;
  const networks = task.networks.map((it) =>
    revoked.includes(it) ? { ...it, addresses: [] } : it,
  );
  store.update((transaction) => {
    transaction.update("task", { ...task, networks });
  });
}

/** Returns the tasks on the nodes that this commit has marked DOWN or removed, and those whose policy for that has changed. */
export function findLostTasks({ events }: Commit, view: ReadView): readonly Task[] {
  return events
    .filter(({ table }) => table !== "task")
    .flatMap((event) => {
      const { kind, object, table } = event;
      if (table === "service" && changesReplaceAfter(event))
        return view.find("task", { by: "service", serviceId: object.id });
      return table === "node" && (kind === "remove" || isNodeLost(object))
        ? view.find("task", { by: "node", nodeId: object.id })
        : [];
    });
}
