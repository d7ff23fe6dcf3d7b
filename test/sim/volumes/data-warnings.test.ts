import { expect, test } from "vitest";
import { hostFailurePrefix } from "../../../packages/spec/src/fitness/index.ts";
import { VolumeWorld } from "./volume-world.ts";

test("commands warn before they separate a task from its data", async () => {
  const world = new VolumeWorld(1);
  const warn = async (line: string): Promise<string> => (await world.run({ line })).stderr;
  await world.do("node update h1 --label-add k=y");
  await world.do(
    "service create --name db --constraint node.labels.k==y --mount type=volume,source=data,target=/data db:1",
  );
  expect(await warn("node update h2 --label-add k=y")).toBe("");
  expect(await warn("service update db --force --dry-run")).toBe("");
  expect(await warn("node drain h1 --move-volumes --dry-run")).toBe("");
  expect(await warn("service update db --mount-rm /data --dry-run")).toContain(
    "db will no longer see the files in volume data",
  );
  // The oracle would object to the loss that the warning is about.
  for (const { agent } of world.hosts) agent.enter = () => undefined;
  const loss = "db.1 will start on h2 without the data in volume data, which stays on h1";
  await world.do("service scale db=0");
  expect(await warn("service scale db=1 --dry-run")).toBe("");
  expect(
    await warn("service update db --replicas 1 --constraint-add node.hostname==h2 --dry-run"),
  ).toContain(loss);
  await world.do("service scale db=1");
  expect(await warn("node update h1 --label-rm k")).toContain(loss);
  expect(await warn("node rm --force h2")).toContain("h2 still has local volumes (data)");
});

test("a drain warns about a task that is waiting for the node's data", async () => {
  const world = new VolumeWorld(1);
  await world.do("service create --name db --mount type=volume,source=data,target=/data db:1");
  const [{ nodeId }] = world.view.find("task", { by: "all" });
  const { agent, name } = world.hostOf(nodeId);
  await world.do(`node pause ${name}`);
  agent.loseAll(`${hostFailurePrefix}the engine stopped`);
  await world.wait(20_000);
  expect(await world.do(`node drain ${name} --dry-run`)).toContain(
    `db.1 is waiting for the data in volume data on ${name}`,
  );
  expect(await world.do("task why db")).toContain(`swarmctl node activate ${name}`);
});

test.each(["scale db=0", "rm db"])(
  "a node's removal names its volume after service %s",
  async (line) => {
    const world = new VolumeWorld(1);
    await world.do(
      "service create --name db --sticky-volumes --constraint node.hostname==h2 --mount type=volume,source=data,target=/data db:1",
    );
    await world.do(`service ${line}`);
    const { stderr } = await world.run({ line: "node rm --force h2" });
    expect(stderr).toContain("h2 still has local volumes (data)");
  },
);
