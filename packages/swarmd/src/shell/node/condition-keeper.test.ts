import { expect, test } from "vitest";
import type { ClusterMember } from "../../core/model/cluster-member.ts";
import { ConditionKeeper, type SwarmFacts } from "./condition-keeper.ts";

const worker: SwarmFacts = {
  nodeId: "own",
  isManager: false,
  members: undefined,
  managerAddress: "10.0.0.1:4242",
  raftProgress: undefined,
};

function member(nodeId: string, isLeader: boolean): ClusterMember {
  return { raftId: "1", nodeId, addr: `${nodeId}:4242`, isLeader, reachability: "REACHABLE" };
}

test("a node is ready once it has started or is waiting to be accepted", () => {
  const keeper = new ConditionKeeper();
  expect(keeper.look(undefined)).toMatchObject({ isReady: false, text: "starting" });
  keeper.applied("abc");
  const text = "waiting to be accepted: run swarmctl node accept abc on a manager";
  expect(keeper.look(undefined)).toMatchObject({ isReady: true, text });
  expect(keeper.look(worker)).toMatchObject({ isReady: false, text: "starting" });
  keeper.started();
  expect(keeper.look(worker)).toMatchObject({
    isReady: true,
    text: "worker; connected to the manager at 10.0.0.1:4242",
  });
});

test("a node's status text gives its role and any problem", () => {
  const keeper = new ConditionKeeper();
  keeper.started();
  const tell = (facts: Partial<SwarmFacts>): string => keeper.look({ ...worker, ...facts }).text;
  const isManager = true;
  expect(tell({ managerAddress: undefined })).toBe(
    "worker; no manager is reachable, tasks keep running",
  );
  expect(tell({ isManager })).toBe("manager; not serving yet");
  const led = [member("own", true), member("other", false)];
  expect(tell({ isManager, members: led })).toBe("manager; this node is the leader");
  const followed = [member("own", false), member("other", true)];
  expect(tell({ isManager, members: followed })).toBe("manager; the leader is at other:4242");
  expect(tell({ isManager, members: [member("own", false)] })).toContain("no leader elected yet");
  const leaderless = [member("own", false), member("other", false)];
  expect(tell({ isManager, members: leaderless })).toMatch(
    /no leader known: .* 2 managers.* reachable.* disk/,
  );
  keeper.follow(() => [{ kind: "engine-hung", detail: "" }]);
  expect(tell({})).toContain("; cannot run tasks until Docker Engine is reachable");
  keeper.follow(() => [{ kind: "disk-hung", detail: "/" }]);
  expect(tell({})).toMatch(/4242; host fault: disk-hung$/);
});
