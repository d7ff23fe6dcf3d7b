import type { DeepPartial, WatchMessage } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { RpcError } from "../client/rpc-error.ts";
import { aNode, aService, aTask } from "../testing/builders.ts";
import type { Handlers } from "../testing/fake-client.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";
import type { SwarmSnapshot } from "../top/swarm.ts";

const cluster = fakeCluster({
  nodes: [aNode("a")],
  services: [aService("web")],
  tasks: [aTask("web", 1)],
});
const message: DeepPartial<WatchMessage> = {
  events: [
    { action: "WATCH_ACTION_REMOVE", object: { task: aTask("web", 1) } },
    {
      action: "WATCH_ACTION_CREATE",
      object: { task: aTask("web", 2, { status: { state: "PENDING" } }) },
    },
    // Older than what was listed.
    {
      action: "WATCH_ACTION_UPDATE",
      object: { node: aNode("a", { meta: { version: { index: 2 } }, status: { state: "DOWN" } }) },
    },
  ],
};

/** Runs `top` and leaves it after so many snapshots. */
async function look(handlers: Handlers, count: number) {
  const seen: string[] = [];
  const run = await runSwarmctl("top", {
    handlers,
    showTop: async (snapshots) => {
      for await (const snapshot of snapshots) {
        seen.push(describe(snapshot));
        if (seen.length === count) return;
      }
    },
  });
  return { ...run, seen };
}

function describe({ swarm: { nodes, tasks }, trouble }: SwarmSnapshot): string {
  const states = [
    ...nodes.map(({ status }) => `a ${status.state}`),
    ...tasks.map(({ slot, status }) => `web.${slot} ${status.state}`),
  ];
  return [...states, trouble ?? "up to date"].join(", ");
}

test("top shows what there is and what changes", async () => {
  async function* watch() {
    yield {};
    yield message;
    await new Promise(() => undefined);
  }
  const { seen, exitCode } = await look({ ...cluster, watch }, 2);
  expect(seen).toEqual([
    "a READY, web.1 RUNNING, up to date",
    "a READY, web.2 PENDING, up to date",
  ]);
  expect(exitCode).toBe(0);
});

test("top asks how managers are, which changes of nodes do not tell", async () => {
  const manager = (reachability: "REACHABLE" | "UNREACHABLE", state: "READY" | "DOWN") =>
    aNode("a", {
      meta: { version: { index: 7 } },
      spec: { desiredRole: "MANAGER" },
      status: { state },
      managerStatus: { reachability },
    });
  let asked = 0;
  const ListNodes = () => {
    asked += 1;
    return { nodes: [manager(asked === 2 || asked === 3 ? "UNREACHABLE" : "REACHABLE", "READY")] };
  };
  async function* watch() {
    yield {};
    const { managerStatus: _, ...node } = manager("REACHABLE", "DOWN");
    const object = { node: { ...node, meta: { version: { index: 8 } } } };
    yield { events: [{ action: "WATCH_ACTION_UPDATE", object }] } as const;
    await new Promise(() => undefined);
  }
  const seen: string[] = [];
  await runSwarmctl("top", {
    handlers: { ...cluster, ListNodes, watch },
    showTop: async (snapshots) => {
      for await (const { swarm } of snapshots) {
        const [{ status, managerStatus } = {}] = swarm.nodes;
        seen.push(`${status?.state} ${managerStatus?.reachability}`);
        if (seen.length === 4) return;
      }
    },
  });
  expect(seen).toEqual(["READY REACHABLE", "DOWN REACHABLE", "DOWN UNREACHABLE", "DOWN REACHABLE"]);
});

test("top says that the watch broke off, and begins anew", async () => {
  async function* watch() {
    yield {};
    throw new RpcError("UNAVAILABLE", "this manager\u001b stops");
  }
  const { seen } = await look({ ...cluster, watch }, 3);
  expect(seen).toEqual([
    "a READY, web.1 RUNNING, up to date",
    "a READY, web.1 RUNNING, this manager? stops",
    "a READY, web.1 RUNNING, up to date",
  ]);
});

test("top fails when there is nothing to show yet", async () => {
  async function* watch(): AsyncGenerator<DeepPartial<WatchMessage>> {
    yield* [];
    throw new RpcError("UNAVAILABLE", "no leader");
  }
  const { seen, stderr, exitCode } = await look({ ...cluster, watch }, 1);
  expect({ seen, stderr, exitCode }).toEqual({
    seen: [],
    stderr: "Error: top failed: no leader; try again in a few seconds\n",
    exitCode: 6,
  });
});

test("without a terminal top names the commands that need none", async () => {
  const { stderr, exitCode } = await runSwarmctl("top");
  expect(stderr).toBe(
    "Error: top requires a terminal: standard input or output is not a terminal; " +
      "use 'swarmctl service ls' for a list, or 'swarmctl events' for changes\n",
  );
  expect(exitCode).toBe(2);
});
