import type { NetworkAttachment } from "@swarmkit/proto/types";
import { isLocal } from "@swarmkit/spec";

/** Returns the IDs of the overlay networks, including the ingress network, on which a task or node has an address. */
export function overlayNetworkIds(attachments: readonly NetworkAttachment[]): readonly string[] {
  return attachments.flatMap(({ addresses, network }) =>
    network === undefined || addresses.length === 0 || isLocal(network) ? [] : [network.id],
  );
}
