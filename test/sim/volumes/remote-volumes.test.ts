// A protected replica on an NFS or plugin volume starts elsewhere only once its last task is known to have stopped.

import { expect, test } from "vitest";
import { present } from "../engine/present.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const volume = "--mount type=volume,source=nas,target=/a";
const nfs = `${volume},volume-opt=type=nfs,volume-opt=device=:/x,volume-opt=o=addr=nas`;
const withEmpty = `${nfs} --volume empty:/b`;

async function start(flags: string, defaults = "safe") {
  const world = new AnonymousWorld();
  await world.ctl(`cluster update --defaults ${defaults}`);
  await world.ctl(`service create -d --name db ${flags} box`);
  await world.wait(20_000);
  const host = world.list()[0]?.host ?? "";
  expect(host).not.toBe("");
  return { world, host, other: host === "h1" ? "h2" : "h1" };
}

async function lose(world: AnonymousWorld, host: string): Promise<void> {
  await world.do(`power-off ${host}`);
  await world.wait(200_000);
}

const listHosts = (world: AnonymousWorld) => world.list().map((it) => it.host);

/** Runs a command that replaces the task, which is slow to stop, and fails if the two ever run together. */
async function runInTurn(world: AnonymousWorld, line: string): Promise<string> {
  const [old] = world.taskIds;
  const stoppedAt = world.swarm.now + 10_000;
  for (const { agent } of world.hosts)
    agent.refuseStop = () => (world.swarm.now < stoppedAt ? "flushing" : undefined);
  const { exitCode, stderr } = await world.run({ line });
  expect(exitCode, stderr).toBe(0);
  for (let elapsedMs = 0; elapsedMs < 30_000; elapsedMs += 100) {
    expect(world.list().length).toBeLessThan(2);
    await world.wait(100);
  }
  expect(world.taskIds).toHaveLength(1);
  expect(world.taskIds).not.toContain(old);
  return stderr;
}

test.each([nfs, withEmpty])("with %s, a replica waits for its node, and resumes", async (flags) => {
  const { world, host } = await start(flags);
  await lose(world, host);
  expect(listHosts(world)).toEqual([]);
  await world.do(`power-on ${host}`);
  await world.wait(60_000);
  expect(listHosts(world)).toEqual([host]);
});

test.each([
  [["service update -d db --env-add A=1"]],
  [["service update -d db --constraint-add node.hostname!=HOST"]],
  [["service scale -d db=0", "service scale -d db=1"]],
  [["service rm db", `service create -d --name db ${nfs} box`]],
  [["node drain HOST"]],
  [["node drain --move-volumes HOST"]],
])("%j does not end the wait, but the node's return does", async (lines) => {
  const { world, host } = await start(nfs);
  await lose(world, host);
  await world.ctl(...lines.map((it) => it.replace("HOST", host)));
  await world.wait(200_000);
  expect(listHosts(world)).toEqual([]);
  await world.do(`power-on ${host}`);
  await world.wait(60_000);
  expect(listHosts(world)).toHaveLength(1);
});

test("an update stops the old task first", async () => {
  const { world } = await start(`${nfs} --update-order start-first`);
  await runInTurn(world, "service update -d db --env-add A=1");
});

const departures = [
  "node drain HOST",
  "node drain --move-volumes HOST",
  "service move -d db.1 OTHER",
  "service update -d db --constraint-add node.hostname!=HOST",
];

test.each(departures)("'%s' takes it off a healthy node", async (line) => {
  const { world, host, other } = await start(`${nfs} --update-order start-first`);
  const stderr = await runInTurn(world, line.replace("HOST", host).replace("OTHER", other));
  expect(stderr).not.toContain("Warning");
  expect(listHosts(world)).not.toContain(host);
  await lose(world, host);
  await runInTurn(world, "service update -d db --env-add A=1");
});

test("so does a change of the node's labels", async () => {
  const { world, host } = await start(`${nfs} --constraint node.labels.db!=no`);
  await runInTurn(world, `node update --label-add db=no ${host}`);
  expect(listHosts(world)).not.toContain(host);
});

test("a task whose node loses its label while it is cut off stops first too", async () => {
  const { world, host } = await start(`${nfs} --constraint node.labels.db!=no`);
  const { agent } = present(
    world.hosts.find(({ name }) => name === host),
    host,
  );
  agent.isCutOff = true;
  await world.wait(60_000);
  await world.ctl(`node update --label-add db=no ${host}`);
  await world.wait(60_000);
  expect(listHosts(world)).toEqual([host]);
  agent.isCutOff = false;
  await runInTurn(world, "node ls");
});

test("it does not wait for a node that has reported the stop", async () => {
  const { world, host } = await start(nfs);
  await world.ctl("service update -d db --constraint-add node.labels.db==yes");
  await world.ctl(`node drain ${host}`);
  await lose(world, host);
  await world.ctl("service update -d db --constraint-rm node.labels.db==yes");
  await world.wait(20_000);
  expect(listHosts(world)).toHaveLength(1);
});

test.each([
  ["service rm db", `service create -d --name db ${nfs} box`],
  ["service scale db=0", "service scale -d db=1"],
])("nor does one that '%s' has stopped before the node was lost", async (stop, resume) => {
  const { world, host } = await start(nfs);
  await world.ctl(stop);
  await lose(world, host);
  await world.ctl(resume);
  expect(listHosts(world)).toHaveLength(1);
});

