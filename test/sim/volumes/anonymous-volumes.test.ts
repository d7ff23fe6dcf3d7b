// Anonymous volumes and the volumes of images stay with their replica, on nodes that run the real volume code.

import { expect, test } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import {
  parseJson,
  readServiceSpec,
  toDockerService,
} from "../../../packages/spec/src/docker/index.ts";
import { writeJson } from "../../../packages/spec/src/template/index.ts";
import {
  planUpdate,
  stopsFirst,
} from "../../../packages/swarmd/src/core/orchestrator/update/update-plan.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { present } from "../engine/present.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const declared = { image: "box", volumes: ["/a"] };
const fromImage = { image: "store-a" };
const kinds = [declared, fromImage];
const safe = "cluster update --defaults safe";
const perSlot = { name: "shop_data-{{.Task.Slot}}" };

const changes: Readonly<Record<string, (world: AnonymousWorld, db: object) => Promise<unknown>>> = {
  "a crash": (world) => world.crash(),
  "an update": (world, db) => world.deploy({ db: { ...db, user: "al" } }),
  "a forced update and its rollback": (world) =>
    world.ctl("service update --force shop_db", "service rollback shop_db"),
  "scaling to 0": (world) => world.ctl("service scale shop_db=0", "service scale shop_db=2"),
  "the stack's removal": async (world, db) => {
    await world.ctl("stack rm shop", "service create --name other --replicas 2 box");
    for (const { node } of world.hosts) node.prune();
    await world.deploy({ db });
    await world.ctl("service rm other");
  },
};

test.each(
  kinds.flatMap((db) =>
    Object.keys(changes).flatMap((change) => [true, false].map((isNew) => ({ change, db, isNew }))),
  ),
)("$db.image keeps its files through $change (deployed as safe: $isNew)", async (given) => {
  const world = new AnonymousWorld();
  const db = { ...given.db, scale: 2 };
  if (given.isNew) await world.ctl(safe);
  const output = await world.deploy({ db });
  if (given.isNew) expect(output).not.toContain("anonymous volume");
  const [files, ids] = [world.write("row"), world.taskIds];
  if (!given.isNew) await world.ctl(safe);
  await world.deploy({ db });
  await world.ctl("service scale shop_db=3", "service scale shop_db=2");
  expect(world.taskIds).toEqual(ids);
  await changes[given.change]?.(world, db);
  expect(world.taskIds.filter((id) => !ids.includes(id))).toHaveLength(2);
  expect(world.read()).toEqual(files);
});

test.each(kinds)("$image keeps its files after a switch back to Docker's defaults", async (db) => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db });
  const [files, ids] = [world.write("row"), world.taskIds];
  await world.ctl("cluster update --defaults docker");
  expect(await world.deploy({ db })).not.toContain("anonymous");
  expect(world.taskIds).toEqual(ids);
  await world.deploy({ db: { ...db, user: "al" } });
  expect(world.read()).toEqual(files);
});

test.each([1, 2, 3, 4, 5, 6, 7])(
  "swarmd can crash before change %i of a handover",
  async (count) => {
    const world = new AnonymousWorld();
    await world.deploy({ db: fromImage });
    const files = world.write("row");
    await world.ctl(safe);
    world.list()[0]?.node.crashAfter(count);
    await world.ctl("service update --force shop_db");
    expect(world.read()).toEqual(files);
  },
);

test.each(kinds)("$image moves with its files, once it has restarted", async (kind) => {
  const world = new AnonymousWorld();
  await world.deploy({ db: kind });
  const files = world.write("row");
  await world.ctl(safe);
  const { exitCode, stderr } = await world.run({ line: "service move shop_db.1 h3" });
  expect(exitCode).not.toBe(0);
  expect(stderr).toContain("service update --force shop_db");
  expect(stderr).not.toContain("fix the cause");
  await world.ctl("service update --force shop_db", "service move shop_db.1 h3");
  expect([world.list()[0]?.host, world.read()]).toEqual(["h3", files]);
});

