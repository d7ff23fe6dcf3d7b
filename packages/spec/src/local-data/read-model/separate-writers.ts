// Finds the replicas that have other data under the names that a replica uses. Bringing the two to one node would give
// one of the copies a second writer, or replace it.

import type { Service } from "@swarmkit/proto/types";
import type { SwarmState } from "../../swarm-state.ts";
import { isOnShare, pathsOverlap } from "../directories.ts";
import { findLabels, protectsData } from "../protection.ts";
import type { VolumeUser } from "../volume-mounts.ts";
import { type Binding, bindingsOf } from "./bindings.ts";
import { listPathPeers } from "./path-peers.ts";
import { keyOfSlot, listSlots, userOfSlot } from "./slot-locator.ts";
import { sharersOf } from "./volume-locator.ts";

export interface SeparateWriter {
  /** The data of the replica in question. */
  readonly own: Binding;
  /** The other replica, and the node of its copy. */
  readonly key: string;
  readonly nodeId: string;
}

/** Returns nothing unless the replica's data is protected. */
export function listSeparateWriters(
  state: SwarmState,
  user: VolumeUser,
  isCompared: (service: Service) => boolean = () => true,
): readonly SeparateWriter[] {
  if (!protectsData(state, findLabels(state, user))) return [];
  return bindingsOf(state, user)
    .filter(isLocalWrite)
    .flatMap((own) => {
      const peers = own.kind === "path" ? listPathPeers(state, own) : sharersOf(state, own.name);
      return [...new Set(peers.map(({ service }) => service))]
        .filter((service) => service.spec.replicated !== undefined && isCompared(service))
        .flatMap((service) =>
          listSlots(state, service).flatMap((slot) => {
            const { node } =
              bindingsOf(state, userOfSlot(state, service, slot)).find((it) => isApart(own, it)) ??
              {};
            return node ? { own, key: keyOfSlot(service, slot), nodeId: node.id } : [];
          }),
        );
    });
}

function isLocalWrite({ directory, isWritable, location, role }: Binding): boolean {
  const isPlaced = location !== undefined || (directory !== undefined && !isOnShare(directory));
  return isWritable && role !== "scratch" && isPlaced;
}

/** A directory that has moved away from the replica's host is the replica's own data. */
function isApart(own: Binding, other: Binding): boolean {
  if (!pathsOverlap(other.name, own.name) || !isLocalWrite(other) || other.node === own.node)
    return false;
  return !other.directory?.formerHostnames.includes(own.directory?.hostname ?? "");
}
