// A config or a secret can take a service's data away, although its mounts stay.
import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

type Contents = Readonly<Record<string, string>>;

async function start() {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe");
  /** `contents` has the files by their targets. */
  const deploy = async (db: object, contents: Contents = {}, flags = "", kind = "configs") => {
    const all = Object.entries(contents).map(([target, text], at) => ({
      source: `file${at}`,
      target,
      text,
    }));
    const compose = {
      services: { db: { ...db, [kind]: all.map(({ source, target }) => ({ source, target })) } },
      volumes: { data: {} },
      [kind]: Object.fromEntries(all.map(({ source }) => [source, { file: `./${source}` }])),
    };
    const files = Object.fromEntries(all.map(({ source, text }) => [source, text]));
    const result = await world.run({
      line: `stack deploy --resolve-image never ${flags} shop`.replace("  ", " "),
      files: { ...files, "compose.yaml": JSON.stringify(compose) },
    });
    await world.wait(4000);
    return { exitCode: result.exitCode, output: result.stdout + result.stderr };
  };
  return { deploy, world };
}

const conf = "/etc/redis.conf";
const redis = (flags = conf) => ({
  image: "redis:7",
  volumes: ["data:/data"],
  command: `redis-server ${flags}`,
});

test.each([
  ["dir /data", "dir /private", "", 1],
  ["dir ./", "dir private", "", 1],
  ["port 1", "appendonly yes", "", 1],
  ["appendonly yes", "# appendonly yes", "", 1],
  ["appendonly yes", "appendonly yes\nappendonly no", "", 1],
  ["port 1", '\tDBFILENAME  "private.rdb" \r\n', "", 1],
  ["appendonly yes", "appendonly yes\nappendfilename private", "", 1],
  ["appendonly yes\nappenddirname private", "appendonly yes", "", 1],
  ["", "appendonly yes", "", 1],
  ["appendonly yes", "", "", 1],
  ["", "dir ./\r\nappendonly no\r\ndbfilename 'dump.rdb'\r\n", "", 0],
  ["dir /data\nappendonly yes", 'Dir "/d\\x61ta/"\nappendonly YES\nmaxmemory 1gb', "", 0],
  ["appendonly no", "appendonly yes\ndir /private", "--appendonly no --dir /data", 0],
  ["port 1", `port 2\ninclude ${conf}`, "", 0],
])("redis.conf changed from %j to %j, with %j, exits with %i", async (old, next, flags, code) => {
  const { deploy, world } = await start();
  const apply = (text: string, more = "") =>
    text ? deploy(redis(`${conf} ${flags}`), { [conf]: text }, more) : deploy(redis(""), {}, more);
  expect((await apply(old)).exitCode).toBe(0);
  world.write("rows", "/data");
  for (const more of ["--dry-run", ""]) {
    const { exitCode, output } = await apply(next, more);
    expect(output.includes("drop:shop_db:/data"), output).toBe(code === 1);
    expect(output).not.toContain("private");
    if (more === "") expect(exitCode, output).toBe(code);
  }
  expect((await apply(next, "--accept-risk drop:shop_db:/data")).exitCode).toBe(0);
});

test.each([
  ["appendonly yes\ndir /data/db\nport 1", 0],
  ["dir /data/db", 1],
  ["appendonly yes", 1],
])("a removed Redis that returns with %j exits with %i", async (next, code) => {
  const { deploy, world } = await start();
  await deploy(redis(), { [conf]: "appendonly yes\ndir /data/db" });
  world.write("rows", "/data");
  await world.wait(4000);
  await world.ctl("stack rm shop");
  const { exitCode, output } = await deploy(redis(), { [conf]: next });
  expect([exitCode, output.includes("drop:shop_db:/data")], output).toEqual([code, code === 1]);
});

test.each(["configs", "secrets"])("Redis's included %s count", async (kind) => {
  const { deploy } = await start();
  const apply = (text: string, other: string) =>
    deploy(
      redis(),
      { [conf]: "include /etc/redis/*.conf", "/etc/redis/a.conf": text, "/etc/b.conf": other },
      "",
      kind,
    );
  await apply("appendonly yes", "port 1");
  expect((await apply("appendonly yes", "dir /tmp")).exitCode).toBe(0);
  expect((await apply("appendonly no", "dir /tmp")).output).toContain("drop:shop_db:/data");
});

