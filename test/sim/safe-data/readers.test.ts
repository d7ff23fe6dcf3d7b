// A replica that reads a host directory stays with the one that writes to it.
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

test.each(["/srv/files", "/srv/files/sub"])("a reader of %s follows a move", async (path) => {
  const { from, hostOf, run, to, world } = await start(`${writer}; file accept web /a=${path}:ro`);
  expect(hostOf("shop_web")).toBe(from);
  to.node.write("/srv/files", { ...from.node.read("/srv/files"), "sub/file": "copied" });
  expect((await run(`service move shop_db.1 ${to.name} --no-copy`)).exitCode).toBe(0);
  await world.wait(15_000);
  expect(hostOf("shop_web")?.name).toBe(to.name);
  expect((await run("status")).stdout).toContain("Problems    : none");
});

test("a reader follows a restore on another node", async () => {
  const { hostOf, run, to, world } = await start(
    `${writer}; file accept web /a=/srv/files:ro; backup db`,
  );
  expect((await run(`backup restore shop_db --node ${to.name} --force`)).exitCode).toBe(0);
  await world.wait(15_000);
  expect(hostOf("shop_web")?.name).toBe(to.name);
});

test("a reader with data of its own is a problem until it is moved", async () => {
  const { from, hostOf, run, to, world } = await start(
    `${writer}; file accept web /a=/srv/files:ro /b=own; wait 4`,
  );
  to.node.write("/srv/files", from.node.read("/srv/files"));
  await run(`service move shop_db.1 ${to.name} --no-copy`);
  await world.wait(15_000);
  expect(hostOf("shop_web")).toBe(from);
  const { stdout } = await run("status");
  expect(stdout).toContain("shop_web reads an old copy of /srv/files");
  const [, advice] = /run 'swarmctl (service move [^']*)'/.exec(stdout);
  const moved = await run(advice);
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
