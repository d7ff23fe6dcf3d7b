// At a mount's first use, the home is compared with the checkout.
import { expect, test } from "vitest";
import { AnsweringHosts, namesake, server, web } from "./directory-hosts.ts";

const home = "/srv/home";
const unplaced = "deploy: {placement: {constraints: [node.labels.a==b]}}";
const toFiles = (names: string) => Object.fromEntries(names.split(" ").map((it) => [it, "1"]));

async function start(present = "", defaults = "safe") {
  const hosts = new AnsweringHosts();
  await hosts.ctl(`cluster update --defaults ${defaults}`);
  const put = (names: string, directory = home) =>
    hosts.node("node-2").write(directory, toFiles(names));
  if (present !== "") put(present);
  /** Each mount gets a service: s0, s1 and so on. */
  const deploy = async (mounts: string, local: string, flags = "", checkout = namesake) => {
    const services = mounts
      .split(" ")
      .map((it, at) => `s${at}: {image: i${at}, volumes: ['${it}']}`);
    const files = { ...toFiles(local), "compose.yaml": `services: {${services.join(", ")}}` };
    const line = `stack deploy --home node-2:${home}${flags}`;
    const result = await hosts.run({ line, files, checkout });
    const copied = [...result.stderr.matchAll(/find -H \/srv\/home(\S*)/g)].map(
      (it) => `.${it[1]}`,
    );
    return { ...result, copied: copied.join(" ") };
  };
  return { deploy, hosts, put };
}

test.each([
  ["./data:/d ./data/up:/u:ro", "data/m data/up/m", "", "./data"],
  ["./data/up:/u ./data:/d:ro", "data/m data/up/m", "", "./data"],
  ["./data:/d ./data/up:/u:ro", "data/up/m", "", "./data"],
  ["./data:/d ./data/up:/u:ro", "data/m data/up/m", "data/up/m", "./data"],
  ["./data:/d ./data/up:/u:ro", "data/m data/up/m", "data/own", "./data/up"],
  [
    "./data:/d ./conf:/c:ro ./app.ini:/a:ro",
    "data/m conf/m app.ini",
    "",
    "./conf ./data ./app.ini",
  ],
  ["./data:/d ./more:/m", "data/m more/m", "", "./data ./more"],
  ["./data:/d", "data/m", "data/.gitkeep data/up/.gitignore", "./data"],
  [".:/app ./data:/d", "data/m", "", "."],
  [".:/app ./data:/d", "data/m", "compose.yaml data/.gitkeep", "./data"],
])("%s with %s, on a home with %j, copies %s", async (mounts, local, present, copied) => {
  const { deploy, hosts, put } = await start(present);
  const refused = await deploy(mounts, local);
  expect([refused.exitCode, refused.copied], refused.stderr).toEqual([1, copied]);
  expect(refused.stderr.match(/^Error/gm)).toHaveLength(1);
  expect(refused.stderr.includes("--lenient")).toBe(copied === "./data/up");
  expect(refused.stderr.includes("--exclude=./up")).toBe(present === "data/up/m");
  expect(hosts.tasks).toEqual([]);
  put(`${local} compose.yaml`);
  const deployed = await deploy(mounts, local);
  expect([deployed.exitCode, deployed.copied], deployed.stderr).toEqual([0, ""]);
});

test.each([
  ["./data:/d", "data/m", "data/deep/other"],
  ["./data:/d", "data/up/.gitkeep", ""],
  ["./data:/d ./data/up:/u:ro", "data/.gitkeep data/up/m", "data/up/other"],
  [".:/app ./data:/d", "data/m new", "compose.yaml data/other"],
])("%s with %s deploys on a home with %j", async (mounts, local, present) => {
  const { copied, exitCode, stderr } = await (await start(present)).deploy(mounts, local);
  expect([exitCode, copied], stderr).toEqual([0, ""]);
});

test("--lenient is advised only once the risks are accepted", async () => {
  const { deploy } = await start();
  const run = (flags: string) => deploy("./data:/d ./conf:/c:ro", "data/m conf/m", flags);
  const { stderr } = await run("");
  expect(stderr).toMatch(/\.\/conf, \.\/data have no files.*--accept-risk drop:shop_s0:\/d/s);
  expect(stderr).not.toContain("--lenient");
  expect((await run(" --accept-risk drop:shop_s0:/d")).stderr).toContain("--lenient deploys");
  expect((await run(" --lenient --detach")).exitCode).toBe(1);
  expect((await run(" --lenient --detach --accept-risk drop:shop_s0:/d")).exitCode).toBe(0);
});

test("only a mount that is added later is compared again", async () => {
  const { deploy } = await start("data/up/.gitkeep");
  expect((await deploy("./data/up:/u", "data/m")).exitCode).toBe(0);
  expect((await deploy("./data/up:/u", "data/m data/up/m")).exitCode).toBe(0);
  const added = await deploy("./data/up:/u ./data:/d:ro", "data/m");
  expect([added.exitCode, added.copied]).toEqual([1, "./data"]);
});

test("without protection, a home with placeholders only causes a warning", async () => {
  const { deploy } = await start("data/.gitkeep", "docker");
  expect(await deploy("./data:/d", "data/m")).toMatchObject({ exitCode: 0, copied: "./data" });
});

test("a second checkout on the home's node is copied without SSH", async () => {
  const { stderr } = await (await start()).deploy("./data:/d", "data/m", "", server);
  expect(stderr).toContain("| sh -c ");
});

test("a home does not move to a new clone without its data", async () => {
  const { deploy, hosts, put } = await start("data/m");
  await deploy("./data:/d", "data/.gitkeep");
  await hosts.ctl("stack rm shop");
  put("data/.gitkeep", "/srv/clone");
  const compose = "services: {s0: {image: i0, volumes: ['./data:/d']}}";
  const output = await hosts.ctl("stack deploy --home node-2:/srv/clone", compose, namesake, 1);
  expect(output).toContain("--accept-risk drop:shop_s0:/d");
});

test("a service that no node can run yet is compared with its home", async () => {
  const { hosts } = await start();
  const files = { "compose.yaml": web("./data", unplaced), "data/m": "1" };
  const { stderr } = await hosts.run({ line: "stack deploy --detach", files, checkout: namesake });
  expect(stderr).toContain("--accept-risk drop:shop_web:/data");
});

test("a refusal that advises --lenient for another reason shows the risk", async () => {
  const { hosts } = await start();
  await hosts.ctl("stack deploy", "services: {edge: {image: edge}}");
  const compose = web("./data").replace("{web", `{edge: {image: edge, ${unplaced}}, web`);
  const files = { "compose.yaml": compose, "data/m": "1" };
  const { stderr } = await hosts.run({ line: "stack deploy", files, checkout: namesake });
  expect(stderr).toMatch(/Risk: service shop_web will not see the files.*--lenient/s);
});
