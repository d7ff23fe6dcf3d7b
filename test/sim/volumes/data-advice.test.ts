// Warnings and refusals about data say what matters, and advise what works.

import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

async function start(): Promise<AnonymousWorld> {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  return world;
}

test("a drain names the volumes that no service mounts in one warning", async () => {
  const world = await start();
  for (const name of ["aa", "bb", "cc"]) {
    await world.ctl(
      `service create --name ${name} --constraint node.hostname==h2 --volume ${name}:/a box`,
    );
    world.write("row");
    await world.ctl(`service rm ${name}`);
  }
  const output = await world.ctl("node drain h2 --move-volumes");
  expect(output.match(/stays on h2/g)).toHaveLength(1);
});

test("the advice for a new named volume says to leave the hook out", async () => {
  const world = await start();
  await world.deploy({ db: { image: "store-a" } });
  world.write("row");
  const db = { image: "store-a", volumes: ["data:/a"], "x-pre_deploy": { command: ["true"] } };
  expect((await world.attempt({ db })).stderr).toContain("gets the files, and without its hook");
});

test("a drain warns about a job whose data is on the node", async () => {
  const world = await start();
  for (const { agent } of world.hosts) agent.isJobRunning = () => true;
  await world.ctl("service create -d --name job --mode replicated-job --volume data:/a box");
  world.write("row");
  const [{ host, task }] = world.list();
  await world.wait(3000);
  world.hosts.find(({ name }) => name === host).agent.exit(task.id, "COMPLETE");
  await world.wait(3000);
  expect(await world.ctl(`node drain ${host}`)).toContain(`job job has its data on ${host}`);
});

test("the advice for a removed global service's anonymous volume keeps its files", async () => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  const placement = { constraints: ["node.hostname==h1"] };
  const db = { image: "store-a", deploy: { mode: "global", placement } };
  await world.deploy({ db });
  const files = world.write("file");
  await world.ctl("stack rm shop");
  const named = { ...db, volumes: ["data:/a"] };
  const { stderr } = await world.attempt({ db: { ...named, deploy: { placement } } });
  expect(stderr).toContain("create the service as it was, and then deploy it with global mode");
  await world.deploy({ db });
  await world.deploy({ db: named });
  await world.ctl("stack rm shop");
  await world.deploy({ db: { ...named, deploy: { placement } } });
  expect(world.read()).toMatchObject(files);
});
