// What becomes of an adopted project's data when its swarm ends.

import { expect, test } from "vitest";
import { readComposeRisks } from "../../../packages/swarmctl/src/hosts/down/down-steps.ts";
import { recover } from "../safe-data/recovery.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const name = "ab".repeat(32);
const stack = "com.docker.stack.namespace=shop";
const db = { image: "store-a" };

async function adoptInEarlierSwarm() {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  const empty = world.swarm.save();
  const mount = `source=${name},target=/a,volume-label=${stack}`;
  await world.ctl(`service create --name shop_db --label ${stack} --mount ${mount} store-a`);
  const files = world.write("row");
  const host = world.hosts.find((it) => it.name === world.list()[0]?.host);
  await world.wait(5000);
  const startAgain = async () => {
    world.swarm.restore(empty);
    for (const { node } of world.hosts) node.restart();
    await world.crash();
  };
  return { files, host, startAgain, world };
}

test("the same file finds the volume, which is an old copy until then", async () => {
  const { files, startAgain, world } = await adoptInEarlierSwarm();
  await startAgain();
  expect(await world.ctl("volume ls --old")).toContain("unmounted");
  await world.deploy({ db });
  expect(world.read()).toEqual(files);
  expect(await world.ctl("volume ls --old")).not.toContain("unmounted");
});

test("another client needs consent, and a revert puts the files back", async () => {
  const { files, host, startAgain, world } = await adoptInEarlierSwarm();
  await startAgain();
  const line = `service create --name shop_db --label ${stack} store-a`;
  expect((await world.run({ line })).stderr).toContain("--accept-risk drop:shop_db:/a");
  await world.ctl(`--accept-risk drop:shop_db:/a ${line}`);
  expect(world.read()).toEqual([{}]);
  await world.ctl(`volume revert ${name} --node ${host.name}`);
  expect(world.read()).toEqual(files);
});

test("a host that returns after the deployment brings only an old copy", async () => {
  const { files, host, startAgain, world } = await adoptInEarlierSwarm();
  await world.do(`power-off ${host.name}`);
  await startAgain();
  await world.deploy({ db });
  const later = world.write("later");
  await world.do(`power-on ${host.name}`);
  await world.wait(20_000);
  await world.deploy({ db });
  expect(world.read()).toEqual(later);
  await world.ctl(`volume revert ${name} --node ${host.name}`);
  expect(world.read()).toEqual(files);
});

test.each(["safe", "docker"])("down learns what Compose would lack (%s)", async (defaults) => {
  const world = new AnonymousWorld();
  await world.ctl(`cluster update --defaults ${defaults}`);
  const mounts = `--mount source=${name},target=/a,volume-label=${stack} --volume shop_data:/b`;
  await world.ctl(`service create --name shop_db --label ${stack} ${mounts} box`);
  world.write("row");
  world.write("row", "/b");
  const from = world.list()[0]?.host;
  await world.ctl(`service move shop_db.1 ${from === "h1" ? "h2" : "h1"}`);
  const listRisks = async () =>
    readComposeRisks(await world.ctl("stack ls --compose-risks")).map(({ risk }) => risk);
  const names = ["drop:shop_db:/a", `drop:shop:${name}`, "drop:shop:shop_data"];
  const expected = names.map((it) => (defaults === "safe" ? it : undefined));
  expect(await listRisks()).toEqual(expected);
  await world.ctl("stack rm shop --accept-risk drop:shop_db:/a");
  expect(await listRisks()).toEqual(expected.slice(1));
  expect(await world.ctl(`node rm --force ${from}`)).toContain(`${from} has only an old copy`);
});

test.each([true, false])(
  "after a recovery, down names only a volume that a host has (%s)",
  async (isLost) => {
    const world = new AnonymousWorld();
    await world.ctl("cluster update --defaults safe");
    const mount = `source=${name},target=/a,volume-label=${stack}`;
    await world.ctl(`service create --name shop_db --label ${stack} --mount ${mount} box`);
    world.write("row");
    await recover(world, isLost ? world.list()[0]?.host : "", true);
    const risks = readComposeRisks(await world.ctl("stack ls --compose-risks"));
    expect(risks.map(({ risk }) => risk)).toEqual(isLost ? [] : ["drop:shop_db:/a"]);
  },
);

test.each(
  ["/srv/spool", "spool"].flatMap((source) =>
    [true, false].map((isSince) => ({ source, isSince })),
  ),
)(
  "$source may be empty only if Compose has used it since the last task ($isSince)",
  async (given) => {
    const { isSince, source } = given;
    const world = new AnonymousWorld();
    await world.ctl("cluster update --defaults safe");
    const { node } = world.hosts[0];
    node.write(source, { lock: "1" });
    const create = `service create -d --name shop_db --label ${stack} --constraint node.hostname==h1 --volume ${source}:/a box`;
    const before = world.swarm.now;
    await world.ctl(create);
    await world.wait(10_000);
    await world.ctl("service rm shop_db");
    await world.wait(10_000);
    node.clear(source);
    node.runContainer("shop-db-1", source, true, {
      State: "exited",
      FinishedAt: new Date(isSince ? world.swarm.now : before).toISOString(),
      Labels: { "com.docker.compose.project": "shop", "com.docker.compose.oneoff": "False" },
    });
    await world.ctl(create);
    await world.wait(10_000);
    expect(world.read()).toEqual(isSince ? [{}] : []);
  },
);
