// A named volume cannot get the files of an anonymous one that is lost.

import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

test("a replica that waits for its lost volume starts on a new one only with consent", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", "service create --name db store-a");
  world.write("file");
  await world.crash();
  const replicas = world.list();
  await world.ctl("service scale db=0");
  for (const { node, source } of replicas) {
    node.remove(source);
    node.restart();
  }
  await world.ctl("service scale -d db=1");
  await world.wait(60_000);
  expect(world.list()).toEqual([]);
  const line = "service update db --volume data:/a";
  expect((await world.run({ line })).stderr).toMatch(/is lost.*--accept-risk drop:db:\/a/s);
  await world.ctl(`${line} --accept-risk drop:db:/a`);
  expect(world.read()).toEqual([{}]);
});
