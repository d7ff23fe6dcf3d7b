import { expect, test } from "vitest";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { issueIdentity, PeerServer } from "./testing/peer-server.ts";
import { Transport } from "./transport.ts";

test("a member counts as exited only once nothing listens at its address", async () => {
  const peer = await new PeerServer("2").start();
  const [active, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()];
  const identity = issueIdentity("node1");
  const reports: boolean[] = [];
  const transport = new Transport({
    raftId: "1",
    processId: "own",
    clock: systemClock,
    log: silentLogger,
    identity: () => identity,
    guides: () => [],
    reportUnreachable: (raftId, hasEnded) => {
      reports.push(hasEnded);
      if (hasEnded) ended.resolve(raftId);
    },
    reportSnapshot: () => undefined,
    removed: () => undefined,
    copied: () => undefined,
    activityChanged: () => active.resolve(),
  });
  transport.setMembers([{ raftId: "2", nodeId: "node2", addr: peer.address }]);
  await active.promise;
  peer.stop();
  expect(await ended.promise).toBe("2");
  // The loss of the connection alone says nothing.
  expect(reports[0]).toBe(false);
  await transport.stop();
});
