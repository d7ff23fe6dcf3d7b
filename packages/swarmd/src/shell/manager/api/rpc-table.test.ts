import { rpcs } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { decide } from "../../../core/access/decide.ts";
import type { Principal } from "../../../core/model/principal.ts";
import { readOnlyPrincipal } from "../../../core/model/principal.ts";
import { toAction } from "./rpc.ts";
import { rpcTable, type TableRpc } from "./rpc-table.ts";

const names = Object.keys(rpcTable) as readonly TableRpc[];

function allowedFor(principal: Principal): readonly TableRpc[] {
  return names.filter((name) => decide(principal, toAction(name, rpcTable[name])).ok);
}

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
  expect(allowedFor({ kind: "user", name: "ci", role: "constructor", stacks: [] })).toEqual([
    "ListManagers",
    "ListRootCertificates",
    "WhoAmI",
    "CreateLoginLink",
    "Login",
    "Logout",
  ]);
});

test("a viewer may make only the reads whose responses have a redaction rule", () => {
  expect(allowedFor(readOnlyPrincipal).toSorted().join(" ")).toBe(
    "GetCluster GetConfig GetNetwork GetNode GetSecret GetService GetTask GetVolume " +
      "ListClusters ListConfigs ListNetworks ListNodes ListResources ListSecrets ListServiceStatuses " +
      "ListServices ListTasks ListVolumes SubscribeLogs Watch",
  );
});
