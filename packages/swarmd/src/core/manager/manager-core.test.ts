import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { replicaCodec } from "../../shell/manager/raft/replica-codec.ts";
import { aNode, aTask } from "../../testing/builders.ts";
import { ManagerCore, type ManagerCoreOptions } from "./manager-core.ts";

test("a manager's election timeout factor scales with its node and task counts", () => {
  const observer = { committed: () => undefined };
  const options = { codec: replicaCodec, now: () => 0, observer };
  const core = new ManagerCore(options as unknown as ManagerCoreOptions);
  const many = <T>(count: number, one: T) =>
    Array.from({ length: count }, (_, index) => ({ ...one, id: `id-${index}` }));
  const empty = getCodec("StoreSnapshot").create();
  expect(core.timeoutFactor).toBe(1);
  core.store.restore({ ...empty, nodes: many(1500, aNode()), tasks: many(15_000, aTask()) }, 1);
  expect(core.timeoutFactor).toBe(1.5);
});
