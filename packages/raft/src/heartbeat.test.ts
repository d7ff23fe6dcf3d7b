import { expect, test } from "vitest";
import { Cluster } from "./testing/cluster.ts";
import { Member } from "./testing/member.ts";
import { encodeText } from "./testing/text.ts";

const voters = ["1", "2", "3"];
const electionTicks = 10;

/** Three members, of which the first leads. */
class Group {
  readonly cluster = new Cluster();
  /** Members that do not finish the save of entries. */
  slow: readonly string[] = [];

  constructor(patience = 1) {
    for (const [place, id] of voters.entries()) {
      const prng = () => place / 10;
      const member = new Member({ id, voters, prng, preVote: true, checkQuorum: true });
      member.node.setPatience(patience);
      this.cluster.add(member);
    }
    this.leader.campaign();
    this.tick(1);
  }

  get leader() {
    return this.cluster.get("1").node;
  }

  tick(count: number): void {
    for (let done = 0; done < count; done += 1) {
      this.#settle();
      for (const { node } of this.cluster.members.values()) {
        node.tick();
        this.cluster.post(node.takeBeats());
      }
    }
    this.#settle();
  }

  /** Who leads, for each member. */
  leaders() {
    return voters.map((id) => this.cluster.get(id).node.status().leader);
  }

  #settle(): void {
    const members = [...this.cluster.members.values()];
    do {
      for (const message of this.cluster.queue.splice(0)) this.cluster.deliver(message);
      for (const member of members) this.#work(member);
    } while (this.cluster.queue.length > 0 || members.some(({ node }) => node.hasReady()));
  }

  #work(member: Member): void {
    if (member.node.hasReady()) member.take();
    if (!member.isBusy()) return;
    if (this.slow.includes(member.id) && member.heldReady().entries.length > 0) return;
    this.cluster.post(member.finish());
  }
}

test.each([
  ["the leader", ["1"], 1],
  ["both followers", ["2", "3"], 1],
  ["the leader of a busy group", ["1"], 3],
])("a disk write by %s longer than the election timeout keeps the leader", (_, slow, patience) => {
  const group = new Group(patience);
  // Whenever it begins between two looks of the leader at its followers.
  for (let round = 0; round < electionTicks; round += 1) {
    group.slow = slow;
    group.leader.propose(encodeText(`v${round}`));
    group.tick(1.8 * electionTicks * patience);
    expect(group.leaders()).toEqual(["1", "1", "1"]);
    group.slow = [];
    group.tick(1);
  }
  group.tick(1);
  expect(group.cluster.get("2").values).toHaveLength(electionTicks);
});

test("a leader whose disk hangs is replaced", () => {
  const group = new Group();
  group.slow = ["1"];
  group.leader.propose(encodeText("a"));
  group.tick(3 * electionTicks);
  expect(group.leaders().slice(1)).toEqual(["2", "2"]);
});

test("a leader whose followers' disks hang steps down", () => {
  const group = new Group();
  group.slow = ["2", "3"];
  group.leader.propose(encodeText("a"));
  group.tick(3 * electionTicks + 1);
  expect(group.leader.status().role).not.toBe("leader");
});

test("during a disk write, heartbeats are acknowledged once, and entries are not", () => {
  const follower = new Group().cluster.get("2");
  const envelope = { from: "1", to: "2", term: 1, commit: 1 };
  const append = (index: number): void => {
    const entries = [{ type: "normal", index, term: 1, data: encodeText("a") }] as const;
    const previous = { previousIndex: index - 1, previousTerm: 1 };
    follower.node.step({ type: "append", ...envelope, ...previous, entries });
  };
  append(2);
  follower.take();
  append(3);
  follower.node.step({ type: "heartbeat", ...envelope, context: new Uint8Array() });
  expect(follower.node.takeBeats()).toMatchObject([{ type: "heartbeat-response", to: "1" }]);
  follower.finish();
  expect(follower.take().messages).toMatchObject([{ type: "append-response", index: 3 }]);
});

test("no heartbeat response is sent for a term that is not yet persisted", () => {
  const follower = new Group().cluster.get("2");
  const beat = { from: "3", to: "2", term: 2, commit: 0, context: new Uint8Array() };
  follower.node.step({ type: "heartbeat", ...beat });
  follower.take();
  follower.node.step({ type: "heartbeat", ...beat });
  expect(follower.node.takeBeats()).toEqual([]);
});
