// New constraints take a replica from an empty mount, to which it then writes as it stops.
import { expect, test } from "vitest";
import { Scenario } from "./scenario.ts";

test.each([
  ["own", "shop_own", ""],
  ["/srv/files", "/srv/files", " --no-copy"],
])("the advice leads a replica to its first files in %s", async (word, source, flag) => {
  const scenario = new Scenario(1);
  const { world } = scenario;
  for (const step of ["safe", "flush", `flags accept solo /c=${word} host=h1`, "wait 6"])
    await scenario.do(step);
  const swap = "--constraint-rm node.hostname==h1 --constraint-add node.hostname==h2";
  expect((await world.run({ line: `service update solo ${swap}` })).exitCode).toBe(7);
  const why = async () => (await world.run({ line: "task why solo" })).stdout;
  expect(await why()).toContain("if it does not start, run 'swarmctl task why solo'");
  await world.wait(20_000);
  expect(await why()).toContain(`'swarmctl service move solo.1 NODE${flag}'`);
  expect(await why()).not.toContain("fix the service's settings");
  const [from, to] = world.hosts.map(({ node }) => node);
  const files = from.read(source) ?? {};
  expect(files).not.toEqual({});
  if (flag !== "") to.write(source, files);
  expect((await world.run({ line: `service move solo.1 h2${flag}` })).exitCode).toBe(0);
  await world.wait(20_000);
  expect((await world.run({ line: "service ls" })).stdout).toContain("1/1");
  expect(to.read(source)).toEqual(files);
});

test.each([0, 1000, 3000, 6000])("a move %d ms later succeeds only if it runs", async (ms) => {
  const scenario = new Scenario(1);
  const { world } = scenario;
  for (const step of ["safe", "flush", "flags accept solo /c=/srv/files host=h1", "wait 6"])
    await scenario.do(step);
  const swap = "--constraint-rm node.hostname==h1 --constraint-add node.hostname==h2";
  await world.run({ line: `service update solo ${swap}` });
  await world.wait(ms);
  const [from, to] = world.hosts.map(({ node }) => node);
  to.write("/srv/files", from.read("/srv/files") ?? {});
  // At first, the old task is still stopping.
  const line = `service move solo.1 h2 --no-copy${ms === 0 ? " --accept-risk drop:solo:/c" : ""}`;
  const { exitCode, stderr } = await world.run({ line });
  expect(exitCode, stderr).toBe(0);
  expect((await world.run({ line: "service ps solo" })).stdout).toMatch(/RUNNING +RUNNING .* h2/);
  await world.wait(20_000);
  expect((await world.run({ line: "service ls" })).stdout).toContain("1/1");
});

test.each([0, 1, 2])("a new service finds files that host %d has not reported", async (index) => {
  const scenario = new Scenario(1);
  const { world } = scenario;
  await scenario.do("safe");
  const { name, node } = world.hosts[index];
  node.write("pg", {});
  await node.report();
  node.write("pg", { table: "row" });
  await world.run({ line: "service create --name db --volume pg:/c box" });
  await world.wait(5000);
  const { stdout } = await world.run({ line: "service ps db" });
  expect(stdout).toMatch(new RegExp(`RUNNING +RUNNING .* ${name}`));
});

test.each([
  ["type=volume,source=keys", "redis:7", false],
  ["type=bind,source=/srv/keys", "redis:7 --save 60 1", false],
  ["type=volume,source=keys", "redis:7 --save '' --port 1", true],
  ["type=volume,source=keys", "box", true],
])("with %s, whether an empty %s fails over is %s", async (mount, program, failsOver) => {
  const scenario = new Scenario(1);
  const { world } = scenario;
  await scenario.do("safe");
  for (const { node } of world.hosts) node.write("/srv/keys", {});
  const line = `service create --name keys --mount ${mount},target=/c ${program}`;
  expect((await world.run({ line })).exitCode).toBe(0);
  await world.wait(6000);
  const first = world.hosts.find((it) => it.listRunning().length > 0);
  await world.do(`power-off ${first.name}`);
  await world.wait(120_000);
  expect(world.hosts.some((it) => it !== first && it.listRunning().length > 0)).toBe(failsOver);
});

test("the advised choice between diverged copies needs no --force", async () => {
  const scenario = new Scenario(1);
  const { world } = scenario;
  await scenario.do("safe");
  await world.run({ line: "service create --name db --volume pg:/c box" });
  await world.wait(6000);
  const first = world.hosts.find((it) => it.listRunning().length > 0);
  await world.do(`power-off ${first.name}`);
  first.node.write("pg", { file: "first" });
  await world.wait(120_000);
  const second = world.hosts.find((it) => it !== first && it.listRunning().length > 0);
  second.node.write("pg", { file: "second" });
  await world.wait(20_000);
  await world.do(`power-on ${first.name}`);
  await world.wait(30_000);
  expect((await world.run({ line: "status" })).stdout).toContain("volume choose pg --node NODE'");
  const { exitCode, stderr } = await world.run({ line: `volume choose pg --node ${first.name}` });
  expect(exitCode, stderr).toBe(0);
  await world.wait(20_000);
  expect(first.listRunning()).toHaveLength(1);
});

test.each([
  ["own", "shop_own", 0],
  ["own", "shop_own", 60],
  ["/srv/files", "/srv/files", 0],
  ["/srv/files", "/srv/files", 60],
])(
  "a replica finds its first files in %s (%s) on a host that rejoins after %d s",
  async (word, source, seconds) => {
    const scenario = new Scenario(1);
    const { world } = scenario;
    for (const step of ["safe", `file accept db /c=${word}`, "wait 6"]) await scenario.do(step);
    const [first, ...others] = world.hosts;
    expect(first.listRunning()).toHaveLength(1);
    await world.do("leave h1");
    first.node.write(source, { file: "first" });
    await world.wait(seconds * 1000);
    await world.do("rejoin h1");
    await world.wait(60_000);
    expect(others.flatMap((it) => it.listRunning())).toEqual([]);
    expect(first.listRunning()).toHaveLength(1);
    expect((await world.run({ line: "status" })).stdout).not.toContain("volume choose");
  },
);

test("a replica with an unused directory waits for its host if that is already rejoining", async () => {
  const scenario = new Scenario(1);
  for (const step of ["safe", "file accept db /c=/srv/files", "wait 6", "write", "rejoin h1"])
    await scenario.do(step);
  await scenario.finish();
  const { disks, replicas } = scenario.world;
  expect(disks.hosts.filter((it) => replicas.hasVisited(it, "/srv/files"))).toEqual(["h1"]);
});