test("a setting may move between a flag, a config and a mounted file", async () => {
  const { deploy, world } = await start();
  for (const { node } of world.hosts) node.write("/srv/redis.conf", { "": "appendonly yes" });
  const mounted = { ...redis(), volumes: ["data:/data", `/srv/redis.conf:${conf}:ro`] };
  const asConfig = () => deploy(redis(), { [conf]: "appendonly yes" });
  await deploy(redis("--appendonly yes"));
  for (const step of [asConfig, () => deploy(mounted), asConfig]) {
    const { exitCode, output } = await step();
    expect(exitCode, output).toBe(0);
  }
  await world.ctl("stack rm shop");
  expect((await asConfig()).exitCode).toBe(0);
});

test("a single update is judged by the stored config", async () => {
  const { deploy, world } = await start();
  await deploy(redis(), { [conf]: "port 1" });
  await deploy(redis(), { [conf]: "appendonly yes" }, "--accept-risk drop:shop_db:/data");
  const { exitCode, stderr } = await world.run({ line: "service rollback shop_db" });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("changes 'appendonly' with")]);
});

test.each([
  ["data:/a", "/a/sub/rows", "configs", {}, 1],
  ["data:/a", "/a/sub/rows", "secrets", {}, 1],
  ["data:/a", "/a/sub/rows", "configs", { deploy: { mode: "global" } }, 1],
  ["/a", "/a/sub/rows", "configs", {}, 1],
  ["/srv/db:/a", "/a/sub/rows", "configs", {}, 1],
  ["data:/a", "/a/sub/app.conf", "configs", {}, 0],
  ["/srv/db:/a", "/a/sub/app.conf", "configs", {}, 0],
  ["data:/a", "/sub/rows", "configs", {}, 0],
])("with %s, a file at %s in %s, and %j, exits with %i", async (mount, path, kind, more, code) => {
  const { deploy, world } = await start();
  const db = { image: "box", volumes: [mount], ...more };
  await deploy(db);
  world.write("sub/rows");
  await world.wait(4000);
  const { exitCode, output } = await deploy(db, { [path]: "one" }, "", kind);
  expect([exitCode, output.includes("hides")], output).toEqual([code, code === 1]);
  const accepted = await deploy(db, { [path]: "one" }, "--accept-risk drop:shop_db:/a", kind);
  expect(accepted.exitCode).toBe(0);
  expect((await deploy(db, { [path]: "two" }, "", kind)).exitCode).toBe(0);
});

test.each([
  ["postgres:17", "-D", {}, 1],
  ["box", "postgres -D", {}, 1],
  ["box", "/usr/bin/pg_ctl start -D", {}, 1],
  ["box", "-D", { POSTGRES_DB: "shop" }, 1],
  ["box", "-D", {}, 0],
  ["box", "curl -D", { POSTGRES_DB: "shop" }, 0],
])("another path for %s with '%s' and %j exits with %i", async (image, flag, environment, code) => {
  const { deploy } = await start();
  const db = { image, environment, volumes: ["data:/a"] };
  await deploy({ ...db, command: `${flag} /a/one` });
  const { exitCode, output } = await deploy({ ...db, command: `${flag} /a/two` });
  expect([exitCode, output.includes("drop:shop_db:/a")], output).toEqual([code, code === 1]);
});

test.each([
  ["/etc/app.conf", "config", 0],
  ["/etc/app.conf", ":ro", 0],
  ["/etc/app.conf", "", 1],
  ["/etc/acme.json", "config", 1],
  ["/data/users.yml", ":ro", 1],
])("a writable file at %s, replaced by %j, exits with %i", async (target, next, code) => {
  for (const lines of [[], ["stack rm shop"]]) {
    const { deploy, world } = await start();
    for (const { node } of world.hosts) node.write("/s/new", { "": "two" });
    world.hosts[0].node.write("/s/old", { "": "one" });
    await deploy({ image: "box", volumes: [`/s/old:${target}`] });
    await world.wait(15_000);
    await world.ctl(...lines);
    const { exitCode, output } = await (next === "config"
      ? deploy({ image: "box" }, { [target]: "two" })
      : deploy({ image: "box", volumes: [`/s/new:${target}${next}`] }));
    expect([exitCode, output.includes("drop:shop_db")], output).toEqual([code, code === 1]);
    expect(output.includes("with :ro")).toBe(next === "");
  }
});
