import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createPrng } from "../../core/lib/prng.ts";
import type { ClusterMember } from "../../core/model/cluster-member.ts";
import type { KeyStore } from "../identity/keys/key-store.ts";
import { SecurityConfig } from "../identity/security-config.ts";
import { SwarmAuthority } from "../tls/testing/swarm-authority.ts";
import { ManagerRoute } from "./manager-route.ts";
import { Remotes } from "./remotes.ts";

const own = { kind: "local", socketPath: "/run/own.sock" } as const;
const identity = new SwarmAuthority().issue("swarm-manager", { nodeId: "self" });
let directory: string;
let remotes: Remotes;
let ownSocket: string | undefined;
let route: ManagerRoute;
let leader: ClusterMember;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "route-"));
  remotes = await Remotes.open(join(directory, "state.json"));
  ownSocket = own.socketPath;
  leader = {
    raftId: "1",
    nodeId: "n1",
    addr: "n1.example:4242",
    isLeader: true,
    reachability: "REACHABLE",
  };
  route = new ManagerRoute({
    security: new SecurityConfig({ identity, keys: {} as KeyStore }),
    remotes,
    prng: createPrng(1),
    ownSocket: () => ownSocket,
    members: () => [leader],
  });
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function know(...nodeIds: readonly string[]): Promise<void> {
  await remotes.observe(nodeIds.map((nodeId) => ({ nodeId, addr: `${nodeId}.example:4242` })));
}

const remote = (nodeId: string) => ({ kind: "remote", address: `${nodeId}.example:4242` });

test("the local manager is preferred", async () => {
  await know("self", "other");
  expect(route.next()).toEqual(own);
});

test("another manager is used while the local one is not serving", async () => {
  await know("self", "other");
  ownSocket = undefined;
  expect(route.next()).toEqual(remote("other"));
});

test("a local manager that fails is skipped once", async () => {
  await know("other");
  expect(route.next()).toEqual(own);
  route.lost();
  expect(route.next()).toEqual(remote("other"));
  route.lost();
  expect(route.next()).toEqual(own);
});

test("a session that ends, as on a leader change, reconnects to the local manager", async () => {
  await know("other");
  route.next();
  expect(route.isReached).toBe(false);
  route.reached();
  expect(route.isReached).toBe(true);
  route.lost();
  expect(route.isReached).toBe(false);
  expect(route.next()).toEqual(own);
});

test.each([true, false])(
  "the agent leaves a local manager that is cut off for one that its host reaches (leader known: %s)",
  async (isLeader) => {
    await know("n1", "n2");
    leader = { ...leader, isLeader, reachability: "UNREACHABLE" };
    for (let round = 0; round < 10; round += 1) {
      expect(route.next()).toEqual(own);
      route.reached();
      route.lost();
      expect(route.next()).toEqual(remote("n2"));
      route.reached();
    }
  },
);

test("the local manager is retried if there are no others", () => {
  route.next();
  route.lost();
  expect(route.next()).toEqual(own);
});

test("a remote manager that was lost is not tried next", async () => {
  await know("n1", "n2");
  ownSocket = undefined;
  for (let round = 0; round < 10; round += 1) {
    const target = route.next();
    route.reached();
    route.lost();
    expect(route.next()).not.toEqual(target);
    route.lost();
  }
});

test("there is no route when no manager is known", () => {
  ownSocket = undefined;
  expect(route.next()).toBeUndefined();
  expect(route.renewalTargets()).toEqual([]);
  expect(route.remote()).toBeUndefined();
});

test("certificates are requested from the local manager, then from some others", async () => {
  await know("other");
  expect(route.renewalTargets()).toEqual([own, remote("other")]);
  await know("self", "n1", "n2", "n3", "n4", "n5", "n6", "n7");
  const targets = route.renewalTargets();
  expect(targets[0]).toEqual(own);
  expect(new Set(targets.map((target) => JSON.stringify(target))).size).toBe(6);
  expect(targets).not.toContainEqual(remote("self"));
});

test("managers are chosen by weight, excluding any that just failed", async () => {
  await know("full", "empty");
  ownSocket = undefined;
  const weights = { full: 10, empty: 100 };
  remotes.weigh(
    Object.entries(weights).map(([nodeId, weight]) => ({
      peer: { nodeId, addr: remote(nodeId).address },
      weight,
    })),
  );
  const chosen = Array.from({ length: 1100 }, () => route.remote()?.address);
  const emptyCount = chosen.filter((address) => address === remote("empty").address).length;
  expect(emptyCount).toBeGreaterThan(960);
  expect(emptyCount).toBeLessThan(1040);
  remotes.markFailed(remote("empty").address);
  expect(route.next()).toEqual(remote("full"));
});

test("a node that registers again keeps its remote manager until that one fails", async () => {
  await know("n1", "n2", "n3");
  ownSocket = undefined;
  const first = route.next();
  for (let round = 0; round < 10; round += 1) {
    route.reached();
    expect(route.next()).toEqual(first);
  }
  route.reached();
  route.lost();
  expect(route.next()).not.toEqual(first);
});
