// The lists of old copies and of backups tell the truth about data that has no task or no backup yet.

import { expect, test } from "vitest";
import { AnonymousWorld } from "../volumes/anonymous-world.ts";

async function start(rest: string): Promise<AnonymousWorld> {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", `service create --name db ${rest}`);
  world.write("file");
  await world.wait(5000);
  return world;
}

test("the volume to which a recreated service's idle replica returns is no old copy", async () => {
  const world = await start("--replicas 2 store-a");
  await world.ctl("service rm db", "service create --name db --replicas 2 store-a");
  await world.ctl("service scale db=1");
  expect(await world.ctl("volume ls --old -q")).toBe("");
});

test.each([
  ["two", "--volume two:/b"],
  ["/s/b", "--volume /s/b:/a --accept-risk drop:db:/a"],
])("the status names %s until a backup has it", async (name, change) => {
  const world = await start("--backup @daily --backup-method live --volume /s/a:/a box");
  expect(await world.ctl("backup run db", "backup status")).not.toContain("lacks");
  await world.ctl(`service update db ${change}`);
  world.write("file", name === "two" ? "/b" : "/a");
  await world.wait(60_000);
  expect(await world.ctl("backup status")).toContain(`the latest backup lacks ${name}`);
  expect(await world.ctl("backup run db", "backup status")).not.toContain("lacks");
});