test.each(
  kinds.flatMap((kind) =>
    ["running", "switched", "removed"].flatMap((state) =>
      [1, 3].map((scale) => ({ kind, scale, state })),
    ),
  ),
)(
  "a named volume gets the files of $scale $state replicas of $kind.image",
  async ({ kind, scale, state }) => {
    const world = new AnonymousWorld();
    if (state !== "switched") await world.ctl(safe);
    await world.deploy({ db: { ...kind, scale } });
    const files = world.write("row");
    if (state === "switched") await world.ctl(safe);
    if (state === "removed") await world.ctl("stack rm shop");
    const named = { db: { ...kind, scale, volumes: ["data:/a"] } };
    if (scale > 1) expect((await world.attempt(named)).stderr).toContain("{{.Task.Slot}}");
    await world.deploy(named, scale > 1 ? perSlot : {});
    expect(world.list()[0]?.source).toBe(scale > 1 ? "shop_data-1" : "shop_data");
    expect(world.read()).toEqual(files);
    const newer = world.write("later");
    await world.crash();
    expect(world.read()).toEqual(newer);
  },
);

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  "swarmd can crash before change %i of a takeover",
  async (count) => {
    const world = new AnonymousWorld();
    await world.ctl(safe);
    await world.deploy({ db: fromImage });
    const files = world.write("row");
    world.list()[0]?.node.crashAfter(count);
    await world.ctl("service update shop_db --volume data:/a");
    expect([world.list()[0]?.source, world.read()]).toEqual(["data", files]);
  },
);

test("a sidecar, and each task of a global service, keep their own files", async () => {
  const world = new AnonymousWorld();
  const side = { ...fromImage, network_mode: "service:db" };
  await world.deploy({ db: { ...declared, deploy: { mode: "global" } }, side });
  const files = [world.write("main"), world.write("side", "@side:/a")];
  await world.ctl(safe, "service update --force shop_db");
  await world.crash();
  expect(files[1]).toHaveLength(3);
  expect([world.read(), world.read("@side:/a")]).toEqual(files);
});

/** The scheduler prefers the other nodes to the one with the files. */
async function writeScratch(db: object) {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db: { ...db, deploy: { labels: { "swarmkit.ts.mounts": "/a=scratch" } } } });
  const files = world.write("row");
  const constraint = `node.hostname==${world.list()[0]?.host}`;
  await world.ctl(`service create --name load --replicas 3 --constraint ${constraint} box`);
  return { files, world };
}

test.each(["data:/c", "./data:/c"])(
  "a replica that %s binds to its node keeps an image's volume that an update unmarks",
  async (volume) => {
    const db = { ...fromImage, volumes: [volume] };
    const { files, world } = await writeScratch(db);
    for (const { node, source, task } of world.list("/c"))
      if (task.serviceAnnotations.name === "shop_db") node.write(source, { other: "1" });
    await world.wait(5000);
    await world.deploy({ db: { ...db, user: "al" } });
    await world.ctl("service rm load");
    expect(world.read()).toEqual(files);
  },
);

test.each(kinds)("a free replica of $image loses its scratch mark separately", async (db) => {
  const { files, world } = await writeScratch(db);
  const { stderr } = await world.attempt({ db: { ...db, user: "al" } });
  expect(stderr).toContain("remove the scratch mark in a separate change");
  await world.deploy({ db });
  await world.deploy({ db: { ...db, user: "al" } });
  await world.ctl("service rm load");
  expect(world.read()).toEqual(files);
});

test.each(kinds)("scratch space of $image is not kept", async (kind) => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  const db = { ...kind, deploy: { labels: { "swarmkit.ts.mounts": "/a=scratch" } } };
  await world.deploy({ db });
  world.write("row");
  expect(await world.deploy({ db: { ...db, user: "al" } })).not.toContain("anonymous");
  expect(world.read()).toEqual([{}]);
});

test("a deployer keeps its stack's volumes, and reaches no others", async () => {
  const world = new AnonymousWorld();
  const [shop, bank] = [aUser({ stacks: ["shop"] }), aUser({ stacks: ["bank"] })];
  await world.ctl(safe);
  await world.deploy({ db: fromImage }, {}, shop);
  const files = world.write("row");
  const source = world.list()[0]?.source;
  expect(await world.ctl("volume ls --local")).toMatch(/shop_db-anon\.1\.a\.\w+ .*shop_db\.1/);
  const create =
    "service create --name bank_db --label com.docker.stack.namespace=bank --mount target=/a";
  const marked = `${create},source=${source},volume-label=swarmkit.ts.anonymous=spec box`;
  expect((await world.run({ line: marked, user: bank })).stderr).toContain("needs the admin role");
  const heir = `${create},source=bank_data,volume-label=swarmkit.ts.takes-over=${source} --constraint node.hostname==${world.list()[0]?.host} box`;
  expect((await world.run({ line: heir, user: bank })).exitCode).toBe(0);
  expect(
    world
      .list()
      .find((it) => it.source === "bank_data")
      ?.node.read("bank_data"),
  ).toEqual({});
  await world.ctl("service rm bank_db");
  await world.deploy({ db: { ...fromImage, volumes: ["data:/a"] } }, {}, shop);
  expect(world.read()).toEqual(files);
  await world.ctl("service create --name shop_old store-a");
  world.write("secret");
  await world.ctl("service rm shop_old");
  const { stderr } = await world.attempt({ old: fromImage }, {}, shop);
  expect(stderr).toContain("data from outside stack shop");
});

