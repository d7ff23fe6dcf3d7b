// A restore replaces a whole volume, even if the service or its dump has only a part of it.

import { expect, test } from "vitest";
import { DatabaseHosts } from "./database-hosts.ts";

const placement = { constraints: ["node.hostname==node-2"] };

function toService(image: string, volumes: readonly unknown[], method = "", more = {}): object {
  const labels = {
    "swarmkit.ts.protect-data": "true",
    ...(method !== "" && { "swarmkit.ts.backup-method": method }),
  };
  return { image, volumes, deploy: { labels, placement }, ...more };
}

function toSubpath(subpath: string, target: string): object {
  return { type: "volume", source: "a", target, volume: { subpath } };
}

async function start(services: object): Promise<DatabaseHosts> {
  const hosts = new DatabaseHosts();
  await hosts.enableBackups();
  await hosts.ctl("stack deploy", JSON.stringify({ services, volumes: { a: {}, b: {} } }));
  hosts.fill(["shop_a"], "saved");
  return hosts;
}

/** The files lie beside those of the server. */
async function startBeside(mount: string, pgdata: string, files: readonly string[]) {
  const environment = pgdata === "" ? {} : { PGDATA: pgdata };
  const app = toService("db", [mount], "postgres", { environment });
  const hosts = new DatabaseHosts();
  await hosts.enableBackups();
  await hosts.ctl("stack deploy", JSON.stringify({ services: { app }, volumes: { a: {} } }));
  const [source = "", target = ""] = mount.split(":");
  hosts.dataPath = target;
  const name = source === "a" ? "shop_a" : source;
  hosts.host.write(name, Object.fromEntries(files.map((it) => [it, "text"])));
  return { hosts, app };
}

test.each([
  ["a:/var/lib/postgresql", "", "18/docker/PG_VERSION", "exports/report.csv"],
  ["a:/data", "/data/pg", "pg/PG_VERSION", "pg2/PG_VERSION"],
  ["/srv/db:/data", "/data/pg", "pg/PG_VERSION", ".env"],
])("a dump fails if %s has files beside the server's (%s)", async (mount, pgdata, own, other) => {
  const { hosts, app } = await startBeside(mount, pgdata, [own, other]);
  expect(await hosts.fail("backup run shop_app")).toContain(`on node-2 (${other}), and a restore`);
  expect(await hosts.ctl("backup run shop_app --force")).toContain(other);
  const paused = { ...app, ...toService("db", [mount], "pause") };
  await hosts.ctl(
    "stack deploy",
    JSON.stringify({ services: { app: paused }, volumes: { a: {} } }),
  );
  expect(await hosts.ctl("backup run shop_app")).not.toContain("lacks");
});

test.each([
  ["a:/var/lib/postgresql", "", ["18/docker/a", ".psql_history", ".cache/b"]],
  ["a:/var/lib/postgresql", "", ["19/docker/a", "19/docker/PG_VERSION"]],
  ["a:/var/lib/postgresql", "", ["18/docker/PG_VERSION", "fast/PG_18_202506291/5/16384"]],
  ["/srv/db:/data", "/data/pg", ["pg/PG_VERSION", "spaces/a/PG_17_202406281/5/16384"]],
  ["a:/var/lib/postgresql/data", "", ["base/a", "PG_VERSION"]],
  ["a:/var/lib/postgresql/data", "/var/lib/postgresql/data/pgdata", ["pgdata/a", "lost+found/1"]],
  ["/srv/db:/data", "/data/pg[1]/", ["pg[1]/a", ".gitignore"]],
])("a dump stands for %s (%s) with %j", async (mount, pgdata, files) => {
  const { hosts } = await startBeside(mount, pgdata, files);
  expect(await hosts.ctl("backup run shop_app")).not.toContain("lacks");
});

test.each(["17/docker", "data"])("a dump fails beside the old cluster %s", async (old) => {
  const files = [old, "18/docker"].flatMap((it) => [`${it}/PG_VERSION`, `${it}/base/1/PG_VERSION`]);
  const { hosts } = await startBeside("a:/var/lib/postgresql", "", files);
  const clusters = `clusters (${[old, "18/docker"].sort().join(", ")})`;
  expect(await hosts.fail("backup run shop_app")).toContain(clusters);
  expect(await hosts.ctl("backup run shop_app --force")).toContain(clusters);
  hosts.host.write("shop_a", { [`${old}/PG_VERSION`]: "" });
  expect(await hosts.ctl("backup run shop_app")).not.toContain("clusters");
});

test("a dump of a database on a subpath fails", async () => {
  const hosts = await start({ app: toService("db", [toSubpath("db", "/var/lib/mysql")], "mysql") });
  expect(await hosts.fail("backup run shop_app")).toContain("cannot be restored into a subpath");
});

test("the directory of --waldir starts empty for a dump", async () => {
  const environment = { PGDATA: "/pg", POSTGRES_INITDB_ARGS: "--waldir=/wal/w" };
  const hosts = await start({
    app: toService("db", ["a:/pg", "b:/wal"], "postgres", { environment }),
  });
  hosts.dataPath = "/pg";
  hosts.host.write("shop_b", { "w/file": "saved" });
  await hosts.backUp();
  await hosts.ctl("backup verify shop_app");
  expect(hosts.seenByLoader).toEqual({ "/pg": {}, "/wal": {} });
});

test("a restore sets back another service's subpath only with consent", async () => {
  const hosts = await start({
    app: toService("app", [toSubpath("app", "/data")], "live"),
    web: toService("web", [toSubpath("web", "/up")]),
  });
  await hosts.backUp();
  hosts.fill(["shop_a"], "later");
  const consent = "--accept-risk replace:shop_web:/up";
  expect(await hosts.fail("backup restore shop_app")).toContain(consent);
  expect(hosts.host.read("shop_a")).toEqual({ file: "later" });
  await hosts.ctl(`backup restore shop_app ${consent}`);
  expect(hosts.host.read("shop_a")).toEqual({ file: "saved" });
});
