// A replica that mounts a host directory stays with the one that writes to it.
import { expect, test } from "vitest";
import { Scenario } from "./scenario.ts";

async function start(steps: string) {
  const scenario = new Scenario(1);
  for (const step of steps.split("; ")) await scenario.do(step);
  const { world } = scenario;
  const run = (line: string) => world.run({ line });
  const hostOf = (service: string) =>
    world.hosts.find((host) =>
      host.listRunning().some((it) => it.serviceAnnotations.name === service),
    );
  const [from, to] = [hostOf("shop_db"), world.hosts.find((it) => it !== hostOf("shop_db"))];
  return { from, hostOf, run, to, world };
}

const writer = "safe; file accept db /a=/srv/files; wait 4";

const mounts = ["/srv/files:ro", "/srv/files/sub:ro", "/srv/files", "/srv/files/sub"];

test.each(mounts)("a user of %s follows a move", async (mount) => {
  const { from, hostOf, run, to, world } = await start(`${writer}; file accept web /a=${mount}`);
  expect(hostOf("shop_web")).toBe(from);
  to.node.write("/srv/files", { ...from.node.read("/srv/files"), "sub/file": "copied" });
  expect((await run(`service move shop_db.1 ${to.name} --no-copy`)).exitCode).toBe(0);
  await world.wait(15_000);
  expect(hostOf("shop_web")?.name).toBe(to.name);
  expect((await run("status")).stdout).toContain("Problems    : none");
});

test("a writer does not return to a lost host's directory after a restore", async () => {
  const { from, hostOf, run, world } = await start(
    `${writer}; file accept web /a=/srv/files; backup db`,
  );
  await world.do(`power-off ${from.name}`);
  await world.wait(60_000);
  expect((await run("backup restore shop_db")).exitCode).toBe(0);
  await world.do(`power-on ${from.name}`);
  await world.wait(30_000);
  expect(hostOf("shop_web")?.name).toBe(hostOf("shop_db").name);
  expect((await run("volume ls --old")).stdout).toContain(`/srv/files  ${from.name}`);
});

test("writers return together from an empty directory", async () => {
  const { from, hostOf, run, to, world } = await start(
    "safe; file accept db /c=/srv/files; file accept web /c=/srv/files; write; wait 4",
  );
  to.node.write("/srv/files", {});
  for (const { name } of [to, from]) {
    const { exitCode, stderr } = await run(`service move shop_db.1 ${name} --no-copy`);
    expect(exitCode, stderr).toBe(0);
    await world.wait(15_000);
    expect(hostOf("shop_web")?.name).toBe(name);
  }
});

test("a writer around a moved directory is a problem", async () => {
  const { from, run, to, world } = await start(
    "safe; file accept db /a=/srv/files/sub; file accept web /a=/srv/files; wait 4",
  );
  to.node.write("/srv/files", from.node.read("/srv/files"));
  await run("service scale shop_web=0");
  expect((await run(`service move shop_db.1 ${to.name} --no-copy`)).exitCode).toBe(0);
  await run("service scale -d shop_web=1 --accept-risk share:shop_web:/a");
  await world.wait(15_000);
  expect((await run("status")).stdout).toContain("shop_web uses an old copy of /srv/files/sub");
  expect((await run(`service move shop_web.1 ${to.name} --no-copy`)).exitCode).toBe(0);
  expect((await run("status")).stdout).toContain("Problems    : none");
});

test("replicas that share a directory move together", async () => {
  const { from, run, to, world } = await start(
    "safe; file accept db /a=/srv/files roles=/a=shared replicas=2; wait 4",
  );
  to.node.write("/srv/files", from.node.read("/srv/files"));
  expect((await run(`service move shop_db.1 ${to.name} --no-copy`)).exitCode).toBe(0);
  await world.wait(15_000);
  expect(to.listRunning()).toHaveLength(2);
});

test.each([
  ["/srv/files/sub", "/srv/files:ro"],
  ["/srv/files/sub", "/srv/files"],
  ["/srv/files", "/srv/files /b=own"],
  ["/srv/files", "/srv/files mode=global method=none"],
])("neither a move nor a restore of %s leaves a user of %s behind", async (own, mount) => {
  const { from, run, to } = await start(
    `safe; file accept db /a=${own}; wait 4; backup db; file accept web /a=${mount}; wait 4`,
  );
  to.node.write("/srv/files", from.node.read("/srv/files"));
  for (const line of ["service move shop_db.1 --no-copy", "backup restore shop_db --node"]) {
    const { exitCode, stderr } = await run(`${line} ${to.name}`);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining("shop_web would stay behind")]);
  }
});

// A directory with another writer inside it cannot be backed up.
test.each(mounts.slice(0, 3))("a user of %s follows a restore on another node", async (mount) => {
  const { hostOf, run, to, world } = await start(
    `${writer}; file accept web /a=${mount}; wait 4; backup db`,
  );
  expect((await run(`backup restore shop_db --node ${to.name} --force`)).exitCode).toBe(0);
  await world.wait(15_000);
  expect(hostOf("shop_web")?.name).toBe(to.name);
});

test.each([":ro", ""])("a user%s with data of its own is moved as advised", async (mode) => {
  const { from, hostOf, run, to, world } = await start(
    `${writer}; file accept web /a=/srv/files${mode} /b=own; wait 4`,
  );
  to.node.write("/srv/files", from.node.read("/srv/files"));
  await run("service scale shop_web=0");
  expect((await run(`service move shop_db.1 ${to.name} --no-copy`)).exitCode).toBe(0);
  await run("service scale -d shop_web=1 --accept-risk share:shop_web:/a");
  await world.wait(60_000);
  expect(hostOf("shop_web")?.name).toBe(mode ? from.name : undefined);
  const { stdout } = await run("status");
  const [, advice] = /'swarmctl (service move [^']*)'/.exec(stdout) ?? expect.fail(stdout);
  const moved = await run(advice.replace("NODE", to.name));
  expect(moved.exitCode, moved.stderr).toBe(0);
  expect(hostOf("shop_web")?.name).toBe(to.name);
  expect((await run("status")).stdout).toContain("Problems    : none");
});

test("a task whose volume is not at its stack's home is told of --home", async () => {
  const { run } = await start(
    "safe; flags accept solo /a=own host=h3; wait 4; ctl yes service rm solo; file accept db /a=own /b=./data; wait 4",
  );
  expect((await run("task why shop_db")).stdout).toContain("deploy with --home NODE:DIRECTORY");
});
