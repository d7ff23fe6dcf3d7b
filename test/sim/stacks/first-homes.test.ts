// A project has run under Compose on node-3, and is first deployed from a workstation.
import { expect, test } from "vitest";
import { AnsweringHosts, colleague, namesake, server, web } from "./directory-hosts.ts";

const compose = web("./data");
const real = `${colleague.dir}/data`;

async function start(): Promise<AnsweringHosts> {
  const hosts = new AnsweringHosts();
  await hosts.ctl("cluster update --defaults safe");
  hosts.copyTo("node-3", real);
  return hosts;
}

function deploy(hosts: AnsweringHosts, flags: string, checkout = colleague, name = "file") {
  const files = { "compose.yaml": compose, [`data/${name}`]: "1" };
  return hosts.run({ line: `stack deploy${flags}`, files, checkout });
}

test("a new home is said to start empty", async () => {
  const { exitCode, stderr } = await deploy(await start(), "", namesake, ".gitkeep");
  expect(stderr).toMatch(/\.\/data starts empty on node-\d.*--home NODE:DIRECTORY/);
  expect(exitCode).toBe(0);
});

test("leaving the checkout's files behind is a risk", async () => {
  const hosts = await start();
  expect((await deploy(hosts, "", namesake)).exitCode).toBe(1);
  expect(hosts.tasks).toEqual([]);
  expect((await deploy(hosts, " --accept-risk drop:shop_web:/data", namesake)).exitCode).toBe(0);
  expect((await deploy(hosts, "", namesake)).exitCode).toBe(0);
});

test.each([
  [namesake.dir, false],
  [namesake.dir, true],
  [colleague.dir, false],
  [colleague.dir, true],
])("the advice leads from %s to the project's files (written: %s)", async (dir, isWritten) => {
  const hosts = await start();
  await hosts.ctl("stack deploy --home node-1", compose, { ...namesake, dir });
  if (isWritten) await hosts.writeFiles(`${dir}/data`);
  const home = ` --home node-3:${colleague.dir}`;
  const { stderr } = await deploy(hosts, "");
  expect(stderr).toContain("the service does not see");
  expect(stderr).toContain(home);
  const needsStop = isWritten || dir === colleague.dir;
  expect(stderr.includes("stack rm shop")).toBe(needsStop);
  if (needsStop) {
    const refused = await deploy(hosts, home);
    expect(refused.stderr).toMatch(/stack rm shop.*repeat this command/);
    await hosts.ctl("stack rm shop");
  }
  // The project's files are smaller than those that the service has written since.
  const moved = await deploy(hosts, isWritten ? `${home} --accept-risk drop:shop_web:/data` : home);
  expect(moved.stderr).not.toMatch(/tar |away/);
  expect(moved.exitCode, moved.stderr).toBe(0);
  expect(hosts.runningOn, moved.stderr).toEqual(["node-3"]);
  expect(hosts.node("node-3").read(real)).toEqual({ file: "copied" });
  if (isWritten) expect(hosts.node("node-1").read(`${dir}/data`)).toEqual({ file: "written" });
  expect((await deploy(hosts, "")).stderr).not.toContain("Warning");
});

test.each([
  ["replaced", "move the original back"],
  ["missing", "mount its share or disk"],
  ["emptied", "put the files back"],
])("a wait gives the remedy for a directory that is %s", async (fate, remedy) => {
  const hosts = await start();
  const path = `${server.dir}/data`;
  await hosts.ctl("stack deploy", compose);
  await hosts.writeFiles(path);
  const node = hosts.node("node-2");
  if (fate === "emptied") {
    await hosts.ctl("service scale shop_web=0");
    await hosts.wait(20_000);
    node.remove(`${path}/file`);
  } else node.rename(path, "/srv/old");
  if (fate === "replaced") node.write(path, { other: "" });
  const line = fate === "emptied" ? "stack deploy" : "service update shop_web --force";
  const output = await hosts.ctl(line, compose, server, 7);
  expect(output.split("Fix:")[1]).toContain(remedy);
  expect(output.includes("rollback")).toBe(fate === "missing");
});

test("--lenient deploys without the checkout's files only if they are not protected", async () => {
  const hosts = await start();
  const refused = await deploy(hosts, " --lenient", namesake);
  expect(refused.stderr).toContain("--accept-risk drop:shop_web:/data");
  expect([refused.exitCode, hosts.tasks]).toEqual([1, []]);
  const { exitCode, stderr } = await deploy(new AnsweringHosts(), " --lenient", namesake);
  expect([exitCode, stderr]).toEqual([0, expect.stringContaining("./data has no files")]);
});

test("--lenient does not accept a new directory whose files a settled home lacks", async () => {
  const hosts = await start();
  await hosts.ctl("stack deploy", compose, namesake);
  await hosts.writeFiles(`${namesake.dir}/data`);
  const file = compose.replace("['./data:/data']", "['./data:/data', './more:/more']");
  const files = { "compose.yaml": file, "more/file": "1" };
  const result = await hosts.run({ line: "stack deploy --lenient", files, checkout: namesake });
  expect(result.stderr).toContain("--accept-risk drop:shop_web:/more");
  expect(result.exitCode).toBe(1);
});
