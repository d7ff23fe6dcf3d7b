// A writable single file has old copies and backups, as a directory has.

import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

test("a written file becomes an old copy, which can be put back", async () => {
  const world = new AnonymousWorld();
  const [{ name, node }] = world.hosts;
  for (const path of ["/s/db", "/t/db"]) node.write(path, { "": "seed" });
  await world.ctl("cluster update --defaults safe");
  const db = (path: string) => ({ db: { image: "box", volumes: [`${path}:/a`] } });
  await world.deploy(db("/s/db"));
  node.write("/s/db", { "": "rows" });
  await world.wait(4000);
  expect((await world.attempt(db("/t/db"))).stderr).toContain("drop:shop_db:/a");
  const files = { "compose.yaml": JSON.stringify({ services: db("/t/db") }) };
  const line = "stack deploy --resolve-image never --accept-risk drop:shop_db:/a shop";
  expect((await world.run({ line, files })).exitCode).toBe(0);
  await world.wait(4000);
  expect(await world.ctl("volume ls --old")).toContain("/s/db");
  await world.ctl(`volume revert /s/db --node ${name}`);
  expect(world.read()).toEqual([{ "": "rows" }]);
});

test("a restored file is data", async () => {
  const world = new AnonymousWorld();
  const [{ node }] = world.hosts;
  node.write("/s/db", { "": "seed" });
  await world.ctl(
    "cluster update --defaults safe",
    "service create --name db --backup @daily --backup-method live --volume /s/db:/a box",
  );
  await world.wait(4000);
  await world.ctl("backup run db");
  await world.crash();
  node.restart();
  await world.ctl("backup restore db --force");
  node.rename("/s", "/s.old");
  node.write("/s/db", { "": "seed" });
  await world.crash();
  expect(world.list()).toHaveLength(0);
});

test.each([
  ["/s/app.log", "/a"],
  ["/s/out", "/var/log/out"],
])("the log %s at %s may be rotated while its task is stopped", async (path, target) => {
  const world = new AnonymousWorld();
  const [{ node }] = world.hosts;
  node.write(path, { "": "" });
  await world.ctl(
    "cluster update --defaults safe",
    `service create --name db --volume ${path}:${target} box`,
  );
  node.write(path, { "": "lines" });
  await world.wait(4000);
  await world.ctl("service scale db=0");
  await world.wait(4000);
  node.write(path, { "": "" });
  await world.ctl("service scale --detach db=1");
  await world.wait(20_000);
  expect(world.list()).toHaveLength(1);
});

test.each([
  ["", true],
  ["seed", true],
  ["seed", false],
])(
  "a file with %j that is emptied under its task is missing if it is a new one: %s",
  async (seed, isNew) => {
    const world = new AnonymousWorld();
    const [{ name, node }] = world.hosts;
    node.write("/s/db", { "": seed });
    await world.ctl(
      "cluster update --defaults safe",
      `service create --name db --constraint node.hostname==${name} --volume /s/db:/a box`,
    );
    node.write("/s/db", { "": "rows" });
    await world.wait(4000);
    node.write(isNew ? "/s/new" : "/s/db", { "": "" });
    if (isNew) node.rename("/s/new", "/s/db");
    await world.ctl("service update --detach --force db");
    await world.wait(20_000);
    expect(world.list()).toHaveLength(isNew ? 0 : 1);
    await world.ctl(`volume choose /s/db --node ${name} --force`);
    await world.wait(300_000);
    expect(world.list()).toHaveLength(1);
  },
);

test.each([
  ["/s/app.log", "created again", 0],
  ["/s/app.log", "missing", 1],
  ["/s/logs/app.db", "created again", 1],
  ["/s/app.db", "created again", 1],
  ["/s/app.db", "missing", 1],
])("after %s was renamed and is %s, a backup exits with %i", async (path, state, exitCode) => {
  const world = new AnonymousWorld();
  for (const { node } of world.hosts) node.write(path, { "": "lines" });
  await world.ctl(
    "cluster update --defaults safe",
    `service create --name db --constraint node.hostname==h1 --backup @daily --backup-method live --volume data:/a --volume ${path}:/b box`,
  );
  const [{ node, task }] = world.list();
  node.write(path, { "": "lines".repeat(1000) });
  await world.ctl("backup run db");
  node.rename(path, `${path}.1`);
  if (state !== "missing") node.write(path, { "": "" });
  node.staleTaskIds = state === "missing" ? [] : [task.id];
  const files = world.write("later");
  await world.wait(10_000);
  const result = await world.run({ line: "backup run db" });
  expect(result.exitCode, result.stderr).toBe(exitCode);
  if (exitCode !== 0) return;
  expect(result.stdout + result.stderr).toContain(`the log ${path} on h1 has been rotated`);
  node.write(path, { "": "new" });
  node.staleTaskIds = [];
  world.write("unwanted");
  await world.ctl("backup restore db");
  expect(world.read()).toMatchObject(files);
  expect(world.read()[0]).not.toHaveProperty("unwanted");
});
