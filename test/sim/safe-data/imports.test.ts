// Whatever a service has done before an import, and whatever starts its tasks afterward: unless the user was asked, no task
// starts on an empty volume beside the import, and none picks among different imports. A node's own data raises no question.
import { expect, test } from "vitest";
import { toArchive } from "../node/memory-programs.ts";
import { AnonymousWorld } from "../volumes/anonymous-world.ts";
import { Scenario } from "./scenario.ts";

const hosts = ["h1", "h2", "h3"];
const services = ["global", "per-node", "replicas", "single"].flatMap((mode) =>
  [true, false].map((writes) => ({ mode, writes })),
);
const histories = ["none", "ran empty", "wrote", "removed"];
/** The swarm does not compare imports, so equal ones on all nodes stand for different ones too. */
const imports = [["h2"], ["h2", "h3"], hosts];
const starts = ["create", "scale", "deploy", "rollback", "label", "reader"];

const rows = services
  .flatMap((service) => histories.map((history) => ({ ...service, history })))
  .flatMap((row) => imports.map((on) => ({ ...row, on })))
  .flatMap((row) => starts.map((start) => ({ ...row, start })))
  .filter(({ history, mode, start, writes }) => {
    if (history === "wrote" && !(writes && isSpread(mode))) return false;
    if (start === "rollback") return history === "ran empty" || history === "wrote";
    if (start === "scale") return mode !== "global";
    if (start === "create") return history === "none" || history === "removed";
    return start !== "reader" || writes;
  });

type Row = (typeof rows)[number];

function isSpread(mode: string): boolean {
  return mode === "global" || mode === "per-node";
}

function toFile({ mode, writes }: Row, label: string, count = mode === "single" ? 1 : 3): string {
  const placement = {
    constraints: [`node.labels.${label}==1`],
    ...(mode === "per-node" && { max_replicas_per_node: 1 }),
  };
  const deploy = {
    ...(mode === "global" ? { mode } : { replicas: count }),
    ...(mode === "replicas" && writes && { labels: { "swarmkit.ts.mounts": "/c=shared" } }),
    placement,
  };
  // Containers write to this path only when they are told to.
  const web = { image: "box", volumes: [writes ? "own:/c" : "own:/c:ro"], deploy };
  return JSON.stringify({ services: { web }, volumes: { own: { name: "own" } } });
}

async function play(row: Row) {
  const { history, mode, on, start } = row;
  const scenario = new Scenario(1);
  const { world } = scenario;
  await scenario.do("safe");
  const attempt = async (line: string, file = "") => {
    const files = { "compose.yaml": file, "a.tar": toArchive({ imported: "1" }) };
    const result = await world.run({ line, files });
    await world.wait(line.startsWith("node") ? 2000 : 12_000);
    return result.exitCode === 0 ? "" : result.stderr;
  };
  const run = async (line: string, file = "") => expect(await attempt(line, file), line).toBe("");
  const label = async (flag: string) => {
    for (const host of hosts) await run(`node update ${host} ${flag}`);
  };
  const deploy = "stack deploy -d --lenient -c compose.yaml shop";
  const [active, idle] = [
    toFile(row, "z"),
    mode === "global" ? toFile(row, "no") : toFile(row, "z", 0),
  ];
  await label("--label-add z=1");
  if (history !== "none") await run(deploy, active);
  if (history === "wrote") for (const { node } of world.hosts) node.write("own", { own: "1" });
  if (history === "removed") await run("stack rm -y shop");
  const exists = history === "ran empty" || history === "wrote";
  const drop = "--accept-risk drop:shop_web:/c";
  if (start === "label") {
    // Labels that returned one at a time would leave the constraint only one import, which is a choice.
    for (const flag of ["--label-rm z", "--availability pause", "--label-add z=1"])
      await label(flag);
    if (!exists) await run(deploy, active);
  } else if (start !== "create") {
    await run(`${deploy} ${drop}`, idle);
  }
  await world.wait(15_000);
  for (const host of on) await run(`volume import own /shop/a.tar --node ${host} --replace`);
  let refusal = "";
  if (start === "label") await label("--availability active");
  else if (start === "rollback") refusal = await attempt("service rollback -d shop_web");
  else if (start === "scale")
    refusal = await attempt(`service scale -d shop_web=${mode === "single" ? 1 : 3}`);
  else refusal = await attempt(deploy, active);
  if (start === "reader")
    refusal += await attempt("service create -d --name reader --volume own:/c:ro other");
  await world.wait(15_000);
  const running = world.hosts.flatMap((it) => it.listRunning().map(() => it.name));
  const waits = world.view
    .find("task", { by: "all" })
    .filter((it) => it.desiredState === "RUNNING" && it.status.state !== "RUNNING");
  return { refusal, running, waits: waits.map(({ status }) => status.err) };
}

