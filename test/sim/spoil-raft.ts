// Breaks Raft rules for all managers by patching prototypes, where subclassing cannot reach (see planted-bugs.ts). Each
// function returns an undo function.
import type { HardState, Message } from "../../packages/raft/src/index.ts";
import { RaftLog } from "../../packages/raft/src/log.ts";
import { Raft } from "../../packages/raft/src/raft.ts";
import { Tracker } from "../../packages/raft/src/tracker/tracker.ts";

/** Commits entries from earlier terms by counting replicas (figure 8 of the Raft paper). */
export function spoilCommitRule(): () => void {
  const { step, saved } = Raft.prototype;
  const { committableIndex } = Tracker.prototype;
  const { hasEntry } = RaftLog.prototype;
  let raft: Raft | undefined;
  /** The index that the leader is currently considering for commit. */
  let counted = 0;
  Raft.prototype.step = function stepSpoilt(this: Raft, message: Message): void {
    raft = this;
    step.call(this, message);
  };
  Raft.prototype.saved = function savedSpoilt(this: Raft, hardState: HardState): void {
    raft = this;
    saved.call(this, hardState);
  };
  Tracker.prototype.committableIndex = function count(this: Tracker): number {
    const index = committableIndex.call(this);
    counted = index > (raft?.log.committed ?? 0) ? index : 0;
    return index;
  };
  RaftLog.prototype.hasEntry = function has(this: RaftLog, index: number, term: number): boolean {
    const isCounted = index === counted && this === raft?.log;
    counted = 0;
    return isCounted || hasEntry.call(this, index, term);
  };
  return () => {
    Raft.prototype.step = step;
    Raft.prototype.saved = saved;
    Tracker.prototype.committableIndex = committableIndex;
    RaftLog.prototype.hasEntry = hasEntry;
  };
}

/** Sends each entry in its own message, as happens with large entries. */
export function sendEntriesAlone(): () => void {
  const { step } = Raft.prototype;
  Raft.prototype.step = function stepAlone(this: Raft, message: Message): void {
    (this.config as { entryBytesMax: number }).entryBytesMax = 1;
    step.call(this, message);
  };
  return () => {
    Raft.prototype.step = step;
  };
}

/** Notifies a removed member while the leader may still be the only one that knows the change is committed. */
export function tellLeaversAtOnce(): () => void {
  const { appendAsLeader } = Raft.prototype;
  const append: typeof appendAsLeader = function append(this: Raft, type, data) {
    const index = appendAsLeader.call(this, type, data);
    this.pendingRemoval = undefined;
    return index;
  };
  Raft.prototype.appendAsLeader = append;
  return () => {
    Raft.prototype.appendAsLeader = appendAsLeader;
  };
}
