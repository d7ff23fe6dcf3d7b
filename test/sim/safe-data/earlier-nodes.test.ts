// With safe defaults, a node of an earlier release starts no task of a protected service.
import { expect, test } from "vitest";
import { leaderFeatures } from "../../../packages/spec/src/policies/index.ts";
import { findDowngradeObstacles } from "../../../packages/swarmctl/src/hosts/up/downgrade.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { present } from "../engine/present.ts";
import { Scenario } from "./scenario.ts";

const create = (flags: string) => `service create --detach --name web ${flags} box`;
const pinned = "--constraint node.hostname==h1";
const tooOld = "swarmd is too old for protected data";

async function start(isSafe = true) {
  const scenario = new Scenario(1);
  const { world } = scenario;
  await scenario.do(isSafe ? "safe" : "wait 1");
  const run = async (line: string, code: number | "any" = 0): Promise<string> => {
    const { exitCode, stderr, stdout } = await world.run({ line });
    if (code !== "any") expect(exitCode, `${line}: ${stderr}`).toBe(code);
    await world.wait(15_000);
    return (stdout + stderr).replace(/\s+/g, " ");
  };
  const install = async (release: "earlier" | "current"): Promise<void> => {
    const { agent } = present(world.hosts[0], "h1");
    const description = present(world.view.get("node", agent.nodeId)?.description, "description");
    const features = leaderFeatures.filter((it) => release === "current" || it !== "safe-defaults");
    const labels = { ...description.engine?.labels, "swarmkit.ts.features": features.join() };
    const changed = { ...description, engine: { ...description.engine, labels } };
    agent.description = changed;
    world.swarm.write((tx) => {
      const node = present(tx.get("node", agent.nodeId), "node");
      return succeed(tx.update("node", { ...node, description: changed }));
    });
    await world.wait(15_000);
  };
  const running = () => world.hosts.flatMap((it) => it.listRunning().map(() => it.name));
  return { install, run, running, world };
}

test.each([
  ["--replicas 3", "upgrade", ["h2", "h2", "h3"]],
  ...["upgrade", "advice", "docker"].flatMap((remedy) => [
    [pinned, remedy, []],
    ["--mode global", remedy, ["h2", "h3"]],
  ]),
  [`--mode replicated-job ${pinned}`, "upgrade", []],
] as const)("a service with %s avoids the node until: %s", async (flags, remedy, hosts) => {
  const { install, run, running, world } = await start();
  await install("earlier");
  await run(create(flags));
  expect(new Set(running())).toEqual(new Set(hosts));
  if (flags === "--replicas 3") return;
  const advice = "service update web --protect-data=false";
  for (const line of ["status", "task why web"])
    expect(await run(line, "any")).toMatch(new RegExp(`${tooOld}.*upgrade h1.*${advice}`));
  if (remedy === "upgrade") await install("current");
  else await run(remedy === "advice" ? `${advice} -d` : "cluster update --defaults docker");
  const started = world.view
    .find("task", { by: "all" })
    .filter((it) => /RUNNING|COMPLETE/.test(it.status.state));
  expect(started.map(({ nodeId }) => world.hostOf(nodeId)?.name)).toContain("h1");
});

test("with Docker's defaults, even a protected service starts there", async () => {
  const { install, run, running } = await start(false);
  await install("earlier");
  await run(create(`${pinned} --protect-data`));
  expect(running()).toEqual(["h1"]);
});

test.each([
  ["--volume own:/a", "service update -d --force web"],
  ["--volume /a", "service update -d --env-add A=1 web"],
  ["--volume /srv/a:/a", "service scale -d web=0"],
  ["", "service scale -d web=0"],
  ["--mode global --volume own:/a", "service update -d --force web"],
])("a task with '%s' keeps running, and '%s' asks", async (flags, line) => {
  const { install, run, running, world } = await start();
  await run(create(`${pinned} ${flags}`));
  await world.do("write");
  await install("earlier");
  await run("service update -d --label-add a=1 web");
  expect(await run(line, 1)).toContain(`web would stay stopped on h1, whose ${tooOld}`);
  expect(running()).toEqual(["h1"]);
  await run("service update -d web --protect-data=false");
  await run("service update -d --force web");
  expect(running()).toEqual(["h1"]);
});

test.each(["upgrade", "advice"])("a replica waits for its data there until: %s", async (remedy) => {
  const { install, run, running, world } = await start();
  await run(create("--volume own:/a"));
  await run("service move web.1 h1", "any");
  await world.do("write");
  await install("earlier");
  for (const host of world.hosts)
    for (const { id } of host.listRunning()) host.agent.exit(id, "FAILED");
  await world.wait(60_000);
  expect(running()).toEqual([]);
  const advice = "service update web --protect-data=false";
  for (const line of ["status", "task why web"])
    expect(await run(line, "any")).toMatch(new RegExp(`h1.*${tooOld}.*upgrade.*${advice}`));
  await (remedy === "upgrade" ? install("current") : run(`${advice} -d`));
  expect(running()).toEqual(["h1"]);
});

test("a move to such a node leaves the replica running", async () => {
  const { install, run, running, world } = await start();
  await install("earlier");
  await run(create("--volume own:/a"));
  await world.do("write");
  const before = running();
  expect(await run("service move web.1 h1", 1)).toContain(tooOld);
  expect(running()).toEqual(before);
});

test.each(["backup restore web", "task rm web.1"])("'%s' stops no replica there", async (line) => {
  const { install, run, running, world } = await start();
  await run(create(`${pinned} --volume own:/a --backup-method live`));
  await world.do("write");
  await run("backup run web");
  await install("earlier");
  expect(await run(line, 1)).toContain(tooOld);
  expect(running()).toEqual(["h1"]);
});

test("a worker is downgraded only with Docker's defaults", async () => {
  const { run, world } = await start();
  const plan = { role: "worker", host: { settings: [], wanted: { name: "h1" } } };
  expect(findDowngradeObstacles(plan, "0.5.0", world.view)).toMatchObject([
    { remedy: expect.stringContaining("cluster update --defaults docker") },
  ]);
  await run("cluster update --defaults docker");
  expect(findDowngradeObstacles(plan, "0.5.0", world.view)).toEqual([]);
});
