// Answers which operation holds a copy. Holders are derived from the operations' own records, so none can outlive its
// operation. Every operation asks in the transaction that makes it a holder.

import { isRestoreActive, restoreRecords, statusRecords } from "../backups/records.ts";
import { judgeFitness } from "../fitness/index.ts";
import { listRecords, type SwarmState } from "../swarm-state.ts";
import { copyOn } from "./read-model/copy-users.ts";
import { type Copy, listData, overlaps, sharedSite, toData } from "./read-model/data.ts";
import { listSlotRecords } from "./read-model/slot-locator.ts";
import { copyLeaseRecords, isMoveOver, moveRecords, splitList } from "./records.ts";
import { slotOfService, stagingName } from "./volume-mounts.ts";

const activities = {
  move: "moved with",
  backup: "backed up for",
  restore: "restored for",
  import: "imported on",
  removal: "removed from",
} as const;

/** The kinds of records that make an operation a holder. */
export const holderKinds: readonly { readonly kind: string; readonly namePrefix: string }[] = [
  moveRecords,
  restoreRecords,
  statusRecords,
  copyLeaseRecords,
];

interface Operation {
  /** A choice takes one transaction, so it never holds anything. */
  readonly operation: keyof typeof activities | "choice";
  /** The names of volumes, and paths. */
  readonly volumes: readonly string[];
  /** The nodes whose copies it concerns, or a move's source. Empty or absent for all nodes. */
  readonly nodeIds?: readonly string[];
  /** The key of the operation's record. */
  readonly key?: string;
  /** A move's target, once it is known. */
  readonly targetId?: string;
  readonly skipsCopy?: boolean;
  /** Set for a backup that has begun. */
  readonly isReading?: boolean;
}

interface Hold extends Operation {
  readonly operation: keyof typeof activities;
  /** Names the operation, if its key does not. */
  readonly name?: string;
}

export interface Holder {
  readonly operation: Hold["operation"];
  readonly volume: string;
  /** Follows the volume in a sentence, as in "is being moved with db.1". */
  readonly status: string;
  readonly remedy: string;
}

/** Returns an operation that `next` must not run beside. A staging volume belongs to the holder of its volume. */
export function findHolder(state: SwarmState, next: Operation): Holder | undefined {
  for (const hold of next.volumes.length === 0 ? [] : listHolds(state)) {
    if (!excludes(hold, next)) continue;
    const { operation, key, name = key } = hold;
    const held = hold.volumes.flatMap((it) => listContested(state, it, hold, next));
    const volume = next.volumes.find((it) =>
      listContested(state, it.replace(stagingName, ""), next, hold).some((copy) =>
        held.some((other) => overlaps(copy, other)),
      ),
    );
    if (volume === undefined) continue;
    const status = `is being ${activities[operation]} ${name}`;
    const cancel = operation === "backup" ? `, or run 'swarmctl backup run ${key} --cancel'` : "";
    return { operation, volume, status, remedy: `wait for the ${operation} to finish${cancel}` };
  }
  return undefined;
}

export function describeHolder({ volume, status, remedy }: Holder): string {
  return `volume ${volume} ${status}; ${remedy}`;
}

/** Whether the two operations must not work on one copy. */
function excludes(hold: Hold, next: Operation): boolean {
  const operations = [hold.operation, next.operation];
  if (hold.operation === next.operation && hold.key === next.key) return false;
  if (operations.every((it) => it === "removal")) return false;
  // The repository's jobs wait for each other in one queue.
  if (operations.every((it) => it === "backup" || it === "restore")) return false;
  // A backup only reads, so it must not delay a failover, which leaves the files alone.
  return hold.operation !== "backup" || !(next.operation === "choice" || next.skipsCopy);
}

/** Returns the copies of the data on which an operation can collide with `other`. */
function listContested(
  state: SwarmState,
  name: string,
  own: Operation,
  other: Operation,
): readonly Copy[] {
  const data = toData(name);
  // A restore is the only operation that changes a directory.
  if (data.kind === "path" && ![own.operation, other.operation].includes("restore")) return [];
  const nodeIds = listNodes(own, other);
  return nodeIds.length === 0
    ? [{ ...data, site: sharedSite }]
    : nodeIds.map((id) => copyOn(state, data, id));
}

/** Empty for all nodes. */
function listNodes(
  { operation, nodeIds = [], targetId }: Operation,
  other: Operation,
): readonly string[] {
  // A running backup reads only the source, and has finished before the move changes any other copy.
  if (operation !== "move" || other.operation === "move" || other.isReading) return nodeIds;
  return other.operation === "removal" && targetId ? [...nodeIds, targetId] : [];
}

/** Backups come last, because a move waits for them, and should not wait only to be refused. */
export function* listHolds(state: SwarmState): Generator<Hold> {
  for (const [key, move] of listRecords(state, moveRecords)) {
    if (isMoveOver(move) || move.phase === "requested") continue;
    const volumes = [...move.volumes, ...listWritten(state, move.serviceId, move.slot)];
    yield { operation: "move", key, volumes, nodeIds: [move.sourceId], targetId: move.targetId };
  }
  for (const [key, restore] of listRecords(state, restoreRecords)) {
    if (!isRestoreActive(restore)) continue;
    const volumes = [...restore.heldVolumes, ...listWritten(state, restore.serviceId)];
    yield { operation: "restore", key, volumes };
  }
  for (const [key, { operation, name: volume, nodeId }] of listRecords(state, copyLeaseRecords)) {
    const name = state.get("node", nodeId)?.description?.hostname || nodeId || "all nodes";
    yield { operation, key, name, volumes: [volume], nodeIds: splitList(nodeId) };
  }
  for (const [key, { isRunning, isCanceled, serviceId }] of listRecords(state, statusRecords)) {
    if (!isRunning || isCanceled) continue;
    const sources = listSlotRecords(state, key).map((it) => it.nodeId);
    const nodeIds = state
      .find("node", { by: "all" })
      .filter((node) => judgeFitness(node).contact !== "down" && !judgeFitness(node).isDisabled)
      .map(({ id }) => id)
      .filter((id) => sources.length === 0 || sources.includes(id));
    if (nodeIds.length > 0)
      yield {
        operation: "backup",
        key,
        volumes: listWritten(state, serviceId),
        nodeIds,
        isReading: true,
      };
  }
}

/** Returns the data of one slot, or of all that have a task or data. */
function listWritten(state: SwarmState, serviceId: string, slot?: number): readonly string[] {
  const service = state.get("service", serviceId);
  if (service === undefined) return [];
  const recorded = listSlotRecords(state, service.spec.annotations.name);
  const users =
    slot === undefined
      ? [{ slot: 1 }, ...recorded, ...state.find("task", { by: "service", serviceId })]
      : [{ slot }];
  const mounted = users.flatMap((user) => listData(slotOfService(service, user.slot)));
  return [...new Set(mounted.filter((it) => it.isWritable).map(({ name }) => name))];
}
