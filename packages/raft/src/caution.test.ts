import { expect, test } from "vitest";
import { Member } from "./testing/member.ts";

const electionTicks = 10;

function aMember(id = "1"): Member {
  return new Member({
    id,
    voters: ["1", "2", "3"],
    prng: () => 0,
    preVote: true,
    checkQuorum: true,
  });
}

function tick(member: Member, count: number): void {
  for (let done = 0; done < count; done += 1) member.node.tick();
}

function beat(member: Member, from: string, term: number): void {
  const to = member.node.status().id;
  const heartbeat = { type: "heartbeat", from, to, term, commit: 0 } as const;
  member.node.step({ ...heartbeat, context: new Uint8Array() });
}

function askForVote(member: Member, term: number, isTransfer: boolean): void {
  const vote = { type: "vote", from: "3", to: "1", term, lastIndex: 0, lastTerm: 0 } as const;
  member.node.step({ ...vote, isTransfer });
}

/** Ticks until a member that has just heard its leader asks around. */
function patienceOf(member: Member): number {
  for (let ticks = 1; ticks < 1000; ticks += 1) {
    member.node.tick();
    if (member.node.status().role !== "follower") return ticks;
  }
  throw new Error("the member never gave its leader up");
}

/** Member 2 leads in the term, falls silent, and beats on once member 3 leads. */
function mistake(member: Member, term: number): void {
  beat(member, "2", term);
  tick(member, electionTicks * 4);
  askForVote(member, term + 1, false);
  beat(member, "3", term + 1);
  beat(member, "2", term);
}

test("a false leader failure increases the election timeout, up to a limit", () => {
  for (const [mistakes, factor] of [1, 2, 4, 4].entries()) {
    const member = aMember();
    for (let term = 1; term <= mistakes; term += 1) mistake(member, 2 * term);
    beat(member, "3", 20);
    expect(patienceOf(member)).toBe(electionTicks * factor);
  }
});

test("the election back-off halves after a minute without a false leader failure", () => {
  const member = aMember();
  mistake(member, 2);
  for (let ticks = 0; ticks < 600; ticks += 1) {
    member.node.tick();
    beat(member, "3", 3);
  }
  expect(patienceOf(member)).toBe(electionTicks);
});

test("a leadership transfer or a real leader failure causes no back-off", () => {
  const member = aMember();
  beat(member, "2", 1);
  askForVote(member, 2, true);
  beat(member, "2", 1);
  beat(member, "3", 2);
  expect(patienceOf(member)).toBe(electionTicks);
  beat(member, "2", 3);
  expect(patienceOf(member)).toBe(electionTicks);
});

test("a deposed leader waits longer for its followers the next time it leads", () => {
  const member = aMember();
  const lead = (term: number): void => {
    member.node.campaign();
    for (const type of ["pre-vote-response", "vote-response"] as const) {
      while (member.node.hasReady()) {
        member.take();
        member.finish();
      }
      member.node.step({ type, from: "2", to: "1", term, granted: true });
    }
    expect(member.node.status()).toMatchObject({ role: "leader", term });
  };
  const ledTicks = (): number => {
    for (let ticks = 1; ; ticks += 1) {
      member.node.tick();
      if (member.node.status().role !== "leader") return ticks;
    }
  };
  lead(1);
  expect(ledTicks()).toBe(electionTicks);
  lead(2);
  beat(member, "3", 3);
  lead(4);
  expect(ledTicks()).toBe(2 * electionTicks);
});

test("the host can raise the election timeout, and the back-off still applies", () => {
  const member = aMember();
  member.node.setPatience(3);
  beat(member, "3", 20);
  expect(patienceOf(member)).toBe(electionTicks * 3);
  mistake(member, 22);
  mistake(member, 24);
  beat(member, "3", 40);
  expect(patienceOf(member)).toBe(electionTicks * 4);
});

test("followers campaign early, at staggered times, when the leader's process has exited", () => {
  for (const [id, ticks] of [
    ["1", 3],
    ["3", 5],
  ] as const) {
    const member = aMember(id);
    beat(member, "2", 5);
    member.node.setPatience(4);
    member.node.reportEnded("2");
    expect(patienceOf(member)).toBe(ticks);
  }
});

test("an exit report is ignored if heartbeats continue or it names another member", () => {
  const member = aMember();
  beat(member, "2", 5);
  member.node.reportEnded("2");
  tick(member, 1);
  beat(member, "2", 5);
  member.node.reportEnded("3");
  expect(patienceOf(member)).toBe(electionTicks);
});

test("followers grant votes once the leader has exited and its heartbeats have stopped", () => {
  const member = aMember();
  beat(member, "2", 5);
  member.node.reportEnded("2");
  tick(member, 1);
  askForVote(member, 6, false);
  expect(member.node.status()).toMatchObject({ term: 5, leader: "2" });
  tick(member, 1);
  askForVote(member, 6, false);
  expect(member.node.status()).toMatchObject({ term: 6, vote: "3" });
});
