// A kept address is one that a replica has in all of its tasks. They share it, so that the next task can be prepared
// while the last one runs, but only one of them at a time may use it (docs/inside/networks.md).

import type { Network, NetworkAttachment, Task } from "@swarmkit/proto/types";
import { isIngress, isLocal } from "@swarmkit/spec";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { isFixed, isStandby } from "./fixed-addresses.ts";

export type AddressRole = "active" | "standby";

/** Returns undefined for a task whose addresses were allocated to it alone. */
export function addressRoleOf({ annotations }: Task): AddressRole | undefined {
  const role = readLabel(annotations.labels, taskMarkers.keptAddresses);
  return role === "active" || role === "standby" ? role : undefined;
}

/** Peers never learn a task's address on the ingress network, and a LAN has other hosts that no swarm controls. */
export function keepsAddressesOn(network: Network): boolean {
  return !isLocal(network) && !isIngress(network);
}

/** Returns the attachments whose addresses the task's replica can keep. */
export function listKeepable(task: Task): readonly NetworkAttachment[] {
  return task.networks.filter(
    (it) =>
      it.network !== undefined &&
      it.addresses.length > 0 &&
      keepsAddressesOn(it.network) &&
      !isFixed(task, it),
  );
}

/** Whether another task may use the attachment's address, so that this one must not receive its traffic. */
export function isWithheld(task: Task, attachment: NetworkAttachment): boolean {
  if (isFixed(task, attachment) && isStandby(task)) return true;
  const { network } = attachment;
  return addressRoleOf(task) === "standby" && network !== undefined && keepsAddressesOn(network);
}

/** Whether the tasks have an address in common that only one of them may use. */
export function sharesAddress(left: Task, right: Task): boolean {
  const others = listKeepable(right);
  return listKeepable(left).some(({ addresses, network }) =>
    others.some((it) => it.network?.id === network?.id && it.addresses[0] === addresses[0]),
  );
}
