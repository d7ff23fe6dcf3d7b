// Jobs and global services have no slots, but their data is protected like that of a replica.

import { expect, test } from "vitest";
import { toArchive } from "../node/memory-programs.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const job = { mode: "replicated-job" };
const global = { mode: "global" };
const cron = { labels: { "swarmkit.ts.cron": "* * * * *" } };
const everywhere = { labels: { ...cron.labels, "swarmkit.ts.cron-tasks": "global" } };
const on = (host: string) => ({ placement: { constraints: [`node.hostname==${host}`] } });
const named = (deploy: object) => ({ image: "box", volumes: ["data:/a"], deploy });

/** Each task writes a file as it starts, and `starts` gets its host. */
async function start(db: object) {
  const world = new AnonymousWorld();
  const starts: string[] = [];
  for (const { agent, name, node } of world.hosts) {
    const { enter } = agent;
    agent.enter = async (task, state) => {
      const refusal = await enter(task, state);
      if (state !== "RUNNING" || refusal !== undefined) return refusal;
      starts.push(name);
      for (const { source } of node.dataOf(task)) node.write(source, { row: name });
      return undefined;
    };
  }
  await world.ctl("cluster update --defaults safe");
  const output = await world.deploy({ db });
  await world.wait(70_000);
  return { output, starts, world };
}

test("a job waits for the node that has its volume", async () => {
  const { starts, world } = await start(named(job));
  await world.ctl("node drain h1", "service update --detach --force shop_db");
  await world.wait(400_000);
  expect(starts).toEqual(["h1"]);
  await world.ctl("node update h1 --availability active");
  await world.wait(10_000);
  expect(starts).toEqual(["h1", "h1"]);
});

test.each([job, cron])("the tasks of %j share one copy of a new volume", async (mode) => {
  const labels = { ...("labels" in mode && mode.labels), "swarmkit.ts.mounts": "/a=shared" };
  const { starts } = await start(named({ ...mode, labels, replicas: 3 }));
  expect(starts).toEqual(["h1", "h1", "h1"]);
});

test.each([
  ["a job's node is excluded", { ...job, ...on("h1") }, "db", { ...job, ...on("h2") }, "drop"],
  ["a global cron job loses nodes", everywhere, "db", { ...everywhere, ...on("h3") }, "drop"],
  ["a job becomes global", job, "db", { mode: "global-job" }, "split"],
  ["a cron job becomes global", cron, "db", everywhere, "split"],
  ["a global job becomes replicated", { mode: "global-job" }, "db", job, "drop"],
  ["a global service loses nodes", global, "db", { ...global, ...on("h3") }, "drop"],
  ["a global service leaves its only node", { ...global, ...on("h1") }, "db", global, "split"],
  ["a renamed global service moves", { ...global, ...on("h1") }, "pg", on("h2"), "drop"],
  ["a renamed global service becomes replicated", global, "pg", {}, "drop"],
])("it is a risk if %s", async (_, before, name, after, kind) => {
  const { world } = await start(named(before));
  const services = { [name]: named(after) };
  const files = { "compose.yaml": JSON.stringify({ services, volumes: { data: {} } }) };
  const line = "stack deploy --prune --resolve-image never shop";
  expect((await world.run({ line, files })).stderr).toContain(
    `--accept-risk ${kind}:shop_${name}:/a`,
  );
});

test("a removed service that returns as a job lacks its image's volume", async () => {
  const { world } = await start({ image: "store-a" });
  await world.ctl("stack rm -y shop");
  const { stderr } = await world.attempt({ db: { image: "store-a", deploy: job } });
  expect(stderr).toContain("--accept-risk drop:shop_db:/a");
});

test.each([
  [{ image: "store-a", deploy: cron }, "in any VOLUME of its image: db"],
  [{ image: "store-a", deploy: job }, "in any VOLUME of its image: db"],
  [{ image: "box", volumes: ["/a"], deploy: job }, "each run of shop_db discards its files"],
  [named({ labels: { "swarmkit.ts.sticky-volumes": "false" } }), "another node without its data"],
])("the plan of %j says which files are not kept", async (db, text) => {
  expect((await start(db)).output).toContain(text);
});

