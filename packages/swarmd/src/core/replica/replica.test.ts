import { getCodec } from "@swarmkit/proto";
import { bootstrapLog, type ConfChange, MemoryStorage, type Message } from "@swarmkit/raft";
import { expect, test } from "vitest";
import { encodeConfChange } from "../../shell/manager/raft/conf-change-codec.ts";
import { replicaCodec } from "../../shell/manager/raft/replica-codec.ts";
import { composeSnapshotData } from "../../shell/manager/raft/snapshot/snapshot-data.ts";
import { createPrng } from "../lib/prng.ts";
import { Replica, type Work } from "./replica.ts";
import type { AppliedEntry, ReplicaHost } from "./replica-host.ts";

const memberCodec = getCodec("RaftMember");

function addMember(raftId: string): ConfChange {
  const member = { raftId, nodeId: `node${raftId}`, addr: `10.0.0.${raftId}:4242` };
  const context = memberCodec.encode(memberCodec.create(member));
  return { id: "0", type: "add-node", nodeId: raftId, context };
}

function removal(raftId: string): ConfChange {
  return { id: "0", type: "remove-node", nodeId: raftId, context: new Uint8Array() };
}

/** A replica whose disk is at once, and what its host was told. */
class Member implements ReplicaHost {
  readonly replica: Replica;
  readonly told: string[] = [];
  readonly sent: Message[] = [];

  constructor(raftId: string, group: readonly string[]) {
    const storage = new MemoryStorage();
    const { entries, hardState } = bootstrapLog(group.map((id) => encodeConfChange(addMember(id))));
    storage.append(entries);
    storage.setHardState(hardState);
    this.replica = new Replica({
      raftId,
      storage,
      snapshot: undefined,
      host: this,
      codec: replicaCodec,
      prng: createPrng(Number(raftId)),
      electionTicks: 10,
      heartbeatTicks: 1,
      wake: () => undefined,
    });
    this.replica.start();
  }

  /** Starts a save that does not finish. Returns the function that finishes it. */
  hang(): () => void {
    const work = this.replica.takeWork();
    if (work === undefined) throw new Error("there is nothing to save");
    this.replica.apply(work);
    this.sent.push(...work.early);
    return () => {
      this.sent.push(...work.messages);
      this.replica.saved(work);
    };
  }

  work(): void {
    this.sent.push(...this.replica.takeBeats());
    for (let work = this.replica.takeWork(); work !== undefined; work = this.replica.takeWork()) {
      this.finish(work);
    }
  }

  finish(work: Work): void {
    this.replica.apply(work);
    this.sent.push(...work.early, ...work.messages);
    this.replica.saved(work);
  }

  applyEntry({ data }: AppliedEntry): void {
    this.told.push(Buffer.from(data).toString());
  }
  confChangeApplied(): void {}
  checkSnapshot(): void {}
  restoreSnapshot(_store: Uint8Array, index: number): void {
    this.told.push(`snapshot ${index}`);
  }
  leadershipChanged(isLeader: boolean): void {
    this.told.push(isLeader ? "leads" : "leads no more");
  }
  leaderChanged(): void {}
  membersChanged(): void {}
  removed(): void {
    this.told.push("removed");
  }
  readReady(): void {}
}

/** Members that hear each other at once. */
class Group {
  readonly members: ReadonlyMap<string, Member>;

  constructor(ids: readonly string[]) {
    this.members = new Map(ids.map((id) => [id, new Member(id, ids)]));
    this.settle();
  }

  member(id: string): Member {
    const member = this.members.get(id);
    if (member === undefined) throw new Error(`there is no member ${id}`);
    return member;
  }

  settle(): void {
    let isQuiet = false;
    while (!isQuiet) {
      isQuiet = true;
      for (const member of this.members.values()) {
        member.work();
        for (const message of member.sent.splice(0)) {
          isQuiet = false;
          this.members.get(message.to)?.replica.step(message);
        }
      }
    }
  }

  tick(): void {
    for (const { replica } of this.members.values()) replica.tick();
    this.settle();
  }

  /** Ticks until somebody leads. */
  elect(): Member {
    for (;;) {
      const leader = [...this.members.values()].find(({ replica }) => replica.isLeader);
      if (leader !== undefined) return leader;
      this.tick();
    }
  }
}

function snapshotOf(ids: readonly string[], removed: readonly string[]): Uint8Array {
  const members = ids.map((raftId) => memberCodec.create({ raftId, nodeId: `node${raftId}` }));
  const membership = getCodec("ClusterSnapshot").encode({ members, removed });
  return composeSnapshotData({ membership, store: new Uint8Array() });
}

test("a leader that gets a snapshot from its successor steps down before restoring it", () => {
  const group = new Group(["1", "2", "3"]);
  const { replica, told } = group.elect();
  const from = replica.raftId === "1" ? "2" : "1";
  const term = replica.status().term + 1;
  const metadata = { index: 100, term, confState: { voters: ["1", "2", "3"] } };
  const data = snapshotOf(["1", "2", "3"], []);
  replica.step({ type: "snapshot", from, to: replica.raftId, term, snapshot: { metadata, data } });
  group.member(replica.raftId).work();
  expect(told).toEqual(["leads", "leads no more", "snapshot 100"]);
});

