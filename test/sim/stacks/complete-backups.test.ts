// A backup has all of a service's data or fails, and whatever an earlier backup has stays restorable.

import { expect, onTestFinished, test } from "vitest";
import { isRestoreWatched } from "../../../packages/spec/src/backups/index.ts";
import {
  mustSucceed,
  observeSession,
} from "../../../packages/swarmctl/src/testing/observed-session.ts";
import { Share } from "../node/memory-files.ts";
import { DatabaseHosts } from "./database-hosts.ts";
import { server } from "./directory-hosts.ts";

const live = { "backup-method": "live" };
const mysql = { "backup-method": "mysql" };
const custom = { "backup-command": "dump", "restore-command": "load" };
const safe = { "protect-data": "true" };
const saved = { file: "saved" };
const later = { file: "later" };

async function start(volumes: readonly string[], policies: object, sources: readonly string[]) {
  const hosts = new DatabaseHosts();
  await hosts.enableBackups();
  hosts.fill(sources, "saved");
  await hosts.deploy(volumes, policies);
  return hosts;
}

function listSources({ repository }: DatabaseHosts): readonly string[] {
  const backup = repository.catalog.complete.findLast(({ service }) => service === "shop_app");
  return backup.files.map(({ source }) => source).sort();
}

test.each([[{}], [safe]])(
  "with %j, a new volume does not end the backups of a path",
  async (more) => {
    const hosts = await start(["/srv/photos:/photos"], { ...live, ...more }, ["/srv/photos"]);
    const first = await hosts.backUp();
    await hosts.deploy(["/srv/photos:/photos", "a:/cache"], { ...live, ...more });
    await hosts.backUp();
    expect(listSources(hosts)).toEqual(["/srv/photos", "shop_a"]);
    hosts.fill(["/srv/photos"], "later");
    expect(await hosts.ctl(`backup restore shop_app --id ${first}`)).toContain(
      "volume shop_a is not in the backup",
    );
    expect(hosts.host.read("/srv/photos")).toEqual(saved);
    expect(listSources(hosts)).toEqual(["/srv/photos", "shop_a"]);
  },
);

test("the status names a temporary directory that no backup has", async () => {
  const hosts = await start(["/var/log/up:/up", "a:/a"], { ...live, ...safe }, ["shop_a"]);
  await hosts.backUp();
  expect(await hosts.ctl("backup status")).toContain("temporary directories: /var/log/up");
  expect(await hosts.ctl("backup run shop_app")).toContain("behind: /var/log/up (shop_app)");
});

test.each(["/var/tmp/up", "/var/cache/up"])("only protection makes %s data", async (path) => {
  for (const more of [{}, safe]) {
    const hosts = await start([`${path}:/up`, "a:/a"], { ...live, ...more }, [path, "shop_a"]);
    expect(await hosts.ctl("backup run shop_app")).not.toContain("scratch");
    expect(listSources(hosts)).toEqual(more === safe ? [path, "shop_a"] : ["shop_a"]);
  }
});

test("a recovery names an excluded path, whose earlier backup can still be restored", async () => {
  const volumes = ["/srv/photos:/photos", "a:/a"];
  const hosts = await start(volumes, { ...live, ...safe }, ["/srv/photos", "shop_a"]);
  const first = await hosts.backUp();
  await hosts.deploy(volumes, { ...live, ...safe, "backup-exclude": "/photos/" });
  await hosts.backUp();
  expect(listSources(hosts)).toEqual(["shop_a"]);
  expect(await hosts.ctl("backup status")).toContain("excluded from backups: /srv/photos");
  hosts.fill(["/srv/photos"], "later");
  hosts.requestRestore("shop_app", {}, { isRecovery: true });
  await hosts.work(() => hosts.restoreOf("shop_app").phase === "done");
  expect(hosts.restoreOf("shop_app").notes).toContain("/srv/photos is not in the backup");
  expect(hosts.host.read("/srv/photos")).toEqual(later);
  await hosts.ctl(`backup restore shop_app --id ${first}`);
  expect(hosts.host.read("/srv/photos")).toEqual(saved);
});

test("archives follow renamed mounts by their container paths, and fill no unrelated one", async () => {
  const hosts = await start(["a:/a", "./x:/x"], live, ["shop_a", "/srv/shop/x"]);
  hosts.fill(["shop_a"], "other");
  const first = await hosts.backUp();
  await hosts.deploy(["./y:/a", "b:/x"], live);
  await hosts.ctl(`backup restore shop_app --id ${first}`);
  expect(["/srv/shop/y", "shop_b"].map((it) => hosts.host.read(it))).toEqual([
    { file: "other" },
    saved,
  ]);

  const single = await start(["/srv/photos:/photos"], live, ["/srv/photos"]);
  await single.backUp();
  await single.deploy(["a:/cache"], live);
  await single.ctl("service update shop_app --protect-data");
  expect(await single.fail("backup restore shop_app")).toContain("mount it again");
});

