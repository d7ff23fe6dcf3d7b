// The swarm switches to a copy that the user has made only if it has everything, or with consent.
import { expect, test } from "vitest";
import { DataDisk, type Files, Share } from "../node/memory-files.ts";
import { toArchive } from "../node/memory-programs.ts";
import { AnonymousWorld } from "../volumes/anonymous-world.ts";
import { Scenario } from "./scenario.ts";

const path = "/srv/files";
const consent = "--accept-risk drop:shop_db:/a";

async function start(source: string, defaults = "safe; ") {
  const scenario = new Scenario(1);
  for (const step of `${defaults}file accept db /a=${source}; write; wait 4`.split("; "))
    await scenario.do(step);
  const { world } = scenario;
  const host = () => world.hosts.find((it) => it.listRunning().length > 0);
  const [from, to] = [host(), world.hosts.find((it) => it !== host())];
  const run = (line: string) => world.run({ line });
  const refuse = async (line: string, ...texts: readonly string[]): Promise<void> => {
    const { exitCode, stderr } = await run(line);
    expect(exitCode, stderr).toBe(1);
    for (const text of texts) expect(stderr).toContain(text);
  };
  const succeed = async (line: string): Promise<void> => {
    const { exitCode, stderr } = await run(line);
    expect(exitCode, stderr).toBe(0);
  };
  const move = `service move shop_db.1 ${to.name} --no-copy`;
  return { from, host, move, refuse, succeed, to, world };
}

test.each<[string, Files, string]>([
  ["partial", { "done/a": "1" }, "other files or sizes"],
  ["older than a rename", { "new/a": "1", z: "2" }, "other files or sizes"],
  ["older than a deletion", { "done/a": "1", b: "3", z: "2" }, "other files or sizes"],
  ["stale, with fresh mtimes", { "done/a": "1", z: "1" }, "other contents"],
  ["exact, with fresh mtimes", { "done/a": "1", z: "2" }, ""],
  ["of a lost node", { "done/a": "1", z: "2" }, "cannot be asked"],
])("the choice of a copy that is %s", async (kind, files, reason) => {
  const { from, host, refuse, succeed, to, world } = await start(path);
  await succeed("service scale shop_db=0");
  await world.wait(15_000);
  const written = from.node.read(path);
  from.node.write(path, { "done/a": "1", z: "2" });
  await world.wait(2000);
  to.node.write(path, { ...written, ...files });
  if (kind === "of a lost node") await world.do(`power-off ${from.name}`);
  const choose = `volume choose ${path} --node ${to.name}`;
  if (reason !== "") await refuse(choose, reason, "--force");
  await succeed(reason === "" ? choose : `${choose} --force`);
  await succeed("service scale shop_db=1");
  expect(host()?.name).toBe(to.name);
});

test.each([path, "own"])("--no-copy is a risk while a task writes to %s", async (source) => {
  const { from, host, move, refuse, succeed, to } = await start(source);
  if (source === path) to.node.write(path, from.node.read(path));
  await refuse(move, "shop_db is still writing", consent);
  expect(host()?.name).toBe(from.name);
  await succeed(`${move} ${consent}`);
  expect(host()?.name).toBe(to.name);
});

test.each([path, "own"])("--no-copy is a risk while the node of %s is down", async (source) => {
  const { from, move, refuse, succeed, to, world } = await start(source);
  if (source === path) to.node.write(path, from.node.read(path));
  await world.do(`power-off ${from.name}`);
  await refuse(move, "cannot be asked", consent);
  await world.wait(40_000);
  await refuse(move, "cannot be asked", consent);
  await succeed(`${move} ${consent}`);
  expect(to.listRunning()).toHaveLength(1);
});

test("a replica that waits needs no consent to move to an exact copy", async () => {
  const { from, host, move, refuse, succeed, to, world } = await start(path);
  await succeed(`node update ${from.name} --availability drain`);
  await world.wait(30_000);
  await refuse(move, "has no files", consent);
  to.node.write(path, from.node.read(path));
  await succeed(move);
  expect(host()?.name).toBe(to.name);
});

test("the files at a path with a template are compared too", async () => {
  const { from, move, refuse, succeed, to, world } = await start("/srv/{{.Task.Slot}}");
  await refuse(move, "still writing to /srv/1", consent);
  await succeed(`node update ${from.name} --availability drain`);
  await world.wait(30_000);
  await refuse(move, "has no files", consent);
  to.node.write("/srv/1", from.node.read("/srv/1"));
  await succeed(move);
});