test("an adopted volume's files go to the first of several replicas", async () => {
  const world = new AnonymousWorld();
  const stack = "com.docker.stack.namespace=shop";
  const mount = `source=${"ab".repeat(32)},target=/a,volume-label=${stack}`;
  await world.ctl(`service create --name shop_db --label ${stack} --mount ${mount} box`);
  const [files] = world.write("row");
  expect((await world.attempt({ db: { ...declared, scale: 3 } })).stderr).toContain(
    "{{.Task.Slot}}",
  );
  const deploy = { labels: { "swarmkit.ts.protect-data": "true" } };
  await world.ctl("service update shop_db --protect-data");
  await world.deploy({ db: { image: "box", scale: 3, volumes: ["data:/a"], deploy } }, perSlot);
  expect(world.read()).toEqual([files, {}, {}]);
});

test("a removed stack comes back with the files of its backup", async () => {
  const world = new AnonymousWorld();
  const labels = { "swarmkit.ts.backup": "@yearly", "swarmkit.ts.backup-method": "live" };
  const db = { ...fromImage, volumes: ["/b"], deploy: { labels } };
  await world.ctl(safe);
  await world.deploy({ db });
  const files = [world.write("row"), world.write("other", "/b")];
  await world.ctl("backup run shop_db", "stack rm shop");
  for (const { name, node } of world.hosts)
    for (const volume of node.listVolumes())
      await world.ctl(`volume rm --force --node ${name} ${volume}`);
  await world.deploy({ db: { ...db, scale: 0 } });
  expect((await world.run({ line: "service scale shop_db=1" })).stderr).toContain("anon.1.a.");
  await world.ctl("backup restore shop_db", "service scale shop_db=1");
  expect([world.read(), world.read("/b")]).toEqual(files);
  await world.ctl("backup restore shop_db --as drill", "service update --force drill");
  expect(new Set(world.list().map(({ source }) => source)).size).toBe(2);
  expect(world.read()).toEqual([files[0], files[0]].flat());
});

test("the Docker API shows the mounts as they were written, and its updates keep the others", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db: { ...fromImage, volumes: ["/b"] } });
  const service = present(world.findService("shop_db"), "shop_db");
  const { Spec } = JSON.parse(writeJson(toDockerService(service)));
  const { Mounts } = Spec.TaskTemplate.ContainerSpec;
  expect(Mounts).toEqual([{ Type: "volume", Target: "/b" }]);
  const json = parseJson(JSON.stringify(Spec));
  const posted = json.ok
    ? readServiceSpec(json.value, { apiVersion: 47, stored: service.spec })
    : json;
  const spec = getCodec("ServiceSpec").create(posted.ok ? posted.value : {});
  const request = { serviceId: service.id, serviceVersion: service.meta.version, spec };
  await world.connect().call("UpdateService", request);
  expect(world.findService("shop_db")?.spec.task).toEqual(service.spec.task);
});

test("a task that learns of the switch only when it must stop hands its files over", async () => {
  const world = new AnonymousWorld();
  await world.deploy({ db: declared });
  const files = world.write("row");
  const { agent } = present(
    world.hosts.find(({ name }) => name === world.list()[0]?.host),
    "host",
  );
  agent.isCutOff = true;
  await world.ctl(
    `--accept-risk drop:shop_db:/ ${safe}`,
    "service update --detach --force shop_db",
  );
  agent.isCutOff = false;
  await world.wait(30_000);
  expect([world.list()[0]?.source.includes("-anon."), world.read()]).toEqual([true, files]);
});