test.each([
  ["nfs:/media", {}, "shop_nfs cannot be saved or restored, because it has a driver"],
  ["./x,y:/media", {}, "has a comma"],
  ["./x:/media", { db: { image: "db", volumes: ["./x/db:/db"] } }, "writes to /srv/shop/x/db"],
])("the mount %s fails a protected backup until it is excluded", async (mount, others, cause) => {
  const hosts = await start([], {}, ["shop_a"]);
  await hosts.deploy(["a:/a", mount], live, others);
  expect(await hosts.ctl("backup run shop_app")).toContain("the backup omits");
  await hosts.ctl("service update shop_app --protect-data");
  const error = await hosts.fail("backup run shop_app --force");
  expect(error).toContain(cause);
  await hosts.ctl(/'swarmctl (service update .*?)'/.exec(error)[1]);
  expect(await hosts.ctl("backup run shop_app")).not.toContain("omits");
});

test("a share inside a saved directory fails the backup until it has a mount of its own", async () => {
  const hosts = await start(["/srv/x:/x"], { ...live, ...safe }, ["/srv/x"]);
  hosts.host.mount("/srv/x/media", new Share());
  expect(await hosts.fail("backup run shop_app")).toContain("--backup-exclude /x/media");
  await hosts.deploy(["/srv/x:/x", "/srv/x/media:/x/media"], { ...live, ...safe });
  await hosts.backUp();
  expect(listSources(hosts)).toEqual(["/srv/x", "/srv/x/media"]);
});

test("an excluded mount inside a saved directory fails the backup, unless it is another file system", async () => {
  const policies = { ...live, ...safe, "backup-exclude": "/m" };
  const hosts = await start(["/srv/x:/x", "/srv/x/media:/m"], policies, ["/srv/x", "/srv/x/media"]);
  expect(await hosts.fail("backup run shop_app")).toContain("a restore would replace it too");
  hosts.host.mount("/srv/x/media", new Share());
  await hosts.backUp();
  expect(listSources(hosts)).toEqual(["/srv/x"]);
});

test("a single file beside a dump is saved, shown to the loader, and restored", async () => {
  const hosts = await start([], {}, ["shop_a"]);
  hosts.host.write("/srv/my.cnf", { "": "saved" });
  await hosts.ctl("service update shop_app --protect-data");
  await hosts.deploy(["a:/var/lib/mysql", "/srv/my.cnf:/etc/my.cnf"], { ...mysql, ...safe });
  await hosts.backUp();
  hosts.host.write("/srv/my.cnf", { "": "later" });
  await hosts.ctl("backup restore shop_app");
  expect(hosts.seenByLoader["/etc/my.cnf"]).toEqual({ ".swarmkit-file": "saved" });
  expect(hosts.host.read("/srv/my.cnf")).toEqual({ "": "saved" });
});

test("the separate archives of two replicas go into one directory only by force", async () => {
  const hosts = await start([], {}, ["part-1", "part-2", "/srv/b"]);
  await hosts.ctl(
    "service update shop_app --replicas 2 --backup-method live --mount-add source=part-{{.Task.Slot}},target=/b",
  );
  await hosts.backUp();
  await hosts.ctl("service update shop_app --mount-add type=bind,source=/srv/b,target=/b");
  expect(await hosts.fail("backup restore shop_app")).toContain(
    "had separate data, but share /srv/b",
  );
  expect(await hosts.ctl("backup restore shop_app --force")).toContain("only that of replica 1");
});

test("a restore names the path that counts as scratch space", async () => {
  const hosts = new DatabaseHosts();
  await hosts.enableBackups();
  await hosts.deploy(["a:/a", "/tmp/b:/b"], { "protect-data": "true", "backup-method": "live" });
  hosts.fill(["shop_a"], "saved");
  await hosts.backUp();
  expect(await hosts.ctl("backup restore shop_app")).toContain("behind: /tmp/b (shop_app)");
});