test("a cron job that becomes a service is a further writer", async () => {
  const db = named({});
  const { world } = await start(db);
  await world.deploy({ db, tidy: { ...named(cron), command: ["tidy"] } });
  const twin = await world.attempt({ db, tidy: named(cron) });
  expect(twin.stderr).toContain("--accept-risk share:shop_tidy:/a");
  const { stderr } = await world.attempt({ db, tidy: { ...db, command: ["tidy"] } });
  expect(stderr).toContain("--accept-risk share:shop_tidy:/a");
});

test("a service is a further writer beside a cron job only if it runs the same program", async () => {
  const db = named(cron);
  const { world } = await start(db);
  const { stderr } = await world.attempt({ db, web: named({}) });
  expect(stderr).toContain("--accept-risk share:shop_web:/a");
  await world.deploy({ db, web: { ...named({}), command: ["serve"] } });
});

test("removing a node's label warns about the data of the global task that it stops", async () => {
  const { world } = await start({ image: "box" });
  await world.ctl("node update h1 --label-add db=1");
  await world.deploy({
    db: named({ ...global, placement: { constraints: ["node.labels.db==1"] } }),
  });
  expect(await world.ctl("node update h1 --label-rm db")).toContain("its data in volume shop_data");
});

test.each([
  [job, "data"],
  [cron, "data"],
  [job, "/srv/data"],
  [cron, "/srv/data"],
])("the advice brings the data of %j in %s to another node", async (mode, source) => {
  const db = (more: object) => ({ ...named({ ...mode, ...more }), volumes: [`${source}:/a`] });
  const { starts, world } = await start(db({}));
  const { stderr } = await world.attempt({ db: db(on("h3")) });
  const [from, , to] = world.hosts;
  if (source !== "data") to.node.write(source, from.node.read(source));
  const files = { "data.tar": toArchive({ row: "h1" }) };
  const commands = [...stderr.matchAll(/'swarmctl ([^']*)'/g)];
  expect(commands.length, stderr).toBeGreaterThan(0);
  for (const [, command] of commands) {
    const line = command.replace("NODE", "h3").replace(/\S+\.tar/, "/shop/$&");
    const result = await world.run({ line, ...(line.includes("import") && { files }) });
    expect(result.exitCode, `${line}: ${result.stderr}`).toBe(0);
    await world.wait(1000);
  }
  expect(to.node.read(source === "data" ? "shop_data" : source)).toEqual({ row: "h1" });
  await world.deploy({ db: db(on("h3")) });
  await world.wait(70_000);
  expect(starts.at(-1)).toBe("h3");
});

test.each(
  [job, cron].flatMap((mode) => ["far:/b", "/srv/far:/b:ro"].map((it) => [mode, it] as const)),
)(
  "%j needs consent to gain %s, whose files are on another node than its data",
  async (mode, mount) => {
    const { starts, world } = await start(named(mode));
    const far = "--constraint node.hostname==h3 --volume far:/a";
    await world.ctl(`service create --name web ${far} other`, "service scale web=0");
    world.hosts[2].node.write("/srv/far", { row: "1" });
    const line = `service update -d shop_db --volume ${mount}`;
    const { exitCode, stderr } = await world.run({ line });
    expect(stderr).toMatch(/job shop_db could not run: its data keeps it on h1.*drop:shop_db:\/b/s);
    expect(exitCode).toBe(1);
    const files = { "data.tar": toArchive({ row: "h1" }) };
    for (const [, command] of stderr.matchAll(/'swarmctl ([^']*)'/g)) {
      const line = command.replace("NODE", "h3").replace(/\S+\.tar/, "/shop/$&");
      await world.run({ line, ...(line.includes("import") && { files }) });
      await world.wait(1000);
    }
    starts.length = 0;
    await world.ctl(line);
    await world.wait(70_000);
    expect(starts.at(-1)).toBe("h3");
  },
);

/** Returns the last command that the text quotes. */
const readAdvice = (text: string) => [...text.matchAll(/'swarmctl ([^']*)'/g)].at(-1)?.[1] ?? "";