test("the return to an outdated volume needs consent", async () => {
  const { from, refuse, succeed, to, world } = await start("own");
  await succeed(`service move shop_db.1 ${to.name}`);
  await world.do("write");
  await succeed(`node update ${to.name} --availability drain`);
  await world.wait(30_000);
  await refuse(`service move shop_db.1 ${from.name} --no-copy`, "has other", consent);
  const choose = `volume choose ${to.listVolumes()[0]} --node ${from.name}`;
  await refuse(choose, "has other", "--force");
  await succeed(`${choose} --force`);
});

test.each([
  ["node ls", true],
  ["service scale shop_db=0", false],
  ["service rm shop_db", false],
])("after '%s', a refused choice advises a move: %s", async (line, canMove) => {
  const { from, succeed, to, world } = await start("own");
  const [volume] = from.listVolumes();
  await succeed(`service move shop_db.1 ${to.name}`);
  await world.do("write");
  await succeed(line);
  await world.wait(30_000);
  const { stderr } = await world.run({ line: `volume choose ${volume} --node ${from.name}` });
  expect(stderr).toContain("add --force");
  expect(stderr.includes("service move"), stderr).toBe(canMove);
  expect(stderr.includes("volume export"), stderr).toBe(!canMove);
});

test.each([path, "own"])("without protection, --no-copy leaves %s unasked", async (source) => {
  const { host, move, succeed, to } = await start(source, "");
  if (source === path) to.node.write(path, { other: "1" });
  await succeed(move);
  expect(host()?.name).toBe(to.name);
});

test.each([
  ["service scale shop_db=1", "is still writing"],
  ["service scale shop_db=0", "has other"],
  ["stack rm -y shop", "has other"],
  ["service update shop_db --mount-rm /a --accept-risk drop:shop_db:/a", "has other"],
])("the choice of a stale import after %s needs consent", async (change, reason) => {
  const { refuse, succeed, to, world } = await start("own");
  const line = `volume import shop_own /shop/a.tar --node ${to.name}`;
  const imported = await world.run({ line, files: { "a.tar": toArchive({ old: "1" }) } });
  expect(imported.exitCode, imported.stderr).toBe(0);
  await succeed(change);
  const choose = `volume choose shop_own --node ${to.name}`;
  await refuse(choose, reason, "--force");
  await succeed(`${choose} --force`);
});

const create = "service create -d --restart-delay 1s --name";

test.each([
  ["a removed service with its own label", "", "--protect-data", ["service rm db"]],
  [
    "a service with its own label that has lost the mount",
    "",
    "--protect-data",
    ["service update db --mount-rm /a --constraint-rm node.hostname==h1 --accept-risk drop:db:/a"],
  ],
  [
    "a removed service, which a global one reads",
    "safe",
    "",
    [
      "service rm db",
      `${create} agent --mode global --volume shop_own:/a:ro --accept-risk split:agent:/a other`,
    ],
  ],
  [
    "a removed service, which an unprotected one reads",
    "safe",
    "",
    [`${create} agent --protect-data=false --volume shop_own:/a:ro other`, "service rm db"],
  ],
  ["a removed global service", "", "--protect-data --mode global", ["service rm db"]],
])("a stale import needs consent to replace the data of %s", async (_, safe, flags, changes) => {
  const scenario = new Scenario(1);
  const { world } = scenario;
  const run = async (line: string) => {
    const result = await world.run({ line, files: { "a.tar": toArchive({ old: "1" }) } });
    await world.wait(6000);
    return result;
  };
  if (safe !== "") await scenario.do(safe);
  for (const line of [
    `${create} db --constraint node.hostname==h1 ${flags} --volume shop_own:/a box`,
    "volume import shop_own /shop/a.tar --node h2",
    "node pause h2",
    ...changes,
  ])
    expect(await run(line), line).toMatchObject({ exitCode: 0 });
  const choose = "volume choose shop_own --node h2";
  const stderr = expect.stringContaining("has other files");
  expect(await run(choose)).toMatchObject({ exitCode: 1, stderr });
  expect(await run(`${choose} --force`)).toMatchObject({ exitCode: 0 });
});

test("the choice of the original needs no consent to give up an import", async () => {
  const { from, succeed, to, world } = await start("own");
  const line = `volume import shop_own /shop/a.tar --node ${to.name}`;
  await world.run({ line, files: { "a.tar": toArchive({ old: "1" }) } });
  await succeed("stack rm -y shop");
  await succeed(`volume choose shop_own --node ${from.name}`);
});

