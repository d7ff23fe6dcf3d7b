// A staged version has not run, so whatever releases it is compared with what does run.
import { expect, test } from "vitest";
import { crashingCommand } from "./deploy-world.ts";
import { Swarm } from "./user-swarm.ts";

const db = { image: "db:1", volumes: ["data:/d"] };
const withHook = (service: object, command = crashingCommand) => ({
  ...service,
  "x-pre_deploy": { command: [command] },
});

async function start(services: object, next: object, consent = "") {
  const world = new Swarm();
  const deploy = (all: object, flags = "", exitCode = 0) => {
    const file = JSON.stringify({ services: all, volumes: { data: {}, other: {} } });
    return world.ctl(`stack deploy ${flags} shop`, { "compose.yaml": file }, exitCode);
  };
  await world.ctl("cluster update --defaults safe");
  await deploy(services);
  await deploy(next, `--prune --yes ${consent}`, 7);
  return { deploy, world };
}

test.each(["db:1", "fork:1"])("a failed rename to %s leaves one writer", async (image) => {
  const b = { ...db, image };
  const { deploy, world } = await start({ a: db }, { b: withHook(b) });
  const consent = "--accept-risk share:shop_b:/d";
  expect(await deploy({ b }, "", 1)).toContain(consent);
  expect(await deploy({ b: withHook(b, "true") }, "", 1)).toContain(consent);
  for (const line of ["service promote --force shop_b", "service update --force shop_b"])
    expect(await world.ctl(line, {}, 1)).toContain(consent);
  expect(world.tasksOf("shop_b")).toEqual([]);
  await deploy({ b: withHook(b, "true") }, "--prune --yes");
  expect([world.images("shop_a"), world.images("shop_b")]).toEqual(["", image]);
});

test("a deployment that finds the hook still running does not release a second writer", async () => {
  const world = new Swarm();
  const toFiles = (services: object) => ({
    "compose.yaml": JSON.stringify({ services, volumes: { data: {} } }),
  });
  await world.ctl("cluster update --defaults safe");
  await world.ctl("stack deploy shop", toFiles({ a: db }));
  for (const agent of world.swarm.agents.values()) agent.isJobRunning = () => true;
  const files = toFiles({ b: withHook({ ...db, image: "fork:1" }, "true") });
  await world.run({ line: "--timeout 10s stack deploy --prune --yes shop", files });
  const { stderr } = await world.run({ line: "--timeout 10s stack deploy shop", files });
  expect(stderr).toContain("--accept-risk share:shop_b:/d");
});

test("a promotion can accept the risk", async () => {
  const { world } = await start({ a: db }, { b: withHook(db) });
  await world.ctl("service promote --force shop_b --accept-risk share:shop_b:/d");
  expect(world.images("shop_b")).toBe("db:1");
});

test("a staged update does not join the service that it was to replace", async () => {
  const { world } = await start({ a: db, b: { image: "db:1" } }, { b: withHook(db) });
  expect(await world.ctl("service promote --force shop_b", {}, 1)).toContain("share:shop_b:/d");
  await world.ctl("service rm shop_a");
  await world.ctl("service promote --force shop_b");
});

test("a promotion is compared with the data that the running version has", async () => {
  const a = withHook({ ...db, volumes: ["other:/d"] });
  const web = { ...db, image: "web:1" };
  const { world } = await start(
    { a: db },
    { a, web },
    "--accept-risk drop:shop_a:/d --accept-risk share:shop_web:/d",
  );
  expect(await world.ctl("service promote --force shop_a", {}, 1)).toContain("drop:shop_a:/d");
});

test("different programs of one file still share their data after a failed hook", async () => {
  const web = { ...db, image: "web:1", depends_on: ["db"] };
  const { deploy } = await start({ x: { image: "x:1" } }, { db, web: withHook(web) });
  await deploy({ db, web: withHook(web, "true") });
});