test.each(["/a", "data:/a"])(
  "a global service's tasks take turns on %s, although its order is start-first",
  async (volume) => {
    const world = new AnonymousWorld();
    await world.ctl(
      `service create --name db --mode global --update-order start-first --volume ${volume} box`,
    );
    const [files, ids] = [world.write("row"), world.taskIds];
    await world.ctl(safe);
    const service = present(world.findService("db"), "db");
    expect(stopsFirst(world.view, service, planUpdate(world.view, service))).toBe(true);
    await world.ctl("service update --force db");
    expect([world.taskIds.filter((id) => ids.includes(id)), world.read()]).toEqual([[], files]);
  },
);

test("with Docker's defaults, each refusal's advice leads the files to a named volume", async () => {
  const world = new AnonymousWorld();
  await world.deploy({ db: declared });
  const files = world.write("row");
  const db = { ...declared, volumes: ["data:/a"] };
  const labeled = { ...db, deploy: { labels: { "swarmkit.ts.protect-data": "true" } } };
  for (const one of [db, labeled])
    expect((await world.attempt({ db: one })).stderr).toMatch(
      /service update shop_db --protect-data.*deploy\.labels/s,
    );
  await world.ctl("service update shop_db --protect-data");
  const { exitCode, stderr } = await world.attempt({ db });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("protect-data=true")]);
  await world.deploy({ db: labeled });
  expect([world.list()[0]?.source, world.read()]).toEqual(["shop_data", files]);
});

test("an image with too many volumes fails alone", async () => {
  const world = new AnonymousWorld();
  const paths = Array.from({ length: 65 }, (_, index) => `/v${index}`);
  for (const { node } of world.hosts) node.imageVolumes.set("many", paths);
  const create = "service create --constraint node.hostname==h1 --restart-condition none --name";
  await world.ctl(safe, `${create} many --detach many`, `${create} db store-a`);
  expect(await world.ctl("service ps --no-trunc many")).toContain("too many to keep");
  expect(await world.ctl("volume ls --local")).toContain("db-anon.1.a.");
});

test("a deployer does not learn of the data that a name has had outside its stack", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name shop_db --volume payroll:/a box");
  world.write("row");
  await world.ctl("service rm shop_db");
  const db = { image: "box", volumes: ["data:/a"] };
  expect(await world.deploy({ db }, {}, aUser({ stacks: ["shop"] }))).not.toContain("payroll");
});

test.each([
  { create: "--volume data:/a box", image: "nested", wayOn: "--mount-role /a/db=scratch" },
  { create: "--volume /srv/a:/a box", image: "nested", wayOn: "--mount-role /a/db=scratch" },
  { create: "store-a", image: "nested", wayOn: "--volume /a/db --accept-risk drop:db:/a" },
  { create: "store-a", image: "moved", wayOn: "--volume /b" },
  { create: "--volume data:/a store-a", image: "moved", wayOn: "--volume /b" },
  { create: "--volume /srv/a:/a store-a", image: "moved", wayOn: "--volume /b" },
])("a new VOLUME does not take the place of files: $create to $image", async (given) => {
  const world = new AnonymousWorld();
  await world.ctl(safe, `service create --name db ${given.create}`);
  const files = world.write("db/row");
  const update = `service update db --image ${given.image}`;
  for (const action of ["pause", "rollback"]) {
    const { stderr } = await world.run({ line: `${update} --update-failure-action ${action}` });
    expect(stderr).toMatch(/new VOLUME .* to keep them, .* to go on without them/s);
    await world.wait(20_000);
    expect([world.read(), world.list()[0]?.task.spec.container?.mounts.length]).toEqual([files, 1]);
  }
  await world.ctl(`${update} ${given.wayOn}`);
  expect(world.read()).toEqual(files);
});

test.each([
  { file: "row", image: "both" },
  { file: "row", image: "box" },
  { file: undefined, image: "moved" },
])(
  "an image may change its volumes if no files are left behind: $image",
  async ({ file, image }) => {
    const world = new AnonymousWorld();
    await world.ctl(safe, "service create --name db store-a");
    const files = file ? world.write(file) : [{}];
    await world.ctl(`service update db --image ${image}`, "service rollback db");
    expect(world.read()).toEqual(files);
  },
);

test("a rollback returns a replica to its files after another one has accepted the new VOLUME", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name db --replicas 2 --volume d{{.Task.Slot}}:/a box");
  world.list()[1]?.node.write("d2", { "db/row": "2" });
  await world.run({ line: "service update db --image nested --update-parallelism 0" });
  await world.wait(20_000);
  expect(world.read("/a/db")).toEqual([{}, { row: "2" }]);
});

