// A server's own setting can take its data away, although the mounts stay.
import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

const data = "/var/lib/postgresql/data";
const pgdata = (path: string) => ({ environment: { PGDATA: path } });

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
