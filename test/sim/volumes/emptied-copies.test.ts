// A separate copy that the user has emptied, as after a drill, is nobody's data.

import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

/** db.1 runs on h2, and h1 has separate data that it has written earlier. */
async function start() {
  const world = new AnonymousWorld();
  const create = (host: string) =>
    `service create -d --name db --volume data:/a --constraint node.hostname==${host} box`;
  await world.ctl(create("h1"));
  world.write("drill");
  await world.wait(70_000);
  await world.ctl("service rm db", create("h2"));
  world.write("row");
  await world.wait(70_000);
  await world.ctl("service update -d db --constraint-rm node.hostname==h2");
  await world.ctl("cluster update --defaults safe");
  return world;
}

test("a move replaces the copy once it has no files", async () => {
  const world = await start();
  const line = "service move db.1 h1";
  expect((await world.run({ line })).stderr).toContain("has the only copy of other data");
  world.hosts[0].node.clear("data");
  await world.ctl(line);
  expect(world.list().map(({ host }) => host)).toEqual(["h1"]);
  expect(world.read()).toEqual([{ row: expect.any(String) }]);
  expect(await world.ctl("volume ls --local")).toMatch(/data +h1 +db.1 +current/);
});