const importOn = (host: string) => `volume import shop_own /shop/a.tar --node ${host}`;
const writeOn = (host: string) => [
  `${create} db --constraint node.hostname==${host} --volume shop_own:/a box`,
  "write",
];

test.each([
  ["imports", [importOn("h1"), importOn("h3")], ["h1", "h3"]],
  ["a writer's copy, not an import", [...writeOn("h3"), importOn("h2"), "service rm db"], ["h3"]],
  ["imports on all nodes", ["h1", "h2", "h3"].map(importOn), ["h1", "h2", "h3"]],
])("readers run only on %s", async (_, lines, hosts) => {
  for (const replicas of [1, 3]) {
    const scenario = new Scenario(1);
    const { world } = scenario;
    await scenario.do("safe");
    const readers = `${create} web --replicas ${replicas} --volume shop_own:/a:ro${hosts.length > 1 ? " --accept-risk split:web:/a" : ""} other`;
    for (const line of [...lines, readers]) {
      if (line === "write") await scenario.do(line);
      else {
        const result = await world.run({ line, files: { "a.tar": toArchive({ old: "1" }) } });
        expect(result.exitCode, result.stderr).toBe(0);
      }
      await world.wait(15_000);
    }
    const running = world.hosts.flatMap((it) => it.listRunning().map(() => it.name));
    expect(running).toHaveLength(replicas);
    expect(hosts).toEqual(expect.arrayContaining(running));
    expect(new Set(running).size).toBe(Math.min(replicas, hosts.length));
    const errors = world.view.find("task", { by: "all" }).flatMap(({ status }) => status.err || []);
    expect(errors).toEqual([]);
    expect((await world.run({ line: "status" })).stdout).not.toContain("data-missing");
  }
});

test("the choice of a scaled-away replica's copy is refused, since it would change nothing", async () => {
  const { from, host, refuse, succeed, to, world } = await start("own", "");
  await succeed("service scale shop_db=3");
  await world.do("write");
  await succeed("service scale shop_db=1");
  await world.wait(15_000);
  const [own, other] = host() === from ? [from, to] : [host(), from];
  await refuse(`volume choose shop_own --node ${other.name}`, "keep their own");
  await succeed(`volume choose shop_own --node ${own.name}`);
  await succeed("service scale shop_db=0");
  await refuse(`volume choose shop_own --node ${other.name}`, "keep their own");
});

test("the choice among a global service's copies is refused too", async () => {
  const { refuse, succeed, world } = await start("own");
  await succeed(`${create} agent --mode global --volume each:/a box`);
  await world.wait(15_000);
  for (const { node } of world.hosts) node.write("each", { file: "1" });
  await refuse("volume choose each --node h2 --force", "the tasks of agent keep their own");
});

test.each([true, false])(
  "a choice leaves an old copy unless both nodes have one share (%s)",
  async (isSame) => {
    const world = new AnonymousWorld();
    const [from, to] = world.hosts.map(({ node }) => node);
    const share = new Share();
    from.mount(path, isSame ? share : new DataDisk());
    from.write(path, { rows: "1" });
    await world.ctl("cluster update --defaults safe", "node pause h2", "node pause h3");
    await world.ctl(`service create --name db --volume ${path}:/a box`, "service scale db=0");
    if (isSame) to.mount(path, share);
    else to.write(path, { rows: "1" });
    const output = await world.ctl("node activate h2", `volume choose ${path} --node h2`);
    expect(/discarded|revert/.test(output), output).toBe(!isSame);
  },
);

test.each(["return to that data", "keep the new data instead"])(
  "the advice to %s works for copies that diverged before the switch",
  async (aim) => {
    const world = new AnonymousWorld();
    await world.ctl(
      "node pause h2",
      "node pause h3",
      "service create --name db --volume own:/a box",
    );
    const first = world.write("first");
    await world.ctl("service update --force db", "node activate h2");
    await world.do("power-off h1");
    await world.wait(120_000);
    const later = world.write("later");
    await world.do("power-on h1");
    await world.wait(30_000);
    await world.ctl("cluster update --defaults safe");
    await world.wait(30_000);
    const { stdout } = await world.run({ line: "status" });
    const [, advice] =
      new RegExp(`${aim}, run 'swarmctl ([^']*)'`).exec(stdout.replace(/\s+/g, " ")) ??
      expect.fail(stdout);
    await world.ctl(advice);
    await world.wait(30_000);
    expect(world.read()).toEqual(aim.startsWith("return") ? first : later);
  },
);