test("a proposal is deferred only behind unsaved entries, and is sent with the next batch", () => {
  const leader = new Group(["1", "2", "3"]).elect();
  const { replica } = leader;
  const propose = (text: string) => () => void replica.propose(Buffer.from(text));
  expect(replica.defer(propose("never"))).toBe(false);
  propose("first")();
  const work = replica.takeWork();
  expect([replica.defer(propose("replaced")), replica.defer(propose("second"))]).toEqual([
    true,
    true,
  ]);
  if (work !== undefined) leader.finish(work);
  expect(replica.takeWork()?.entries.map(({ data }) => String(data))).toEqual(["second"]);
});

test("a member is notified when a snapshot shows that it was removed", () => {
  const group = new Group(["1", "2", "3"]);
  const leader = group.elect();
  const follower = group.member(leader.replica.raftId === "1" ? "2" : "1");
  const { replica, told } = follower;
  const rest = ["1", "2", "3"].filter((id) => id !== replica.raftId);
  const { term } = replica.status();
  const metadata = { index: 100, term, confState: { voters: rest } };
  const data = snapshotOf(rest, [replica.raftId]);
  const envelope = { from: leader.replica.raftId, to: replica.raftId, term };
  replica.step({ type: "snapshot", ...envelope, snapshot: { metadata, data } });
  follower.work();
  expect(told).toEqual(["snapshot 100", "removed"]);
});

/** Raft's own: changes nothing. */
function noChange(raftId: string): ConfChange {
  return { id: "0", type: "update-node", nodeId: raftId, context: new Uint8Array() };
}

test("a removed member is notified after the next membership change, by its log and its peers", () => {
  const group = new Group(["1", "2"]);
  const { replica, told } = group.elect();
  const leaver = group.member(replica.raftId === "1" ? "2" : "1");
  const { raftId } = leaver.replica;
  expect(replica.proposeConfChange(removal(raftId)).ok).toBe(true);
  group.settle();
  const { membership } = replica;
  expect(membership.members().map((member) => member.raftId)).toEqual([replica.raftId]);
  expect([membership.isLeaving(raftId), membership.isRemoved(raftId)]).toEqual([true, false]);
  expect(leaver.told).toEqual([]);
  expect(replica.proposeConfChange(noChange(replica.raftId)).ok).toBe(true);
  group.settle();
  expect([membership.isLeaving(raftId), membership.isRemoved(raftId)]).toEqual([false, true]);
  expect([leaver.told, told]).toEqual([["removed"], ["leads"]]);
});

test("a leader that removes itself steps down, and is removed once its successor confirms it", () => {
  const group = new Group(["1", "2", "3"]);
  const { replica, told } = group.elect();
  expect(replica.proposeConfChange(removal(replica.raftId)).ok).toBe(true);
  for (let ticks = 0; ticks < 3; ticks += 1) group.tick();
  const successor = group.elect().replica;
  expect(successor.raftId).not.toBe(replica.raftId);
  expect(told).toEqual(["leads", "leads no more"]);
  expect(successor.proposeConfChange(noChange(successor.raftId)).ok).toBe(true);
  group.settle();
  expect(told).toEqual(["leads", "leads no more", "removed"]);
});

test("a snapshot that predates its receiver's join lists it as a voter, as etcd requires", () => {
  const leader = new Member("1", ["1"]);
  const { replica, sent } = leader;
  leader.work();
  replica.snapshotSaved({ index: replica.appliedIndex, confState: replica.confState }, 0);
  expect(replica.proposeConfChange(addMember("2")).ok).toBe(true);
  leader.work();
  // The joiner's log is empty, which it says as an answer to the first append.
  const probe = sent.find(({ type }) => type === "append");
  if (probe?.type !== "append") throw new Error("nothing was sent to the new member");
  const envelope = { from: "2", to: "1", term: probe.term };
  const rejection = { hintIndex: 0, hintTerm: 0 };
  replica.step({ type: "append-response", ...envelope, index: probe.previousIndex, rejection });
  leader.work();
  const snapshot = sent.find((message) => message.type === "snapshot");
  expect(snapshot?.snapshot.metadata.confState).toEqual({ voters: ["1", "2"] });
});

test.each([1, 2, 3, 5])(
  "in a group of %i, a slow save changes nothing, and a hung one withdraws its member until it ends",
  (size) => {
    const prng = createPrng(size);
    const group = new Group(Array.from({ length: size }, (_, index) => String(index + 1)));
    const replicas = [...group.members.values()].map(({ replica }) => replica);
    const [harmlessTicks, stallTicks] = size === 1 ? [100, 100] : [10, 50];
    for (let round = 0; round < 60; round += 1) {
      const leader = group.elect();
      const { term } = leader.replica.status();
      const sick = group.member(String(1 + Math.floor(prng() * size)));
      leader.replica.propose(Buffer.from("a"));
      if (sick !== leader) leader.work();
      for (const message of leader.sent.splice(0)) group.member(message.to).replica.step(message);
      const finish = sick.hang();
      const ticks = Math.floor(300 ** prng());
      for (let tick = 1; tick <= ticks; tick += 1) {
        const isDeposed = sick.replica.status().role !== "leader";
        group.tick();
        expect(sick.replica.isStalled).toBe(tick > stallTicks);
        if (isDeposed || tick > stallTicks) expect(sick.replica.isLeader).toBe(false);
        if (tick > stallTicks) expect(sick.replica.leader).toBeUndefined();
      }
      finish();
      for (let tick = 0; tick < 150; tick += 1) group.tick();
      const { replica: next } = group.elect();
      for (const { leader: known, appliedIndex } of replicas)
        expect([known, appliedIndex]).toEqual([next.raftId, next.lastIndex()]);
      if (ticks <= harmlessTicks || (sick !== leader && size > 2))
        expect(next.status().term).toBe(term);
    }
  },
);
