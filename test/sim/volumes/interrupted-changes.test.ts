// A replica keeps its files through changes that are made while none of its tasks runs, or that begin beside its task.

import { expect, test } from "vitest";
import { present } from "../engine/present.ts";
import { Share } from "../node/memory-files.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const safe = "cluster update --defaults safe";

test.each([
  {
    mount: "--volume data:/a",
    stop: "service scale db=0",
    start: "update db --replicas 1 --image",
  },
  {
    mount: "--volume /s/a:/a",
    stop: "service scale db=0",
    start: "update db --replicas 1 --image",
  },
  { mount: "--volume data:/a", stop: "service rm db", start: "create --name db --volume data:/a" },
  { mount: "", stop: "service ls", start: "update db --volume data:/a --image" },
])("a VOLUME does not move away from files: $mount, $stop, $start", async (given) => {
  const world = new AnonymousWorld();
  await world.ctl(safe, `service create --name db ${given.mount} store-a`.replace("  ", " "));
  world.write("row");
  await world.ctl(given.stop);
  await world.wait(20_000);
  await world.run({ line: `service ${given.start.replace(" ", " -d ")} moved` });
  await world.wait(20_000);
  expect(world.list().map(({ task }) => task.spec.container?.image)).not.toContain("moved");
  expect(await world.ctl("service ps db --no-trunc")).toContain("would replace /a");
});

test("a hook does not wait for a task that has run since before the switch", async () => {
  const world = new AnonymousWorld();
  await world.ctl("service create --name db store-a");
  const files = world.write("row");
  await world.ctl(safe);
  const [before] = world.taskIds;
  await world.ctl("service update db -d --pre-deploy migrate --force");
  await world.wait(60_000);
  expect(world.taskIds).not.toContain(before);
  expect(world.read()).toEqual(files);
});

test("a volume that has yet to get its files keeps its replica on their node", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name db --volume logs:/l store-a");
  const files = world.write("row");
  const { host, node } = present(world.list()[0], "db");
  await node.report();
  await world.ctl("service scale db=0", "service update db --volume data:/a");
  await world.ctl(`node update --availability pause ${host}`, "service scale -d db=1");
  await world.wait(20_000);
  expect(world.read()).toEqual([]);
  await world.ctl(`node update --availability active ${host}`);
  expect(world.read()).toEqual(files);
});

test("a recreated service finds its image's volume on a host that has rejoined", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name db store-a");
  const files = world.write("row");
  const { host, node } = present(world.list()[0], "db");
  await node.report();
  await world.ctl("service rm db");
  for (const step of [`leave ${host}`, "wait 30", `rejoin ${host}`, "wait 10"])
    await world.do(step);
  await world.ctl(`service create --name other --constraint node.hostname==${host} box`);
  await world.ctl("service create --name db store-a", "service rm other");
  expect(world.read()).toMatchObject(files);
});

test("a replica moves with the files that its new volume has yet to get", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name db store-a");
  const files = world.write("row");
  await world.ctl(`node update --availability drain ${world.list()[0]?.host}`);
  await world.ctl("service update -d db --volume data:/a", "service move db.1 h3");
  expect(world.list()).toMatchObject([{ host: "h3", source: "data" }]);
  expect(world.read()).toEqual(files);
});

test("a stack that is removed after a failed copy repeats it when it returns", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe);
  await world.deploy({ db: { image: "store-a" } });
  const files = world.write("row");
  const { node } = present(world.list()[0], "db");
  const named = { db: { image: "store-a", volumes: ["data:/a"] } };
  node.copyError = "no space left";
  await world.attempt(named);
  await world.ctl("stack rm shop");
  node.copyError = "";
  await world.deploy(named);
  expect(world.read()).toEqual(files);
});

test("a replica that has refused a VOLUME after another one has accepted it keeps its files", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name db --replicas 2 --volume d{{.Task.Slot}}:/a box");
  world.list()[1]?.node.write("d2", { "db/row": "2" });
  await world.run({ line: "service update db --image nested --update-delay 5s" });
  await world.wait(30_000);
  expect(world.read("/a/db")).toEqual([{}, { row: "2" }]);
});

