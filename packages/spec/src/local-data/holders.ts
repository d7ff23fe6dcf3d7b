// Answers which operation holds a volume. Holders are derived from the operations' own records, so none can outlive its
// operation. Every operation asks in the transaction that makes it a holder.
import { isRestoreActive, restoreRecords, statusRecords } from "../backups/records.ts";
import { judgeFitness } from "../fitness/index.ts";
import { listRecords, type SwarmState } from "../swarm-state.ts";
import { copyLeaseRecords, isMoveOver, moveRecords, slotRecords, splitList } from "./records.ts";
import { slotOfService, stagingName } from "./volume-mounts.ts";
import { listWrittenNames } from "./writers.ts";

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

interface Claim {
  /** A choice takes one transaction, so it never holds anything. */
  readonly operation: keyof typeof activities | "choice";
  readonly volumes: readonly string[];
  /** The nodes whose copies it concerns, or a move's source. Empty or absent for all nodes. */
  readonly nodeIds?: readonly string[];
  /** The key of the operation's record. */
  readonly key?: string;
  /** A move's target, once it is known. */
  readonly targetId?: string;
  readonly skipsCopy?: boolean;
}

interface Hold extends Claim {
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

/** Returns an operation that the claim must not run beside. A staging volume belongs to the holder of its volume. */
export function findHolder(state: SwarmState, claim: Claim): Holder | undefined {
  for (const hold of claim.volumes.length === 0 ? [] : listHolds(state)) {
    const { operation, volumes, key, name = key } = hold;
    const volume = claim.volumes.find((it) => volumes.includes(it.replace(stagingName, "")));
    if (volume === undefined || !excludes(hold, claim)) continue;
    const status = `is being ${activities[operation]} ${name}`;
    const cancel = operation === "backup" ? `, or run 'swarmctl backup run ${key} --cancel'` : "";
    return { operation, volume, status, remedy: `wait for the ${operation} to finish${cancel}` };
  }
  return undefined;
}

export function describeHolder({ volume, status, remedy }: Holder): string {
  return `volume ${volume} ${status}; ${remedy}`;
}

function excludes(hold: Hold, claim: Claim): boolean {
  const operations = [hold.operation, claim.operation];
  if (hold.operation === claim.operation && hold.key === claim.key) return false;
  if (operations.every((it) => it === "removal")) return false;
  // The repository's jobs wait for each other in one queue.
  if (operations.every((it) => it === "backup" || it === "restore")) return false;
  // A backup only reads, so it must not delay a failover, which leaves the files alone.
  if (hold.operation === "backup" && (claim.operation === "choice" || claim.skipsCopy))
    return false;
  const held = listNodes(hold, claim);
  const claimed = hold.operation === "backup" ? (claim.nodeIds ?? []) : listNodes(claim, hold);
  return held.length === 0 || claimed.length === 0 || claimed.some((id) => held.includes(id));
}

/** Returns the nodes on which an operation can collide with `other`. Empty for all nodes. */
function listNodes({ operation, nodeIds = [], targetId }: Claim, other: Claim): readonly string[] {
  if (operation !== "move" || other.operation === "move") return nodeIds;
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
    const homes = [...listRecords(state, slotRecords, `${key}.`).values()].map((it) => it.nodeId);
    const nodeIds = state
      .find("node", { by: "all" })
      .filter((node) => judgeFitness(node).contact !== "down" && !judgeFitness(node).isDisabled)
      .map(({ id }) => id)
      .filter((id) => homes.length === 0 || homes.includes(id));
    if (nodeIds.length > 0)
      yield { operation: "backup", key, volumes: listWritten(state, serviceId), nodeIds };
  }
}

/** Returns the volumes of one slot, or of all that have a task or data. */
function listWritten(state: SwarmState, serviceId: string, slot?: number): readonly string[] {
  const service = state.get("service", serviceId);
  if (service === undefined) return [];
  if (slot !== undefined) return listWrittenNames(slotOfService(service, slot));
  const recorded = listRecords(state, slotRecords, `${service.spec.annotations.name}.`).values();
  const users = [{ slot: 1 }, ...recorded, ...state.find("task", { by: "service", serviceId })];
  return users.flatMap((user) => listWrittenNames(slotOfService(service, user.slot)));
}
