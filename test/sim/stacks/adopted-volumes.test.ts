import { expect, test } from "vitest";
import { checkServiceAccess } from "../../../packages/swarmd/src/core/access/service-rules.ts";
import { aStackService, aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { bank, label, shop, World } from "./ownership-world.ts";

const name = "ab".repeat(32);

test("an adopted anonymous volume stays with its service, and only its stack may mount it", async () => {
  const world = new World();
  const mount = `type=volume,source=${name},target=/state,volume-label=com.docker.stack.namespace=shop`;
  await world.ctl(`service create --name shop_web ${label} --mount ${mount} nginx`);
  for (const count of [2, 1]) {
    const { stderr } = await world.run({ line: `service scale -d shop_web=${count}` });
    expect(stderr.includes("two writers"), stderr).toBe(count > 1);
  }
  const sources = () =>
    world.view
      .find("service", { by: "all" })
      .flatMap(({ spec }) => spec.task.container.mounts.map(({ source }) => source));
  for (const web of [{}, { volumes: ["/state/"] }, {}]) {
    await world.deploy("shop", { web }, shop);
    expect(sources()).toEqual([name]);
    const { exitCode, stderr } = await world.run({ line: "stack rm shop", user: shop });
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining(`true, name: ${name}`)]);
  }
  await world.deploy("shop", { web: {} }, shop);
  const declined = await world.run({ line: "stack rm shop", user: shop, answer: false });
  expect([sources(), declined.stderr]).toEqual([[name], expect.stringContaining("empty /state")]);
  const detached = await world.run({ line: "stack rm --detach shop", user: shop });
  expect(detached.stderr).toContain("mount 'shop_web-state:/state'");
  await world.wait(10_000);
  const named = { app: { volumes: ["kept:/state"] } };
  const volumes = { kept: { external: true, name } };
  await expect(world.deploy("bank", named, bank, { volumes })).rejects.toThrow(name);
  await expect(world.deploy("shop", { web: { deploy: { replicas: 2 } } })).rejects.toThrow(
    "several replicas",
  );
  await world.deploy("shop", { web: { tmpfs: "/state" } }, shop);
  expect(sources()).toEqual([""]);
  await world.deploy("shop", named, shop, { volumes });
  expect(sources()).toEqual([name]);
});

test("a member's volume has a name of its own stack, whatever its marker says", async () => {
  const world = new World();
  const user = aUser({ stacks: ["my-app"] });
  const db = { volumes: ["data:/d"], deploy: { labels: { "swarmkit.ts.cluster": "c" } } };
  for (const image of ["app:1", "app:2"])
    await world.deploy("my-app", { db: { ...db, image } }, user, { volumes: { data: {} } });
  const volumeOptions = { labels: { "swarmkit.ts.member-of": "my" } };
  const source = "my-app_other-{{.Task.Slot}}";
  const mounts = [{ type: "VOLUME", source, target: "/d", volumeOptions }];
  const spec = aStackService("my-app", "bank_data-db", { task: { container: { mounts } } });
  expect(checkServiceAccess(spec, { user, view: world.view })).toEqual([
    expect.stringContaining("my-bank_data-db-"),
  ]);
});
