// A global task waits on a node that becomes eligible without the files that the other nodes were given.
import { expect, test } from "vitest";
import { Scenario } from "./scenario.ts";

const importOn = (host: string) => `volume import own /shop/a.tar --node ${host}`;
const label = (host: string) => `node update ${host} --label-add z=1`;
const create = (mount: string, flags = "") =>
  `service create --detach --name web --mode global --constraint node.labels.z==1 ${flags} --volume ${mount} box`;
const consent = "--accept-risk split:web:/a";
const waiting = "waits for volume own: h2 lacks its files, which are only on h1";
const mounts = ["own:/a:ro", "own:/a"];

async function start(...first: readonly string[]) {
  const scenario = new Scenario(1);
  const { world } = scenario;
  await scenario.do("safe");
  const run = async (...lines: readonly string[]): Promise<string> => {
    let output = "";
    for (const line of lines) {
      if (line === "write") await world.do(line);
      else if (line === "docker") world.hosts[0]?.node.write("own", { file: "1" });
      else {
        const { exitCode, stderr, stdout } = await world.run({ line });
        expect(exitCode, `${line}: ${stderr}`).toBe(0);
        output = stdout + stderr;
      }
      await world.wait(15_000);
    }
    return output.replace(/\s+/g, " ");
  };
  await run(label("h1"), ...first);
  const running = () => world.hosts.flatMap((it) => it.listRunning().map(() => it.name));
  const status = async () => (await world.run({ line: "status" })).stdout.replace(/\s+/g, " ");
  return { run, running, status, world };
}

test.each(
  mounts.flatMap((mount) => [
    [mount, "volume import", ["h1", "h2"]] as const,
    [mount, "volume choose", ["h1", "h2"]] as const,
    [mount, "service update", ["h1"]] as const,
  ]),
)("a task with %s waits until the advised %s", async (mount, command, hosts) => {
  const { run, running, status, world } = await start(importOn("h1"), create(mount), label("h2"));
  expect(running()).toEqual(["h1"]);
  const problems = await status();
  expect(problems).toContain(waiting);
  const task = world.view.find("task", { by: "all" }).find((it) => it.status.err === waiting);
  const advice = new RegExp(`'swarmctl (${command} [^']+)'`).exec(problems)?.[1] ?? "";
  expect(await run(`task why ${task?.id}`)).toContain(advice);
  expect(await run(advice.replace("FILE", "/shop/a.tar"))).not.toMatch(/discarded|Warning/);
  expect(running()).toEqual(hosts);
  await run("service update web --force", label("h3"));
  expect(running()).toEqual(hosts);
  await run("node update h3 --label-rm z");
  expect(await status()).toContain("Problems : none");
  expect(await run("volume ls --local")).not.toContain("discarded");
});

test("a task waits at the end of a drain", async () => {
  const lines = [importOn("h1"), create("own:/a:ro"), "node update h2 --availability drain"];
  const { running, status } = await start(
    ...lines,
    label("h2"),
    "node update h2 --availability active",
  );
  expect(running()).toEqual(["h1"]);
  expect(await status()).toContain(waiting);
});

test.each(mounts)("an accepted split of %s holds for later nodes", async (mount) => {
  const { run, running, status } = await start(importOn("h1"), label("h2"), create(mount, consent));
  await run("service update web --force", label("h3"));
  expect(running()).toEqual(["h1", "h2", "h3"]);
  expect(await status()).toContain("Problems : none");
});

test("a new service of the same name does not inherit the consent", async () => {
  const lines = [importOn("h1"), label("h2"), create("own:/a:ro", consent), "service rm web"];
  const { run, running } = await start(...lines, "node update h2 --label-rm z");
  await run(create("own:/a:ro"), label("h2"));
  expect(running()).toEqual(["h1"]);
});

test("a deployment accepts a split", async () => {
  const { running, world } = await start(importOn("h1"), label("h2"));
  const deploy = { mode: "global", placement: { constraints: ["node.labels.z==1"] } };
  const file = {
    services: { web: { image: "box", volumes: ["own:/a:ro"], deploy } },
    volumes: { own: { external: true } },
  };
  const { exitCode, stderr } = await world.run({
    line: "stack deploy -c compose.yaml shop --accept-risk split:shop_web:/a",
    files: { "compose.yaml": JSON.stringify(file) },
  });
  expect(exitCode, stderr).toBe(0);
  expect(running()).toEqual(["h1", "h2"]);
});

test("an import that has been used and chosen still holds a later node", async () => {
  const used = [importOn("h1"), create("own:/a"), "write", "volume choose own --node h1"];
  const { running } = await start(...used, label("h2"));
  expect(running()).toEqual(["h1"]);
});

const app =
  "service create --detach --name app --mode global --constraint node.hostname==h1 --volume own:/b other";
const reimport = ["node update h1 --label-rm z", `${importOn("h1")} --replace`, label("h1")];

test.each([
  ["its own files", [create("own:/a"), "write"]],
  ["state that predates the service", ["docker", create("own:/a"), "write"]],
  ["a standalone container's logs", ["docker", create("own:/a:ro")]],
  ["another global service's logs", [app, "write", create("own:/a:ro")]],
  ["its own files, restored", [create("own:/a"), "write", ...reimport]],
  ["an anonymous volume", [create("/a"), "write"]],
  [
    "files from an anonymous volume",
    [create("/a"), "write", "service update web --mount-add type=volume,source=own,target=/a"],
  ],
  ["scratch space", [importOn("h1"), create("own:/a", "--mount-role /a=scratch")]],
  ["unprotected data", [importOn("h1"), create("own:/a:ro", "--protect-data=false")]],
])("a later node starts empty beside %s", async (_, lines) => {
  const { running, status } = await start(...lines, label("h2"));
  expect([...new Set(running())]).toEqual(["h1", "h2"]);
  expect(await status()).toContain("Problems : none");
});

test("a task that ran without the files before its protection is replaced", async () => {
  const { run, running } = await start(importOn("h1"), label("h2"));
  await run(create("own:/a:ro", "--protect-data=false"), "service update web --protect-data");
  await run("service update web --force");
  expect(running()).toEqual(["h1", "h2"]);
});

test("a reader waits once its node's import has disappeared", async () => {
  const shared = create("own:/a:ro", "--mount-role /a=shared");
  const { run, running, world } = await start(importOn("h1"), importOn("h2"), label("h2"), shared);
  await run("node update h2 --availability drain");
  world.hosts[1]?.node.remove("own");
  await run("node update h2 --availability active");
  expect(running()).toEqual(["h1"]);
});

test("a waiting task does not keep an update from the other nodes", async () => {
  const lines = ["node update h1 --label-rm z", importOn("h2"), label("h2"), create("own:/a:ro")];
  const { world } = await start(...lines, label("h1"), label("h3"));
  const { exitCode, stderr } = await world.run({ line: "service update web --env-add A=1" });
  expect([exitCode, stderr]).toEqual([7, expect.stringContaining("swarmctl volume import own")]);
  await world.wait(60_000);
  const tasks = world.view
    .find("task", { by: "all" })
    .filter((it) => it.status.state === "RUNNING");
  expect(tasks.map(({ spec }) => spec.container?.env)).toEqual([["A=1"]]);
});