test("scratch space is not saved, and the status lists all other unsaved data", async () => {
  const volumes = ["./data:/data", "a:/cache", "/tmp/x:/tmp", "/var/run/docker.sock:/s"];
  const mounts = "/cache=scratch";
  const hosts = await start(volumes, { mounts }, ["/srv/shop/data", "shop_a"]);
  expect(await hosts.ctl("backup status")).toMatch(
    /shop_app +not scheduled.*No backup has the data of shop_app \(\/srv\/shop\/data\)\n/s,
  );
  await hosts.deploy(volumes, { ...live, mounts });
  await hosts.backUp();
  expect(listSources(hosts)).toEqual(["/srv/shop/data"]);
  await hosts.deploy([...volumes, "/mnt/media:/media"], { ...live, mounts });
  expect(await hosts.ctl("backup status")).toContain("shop_app: the backup omits /mnt/media\n");
});

test("a stack's page gets the unsaved data of each of its services", async () => {
  const hosts = new DatabaseHosts();
  await hosts.deploy(["./data:/data"], {}, { db: { image: "db", volumes: ["a:/a"] } });
  const page = await observeSession(hosts.connect());
  onTestFinished(page.close);
  const { rows } = await mustSucceed(page.query("backupStatus", {}));
  expect(rows.flatMap(({ notes }) => notes)).toEqual([
    "shop_app: no backup has /srv/shop/data",
    "shop_db: no backup has shop_a",
  ]);
});

const database = ["./data:/var/lib/mysql", "./conf:/etc/mysql/conf.d", "a:/uploads"];
const databaseSources = ["/srv/shop/data", "/srv/shop/conf", "shop_a"];

test.each([
  [{ ...mysql, ...safe }, ["", "/srv/shop/conf", "shop_a"], saved],
  [{ ...custom, ...safe }, ["", "/srv/shop/conf", "shop_a"], saved],
  [mysql, [""], later],
])("with %j, only the data directory starts empty", async (policies, sources, others) => {
  const hosts = await start(database, policies, databaseSources);
  await hosts.backUp();
  expect(listSources(hosts)).toEqual(sources);
  hosts.fill(databaseSources, "later");
  hosts.dirtied = ["/etc/mysql/conf.d", "/uploads"];
  const seen = { "/var/lib/mysql": {}, "/etc/mysql/conf.d": others, "/uploads": others };
  for (const [command, expected] of [
    ["verify", [later, later, later]],
    ["restore", [saved, others, others]],
  ]) {
    hosts.seenByLoader = {};
    await hosts.ctl(`backup ${command} shop_app`);
    expect(hosts.seenByLoader).toEqual(seen);
    expect(databaseSources.map((it) => hosts.host.read(it))).toEqual(expected);
  }
});

test("if several mounts may hold a dump's data, the load shows which, and the others get archives", async () => {
  const hosts = await start(["a:/db", "b:/uploads"], { ...custom, ...safe }, ["shop_a", "shop_b"]);
  hosts.dataPath = "/db";
  await hosts.backUp();
  hosts.fill(["shop_a", "shop_b"], "later");
  hosts.dirtied = ["/uploads"];
  expect(await hosts.fail("backup restore shop_app")).toContain("add --volume");
  await hosts.ctl("backup restore shop_app --volume shop_a");
  expect(["shop_a", "shop_b"].map((it) => hosts.host.read(it))).toEqual([saved, saved]);
  hosts.fill(["shop_a", "shop_b"], "later");
  hosts.dirtied = [];
  await hosts.ctl("backup restore shop_app");
  expect(["shop_a", "shop_b"].map((it) => hosts.host.read(it))).toEqual([saved, saved]);
});

test("a preset's backup fails without a mount for its data, and the advice keeps that data", async () => {
  const conf = "./conf:/etc/mysql/conf.d";
  const hosts = await start(["/var/lib/mysql", conf], mysql, ["/srv/shop/conf"]);
  hosts.fill(
    [hosts.host.dataOf(hosts.tasks[0]).find((it) => it.target === hosts.dataPath).source],
    "saved",
  );
  expect(await hosts.fail("backup run shop_app")).toContain("is lost with its task");
  await hosts.backUp("--force");
  await hosts.deploy(
    ["a:/var/lib/mysql", conf],
    mysql,
    {},
    "--accept-risk drop:shop_app:/var/lib/mysql",
  );
  hosts.fill(["shop_a"], "later");
  expect(await hosts.ctl("backup restore shop_app")).toContain(
    "the variable's password is valid again",
  );
  expect(hosts.host.read("shop_a")).toEqual(saved);
});

test("a loader's failure quotes its log", async () => {
  const hosts = await start(database, mysql, databaseSources);
  await hosts.backUp();
  hosts.crashes = ({ serviceAnnotations }) => serviceAnnotations.name !== "shop_app";
  hosts.log = "starting\nunknown variable\n";
  for (const command of ["verify", "restore"])
    expect(await hosts.fail(`backup ${command} shop_app`)).toContain(
      "(last log lines: starting | unknown variable)",
    );
});