test.each([
  [["task rm TASK"]],
  [["service scale -d db=0", "task rm TASK", "service scale -d db=1"]],
])("%j is no proof that a task has stopped, while its node seems ready", async (lines) => {
  const { world, host } = await start(nfs);
  const [task = ""] = world.taskIds;
  // The scheduler would otherwise choose the same node by chance.
  await world.ctl(`service create --name load --constraint node.hostname==${host} box`);
  for (const { agent, name } of world.hosts) agent.isCutOff = name === host;
  for (const line of lines)
    expect(await world.run({ line: line.replace("TASK", task) })).toMatchObject({ exitCode: 0 });
  await world.wait(200_000);
  expect(listHosts(world).filter((it) => it !== host)).toEqual([]);
});

test("a replica that was scaled away on a lost node waits even after its tasks are gone", async () => {
  const { world, host } = await start(nfs);
  await world.crash();
  const last = listHosts(world)[0] ?? host;
  await lose(world, last);
  await world.ctl("service scale -d db=0", `node rm --force ${last}`, "service scale -d db=1");
  await world.wait(60_000);
  expect(listHosts(world)).toEqual([]);
});

test.each([
  [nfs, []],
  [nfs, ["service update -d db --env-add A=1"]],
  [nfs, ["node rm --force HOST"]],
  [nfs, ["service rm db", `service create -d --name db ${nfs} box`]],
  [withEmpty, []],
  [withEmpty, ["node rm --force HOST"]],
])("with %s after %j, the advice of 'task why' works", async (flags, lines) => {
  const { world, host, other } = await start(flags);
  await lose(world, host);
  await world.ctl(...lines.map((it) => it.replace("HOST", host)));
  await world.wait(100_000);
  expect(listHosts(world)).toEqual([]);
  const { stdout } = await world.run({ line: "task why db" });
  const advice = /power it off.*?'swarmctl (service move .*?)'/.exec(stdout.replace(/\s+/g, " "));
  expect(advice?.[1], stdout).toContain("--accept-risk share:db:/a");
  await world.ctl(advice?.[1]?.replace("NODE", other) ?? "");
  await world.wait(20_000);
  expect(listHosts(world)).toEqual([other]);
  await runInTurn(world, "service update -d db --env-add B=1");
});

test.each([nfs, withEmpty])(
  "with %s, so does its advice for a host that rejoins",
  async (flags) => {
    const { world, host } = await start(flags);
    await lose(world, host);
    await world.ctl(`node rm --force ${host}`);
    const { stdout } = await world.run({ line: "task why db" });
    expect(stdout).toContain("again, and run 'swarmctl service move db.1 HOST --no-copy'");
    await world.do(`rejoin ${host}`);
    await world.wait(10_000);
    await world.ctl(`service move db.1 ${host} --no-copy`);
    expect(listHosts(world)).toEqual([host]);
  },
);

test("a move off a lost node needs consent, and a mark ends the wait", async () => {
  const { world, host, other } = await start(nfs);
  await lose(world, host);
  for (const flag of ["", " --no-copy"]) {
    const { stderr } = await world.run({ line: `service move db.1 ${other}${flag}` });
    expect(stderr).toContain("--accept-risk share:db:/a");
  }
  await world.ctl("service update -d db --mount-role /a=shared");
  await world.wait(20_000);
  expect(listHosts(world)).toHaveLength(1);
});

test.each([
  [`${nfs} --mount-role /a=shared`, "safe"],
  [`${nfs} --mount-role /a=scratch`, "safe"],
  [`${nfs} --sticky-volumes=false`, "safe"],
  [`${nfs},readonly`, "safe"],
  [`${volume},volume-opt=type=tmpfs,volume-opt=device=tmpfs`, "safe"],
  [nfs, "docker"],
])("with %s and %s defaults, it fails over", async (flags, defaults) => {
  const { world, host } = await start(flags, defaults);
  await lose(world, host);
  expect(listHosts(world)).toHaveLength(1);
});

test("the switch to safe defaults names it, and protects its running task", async () => {
  const { world, host } = await start(nfs, "docker");
  expect(await world.ctl("cluster update --defaults safe")).toMatch(/failing over: db\n/);
  await lose(world, host);
  expect(listHosts(world)).toEqual([]);
  expect((await world.run({ line: "task why db" })).stdout).toContain("share:db:/a");
});

test.each([{ driver_opts: { type: "nfs", o: "addr=nas", device: ":/x" } }, { driver: "nas" }])(
  "the plan names a service on %j, unless it is fenced",
  async (data) => {
    const world = new AnonymousWorld();
    await world.ctl("cluster update --defaults safe");
    const deploy = { labels: { "swarmkit.ts.stop-after": "30s" } };
    const services = {
      db: { image: "box", volumes: ["data:/a"] },
      fenced: { image: "box", volumes: ["other:/a"], deploy },
    };
    const files = {
      "compose.yaml": JSON.stringify({ services, volumes: { data, other: { driver: "nas" } } }),
    };
    const line = "stack deploy -d --lenient --resolve-image never shop";
    const { stderr, stdout } = await world.run({ line, files });
    expect(stdout + stderr).toContain("these services wait for it: db.");
  },
);