test("a recreated service does not return to the node of volumes that have been removed", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name db both");
  const { host } = present(world.list()[0], "db");
  const names = ["/a", "/b"].map((target) => world.list(target)[0]?.source).join(" ");
  world.write("row");
  await world.ctl("service rm db", `volume rm --force --node ${host} ${names}`);
  await world.ctl(`service create -d --name db --constraint node.hostname!=${host} both`);
  expect(world.read()).toEqual([{}]);
});

test("the switch names a service that would not start again in its replaced directory", async () => {
  const world = new AnonymousWorld();
  await world.ctl("service create --name db --volume /s/a:/a box");
  world.write("row");
  const { node } = present(world.list()[0], "db");
  await world.wait(3000);
  await world.ctl("service scale db=0");
  node.rename("/s/a", "/s/old");
  node.write("/s/a", { row: "new" });
  await world.ctl("service scale db=1");
  const [, advice = ""] = /db will not start.*'swarmctl (.*)'/.exec(await world.ctl(safe)) ?? [];
  await world.ctl(advice);
  await world.crash();
  expect(world.read()).toEqual([{ row: "new" }]);
});

/** `docker system prune --all --volumes`, after the host's tasks have stopped. */
function pruneHost(world: AnonymousWorld, name: string): void {
  const { agent, node } = present(
    world.hosts.find((it) => it.name === name),
    name,
  );
  agent.loseAll();
  node.prune();
}

test("a prune at any step of the copy into a named volume loses no files", async () => {
  for (let step = 1, count = step; count >= step; step += 1) {
    const world = new AnonymousWorld();
    await world.ctl(safe, "service create --name db store-a");
    const files = world.write("row");
    await world.wait(3000);
    const { host, node } = present(world.list()[0], "db");
    count = 0;
    node.beforeChange = () => ++count === step && pruneHost(world, host);
    await world.ctl("service update -d db --volume data:/a");
    await world.wait(30_000);
    expect(world.read(), `step ${step}`).toEqual(files);
    count += 1;
  }
});

test("a prune spares the files of a task that has run since before the switch", async () => {
  const world = new AnonymousWorld();
  await world.ctl("service create --name db store-a");
  const files = world.write("row");
  const { host } = present(world.list()[0], "db");
  await world.ctl(safe);
  pruneHost(world, host);
  await world.wait(30_000);
  expect(world.read()).toEqual(files);
});

test("a replica does not start empty if the files of its earlier task have been deleted", async () => {
  const world = new AnonymousWorld();
  await world.ctl("service create --name db store-a");
  world.write("row");
  const { node, source } = present(world.list()[0], "db");
  await world.ctl(safe);
  node.remove(source);
  await world.crash();
  expect(world.read()).toEqual([]);
});

test("moves that fail in quick succession leave no empty volumes", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name db store-a");
  world.write("row");
  const { host, node } = present(world.list()[0], "db");
  const target = present(
    world.hosts.find(({ name }) => name !== host),
    "target",
  );
  const second = Promise.withResolvers<void>();
  node.before.send = () => Promise.reject(new Error("canceled"));
  await world.ctl(`service move -d db.1 ${target.name}`);
  node.before.send = () => second.promise;
  await world.ctl(`service move -d db.1 ${target.name}`);
  await world.wait(20_000);
  second.reject(new Error("canceled"));
  await world.wait(30_000);
  expect(target.node.listVolumes()).toEqual([]);
});

test("an adopted stack is removed once its file names the volumes that Compose would lack", async () => {
  const world = new AnonymousWorld();
  const stack = "com.docker.stack.namespace=shop";
  const mount = `type=volume,source=${"ab".repeat(32)},target=/a,volume-label=${stack}`;
  await world.ctl(safe, `service create --name shop_db --label ${stack} --mount ${mount} both`);
  await world.deploy({ db: { image: "both" } });
  const files = [world.write("row"), world.write("row", "/b")];
  const { exitCode, stderr } = await world.run({ line: "stack rm --yes shop" });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("--accept-risk drop:shop_db:/a")]);
  const advice = [...stderr.matchAll(/mount '(.*?):(.*?)' .*?name: (.*?)}}'/g)];
  const db = { image: "both", volumes: advice.map(([, key, path]) => `${key}:${path}`) };
  const volumes = Object.fromEntries(
    advice.map(([, key, , name]) => [key, { external: true, name }]),
  );
  const file = { "compose.yaml": JSON.stringify({ services: { db }, volumes }) };
  const deployed = await world.run({
    line: "stack deploy --resolve-image never shop",
    files: file,
  });
  expect(deployed.exitCode, deployed.stderr).toBe(0);
  const { node } = present(world.list()[0], "db");
  expect(await world.ctl("stack rm shop")).not.toContain("Compose");
  node.prune();
  expect(advice.map(([, , , name = ""]) => [node.read(name)])).toEqual(files);
});