test("a restore fails if the service does not stay up, also under a new leader", async () => {
  const hosts = await start(["a:/a"], live, ["shop_a"]);
  await hosts.backUp();
  hosts.fill(["shop_a"], "later");
  hosts.crashes = () => hosts.host.read("shop_a").file === "saved";
  expect(await hosts.fail("backup restore shop_app")).toMatch(
    /previous data is in volume shop_a.replaced.*the service does not stay up/s,
  );
  hosts.requestRestore("shop_app");
  await hosts.work(() => isRestoreWatched(hosts.restoreOf("shop_app")));
  hosts.changeLeader();
  await hosts.wait(120_000);
  expect(hosts.restoreOf("shop_app")).toMatchObject({ phase: "failed", heldVolumes: [] });
});

test("a project's directory is set back only with consent, or else with a warning", async () => {
  const hosts = await start([".:/app"], { ...live, ...safe }, ["/srv/shop"]);
  await hosts.backUp();
  hosts.host.write("/srv/shop", { file: "later", ".env": "A=1" });
  expect(await hosts.fail("backup restore shop_app")).toMatch(
    /including \.env.*--accept-risk replace:shop_app:\/app/,
  );
  expect(hosts.host.read("/srv/shop").file).toBe("later");
  await hosts.ctl("backup restore shop_app --accept-risk replace:shop_app:/app");
  expect(hosts.host.read("/srv/shop")).toEqual(saved);
  hosts.host.write("/srv/shop", { ".env": "A=1" });
  const asked = await hosts.run({
    line: "backup restore shop_app",
    checkout: server,
    answer: true,
  });
  expect(asked).toMatchObject({ exitCode: 0 });
  expect(hosts.host.read("/srv/shop")).toEqual(saved);
  hosts.host.write("/srv/shop", { ".env": "A=1" });
  await hosts.deploy([".:/app"], live);
  expect(await hosts.ctl("backup restore shop_app")).toContain("sets back all of the project's");
});

test.each(["restore", "activate"] as const)(
  "a prune after each %s request leaves the loaded data",
  async (moment) => {
    const hosts = await start(["a:/a", "/srv/x:/x"], { ...live, ...safe }, ["shop_a", "/srv/x"]);
    await hosts.backUp();
    hosts.fill(["shop_a", "/srv/x"], "later");
    const { host } = hosts;
    host.after[moment] = () => void host.prune();
    await hosts.ctl("backup restore shop_app");
    expect([host.read("shop_a"), host.read("/srv/x")]).toEqual([saved, saved]);
    expect(host.listVolumes().filter((it) => it.includes(".replaced-"))).toHaveLength(2);
    expect(host.guarded).toEqual(new Set());
  },
);

test("a restore whose loaded data is gone before the first swap changes nothing", async () => {
  const hosts = await start(["a:/a", "/srv/x:/x"], { ...live, ...safe }, ["shop_a", "/srv/x"]);
  await hosts.backUp();
  hosts.fill(["shop_a", "/srv/x"], "later");
  const { host } = hosts;
  host.after.inspect = ({ volume }) => {
    if (volume.includes("srv.x.incoming-")) host.remove(volume);
  };
  expect(await hosts.fail("backup restore shop_app")).toMatch(/been removed.*data is unchanged/s);
  await hosts.wait(10_000);
  expect([host.read("shop_a"), host.read("/srv/x")]).toEqual([later, later]);
  expect(hosts.runningOn).toHaveLength(1);
});

test.each(["/var/lib/postgresql/data", "/var/lib/postgresql"])(
  "of two nested mounts, the one that is not the database at %s is restored too",
  async (dataPath) => {
    const volumes = ["a:/var/lib/postgresql", "b:/var/lib/postgresql/data"];
    const sources = ["shop_a", "shop_b"];
    const hosts = await start(volumes, { "backup-method": "postgres", ...safe }, sources);
    hosts.dataPath = dataPath;
    await hosts.backUp();
    hosts.fill(sources, "later");
    await hosts.ctl("backup restore shop_app");
    expect(sources.map((it) => hosts.host.read(it))).toEqual([saved, saved]);
  },
);

test("a dump is not assumed to cover /data because of its image", async () => {
  const hosts = await start(["a:/db", "b:/data"], { ...custom, ...safe }, ["shop_a", "shop_b"]);
  hosts.dataPath = "/db";
  const risk = "--accept-risk drop:shop_app:/data";
  await hosts.ctl(`${risk} service update shop_app --image redis --workdir /db`);
  await hosts.backUp();
  expect(listSources(hosts)).toEqual(["", "shop_a", "shop_b"]);
});
