import type { ManagerCore } from "../../core/manager/manager-core.ts";
import type { EventApi } from "./api/event-api.ts";
import type { RaftHost } from "./raft/raft-host.ts";
import { encodeStoreSnapshotInSlices } from "./raft/snapshot/encode-in-slices.ts";

/** Adapts the manager's core, event history and fatal error handler to the Raft driver. */
export function createRaftHost(
  core: ManagerCore,
  events: EventApi,
  fatal: (error: Error) => void,
): RaftHost {
  return {
    applyEntry: (entry) => core.applyEntry(entry),
    confChangeApplied: (index) => core.confChangeApplied(index),
    checkSnapshot: (store) => core.checkSnapshot(store),
    restoreSnapshot: (store, index, history) => {
      core.restoreSnapshot(store, index);
      events.restore(history, index);
    },
    leadershipChanged: (isLeader) => core.leadershipChanged(isLeader),
    leaderChanged: () => core.leaderChanged(),
    membersChanged: () => core.membersChanged(),
    removed: () => core.removed(),
    readReady: (context) => core.readReady(context),
    takeSnapshot: () => {
      const snapshot = core.store.save();
      return () => encodeStoreSnapshotInSlices(snapshot);
    },
    saveEvents: () => events.save(),
    fatal,
  };
}
