/**
 * Recovers from a loss of quorum (`--force-new-cluster`) by turning a manager's log into that of a single-member group.
 * All its entries are treated as committed, along with a removal appended for every other member.
 *
 * SwarmKit discards entries that are not known to be committed (manager/state/raft, ForceNewCluster). They are kept
 * here, because a member learns of a commit after the client does, so they may have been acknowledged. If they were
 * not, the client does not know the outcome, and applying them is equally valid.
 *
 * Recovery is a single write to the log. If a crash tears it, the log is unchanged and the next start with the flag
 * repeats it. Recovery is idempotent.
 */
import { getCodec } from "@swarmkit/proto";
import {
  type ConfState,
  confStateMembers,
  type Entry,
  type HardState,
  type Snapshot,
  tryConfChange,
} from "@swarmkit/raft";
import { SwarmdError } from "../../base/errors.ts";
import type { Logger } from "../../base/log.ts";
import { decodeConfChange, encodeConfChange } from "./conf-change-codec.ts";
import type { Wal } from "./wal/wal.ts";
import type { Replay } from "./wal/wal-replay.ts";

/** A member's existing log and its owner. */
export interface FoundLog {
  readonly raftId: string;
  /** An encoded RaftMember: this member as known to its group. */
  readonly metadata: Uint8Array;
  readonly hardState: HardState | undefined;
  /** The consecutive entries after the snapshot. */
  readonly entries: readonly Entry[];
  readonly snapshot: Pick<Snapshot, "metadata"> | undefined;
}

/** The changes that turn an existing log into that of a single-member group. */
export interface RecoveryPlan {
  /** The existing entries that are treated as committed. */
  readonly kept: readonly Entry[];
  /** Membership changes to append; empty if this is already the only member. */
  readonly appended: readonly Entry[];
  readonly hardState: HardState;
  /** The members to remove, in numeric order. */
  readonly removedRaftIds: readonly string[];
  /** Number of entries discarded, starting at this member's own removal. */
  readonly droppedCount: number;
}

/** Plans the recovery. Throws `recovery-impossible` if the log contains no swarm data. */
export function planRecovery(found: FoundLog): RecoveryPlan {
  const { entries, hardState, metadata, raftId, snapshot } = found;
  const start = snapshot?.metadata ?? { index: 0, term: 0 };
  if (Math.max(hardState?.commit ?? 0, start.index) === 0) {
    throw nothingToRecover("its Raft log contains no committed entries");
  }
  const { kept, confState } = keepOwn(found);
  const last = kept.at(-1) ?? start;
  const known = hardState ?? { term: last.term, vote: undefined, commit: 0 };
  const removedRaftIds = confStateMembers(confState).filter((member) => member !== raftId);
  const isVoter = confState.voters.includes(raftId);
  // Add this member as a voter first, because the group must have a voter at all times.
  const changes = [
    ...(isVoter ? [] : [{ type: "add-node", nodeId: raftId, context: metadata } as const]),
    ...removedRaftIds.map((nodeId) => {
      return { type: "remove-node", nodeId, context: new Uint8Array() } as const;
    }),
  ];
  // Use a new term, so that no entry of the lost group can be mistaken for one of these.
  const term = changes.length === 0 ? known.term : known.term + 1;
  const appended = changes.map((change, position): Entry => {
    const index = last.index + 1 + position;
    return { index, term, type: "conf-change", data: encodeConfChange({ id: "0", ...change }) };
  });
  const vote = changes.length === 0 ? known.vote : undefined;
  const commit = last.index + appended.length;
  const droppedCount = entries.length - kept.length;
  return { kept, appended, hardState: { term, vote, commit }, removedRaftIds, droppedCount };
}

/** Durably turns the log into that of a single-member group, and returns its new contents. */
export async function recoverAlone(options: {
  readonly wal: Pick<Wal, "append" | "flush">;
  readonly replay: Replay;
  readonly snapshot: Snapshot | undefined;
  readonly log: Logger;
}): Promise<Replay> {
  const { log, replay, snapshot, wal } = options;
  const { raftId } = getCodec("RaftMember").decode(replay.metadata);
  const plan = planRecovery({ ...replay, raftId, snapshot });
  const { appended, droppedCount, hardState, kept, removedRaftIds } = plan;
  if (appended.length > 0) {
    // Write the term before the entries that use it, in case a crash tears the write.
    const keptIndex = kept.at(-1)?.index ?? snapshot?.metadata.index ?? 0;
    const commit = Math.min(replay.hardState?.commit ?? 0, keptIndex);
    wal.append([], { ...hardState, commit });
    wal.append(appended, hardState);
    await wal.flush({ sync: true });
  }
  log.warn("--force-new-cluster: this manager is now the only manager", {
    removedMembers: removedRaftIds,
    droppedEntries: droppedCount,
    lastEntry: hardState.commit,
  });
  return { ...replay, entries: [...kept, ...appended], hardState };
}

/** The error for a manager that has no data to recover. */
export function nothingToRecover(why: string): SwarmdError {
  return new SwarmdError(
    "recovery-impossible",
    `--force-new-cluster cannot recover a swarm from this manager's data: ${why}. Nothing was changed. ` +
      "Try another manager of the swarm, or restore a backup with --restore",
  );
}

/** Returns the entries before this member's own removal, and the resulting membership. */
function keepOwn({ entries, raftId, snapshot }: FoundLog): {
  readonly kept: readonly Entry[];
  readonly confState: ConfState;
} {
  let confState: ConfState = snapshot?.metadata.confState ?? { voters: [] };
  for (const [position, entry] of entries.entries()) {
    if (entry.type === "normal") continue;
    const result = tryConfChange(confState, decodeConfChange(entry));
    // The log of a removed member ends with its removal, which must be undone.
    const isKept =
      result.ok && (!isMember(raftId, confState) || isMember(raftId, result.confState));
    if (!isKept) return { kept: entries.slice(0, position), confState };
    ({ confState } = result);
  }
  return { kept: entries, confState };
}

function isMember(raftId: string, confState: ConfState): boolean {
  return confStateMembers(confState).includes(raftId);
}
