// A task that predates its protection must restart before it can move, which it cannot do on a drained node.
import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

test("the advice of a drain that a task from before the switch has failed can be followed", async () => {
  const world = new AnonymousWorld();
  await world.deploy({ db: { image: "store-a" } });
  const [files, from] = [world.write("row"), world.list()[0]?.host];
  await world.ctl("cluster update --defaults safe");
  const drain = `node drain --move-volumes --wait ${from}`;
  const { stderr } = await world.run({ line: drain });
  const { stdout } = await world.run({ line: "task why shop_db" });
  const [advised, explained] = [stderr, stdout].map((text) =>
    [...text.replace(/\s+/g, " ").matchAll(/'swarmctl ([^']*)'/g)].slice(0, 2).map((it) => it[1]),
  );
  expect(advised[0], stderr).toContain("node activate");
  expect(explained, stdout).toEqual(advised);
  await world.ctl(...advised, drain);
  expect(world.list()[0]?.host).not.toBe(from);
  expect(world.read()).toEqual(files);
});
