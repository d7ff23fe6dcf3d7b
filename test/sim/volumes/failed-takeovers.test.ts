// A named volume takes the path of an anonymous one, but its node cannot copy the files.
import { expect, test } from "vitest";
import { present } from "../engine/present.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const update = "service update db --mount-add type=volume,source=db-{{.Task.Slot}},target=/a";

async function start(replicas: number) {
  const world = new AnonymousWorld();
  await world.ctl(
    "cluster update --defaults safe",
    `service create --name db --replicas ${replicas} store-a`,
  );
  const files = world.write("row");
  await world.wait(3000);
  return { world, files };
}

test.each(["too little room", "an I/O error"])("the update rolls back after %s", async (cause) => {
  const { files, world } = await start(1);
  const { node, source } = present(world.list()[0], "the replica");
  if (cause === "an I/O error") node.copyError = cause;
  else node.disk.freeBlocks = 0;
  const { exitCode, stderr } = await world.run({ line: update });
  expect(stderr).toContain(cause);
  expect(exitCode).not.toBe(0);
  await world.wait(30_000);
  expect([world.list()[0]?.source, world.read()]).toEqual([source, files]);
  node.copyError = "";
  node.disk.freeBlocks = undefined;
  const later = world.write("later");
  await world.ctl(update);
  expect([world.list()[0]?.source, world.read()]).toEqual(["db-1", later]);
});

test("a replica that already runs on its named volume stays there", async () => {
  const { files, world } = await start(2);
  await world.ctl(`${update} --detach --update-delay 60s`);
  await world.wait(15_000);
  for (const { node } of world.hosts) node.copyError = "an I/O error";
  await world.wait(120_000);
  expect(world.list().map(({ source }) => source)).toEqual([expect.stringMatching(/^db-\d$/)]);
  for (const { node } of world.hosts) node.copyError = "";
  await world.wait(120_000);
  expect(world.read()).toEqual(files);
});
