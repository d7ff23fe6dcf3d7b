// What the user may not see, or the leader cannot ask about, is still a risk.
import { expect, test } from "vitest";
import type { UserPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import { present } from "../engine/present.ts";
import { deployer } from "../stacks/kill-model.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

async function start(db: object, user?: UserPrincipal) {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  world.role = user?.role ?? "admin";
  const deploy = (services: object) =>
    world.run({
      line: "stack deploy --resolve-image never --detach shop",
      files: { "compose.yaml": JSON.stringify({ services, volumes: { data: {} } }) },
      ...(user && { user }),
    });
  expect((await deploy({ db })).exitCode).toBe(0);
  await world.wait(8000);
  world.write("rows");
  await world.wait(15_000);
  return { deploy, world };
}

test.each([
  ["box", "", 1],
  ["other", "", 1],
  ["box", ",readonly", 0],
])("a deployer that joins an admin's %s%s on a volume exits with %i", async (image, mode, code) => {
  const db = { image: "box", volumes: ["data:/a"] };
  const { deploy, world } = await start(db, deployer as UserPrincipal);
  await world.ctl(
    "stack rm shop",
    `service create --name private --accept-risk drop:private:/a --mount source=shop_data,target=/a${mode} ${image}`,
  );
  const { exitCode, stderr, stdout } = await deploy({ db });
  expect([exitCode, stderr.includes("share:shop_db:/a")], stderr).toEqual([code, code === 1]);
  expect(stdout + stderr).not.toContain("private");
});

test.each([
  ["==", 1],
  ["!=", 0],
])("a reader whose node is %s a silent one exits with %i", async (operator, code) => {
  const db = { image: "box", volumes: ["/srv/db:/a"] };
  const { deploy, world } = await start(db);
  const { name } = present(world.hosts.find((it) => it.name !== world.list()[0]?.host));
  await world.do(`power-off ${name}`);
  const placement = { constraints: [`node.hostname${operator}${name}`] };
  const web = { image: "web", volumes: ["/srv/db:/a:ro"], deploy: { placement } };
  const { exitCode, stderr } = await deploy({ db, web });
  expect([exitCode, stderr.includes("drop:shop_web:/a")], stderr).toEqual([code, code === 1]);
});

test.each([
  ["is lost before it reports its first file", 1],
  ["has stopped the task without files", 0],
])("a removed service whose node %s returns on another volume with %i", async (event, code) => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  await world.deploy({ db: { image: "box", volumes: ["data:/a"] } });
  await world.wait(8000);
  if (event.startsWith("is lost")) {
    world.write("rows");
    await world.do(`power-off ${world.list()[0].host}`);
  }
  await world.ctl("stack rm --detach shop");
  await world.wait(10_000);
  const services = { db: { image: "box", volumes: ["two:/a"] } };
  const { exitCode, stderr } = await world.run({
    line: "stack deploy --resolve-image never --detach shop",
    files: { "compose.yaml": JSON.stringify({ services, volumes: { two: {} } }) },
  });
  expect([exitCode, stderr.includes("drop:shop_db:/a")], stderr).toEqual([code, code === 1]);
});