test("the advice to a job that waits for a drained node's directory works", async () => {
  const { starts, world } = await start({ ...named(job), volumes: ["/srv/data:/a"] });
  await world.ctl("node drain h1", "service update -d --force shop_db");
  world.hosts[1].node.write("/srv/data", { row: "h1" });
  await world.ctl(readAdvice(await world.ctl("task why shop_db")).replace("NODE", "h2"));
  await world.wait(30_000);
  expect(starts).toEqual(["h1", "h2"]);
});

test("the choice of a waiting job's share is refused with advice that works", async () => {
  const world = new AnonymousWorld();
  world.hosts[0].node.write("/mnt/share/db", { row: "1" });
  await world.ctl(
    "cluster update --defaults safe",
    "service create -d --name db --mode replicated-job --volume /mnt/share/db:/a box",
  );
  await world.wait(70_000);
  await world.do("power-off h1");
  await world.wait(200_000);
  await world.ctl("service update -d --force db");
  const { exitCode, stderr } = await world.run({ line: "volume choose /mnt/share/db --node h2" });
  await world.wait(30_000);
  expect(await world.ctl("task why db")).toContain("is waiting");
  expect(exitCode).toBe(1);
  await world.ctl(`${readAdvice(stderr).replace("TARGET", "/a")} --detach`);
  await world.wait(30_000);
  expect(await world.ctl("task why db")).toContain("has completed");
});

test("overlapping runs are further writers, which need consent once", async () => {
  const { world } = await start(named(cron));
  const line = "service update -d shop_db --cron-overlap allow";
  const { exitCode, stderr } = await world.run({ line });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("share:shop_db:/a")]);
  await world.ctl(`${line} --accept-risk share:shop_db:/a`, `${line} --env-add A=1`);
});

test.each([
  ["--volume other:/a", 1],
  ["--volume other-{{.Task.Slot}}:/a", 1],
  ["--volume /srv/other:/a", 1],
  ["--volume other:/a:ro", 0],
  ["--mount type=volume,target=/a", 0],
  ["--volume other:/a --label swarmkit.ts.mounts=/a=shared", 0],
  ["--volume other:/a --protect-data=false", 0],
])("a new cron job with overlapping runs and %s exits with %i", async (flags, exitCode) => {
  const { world } = await start(named(cron));
  const line = `service create -d --name tick --cron @daily --cron-overlap allow ${flags} box`;
  const result = await world.run({ line });
  expect(result.exitCode, result.stderr).toBe(exitCode);
});

test("more tasks in a run are further writers, which need consent once", async () => {
  const { world } = await start(named(cron));
  const line = "service update -d shop_db --cron-tasks 3";
  const { exitCode, stderr } = await world.run({ line });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("share:shop_db:/a")]);
  await world.ctl(`${line} --accept-risk share:shop_db:/a`, `${line} --env-add A=1`);
});

test.each([
  ["--cron @daily --cron-tasks 3 --volume other:/a", 1],
  ["--cron @daily --cron-tasks 3 --volume other-{{.Task.Slot}}:/a", 0],
  ["--cron @daily --cron-tasks 3 --volume other:/a --mount-role /a=shared", 0],
  ["--cron @daily --cron-tasks 3 --volume other:/a --mount-role /a=scratch", 0],
  ["--cron @daily --cron-tasks 3 --volume other:/a --protect-data=false", 0],
  ["--mode replicated-job --replicas 3 --volume /srv/other:/a", 1],
  ["--mode replicated-job --replicas 3 --max-concurrent 2 --volume other:/a", 1],
  ["--mode replicated-job --replicas 3 --max-concurrent 1 --volume other:/a", 0],
  ["--mode replicated-job --replicas 1 --max-concurrent 3 --volume other:/a", 0],
  ["--mode replicated-job --replicas 3 --mount type=volume,target=/a", 0],
])("a new job with %s exits with %i", async (flags, exitCode) => {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  const result = await world.run({ line: `service create -d --name tick ${flags} box` });
  expect(result.exitCode, result.stderr).toBe(exitCode);
  expect(result.stderr.includes("share:tick:/a")).toBe(exitCode === 1);
});
