import type { RestoreRecord } from "@swarmkit/spec/backups";
import {
  type DisplacedCopy,
  findCopy,
  findSlotNodeId,
  listMountings,
} from "@swarmkit/spec/data-model";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { findNamedCopies } from "./await-restores.ts";

/**
 * Returns the copies that the replicas were using before a restore. For a replica that has moved, that is the copy
 * which it has left, and not a stale one that the restore has set aside on its new node.
 */
export function listPreviousCopies<Copy extends DisplacedCopy>(
  state: SwarmState,
  { notes, serviceId }: RestoreRecord,
  all: readonly Copy[],
): readonly Copy[] {
  const named = findNamedCopies(notes, all);
  const service = state.get("service", serviceId);
  const mountings = service ? listMountings(state, service) : [];
  const writerOf = ({ copyOf, nodeId }: Copy) => findCopy(state, copyOf, nodeId)?.writer;
  // Another replica may have been using the copy on the new node.
  const isShared = ({ copyOf, nodeId }: Copy): boolean =>
    mountings.filter(
      (it) => it.name === copyOf && findSlotNodeId(state, it.service, it.user.slot) === nodeId,
    ).length > 1;
  const isStale = (copy: Copy): boolean =>
    copy.name !== copy.copyOf &&
    !isShared(copy) &&
    named.some((it) => it.name === copy.copyOf && writerOf(it) && writerOf(it) === writerOf(copy));
  return named.filter((it) => !isStale(it));
}