test.each(rows)("$mode, writes: $writes, $history, import on $on, $start", async (row) => {
  const { history, mode, on, start, writes } = row;
  const { refusal, running, waits } = await play(row);
  const count = (mode === "single" ? 1 : 3) + (start === "reader" ? 1 : 0);
  // Replicas that have never had a node each are asked when they first part.
  const isFirstSplit =
    mode === "per-node" && history === "none" && !["create", "label"].includes(start);
  const fits = isSpread(mode)
    ? on.length === hosts.length && writes && !isFirstSplit
    : on.length === 1;
  if (history === "wrote" || fits)
    expect([refusal, waits, running.length]).toEqual(["", [], count]);
  if (history === "wrote") return;
  expect(on).toEqual(expect.arrayContaining(running));
  if (!isSpread(mode) && on.length > 1) expect(running).toEqual([]);
  if (refusal !== "") expect(refusal).toContain("--accept-risk split:");
  else expect(running.length + waits.length).toBe(count);
  for (const wait of waits) expect(wait).toMatch(/^waits for (volume own|node h)/);
});

async function start(...lines: readonly string[]) {
  const scenario = new Scenario(1);
  const { world } = scenario;
  await scenario.do("safe");
  const run = async (line: string): Promise<string> => {
    const { exitCode, stderr, stdout } = await world.run({ line });
    expect(exitCode, `${line}: ${stderr}`).toBe(0);
    await world.wait(15_000);
    return stdout.replace(/\s+/g, " ");
  };
  for (const line of lines) await run(line);
  const running = () => world.hosts.flatMap((it) => it.listRunning().map(() => it.name));
  return { run, running, world };
}

const importOn = (host: string, name = "own") => `volume import ${name} /shop/a.tar --node ${host}`;
const create = (flags: string) => `service create -d --name web --volume own:/c ${flags} box`;
const perNode = "--replicas 3 --replicas-max-per-node 1";

test.each([
  ["a replica", [create("--constraint node.hostname==h1")], ["h1"]],
  ["a global service", [create("--mode global --constraint node.hostname!=h2")], ["h1", "h3"]],
])("%s that was running without files at an import is replaced", async (_, lines, expected) => {
  const { running } = await start(...lines, importOn("h2"), "service update web --force");
  expect(running()).toEqual(expected);
});

test.each([
  ["volume import", ["h1", "h2"]],
  ["volume choose", ["h1", "h2"]],
])("a replica that needs its own node waits until the advised %s", async (command, expected) => {
  const pauses = hosts.map((it) => `node pause ${it}`);
  const lines = [...pauses, create(perNode), importOn("h2"), "node activate h1 h2 h3"];
  const { run, running, world } = await start(...lines);
  expect(running()).toEqual(["h2"]);
  const task = world.view.find("task", { by: "all" }).find((it) => it.status.state === "PENDING");
  const advice = new RegExp(`'swarmctl (${command} [^']+)'`).exec(
    await run(`task why ${task?.id}`),
  );
  await run(advice?.[1]?.replace("FILE", "/shop/a.tar") ?? "");
  expect(running()).toEqual(expected);
});

test.each([perNode, "--mode global"])(
  "a split is accepted after %s has run empty",
  async (mode) => {
    const again = create(`${mode} --accept-risk split:web:/c`);
    const { running } = await start(create(mode), "service rm web", importOn("h2"), again);
    expect(running()).toEqual(hosts);
  },
);

test("a writer and its reader wait for the choice between imports, and the command ends at once", async () => {
  const { run, running, world } = await start(importOn("h2"), importOn("h3"));
  const startMs = world.swarm.now;
  const { exitCode } = await world.run({ line: create("").replace(" -d", "") });
  expect([exitCode, world.swarm.now - startMs < 10_000]).toEqual([7, true]);
  await run("service create -d --name reader --volume own:/c:ro other");
  expect(running()).toEqual([]);
  await run("volume choose own --node h3 --force");
  expect(running()).toEqual(["h3", "h3"]);
});

test("a job with files on two nodes is not advised to move a replica", async () => {
  const job = create("--mode replicated-job --volume more:/b");
  const { run } = await start(importOn("h2"), importOn("h3", "more"), job);
  const advice = await run("task why web");
  expect(advice).toContain("swarmctl volume export own");
  expect(advice).not.toContain("service move");
});

test("a left copy that has been emptied is not reported as diverged", async () => {
  const { running, world } = await start(create(perNode.replace("3", "2")));
  const left = world.hosts.find((it) => it.name === running()[0]);
  await world.do(`power-off ${left?.name}`);
  await world.wait(120_000);
  for (const { node } of world.hosts) node.write("own", { file: "1" });
  await world.wait(120_000);
  await world.do(`power-on ${left?.name}`);
  await world.wait(30_000);
  const status = async () => (await world.run({ line: "status" })).stdout;
  expect(await status()).toContain("has diverged");
  left?.node.clear("own");
  await world.wait(120_000);
  expect(await status()).not.toContain("has diverged");
});

test("a split that is accepted in a rollback holds no task", async () => {
  const { running } = await start(
    "service create -d --name web --mode global --volume own:/c:ro box",
    "service update -d web --mount-rm /c",
    importOn("h2"),
    "service rollback -d web --accept-risk split:web:/c",
  );
  expect(running()).toEqual(hosts);
});

test("without protection, a job reads its node's files when they have been imported again", async () => {
  const world = new AnonymousWorld();
  await world.ctl(
    importOn("h3"),
    "service create --name web --mode replicated-job --volume own:/c:ro box",
    importOn("h2"),
    `${importOn("h3")} --replace`,
    "service update --force web",
  );
  const tasks = world.view.find("task", { by: "all" });
  expect(tasks.map(({ nodeId }) => world.hostOf(nodeId)?.name)).toEqual(["h3"]);
});
