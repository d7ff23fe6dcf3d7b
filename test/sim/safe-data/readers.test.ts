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
const noCopy = "--no-copy --accept-risk drop:shop_db:/a";

const mounts = ["/srv/files:ro", "/srv/files/sub:ro", "/srv/files", "/srv/files/sub"];

test.each(mounts)("a user of %s follows a move", async (mount) => {
  const { from, hostOf, run, to, world } = await start(`${writer}; file accept web /a=${mount}`);
  expect(hostOf("shop_web")).toBe(from);
  to.node.write("/srv/files", { ...from.node.read("/srv/files"), "sub/file": "copied" });
  expect((await run(`service move shop_db.1 ${to.name} ${noCopy}`)).exitCode).toBe(0);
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

test("a restore does not report an earlier failure as its progress", async () => {
  const { run, world } = await start(`${writer}; backup db`);
  for (const agent of world.swarm.agents.values()) agent.loseAll("node fault");
  await world.wait(20_000);
  expect((await run("service ps shop_db")).stdout).toContain("FAILED");
  const { exitCode, stderr } = await run("backup restore shop_db");
  expect([exitCode, stderr]).toEqual([0, expect.not.stringContaining("failed on")]);
});

test("writers return together from an empty directory", async () => {
  const { from, hostOf, run, to, world } = await start(
    "safe; file accept db /c=/srv/files; file accept web /c=/srv/files; write; wait 4",
  );
  to.node.write("/srv/files", {});
  for (const { name } of [to, from]) {
    const line = `service move shop_db.1 ${name} --no-copy --accept-risk drop:shop_db:/c`;
    const { exitCode, stderr } = await run(line);
    expect(exitCode, stderr).toBe(0);
    await world.wait(15_000);
    expect(hostOf("shop_web")?.name).toBe(name);
  }
});

test.each([
  ["", "to"],
  [":ro", "to"],
  ["", "from"],
  [":ro", "from"],
])("a user%s around a restored directory waits, and joins it on %s", async (mode, side) => {
  const { from, hostOf, run, world } = await start(
    `safe; file accept db /a=/srv/files/sub; wait 4; backup db; file accept web /a=/srv/files${mode}; wait 4`,
  );
  await world.do(`power-off ${from.name}`);
  await world.wait(60_000);
  expect((await run("backup restore shop_db")).exitCode).toBe(0);
  await world.do(`power-on ${from.name}`);
  await world.wait(30_000);
  expect(hostOf("shop_web")).toBeUndefined();
  expect((await run("status")).stdout).toContain("swarmctl volume choose /srv/files --node NODE");
  const to = hostOf("shop_db");
  const { name } = side === "to" ? to : from;
  await run("service scale shop_db=0");
  await world.wait(15_000);
  to.node.write("/srv/files/sub", { later: "after the restore" });
  from.node.write("/srv/files", { a: "1", b: "2", c: "3", d: "4", e: "5", f: "6" });
  const choose = `volume choose /srv/files --node ${name}`;
  expect((await run(choose)).stderr).toContain("add --force");
  const chosen = await run(`${choose} --force`);
  expect(chosen.exitCode, chosen.stderr).toBe(0);
  await run("service scale shop_db=1 --accept-risk share:shop_db:/a");
  await world.wait(30_000);
  expect([hostOf("shop_web")?.name, hostOf("shop_db")?.name]).toEqual([name, name]);
  expect((await run("status")).stdout).toContain("Problems    : none");
});

test.each([
  ...mounts.map((it) => ["/srv/files", it]),
  ["/srv/files/sub", "/srv/files:ro"],
  ["/srv/files/sub", "/srv/files"],
])("a choice takes a stopped writer of %s and a user of %s along", async (own, mount) => {
  const { from, hostOf, run, to, world } = await start(
    `safe; file accept db /a=${own}; wait 4; file accept web /a=${mount}; write; wait 4`,
  );
  const choose = `volume choose /srv/files${own === mount ? "/" : ""} --node ${to.name}`;
  from.node.write("/srv/files", { "sub/file": "copied" });
  to.node.write("/srv/files", from.node.read("/srv/files"));
  expect((await run(choose)).stderr).toContain("is still writing to it");
  const writers = mount.endsWith(":ro") ? ["db"] : ["db", "web"];
  for (const name of writers) await run(`service scale shop_${name}=0`);
  await world.wait(15_000);
  const chosen = await run(choose);
  expect(chosen.exitCode, chosen.stderr).toBe(0);
  for (const name of writers) {
    const scaled = await run(`service scale shop_${name}=1 --accept-risk share:shop_${name}:/a`);
    expect(scaled.exitCode, scaled.stderr).toBe(0);
  }
  await world.wait(15_000);
  expect([hostOf("shop_web")?.name, hostOf("shop_db")?.name]).toEqual([to.name, to.name]);
  expect((await run("status")).stdout).toContain("Problems    : none");
  expect((await run("volume ls --old")).stdout).toMatch(new RegExp(`${own} +${from.name}`));
});

test.each([
  ["a global reader", "file accept web /a=/srv/files:ro mode=global method=none"],
  ["a removed reader", "file accept web /a=/srv/files:ro; wait 4; ctl yes service rm shop_web"],
])("the directory of %s does not keep a choice from the writer", async (_, steps) => {
  const { from, hostOf, run, to, world } = await start(`${writer}; ${steps}; wait 4`);
  for (const [source, { name, node }] of [
    [from, to],
    [to, from],
  ]) {
    await run("service scale shop_db=0");
    await world.wait(15_000);
    node.write("/srv/files", source.node.read("/srv/files"));
    expect((await run(`volume choose /srv/files --node ${name}`)).exitCode).toBe(0);
    await run("service scale shop_db=1");
    expect(hostOf("shop_db")?.name).toBe(name);
  }
});

test.each(["earlier", "new"])(
  "a choice takes a lost writer along with its %s reader",
  async (age) => {
    const { from, hostOf, run, to, world } = await start(writer);
    const mount = "--mount type=bind,source=/srv/files,target=/a,readonly";
    const create = `service create -d --name shop_web ${mount} other`;
    if (age === "earlier") await run(create);
    await world.wait(10_000);
    to.node.write("/srv/files", from.node.read("/srv/files"));
    await world.do(`power-off ${from.name}`);
    await world.wait(60_000);
    if (age === "new") await run(create);
    await world.wait(20_000);
    expect((await run(`volume choose /srv/files --node ${to.name} --force`)).exitCode).toBe(0);
    await world.do(`power-on ${from.name}`);
    await world.wait(30_000);
    expect([hostOf("shop_web")?.name, hostOf("shop_db")?.name]).toEqual([to.name, to.name]);
  },
);

test("replicas that share a directory move together", async () => {
  const { from, run, to, world } = await start(
    "safe; file accept db /a=/srv/files roles=/a=shared replicas=2; wait 4",
  );
  to.node.write("/srv/files", from.node.read("/srv/files"));
  expect((await run(`service move shop_db.1 ${to.name} ${noCopy}`)).exitCode).toBe(0);
  await world.wait(15_000);
  expect(to.listRunning()).toHaveLength(2);
});

test.each([
  ["/srv/files/sub", "/srv/files:ro"],
  ["/srv/files/sub", "/srv/files"],
  ["/srv/files", "/srv/files /b=own"],
  ["/srv/files", "/srv/files:ro /b=own"],
  ["/srv/files", "/srv/files mode=global method=none"],
])("neither a move nor a restore of %s leaves a user of %s behind", async (own, mount) => {
  const { from, run, to } = await start(
    `safe; file accept db /a=${own}; wait 4; backup db; file accept web /a=${mount}; wait 4`,
  );
  to.node.write("/srv/files", from.node.read("/srv/files"));
  const expectRefusals = async () => {
    for (const line of ["service move shop_db.1 --no-copy", "backup restore shop_db --node"]) {
      const { exitCode, stderr } = await run(`${line} ${to.name}`);
      expect([exitCode, stderr]).toEqual([1, expect.stringContaining("web would stay behind")]);
    }
  };
  await expectRefusals();
  await run("service scale shop_web=0");
  await expectRefusals();
});

test.each([
  ["source=/srv,target=/a,readonly", "because it mounts /srv"],
  ["source=/srv/files,target=/a --constraint node.hostname==FROM", "its constraints exclude"],
])("a cron job with %s holds a move back between its runs", async (mount, reason) => {
  const { from, run, to } = await start(writer);
  const job = `--name job --cron @yearly --mount type=bind,${mount.replace("FROM", from.name)}`;
  const created = await run(`service create -d ${job} store`);
  expect(created.exitCode, created.stderr).toBe(0);
  to.node.write("/srv/files", from.node.read("/srv/files"));
  const { exitCode, stderr } = await run(`service move shop_db.1 ${to.name} --no-copy`);
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining(reason)]);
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
  await run("service scale shop_web=0 shop_db=0");
  await world.wait(15_000);
  to.node.write("/srv/files", from.node.read("/srv/files"));
  const { stderr } = await run(`volume choose /srv/files --node ${to.name}`);
  const [, advice] = /'swarmctl (service move [^']*)'/.exec(stderr) ?? expect.fail(stderr);
  await run("service scale shop_db=1");
  await run("service scale -d shop_web=1 --accept-risk share:shop_web:/a");
  await world.wait(60_000);
  expect(hostOf("shop_web")).toBeUndefined();
  const moved = await run(advice);
  expect(moved.exitCode, moved.stderr).toBe(0);
  expect(moved.stderr).not.toContain("moves without the data");
  expect([hostOf("shop_web")?.name, hostOf("shop_db")?.name]).toEqual([to.name, to.name]);
  expect((await run("status")).stdout).toContain("Problems    : none");
});

