// An update and a drain that moves volumes each wait for the other's replicas, and must still both finish.
import { expect, test } from "vitest";
import { isWanted } from "../../../packages/spec/src/index.ts";
import { VolumeWorld } from "./volume-world.ts";

test.each(["data", "data-{{.Task.Slot}}"])("replicas with the volume %s", async (volume) => {
  const world = new VolumeWorld(1);
  const run = async (line) => {
    const { exitCode, stderr } = await world.run({ line, answer: true });
    expect(exitCode, stderr).toBe(0);
  };
  const listWanted = () => world.view.find("task", { by: "all" }).filter(isWanted);
  await run("cluster update --defaults safe");
  const flags = `--replicas 3 --volume ${volume}:/data --accept-risk writer:db:/data`;
  await run(`service create --name db ${flags} app:1`);
  await world.wait(20_000);
  const { nodeId } = listWanted().find(({ slot }) => slot === 1);
  await run("service update -d --force db");
  await run(`node drain ${nodeId} --move-volumes`);
  await world.wait(120_000);
  const states = listWanted().map((it) => it.nodeId !== nodeId && it.status.state);
  expect(states).toEqual(["RUNNING", "RUNNING", "RUNNING"]);
  expect(world.view.find("service", { by: "all" })[0].updateStatus.state).toBe("COMPLETED");
});
