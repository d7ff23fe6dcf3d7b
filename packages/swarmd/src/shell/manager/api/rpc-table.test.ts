import { rpcs } from "@swarmkit/proto";
import { expect, expectTypeOf, test } from "vitest";
import { decide, readOnlyUser } from "../../../core/access/decide.ts";
import type { Principal } from "../../../core/model/principal.ts";
import { type Row, toAction } from "./rpc.ts";
import { type RpcTable, rpcTable, type TableRpc } from "./rpc-table.ts";

const names = Object.keys(rpcTable) as readonly TableRpc[];

function allowedFor(principal: Principal): readonly TableRpc[] {
  return names.filter((name) => decide(principal, toAction(name, rpcTable[name])).ok);
}

// The type checker enforces these assertions.
test("an incomplete or mismatched table does not compile", () => {
  expectTypeOf<Omit<RpcTable, "GetUsage">>().not.toExtend<RpcTable>();
  type Complete = Extract<Row<"GetUsage">, { readonly kind: "shell" }>;
  expectTypeOf<Complete>().toExtend<Row<"GetUsage">>();
  expectTypeOf<Omit<Complete, "verb">>().not.toExtend<Row<"GetUsage">>();
  expectTypeOf<Omit<Complete, "resource">>().not.toExtend<Row<"GetUsage">>();
  expectTypeOf<Omit<Complete, "runsOn">>().not.toExtend<Row<"GetUsage">>();
  expectTypeOf<Row<"GetNode">>().not.toExtend<Row<"GetTask">>();
  expectTypeOf<Row<"ListTasks">>().not.toExtend<Row<"ListTasksInPages">>();
});

test("the verb participate covers what the .proto files allow workers, and the calls between managers", () => {
  const isOpen = (name: TableRpc): boolean => {
    const { insecure, roles } = rpcs[name].authorization;
    return insecure || roles.includes("swarm-worker");
  };
  const allowed = allowedFor({ kind: "node", nodeId: "worker1", isManager: false });
  expect(allowed.filter(isOpen)).toEqual(names.filter(isOpen));
  expect(allowed.filter((name) => !isOpen(name))).toEqual([
    "Join",
    "Leave",
    "ReplicateBlobs",
    "RequestExchange",
  ]);
});

test("a manager and the control socket may make every call, and an unknown role none", () => {
  expect(allowedFor({ kind: "local" })).toEqual(names);
  expect(allowedFor({ kind: "node", nodeId: "manager1", isManager: true })).toEqual(names);
  expect(allowedFor({ kind: "user", name: "ci", role: "constructor" })).toEqual([]);
});

test("a viewer may make only the reads whose responses have a redaction rule", () => {
  expect(allowedFor(readOnlyUser).toSorted().join(" ")).toBe(
    "GetCluster GetConfig GetNetwork GetNode GetSecret GetService GetTask GetVolume " +
      "ListClusters ListConfigs ListNetworks ListNodes ListResources ListSecrets ListServiceStatuses " +
      "ListServices ListTasks ListVolumes SubscribeLogs Watch",
  );
});