test("a task whose volume is not at its stack's home is told of --home", async () => {
  const { run } = await start(
    "safe; flags accept solo /a=own host=h3; wait 4; ctl yes service rm solo; file accept db /a=own /b=./data; wait 4",
  );
  expect((await run("task why shop_db")).stdout).toContain("deploy with --home NODE:DIRECTORY");
});

test("a former reader that comes to write at its stack's home waits for a choice", async () => {
  const { hostOf, run, world } = await start(
    "safe; files h3 /srv/files/sub; file accept db /a=/srv/files/sub:ro; file accept web image=store; wait 12; file yes db remove; file accept db /a=/srv/files/sub /b=./data image=store; wait 10",
  );
  expect((await run("service ps shop_db --no-trunc")).stdout).toContain(
    "another node has the files",
  );
  const { exitCode, stderr } = await run("volume choose /srv/files/sub --node h1 --force");
  expect(exitCode, stderr).toBe(0);
  await world.wait(15_000);
  expect(hostOf("shop_db")?.name).toBe("h1");
});

test.each([
  ["path", "files h3 /srv/files", "type=bind,source=/srv/files"],
  ["volume", "flags accept solo /a=spare host=h3", "type=volume,source=shop_spare"],
])("a volume's reader does not gain another node's %s unasked", async (_, step, mount) => {
  const { hostOf, run } = await start(
    `safe; file accept db /a=own host=h1; wait 4; write; file accept web /a=own:ro; ${step}; wait 4; write; wait 4`,
  );
  const { exitCode, stderr } = await run(
    `service update -d shop_web --mount-add ${mount},target=/b,readonly`,
  );
  expect(stderr).toContain("shop_web.1 would stay stopped: its data keeps it on h1");
  expect([exitCode, hostOf("shop_web")?.name]).toEqual([1, "h1"]);
});
