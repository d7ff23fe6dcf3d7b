// Backups have the anonymous volumes that a replica uses now, whether or not they are kept yet.

import { expect, test } from "vitest";
import { present } from "../engine/present.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const declared = { image: "box", volumes: ["/a", "data:/b"] };
const fromImage = { image: "store-a", volumes: ["data:/b"] };
const safe = "cluster update --defaults safe";

function withMethod(service: object, method = "live", more = {}): object {
  return { ...service, deploy: { labels: { "swarmkit.ts.backup-method": method, ...more } } };
}

test.each([
  [declared, "live"],
  [fromImage, "live"],
  [fromImage, "pause"],
])("the switch to safe defaults does not end the backups of %j with %s", async (db, method) => {
  const world = new AnonymousWorld();
  await world.deploy({ db: withMethod(db, method) });
  const [files, ids] = [[world.write("row"), world.write("other", "/b")], world.taskIds];
  await world.ctl("backup run shop_db", safe, "backup run shop_db");
  expect(world.taskIds).toEqual(ids);
  world.write("later");
  expect(await world.ctl("backup restore shop_db")).toMatch(
    /volume shop_db-anon\S+ is the anonymous volume at \/a\n/,
  );
  expect([world.read(), world.read("/b")]).toEqual(files);
  expect(world.hosts.flatMap(({ node }) => node.listVolumes()).join()).not.toContain(".incoming-");
});

test("a backup fails if the task's own volume may have been handed over meanwhile", async () => {
  const world = new AnonymousWorld();
  await world.deploy({ db: withMethod(fromImage) });
  world.write("row");
  await world.ctl(safe);
  const { host, source, task } = present(world.list()[0], "the replica");
  const { agent, node } = present(
    world.hosts.find(({ name }) => name === host),
    "its host",
  );
  node.after.export = ({ volume }) => {
    if (volume === source) agent.exit(task.id, "FAILED");
    world.swarm.settle();
  };
  const { stderr } = await world.run({ line: "backup run shop_db" });
  expect(stderr).toContain("was stopped while its anonymous volumes were being saved");
  expect(world.repository.catalog.complete.filter((it) => it.service === "shop_db")).toEqual([]);
});

test("only a protected service can have a backup method without a mount", async () => {
  const world = new AnonymousWorld();
  const db = withMethod({ image: "store-a" });
  expect((await world.attempt({ db })).stderr).toContain("set --protect-data");
  await world.ctl(safe);
  await world.deploy({ db, web: withMethod({ image: "box" }) });
  const { node, source } = present(
    world.list().find((it) => it.source !== ""),
    "the replica",
  );
  node.write(source, { row: "saved" });
  await world.ctl("backup run shop_db");
  node.write(source, { row: "later" });
  await world.ctl("backup restore shop_db");
  expect(node.read(source)).toEqual({ row: "saved" });
  expect((await world.run({ line: "backup run shop_web" })).stderr).toContain("has no data");
});

test("the status names unsaved anonymous volumes by their paths, also of a global service", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db: fromImage, agent: { image: "store-a", deploy: { mode: "global" } } });
  const output = await world.ctl("backup status");
  expect(output).toContain("the data of shop_db (shop_data, the anonymous volume at /a)\n");
  expect(output).toMatch(/cannot be backed up, .* shop_agent \(the anonymous volume at \/a\);/);
  const { stderr } = await world.run({ line: "service update shop_agent --backup-method live" });
  expect(stderr).toContain("applies only to replicated services");
});

test("a held canary is saved and restored with the mounts that it runs with", async () => {
  const world = new AnonymousWorld();
  const deploy = (volumes: readonly string[]): Promise<string> =>
    world.deploy({
      db: withMethod({ image: "box", volumes }, "live", { "swarmkit.ts.update-canary": "1" }),
    });
  await world.ctl(safe);
  await deploy(["/a"]);
  world.write("first");
  await deploy(["data:/a", "/b"]);
  const files = [world.write("second"), world.write("other", "/b")];
  await world.ctl("backup run shop_db");
  for (const step of ["service ps shop_db", "service promote shop_db"]) {
    await world.ctl(step);
    world.write("later");
    await world.ctl("backup restore shop_db");
    expect([world.read(), world.read("/b")]).toEqual(files);
  }
});

test.each([
  "--mount-add source=new-{{.Task.Slot}},target=/a",
  "--mount-rm /a --accept-risk drop:shop_db:/a",
])("a backup follows the task that an update with %s has not reached", async (change) => {
  const world = new AnonymousWorld();
  const db = withMethod({ image: "box", scale: 2, volumes: ["/a", "/b"] });
  await world.ctl(safe);
  await world.deploy({ db });
  world.write("row");
  await world.ctl(`service update -d shop_db --update-delay 1h ${change}`);
  await world.wait(20_000);
  await world.ctl("backup run shop_db");
  const backup = world.repository.catalog.complete.findLast((it) => it.service === "shop_db");
  const saved = backup.files.filter(({ target }) => target === "/a");
  const mounted = world.list().filter(({ source }) => source !== "");
  expect(mounted.filter(({ source }) => source.includes("-anon."))).toHaveLength(1);
  expect(saved.map(({ path }) => path).sort()).toEqual(
    mounted.map(({ source, task }) => `/shop_db.${task.slot}.${source}.tar`),
  );
});

test("backups continue when a named volume has taken over the files of an anonymous one", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db: withMethod({ image: "store-a" }) });
  const files = world.write("row");
  await world.ctl("backup run shop_db");
  await world.deploy({ db: withMethod({ image: "store-a", volumes: ["data:/a"] }) });
  await world.ctl("backup run shop_db");
  world.write("later");
  await world.ctl("backup restore shop_db");
  expect(world.read()).toEqual(files);
});

test("a restore does not skip an image's volume that no task has shown yet", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db: withMethod(fromImage) });
  const files = world.write("row");
  const create = "service create --name new --replicas 0 --volume other:/b store-a";
  await world.ctl("backup run shop_db", "stack rm shop", create);
  const line = "backup restore new --from shop_db";
  expect((await world.run({ line })).stderr).toContain("add /a to the service's volumes");
  await world.ctl("service update new --mount-add target=/a", "service scale new=1", line);
  expect(world.read()).toEqual(files);
});

test("another program's backup does not replace protected data without --force", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  const [db, web] = [
    withMethod({ image: "box", volumes: ["data:/a"] }),
    withMethod({ image: "nginx", volumes: ["/a"] }),
  ];
  await world.deploy({ db, web });
  const files = world.write("row");
  await world.ctl("backup run shop_web");
  const line = "backup restore shop_db --from shop_web";
  expect((await world.run({ line })).stderr).toContain("runs nginx, but shop_db runs box");
  expect(world.read()).toEqual(files);
  await world.ctl(`${line} --force`);
  expect(world.read()).not.toEqual(files);
});

test("a restore is refused while a task runs on the mounts from before an update", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db: withMethod({ image: "box", scale: 2, volumes: ["/a"] }) });
  const files = world.write("row");
  const change = "--update-delay 1h --mount-add source=new-{{.Task.Slot}},target=/a";
  await world.ctl("backup run shop_db", `service update -d shop_db ${change}`);
  await world.wait(20_000);
  world.write("later");
  const line = "backup restore shop_db";
  expect((await world.run({ line })).stderr).toContain("finish that update or roll it back");
  await world.ctl("service update shop_db --update-delay 0s", line);
  expect(world.read()).toEqual(files);
});
