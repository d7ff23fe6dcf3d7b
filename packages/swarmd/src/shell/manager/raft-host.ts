import type { ManagerCore } from "../../core/manager/manager-core.ts";
import type { RaftHost } from "./raft/raft-host.ts";
import { encodeStoreSnapshotInSlices } from "./raft/snapshot/encode-in-slices.ts";

/** Adapts the manager's core and its fatal error handler to the Raft driver. */
export function createRaftHost(core: ManagerCore, fatal: (error: Error) => void): RaftHost {
  return {
    applyEntry: (entry) => core.applyEntry(entry),
    confChangeApplied: (index) => core.confChangeApplied(index),
    checkSnapshot: (store) => core.checkSnapshot(store),
    restoreSnapshot: (store, index) => core.restoreSnapshot(store, index),
    leadershipChanged: (isLeader) => core.leadershipChanged(isLeader),
    leaderChanged: () => core.leaderChanged(),
    membersChanged: () => core.membersChanged(),
    removed: () => core.removed(),
    readReady: (context) => core.readReady(context),
    takeSnapshot: () => {
      const snapshot = core.store.save();
      return () => encodeStoreSnapshotInSlices(snapshot);
    },
    fatal,
  };
}