test("both lists, and a deployer, tell the truth about a volume that is no longer mounted", async () => {
  const world = new AnonymousWorld();
  const user = aUser({ stacks: ["shop"] });
  await world.ctl(safe);
  await world.deploy({ db: { image: "box", volumes: ["data:/a"] } });
  world.write("row");
  await world.list()[0]?.node.report();
  const { stderr } = await world.attempt({ db: { image: "box", volumes: ["/a"] } }, {}, user);
  expect(stderr).toContain("to get them back, ask an administrator to run");
  await world.ctl("stack rm shop");
  expect(await world.ctl("volume ls --local")).toMatch(/shop_data .* unmounted /);
  world.role = "deployer";
  for (const line of ["volume ls --old", "volume revert other_data"])
    expect((await world.run({ line, user })).stderr).toContain("ask an administrator");
  expect((await world.run({ line: "volume ls --old", user })).stdout).toContain("shop_data");
});

test("a prune leaves the old copy that a move has left of protected data", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name db store-a");
  const [[files], { host, node, source }] = [world.write("row"), present(world.list()[0], "db")];
  await world.ctl(`service move db.1 ${host === "h3" ? "h2" : "h3"}`);
  await node.report();
  node.prune();
  expect(node.read(source)).toEqual(files);
});

test("a deployment that moves a VOLUME rolls back, and its advice takes the files along", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db: fromImage });
  const files = world.write("row");
  const { stderr } = await world.attempt({ db: { image: "moved" } });
  expect(stderr).toMatch(/was rolled back.*first mount a new volume at \/a/s);
  expect(world.read()).toEqual(files);
  await world.deploy({ db: { ...fromImage, volumes: ["data:/a"] } });
  const move = "--image moved --mount-rm /a --volume shop_data:/b --accept-risk drop:shop_db:/a";
  await world.ctl(`service update shop_db ${move}`);
  expect(world.read("/b")).toEqual(files);
});

test("a move does not say that an image's volume stays behind if the node lists no containers", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name db store-a");
  const { host, node } = present(world.list()[0], "db");
  const call = node.call.bind(node);
  node.call = (it, signal) =>
    it.path === "/containers/json" ? Promise.reject(new Error("timeout")) : call(it, signal);
  expect(await world.ctl(`service move db.1 ${host === "h3" ? "h2" : "h3"}`)).not.toContain(
    "does not copy",
  );
});

test("a service gains a mount after a named volume has got its files", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db: fromImage });
  const files = world.write("row");
  await world.deploy({ db: { ...fromImage, volumes: ["data:/a"] } });
  await world.deploy({ db: { ...fromImage, volumes: ["data:/a", "/b"] } });
  expect(world.read()).toEqual(files);
});

test.each(kinds)(
  "the volume of $image is no old copy until its successor has the files",
  async (db) => {
    const world = new AnonymousWorld();
    await world.ctl(safe);
    await world.deploy({ db });
    const files = world.write("row");
    await world.deploy({ db: { ...db, volumes: ["data:/a"], scale: 0 } });
    expect(await world.ctl("volume ls --old")).not.toContain("shop_db");
    await world.ctl("service create --name other --replicas 2 box");
    await world.deploy({ db });
    await world.ctl("service rm other");
    expect(world.read()).toEqual(files);
    await world.deploy({ db: { ...db, volumes: ["data:/a"] } });
    expect(await world.ctl("volume ls --old")).toMatch(/ shop_db:\/a +unmounted/);
  },
);

test("a deployment says what only the nodes know about its images' volumes", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  const services = { cache: fromImage, db: { image: "nested", volumes: ["data:/a"] } };
  const output = await world.deploy(services);
  expect(output).toContain("wait for its host if that fails: shop_cache.");
  expect(output).toContain("the files of shop_db in /a/db are not in volume shop_data");
  const next = await world.deploy({ ...services, cache: { ...fromImage, user: "al" } });
  expect(next).not.toContain("wait for its host");
});

test("no task starts on a named volume until the copy of the anonymous one has succeeded", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db: fromImage });
  const files = world.write("row");
  const { node } = present(world.list()[0], "the replica");
  node.copyError = "no space left";
  const deploy = { update_config: { failure_action: "continue" } };
  await world.attempt({ db: { ...fromImage, volumes: ["data:/a"], deploy } });
  await world.wait(30_000);
  expect(world.taskIds).toEqual([]);
  node.copyError = "";
  await world.wait(120_000);
  expect([world.list()[0]?.source, world.read()]).toEqual(["shop_data", files]);
});
