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

test("a dump fails if another service writes beside the database's directory", async () => {
  const hosts = await start({
    app: toService("db", ["a:/srv"], "postgres", { environment: { PGDATA: "/srv/pg" } }),
    web: toService("web", ["a:/srv"]),
  });
  hosts.dataPath = "/srv";
  expect(await hosts.fail("backup run shop_app")).toContain("lacks the files that shop_web writes");
  expect(await hosts.ctl("backup run shop_app --force")).toContain("lacks the files");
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
  hosts.fill(["shop_b"], "saved");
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
