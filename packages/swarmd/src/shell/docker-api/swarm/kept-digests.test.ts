import { unmountedKey, unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { defaultsPolicy, withPolicy } from "@swarmkit/spec/policies";
import { imageLabel, stackLabel } from "@swarmkit/spec/stack";
import { expect, onTestFinished, test } from "vitest";
import { putRecord } from "../../../core/records/records.ts";
import { ask } from "../testing/docker-api-world.ts";
import { TwoStacks } from "../testing/two-stacks.ts";

const pin = (digit: number, tag = "db:1") => `${tag}@sha256:${String(digit).repeat(64)}`;

/** A deployer has deployed shop_db from `db:1`, which had digest 1. */
async function deployFirst(defaults = "safe") {
  const world = new TwoStacks();
  onTestFinished(() => world.close());
  world.control.change((tx) => {
    const [cluster] = tx.find("cluster", { by: "all" });
    tx.update("cluster", { ...cluster, spec: withPolicy(cluster.spec, defaultsPolicy, defaults) });
  });
  const socketPath = await world.listenAs("deployer");
  const find = (name = "shop_db") =>
    world.control.store.view().find("service", { by: "name", name })[0];
  const post = async (body: { Name: string }) => {
    const old = find(body.Name);
    const path = `/services/${old ? `${old.id}/update?version=${old.meta.version.index}` : "create"}`;
    const { status, text } = await ask(socketPath, { method: "POST", path, body });
    expect(status, text).toBeLessThan(300);
    return { image: find(body.Name).spec.task.container.image, text };
  };
  const deploy = (Image: string, { Name = "shop_db", written = "db:1", labels = {} } = {}) =>
    post({
      Name,
      Labels: { [stackLabel]: "shop", [imageLabel]: written, ...labels },
      TaskTemplate: {
        ContainerSpec: { Image },
        Networks: [{ Target: "shop_network" }],
        Placement: { Platforms: [{ OS: "linux", Architecture: `arch${Image.at(-1)}` }] },
      },
    });
  const update = async (Image: string) => {
    const { Spec } = JSON.parse((await ask(socketPath, { path: "/services/shop_db" })).text);
    Spec.TaskTemplate.ContainerSpec.Image = Image;
    return await post(Spec);
  };
  await deploy(pin(1));
  return { deploy, find, update, world };
}

test("an unchanged file keeps the task as it is, whatever the client's lookup has found", async () => {
  const { deploy, find } = await deployFirst();
  const { task } = find().spec;
  expect((await deploy(pin(2))).text).toContain("swarmctl image update shop_db");
  expect(find().spec.task).toEqual(task);
  expect((await deploy("db:1")).text).not.toContain("keeps");
  expect(find().spec.task).toEqual(task);
});

test("an update of the service gets the newer image, which the next deployment keeps", async () => {
  const { deploy, update } = await deployFirst();
  expect((await update(pin(2))).image).toBe(pin(2));
  expect((await deploy(pin(3))).image).toBe(pin(2));
});

test.each([
  ["Docker's defaults", "docker", pin(2), {}],
  ["the label", "safe", pin(2), { labels: { "swarmkit.ts.keep-digest": "false" } }],
  ["another tag", "safe", pin(2, "db:2"), { written: "db:2" }],
  ["a digest in the file", "safe", pin(2), { written: pin(2) }],
])("a deployment gets the newer image with %s", async (_, defaults, image, file) => {
  const { deploy } = await deployFirst(defaults);
  expect((await deploy(image, file)).image).toBe(image);
});

test("a new service gets the image that has written its data, or else its stack's", async () => {
  const { deploy, world } = await deployFirst();
  const removed = JSON.stringify({ spec: { task: { container: { image: pin(0) } } } });
  const record = { name: "shop_data", service: "shop_old", stack: "shop", removed };
  world.control.change((tx) =>
    putRecord(tx, unmountedRecords, unmountedKey(record.name, record.service), record),
  );
  expect((await deploy(pin(2), { Name: "shop_new" })).image).toBe(pin(1));
  expect((await deploy(pin(2), { Name: "shop_old" })).image).toBe(pin(0));
});
