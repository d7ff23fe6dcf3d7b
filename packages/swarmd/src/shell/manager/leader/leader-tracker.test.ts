import { beforeEach, expect, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { LeaderTracker, type LeaderTrackerOptions } from "./leader-tracker.ts";

const member = { raftId: "2", nodeId: "node-2", addr: "10.0.0.2:4242" };

let clock: ManualClock;
/** What raft says: who leads, and whether that one has committed something. */
let raft: { leader: string | undefined; hasLeaderCommitted: boolean };
let shown: string[];
let prepared: string[];
let tracker: LeaderTracker;

beforeEach(() => {
  clock = new ManualClock();
  raft = { leader: undefined, hasLeaderCommitted: false };
  shown = [];
  prepared = [];
  const replica = {
    raftId: "1",
    membership: { members: () => [{ ...member, raftId: "1", nodeId: "node-1" }, member] },
    leaderMember: () =>
      raft.leader === undefined ? undefined : { ...member, raftId: raft.leader },
    get hasLeaderCommitted() {
      return raft.hasLeaderCommitted;
    },
  };
  const core = { isLeading: false, handOver: () => false, replica };
  tracker = new LeaderTracker({
    core: core as unknown as LeaderTrackerOptions["core"],
    connections: {
      prepare: (others) => {
        prepared = others.map(({ nodeId }) => nodeId);
      },
      setStalled: () => undefined,
      setLeader: (leader) =>
        shown.push(typeof leader === "object" ? leader.nodeId : (leader ?? "nobody")),
    },
    clock,
  });
});

function tell(news: Partial<typeof raft>): void {
  Object.assign(raft, news);
  tracker.update();
}

test("calls go to a new leader once it has committed something", () => {
  tell({ leader: "2" });
  expect(shown).toEqual(["nobody"]);
  tell({ hasLeaderCommitted: true });
  expect(shown).toEqual(["nobody", "node-2"]);
  expect(clock.nextTimer()).toBeUndefined();
});

test("connections to all other managers are opened in advance, whichever is the leader", () => {
  tell({ leader: "1" });
  expect(prepared).toEqual(["node-2"]);
});

test("calls go to a new leader after a timeout, even if no commit has been seen", () => {
  tell({ leader: "2" });
  clock.advance(1999);
  expect(shown).toEqual(["nobody"]);
  clock.advance(1);
  expect(shown).toEqual(["nobody", "node-2"]);
});

test("a re-elected leader is waited for again", () => {
  tell({ leader: "2" });
  clock.advance(2000);
  tell({ leader: undefined });
  tell({ leader: "2" });
  expect(shown).toEqual(["nobody", "node-2", "nobody", "nobody"]);
});
