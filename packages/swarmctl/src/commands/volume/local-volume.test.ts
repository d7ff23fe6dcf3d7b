import { getCodec } from "@swarmkit/proto";
import { listVolumeOwners } from "@swarmkit/spec/data-model";
import { slotRecords } from "@swarmkit/spec/local-data";
import { toSwarmState } from "@swarmkit/spec/swarm-state";
import { describe, expect, test } from "vitest";
import { aNode, aService, aTask, statefulEngine } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";
import { callVolume } from "./local-volume.ts";

const node = (hostname: string, state: "READY" | "DOWN") =>
  aNode(hostname, {
    description: { hostname, engine: { ...statefulEngine(), engineVersion: "28.5" } },
    status: { state },
  });
const slot = (volumes: string) => ({
  annotations: slotRecords.write("db.1", {
    serviceId: "dbid",
    slot: 1,
    nodeId: "nodebid",
    volumes: volumes.split(","),
  }),
});

/** Node b is down. */
async function run(
  words: string,
  resources: ReturnType<typeof slot>[],
  tasks: ReturnType<typeof aTask>[] = [],
) {
  const nodes = [node("a", "READY"), node("b", "DOWN")];
  const asked: string[] = [];
  const handlers: Handlers = {
    ...fakeCluster({ nodes, services: [aService("db")], tasks }),
    ListResources: () => ({ resources }),
    callEngine: ({ nodeId }) => {
      asked.push(nodeId);
      return { status: 200 };
    },
  };
  return { ...(await runSwarmctl(words, { handlers })), asked };
}

describe("volume export", () => {
  test("asks the node with the current data, even if only an old copy is reachable", async () => {
    expect((await run("volume export data-1", [slot("data-{{.Task.Slot}}")])).asked).toEqual([
      "nodebid",
    ]);
  });

  test.each([
    ["RUNNING", "data", false, true],
    ["RUNNING", "data", true, false],
    ["RUNNING", "other", false, false],
    ["SHUTDOWN", "data", false, false],
  ] as const)(
    "with a %s task on volume %s (read-only: %s), warns: %s",
    async (state, source, readonly, warns) => {
      const spec = {
        container: { mounts: [{ type: "VOLUME" as const, source, target: "/data", readonly }] },
      };
      const task = aTask("db", 1, { nodeId: "nodeaid", status: { state }, spec });
      const { exitCode, stderr } = await run("volume export data --node a", [], [task]);
      expect([exitCode, stderr.includes("volume data is in use by db.1")]).toEqual([0, warns]);
    },
  );

  test("does not guess while a node is down", async () => {
    expect(await run("volume export data", [])).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("b cannot be asked"),
      asked: [],
    });
  });

  test("notes that a named node has an old copy", async () => {
    expect(await run("volume export data --node a", [slot("data")])).toMatchObject({
      exitCode: 0,
      stderr: "Note: the current data of db.1 is not on a\n",
    });
  });
});

test.each([
  ["wal,data", "data", 1],
  ["data", "data-old", 0],
  ["a.b", "axb", 0],
  ["{{.Service.Name}}-{{ .Task.Slot }}", "db-1", 1],
  ["{{.Service.Name}}-{{ .Task.Slot }}", "db-2", 0],
  ["data-{{.Node.Hostname}}", "data-b", 1],
])("a slot with %s owns %s: %i", (volumes, name, count) => {
  expect(listVolumeOwners(toSwarmState({ resource: [slot(volumes)] }), name)).toHaveLength(count);
});

test.each([
  ["app-db-1", "stop container app-db-1 first"],
  [`db.1.${"t".repeat(25)}`, "scaling its service to 0"],
])("an import that container %s blocks advises: %s", async (container, remedy) => {
  const message = `volume data is in use by container ${container}`;
  const callEngine = async () => ({
    status: 409,
    body: [Buffer.from(JSON.stringify({ message }))],
  });
  const target = getCodec("Node").create(node("a", "READY"));
  const call = { node: target, volume: "data", operation: "import" } as const;
  await expect(callVolume({ client: { callEngine } }, call)).rejects.toThrow(remedy);
});
