// Calls while the leader changes, or there is none: what is made again, and what must not be.
import { getCodec, services } from "@swarmkit/proto";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { RpcError } from "../rpc-error.ts";
import { isDisconnected, ProxiedSwarm, waitFor } from "../testing/proxied-swarm.ts";
import { describeNoLeader, stalledText } from "./no-leader.ts";

const { Dispatcher } = services;

let swarm: ProxiedSwarm;
beforeEach(async () => {
  swarm = await ProxiedSwarm.start();
});
afterEach(() => swarm.close());

describe("the leader changes", () => {
  test("a call whose response was lost is not retried", async () => {
    swarm.behaviourOf(0).getNode = () => {
      swarm.first.kill();
      swarm.second.route.setLeader("self");
      swarm.follower.route.setLeader(swarm.second.member);
      return new Promise(() => {});
    };
    await expect(swarm.getNode("node1")).rejects.toMatchObject({
      code: "unavailable",
      message: expect.stringMatching(/^the leader's answer was lost; /),
    });
    expect(swarm.seenNodes()).toEqual([["node1"], [], []]);
  });

  test("a dead leader's successor gets the call", async () => {
    const client = swarm.aClient();
    await swarm.getNode("before", { client });
    swarm.first.kill();
    await waitFor(() => isDisconnected(swarm.follower));
    const answer = swarm.getNode("after", { client });
    await waitFor(() => swarm.follower.route.load.used > 0);
    swarm.second.route.setLeader("self");
    swarm.follower.route.setLeader(swarm.second.member);
    await answer;
    expect(swarm.seenNodes()).toEqual([["before"], ["after"], []]);
  });

  test("a manager that becomes leader handles the call itself", async () => {
    swarm.first.kill();
    const answer = swarm.getNode("node1");
    await waitFor(() => swarm.follower.route.load.used > 0);
    swarm.follower.route.setLeader("self");
    await answer;
    expect(swarm.seenNodes()).toEqual([[], [], ["node1"]]);
  });

  test("a deposed leader hands the call back", async () => {
    swarm.behaviourOf(0).getNode = () => {
      swarm.follower.route.setLeader(swarm.second.member);
      return Promise.reject(new RpcError("not-leader", "node lost leader status"));
    };
    swarm.second.route.setLeader("self");
    await swarm.getNode("node1");
    expect(swarm.seenNodes()).toEqual([["node1"], ["node1"], []]);
  });

  test("this manager forwards the call after it loses leadership", async () => {
    swarm.follower.route.setLeader("self");
    swarm.behaviourOf(2).getNode = () => {
      swarm.follower.route.setLeader(swarm.first.member);
      return Promise.reject(new RpcError("not-leader", "node lost leader status"));
    };
    await swarm.getNode("node1");
    expect(swarm.seenNodes()).toEqual([["node1"], [], ["node1"]]);
  });

  test("a write with an unknown outcome is not retried locally either", async () => {
    swarm.follower.route.setLeader("self");
    swarm.behaviourOf(2).getNode = () => {
      swarm.follower.route.setLeader(swarm.first.member);
      return Promise.reject(new RpcError("unavailable", "node lost leader status"));
    };
    await expect(swarm.getNode("node1")).rejects.toMatchObject({ code: "unavailable" });
    expect(swarm.seenNodes()).toEqual([[], [], ["node1"]]);
  });

  test("a forwarded call is not forwarded again", async () => {
    swarm.first.route.setLeader(swarm.second.member);
    swarm.second.route.setLeader("self");
    const answer = swarm.getNode("node1");
    await waitFor(() => swarm.follower.route.load.used > 0);
    swarm.follower.route.setLeader(swarm.second.member);
    await answer;
    expect(swarm.seenNodes()).toEqual([[], ["node1"], []]);
  });
});

test("a potential next leader is connected to in advance", async () => {
  swarm.follower.route.prepare([swarm.first.member, swarm.second.member]);
  swarm.second.route.setLeader("self");
  swarm.follower.route.setLeader(swarm.second.member);
  await waitFor(() => !isDisconnected(swarm.follower));
  await swarm.getNode("node1");
  expect(swarm.seenNodes()).toEqual([[], ["node1"], []]);
});

test("streams stay open while no leader is known, and close when one is elected", async () => {
  swarm.behaviourOf(0).session = (_, send) => {
    send("session1");
    return new Promise(() => {});
  };
  const request = getCodec("SessionRequest").create();
  const stream = swarm.aClient().stream(Dispatcher.Session, request, new AbortController().signal);
  await stream.next();
  const end = stream.next().catch((error: RpcError) => error.code);
  swarm.follower.route.setLeader(undefined);
  swarm.clock.advance(5000);
  swarm.follower.route.setLeader(swarm.first.member);
  swarm.clock.advance(5000);
  await swarm.getNode("node1");
  expect(await Promise.race([end, "it goes on"])).toBe("it goes on");
  swarm.follower.route.setLeader(swarm.second.member);
  swarm.clock.advance(1000);
  expect(await end).toBe("unavailable");
});

test("all streams close on a new leader, even more than close in one event loop tick", async () => {
  swarm.behaviourOf(0).session = (_, send) => {
    send("session1");
    return new Promise(() => {});
  };
  const request = getCodec("SessionRequest").create();
  const client = swarm.aClient();
  const streams = Array.from({ length: 200 }, () =>
    client.stream(Dispatcher.Session, request, new AbortController().signal),
  );
  await Promise.all(streams.map((stream) => stream.next()));
  const ends = streams.map((stream) => stream.next().catch((error: RpcError) => error.code));
  swarm.follower.route.setLeader(swarm.second.member);
  swarm.clock.advance(1000);
  expect(await Promise.all(ends)).toEqual(streams.map(() => "unavailable"));
});

test("streams stay open when this manager's certificate is renewed", async () => {
  swarm.behaviourOf(0).session = (_, send) => {
    send("session1");
    return new Promise(() => {});
  };
  const request = getCodec("SessionRequest").create();
  const stream = swarm.aClient().stream(Dispatcher.Session, request, new AbortController().signal);
  await stream.next();
  const end = stream.next().catch((error: RpcError) => error.code);
  swarm.follower.route.identityChanged();
  swarm.clock.advance(5000);
  await swarm.getNode("node1");
  expect(await Promise.race([end, "it goes on"])).toBe("it goes on");
  swarm.follower.route.setLeader(swarm.second.member);
  swarm.clock.advance(1000);
  expect(await end).toBe("unavailable");
});

describe("no leader", () => {
  test("the message names the unreachable managers, and the likely causes before the rare one", () => {
    expect(describeNoLeader({ managerCount: 3, unreached: ["a:4242", "b:4242"] })).toMatch(
      /^The swarm does not have a leader.*a:4242, b:4242: .*is running.*network.*--join-addr/,
    );
  });

  test.each([
    [2, 1, true],
    [3, 0, false],
    [3, 1, false],
    [4, 2, true],
    [5, 2, false],
  ])(
    "with %i managers and %i unreachable, the quorum is blamed: %s",
    (managerCount, count, isBlamed) => {
      const text = describeNoLeader({ managerCount, unreached: Array(count).fill("a:4242") });
      expect(text.includes("does not have a leader")).toBe(isBlamed);
    },
  );

  test("a stall fails waiting calls with its cause, and calls wait again after it", async () => {
    const { route } = swarm.follower;
    route.setLeader(undefined);
    const refused = expect(swarm.getNode("node1")).rejects.toMatchObject({ message: stalledText });
    await waitFor(() => route.load.used > 0);
    route.setStalled(true);
    await refused;
    swarm.clock.advance(60_000);
    route.setStalled(false);
    const answer = swarm.getNode("node2");
    await waitFor(() => route.load.used > 0);
    route.setLeader(swarm.first.member);
    await answer;
  });

  test("calls wait for a leader", async () => {
    swarm.follower.route.setLeader(undefined);
    const answer = swarm.getNode("node1");
    await waitFor(() => swarm.follower.route.load.used > 0);
    swarm.follower.route.setLeader(swarm.first.member);
    await answer;
    expect(swarm.behaviourOf(0).nodes).toEqual(["node1"]);
  });

  test("calls time out with SwarmKit's error message", async () => {
    swarm.follower.route.setLeader(undefined);
    const waited = swarm.getNode("node1");
    const refusal = {
      code: "unavailable",
      message:
        "The swarm does not have a leader. It's possible that too few managers are online. " +
        "Make sure more than half of the managers are online.",
    };
    const refused = expect(waited).rejects.toMatchObject(refusal);
    await waitFor(() => swarm.follower.route.load.used > 0);
    swarm.clock.advance(10_000);
    await refused;
    // From now on nobody waits.
    await expect(swarm.getNode("node2")).rejects.toMatchObject(refusal);
  });

  test("a canceled call stops waiting", async () => {
    swarm.follower.route.setLeader(undefined);
    await expect(swarm.getNode("node1", { limitMs: 50 })).rejects.toMatchObject({
      code: "unavailable",
    });
    await waitFor(() => swarm.follower.route.load.used === 0);
  });
});
