// A server's own setting can take its data away, although the mounts stay.
import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

const data = "/var/lib/postgresql/data";
const pgdata = (path: string) => ({ environment: { PGDATA: path } });
const aof = (more = "") => ({ command: `--appendonly yes ${more}` });
const byVariable = (AOF: string) => ({
  command: ["sh", "-c", "exec redis-server --appendonly $$AOF"],
  environment: { AOF },
});

test.each([
  ["postgres", data, {}, pgdata(`${data}/pgdata`), 1],
  ["postgres", data, pgdata(`${data}/pgdata`), {}, 1],
  ["postgres", "/pg", pgdata("/pg/a"), pgdata("/pg/b"), 1],
  ["postgres", "/var/lib/postgresql", {}, pgdata("/var/lib/postgresql/main"), 1],
  ["mariadb", "/var/lib/mysql", {}, { command: "--datadir=/var/lib/mysql/db" }, 1],
  ["redis:7", "/data", {}, { working_dir: "/var/tmp" }, 1],
  ["redis:7", "/data", {}, { command: "redis-server --dir /data/db" }, 1],
  ["postgres", data, {}, pgdata(`${data}/`), 0],
  ["postgres", data, pgdata(`${data}/pgdata`), pgdata(`${data}/pgdata`), 0],
  ["postgres", "/var/lib/postgresql", {}, pgdata("/var/lib/postgresql/19/docker"), 0],
  ["redis:7", "/data", {}, { command: "redis-server --dir /data" }, 0],
  ["redis:7", "/data", { command: "--dir /data" }, { image: "redis/redis-stack-server" }, 0],
  ["redis:7", "/db", { command: "--dir /db" }, { image: "keydb", command: "--dir /db" }, 0],
  ["redis:7", "/db", { command: "--dir /db" }, { image: "keydb" }, 1],
  ["redis:7", "/data", {}, { command: "redis-server --appendonly yes" }, 1],
  ["redis:7", "/data", { command: "--appendonly yes" }, { command: "--appendonly no" }, 1],
  ["redis:7", "/data", {}, { command: "--dbfilename app.rdb" }, 1],
  ["redis:7", "/data", aof(), aof("--appendfilename app.aof"), 1],
  ["redis:7", "/data", aof("--appenddirname log"), aof(), 1],
  ["redis:7", "/data", aof(), aof("--dbfilename app.rdb --appenddirname appendonlydir"), 0],
  ["redis:7", "/data", {}, { command: "--appendonly no --appendfilename app.aof" }, 0],
  ["derived", "/data", {}, aof(), 1],
  ["derived", "/data", {}, { command: "redis-server --dir /data/db" }, 1],
  ["redis:7", "/data", byVariable("no"), byVariable("yes"), 1],
  ["redis:7", "/data", aof(), byVariable("yes"), 0],
  ["shop", "/data", {}, { command: "wait-for redis-server 1", working_dir: "/app" }, 0],
  ["shop", "/data", {}, { working_dir: "/app" }, 0],
])("%s at %s, changed from %j to %j, exits with %i", async (image, path, old, next, exitCode) => {
  for (const lines of [[], ["stack rm shop"]]) {
    const world = new AnonymousWorld();
    await world.ctl("cluster update --defaults safe");
    const db = { image, volumes: [`data:${path}`] };
    await world.deploy({ db: { ...db, ...old } });
    for (const { node } of world.hosts)
      if (node.listVolumes().includes("shop_data")) node.write("shop_data", { file: "rows" });
    await world.wait(4000);
    await world.ctl(...lines);
    const result = await world.attempt({ db: { ...db, ...next } });
    expect(result.exitCode, result.stderr).toBe(exitCode);
    expect(result.stderr.includes(`drop:shop_db:${path}`)).toBe(exitCode === 1);
  }
});

async function withDatabase(mount: string, old: string, next: string, file: string) {
  const world = new AnonymousWorld();
  for (const { node } of world.hosts)
    node.imageEnv.set("old", [`PGDATA=${old}`]).set("next", [`PGDATA=${next}`]);
  await world.ctl(
    "cluster update --defaults safe",
    `service create --name db --volume ${mount} old`,
  );
  world.write(file, mount.split(":")[1]);
  await world.wait(4000);
  return world;
}

const home = "/var/lib/postgresql";

test.each([
  [`data:${data}`, data, `${data}/pgdata`, "PG_VERSION", `PGDATA=${data}`],
  [`data:${data}`, data, "/opt/pg", "PG_VERSION", `PGDATA=${data}`],
  ["/srv/pg:/pg", "/pg/a", "/pg", "a/PG_VERSION", "PGDATANEW=/pg"],
  [`data:${home}`, `${home}/18/docker`, `${home}/19/docker`, "18/docker/PG_VERSION", ""],
])("an image's PGDATA does not leave the database in %s", async (mount, old, next, file, env) => {
  const world = await withDatabase(mount, old, next, file);
  const image = () => world.list().map(({ task }) => task.spec.container?.image);
  const { exitCode, stderr } = await world.run({ line: "service update db --image next" });
  expect(stderr).toContain(
    `PGDATA ${next} has no database, but ${mount.split(":")[0]} has one at ${old};`,
  );
  await world.wait(20_000);
  expect([exitCode, image()]).toEqual([8, ["old"]]);
  await world.ctl(`service update db --image next --env-add ${env || `PGDATA=${next}`}`);
  expect(image()).toEqual(["next"]);
});

test.each([
  ["/pg/a", "a/PG_VERSION"],
  ["/pg/b", "a/notes"],
])("an image may have PGDATA=%s if the mount has %s", async (next, file) => {
  const world = await withDatabase("data:/pg", "/pg/a", next, file);
  if (file.endsWith("PG_VERSION")) world.write("PG_VERSION", "/pg");
  await world.ctl("service update db --image next");
});

test.each([{}, { mode: "global" }])(
  "Redis without a file is not sent away with %j",
  async (more) => {
    const world = new AnonymousWorld();
    await world.ctl("cluster update --defaults safe");
    const [one, other] = world.hosts.map(({ name }) => ({
      constraints: [`node.hostname==${name}`],
    }));
    const db = { image: "redis:7", volumes: ["data:/data"] };
    await world.deploy({ db: { ...db, deploy: { placement: one } } });
    await world.wait(4000);
    const result = await world.attempt({ db: { ...db, deploy: { ...more, placement: other } } });
    expect([result.exitCode, result.stderr]).toEqual([
      1,
      expect.stringContaining(":shop_db:/data"),
    ]);
  },
);

test.each(["--mount-role /opt/pg=scratch next", "next pg_basebackup"])(
  "a service that ends with '%s' may keep a database's copy in a mount",
  async (words) => {
    const world = new AnonymousWorld();
    for (const { node } of world.hosts) node.imageEnv.set("next", ["PGDATA=/opt/pg"]);
    await world.ctl(
      "cluster update --defaults safe",
      `service create --name copier --volume backups:/a ${words}`,
    );
    const files = world.write("monday/PG_VERSION");
    await world.crash();
    expect(world.read()).toEqual(files);
  },
);