test("the files that an interrupted task's image has left do not pass for a finished copy", async () => {
  const world = new AnonymousWorld();
  await world.ctl(safe, "service create --name db store-a");
  const files = world.write("row");
  const { node } = present(world.list()[0], "db");
  await world.ctl("service scale db=0", "service update db --volume data:/a");
  node.write("data", { template: "image" });
  // Nothing but a guard holds the volume to which those files are moved.
  node.beforeChange = () => node.listVolumes().join().includes(".replaced-") && node.prune();
  await world.ctl("service scale db=1");
  expect(world.read()).toEqual(files);
  const old = node.listVolumes().filter((it) => it.includes(".replaced-"));
  expect(old.map((it) => node.read(it))).toEqual([{ template: "image" }]);
});

test("a pledge counts although its disk was mounted after swarmd had started", async () => {
  const world = new AnonymousWorld();
  await world.ctl("service create --name db store-a");
  const files = world.write("row");
  const { host, node } = present(world.list()[0], "db");
  await world.ctl(safe, `node update --availability pause ${host}`);
  const kept = present(
    node.listVolumes().find((it) => it.startsWith("db-anon")),
    "volume",
  );
  const pledge = node.pathOf(kept).replace("_data", "swarmkit-pledge.json");
  node.rename(pledge, "/unmounted");
  present(
    world.hosts.find(({ name }) => name === host),
    host,
  ).agent.loseAll();
  node.listContainers();
  node.restart();
  // Any request for a kept volume makes the node read its pledges.
  await node.call({ method: "POST", path: `/swarmd/volumes/${kept}/measure` });
  node.rename("/unmounted", pledge);
  await world.ctl(`node update --availability active ${host}`);
  await world.wait(30_000);
  expect(world.read()).toEqual(files);
});

test("a revert that fails after the stop names its node, and no drill", async () => {
  const world = new AnonymousWorld();
  const disk = new Share();
  for (const { node } of world.hosts) node.mount("/s/b", disk);
  await world.ctl(safe, "service create --name db --volume /s/a:/a box");
  world.write("row");
  const { host, node } = present(world.list()[0], "db");
  await world.wait(3000);
  await world.ctl("service update db --volume /s/b:/a --accept-risk drop:db:/a");
  node.before.activate = () => {
    disk.isFull = true;
  };
  const { stderr } = await world.run({ line: `volume revert /s/a --node ${host}` });
  const { stdout } = await world.run({ line: "task why db" });
  for (const output of [stderr, stdout]) {
    expect(output).toContain(`volume revert /s/a --node ${host} `);
    expect(output).not.toContain("drill");
  }
});

test.each([
  ["full", /lacks about \d+ B/],
  ["frozen", /does not accept writes/],
])("a revert onto a %s disk is refused before the service stops", async (fault, error) => {
  const world = new AnonymousWorld();
  const disk = new Share();
  for (const { node } of world.hosts) node.mount("/s/b", disk);
  await world.ctl(safe, "service create --name db --volume /s/a:/a box");
  world.write("row");
  const { host, node } = present(world.list()[0], "db");
  await world.wait(3000);
  await world.ctl("service update db --volume /s/b:/a --accept-risk drop:db:/a");
  const [files, ids] = [world.write("a later row"), world.taskIds];
  disk.isFull = fault === "full";
  if (fault === "frozen")
    for (const it of world.hosts) it.node.before.witness = () => new Promise(() => undefined);
  const { stderr } = await world.run({ line: `volume revert /s/a --node ${host}` });
  expect([stderr, world.taskIds]).toEqual([expect.stringMatching(error), ids]);
  expect([node.read("/s/b")]).toEqual(files);
});
