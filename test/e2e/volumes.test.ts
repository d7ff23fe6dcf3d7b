import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Volume } from "../../packages/proto/gen/types.ts";
import { FakeStoragePlugin } from "../../packages/swarmd/src/testing/fake-storage-plugin.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { dockerWorkload } from "../lib/swarm/workload.ts";

describe.runIf(hasEngineFor("cluster volumes"))("cluster volumes", () => {
  const dir = makeTestDir();
  const disks = join(dir.path, "disks");
  let swarm: TestSwarm;
  let plugin: FakeStoragePlugin;

  beforeAll(async () => {
    const csi = join(dir.path, "csi");
    mkdirSync(csi);
    const socketPath = join(csi, "disks.sock");
    plugin = await FakeStoragePlugin.start({ dir: disks, socketPath, nodeId: "here" });
    const workload = await dockerWorkload(testEngine);
    const flags = [...workload.flags, "--csi-dir", csi];
    swarm = await TestSwarm.start({ ...workload, flags }, 1);
  });
  afterAll(async () => {
    await swarm?.destroy();
    plugin?.stop();
    dir.remove();
  });

  const untilVolumes = (what: string, isWanted: (volumes: readonly Volume[]) => boolean) =>
    swarm.until(what, async () => {
      const volumes = await swarm.local.list<Volume>("volume", "ls");
      return isWanted(volumes) ? volumes : undefined;
    });

  test("a volume is created, follows its task to another node with its data, and is deleted", async () => {
    const { local } = swarm;
    await local.mustCtl("volume", "create", "--name", "data", "--driver", "disks");
    await untilVolumes("the volume to be created", ([volume]) => volume?.volumeInfo !== undefined);
    writeFileSync(join(disks, "disk-data/greeting"), "hello");
    const script = "trap 'exit 0' TERM; cat /data/greeting > /data/$NODE; sleep 100000 & wait";
    const flags = [
      ...["--image", swarm.workload.images[0], "--cluster-volume", "data:/data"],
      ...["--env", "NODE={{.Node.Hostname}}", "--command", "sh,-c", "--args", script],
    ];
    const on = (node: string) => ["--constraint", `node.hostname==${node}`];
    const create = ["service", "create", "--detach", "--name", "db", ...flags, ...on("worker-1")];
    const id = (await local.mustCtl(...create)).trim();
    const [first] = await swarm.untilRunning(id, 1);
    expect(first?.volumes).toMatchObject([{ source: "data", target: "/data" }]);

    await local.mustCtl("service", "update", "--detach", "db", ...on("manager-1"));
    await swarm.untilRunning(id, 1, ({ nodeId }) => nodeId !== first?.nodeId);
    const read = (node: string) => readFileSync(join(disks, "disk-data", node), "utf8");
    await swarm.until("both containers to have written", async () =>
      [read("worker-1"), read("manager-1")].join() === "hello,hello" ? true : undefined,
    );

    await local.mustCtl("service", "remove", "db");
    await untilVolumes("the volume to be free", ([volume]) => volume?.publishStatus.length === 0);
    await local.mustCtl("volume", "remove", "data");
    await untilVolumes("the volume to be deleted", (volumes) => volumes.length === 0);
    const visit = [
      ...["ControllerPublishVolume", "NodeStageVolume", "NodePublishVolume"],
      ...["NodeUnpublishVolume", "NodeUnstageVolume", "ControllerUnpublishVolume"],
    ];
    expect(plugin.asked).toEqual(
      ["CreateVolume", ...visit, ...visit, "DeleteVolume"].map((call) => `${call} disk-data`),
    );
  });

  test("a node that restarts after a kill releases its volume", async () => {
    const { local } = swarm;
    await local.mustCtl("volume", "create", "--name", "logs", "--driver", "disks");
    const place = ["--constraint", "node.hostname==worker-1", "--cluster-volume", "logs:/logs"];
    const id = await swarm.create("writer", 1, ...place);
    await swarm.untilRunning(id, 1);
    const [, worker] = local.nodes;
    if (worker === undefined) throw new Error("the swarm has no worker");
    await swarm.kill(worker);
    await local.mustCtl("service", "remove", "writer");
    worker.start();
    await untilVolumes("the volume to be free", ([volume]) => volume?.publishStatus.length === 0);
    expect(plugin.asked.slice(-3)).toEqual([
      "NodeUnpublishVolume disk-logs",
      "NodeUnstageVolume disk-logs",
      "ControllerUnpublishVolume disk-logs",
    ]);
  });
});
