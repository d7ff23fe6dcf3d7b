// No backup silently lacks a mount, and the advice of a refused restore leads to the data.
import { expect, test } from "vitest";
import { listAllVolumes } from "../../../packages/swarmd/src/core/backups/restores/restore-requests.ts";
import { Share } from "../node/memory-files.ts";
import { DatabaseHosts } from "./database-hosts.ts";

const live = { "backup-method": "live", "protect-data": "true" };
const mysql = { "backup-method": "mysql", "protect-data": "true" };
const custom = { "backup-command": "dump", "restore-command": "load", "protect-data": "true" };

async function start(volumes: readonly string[], policies: object, sources: readonly string[]) {
  const hosts = new DatabaseHosts();
  await hosts.enableBackups();
  hosts.fill(sources, "saved");
  await hosts.deploy(volumes, policies);
  return hosts;
}

test.each([
  [["a:/var/lib/mysql", "b:/uploads"], mysql, ["", "shop_b"]],
  [["a:/var/lib/mysql", "b:/uploads"], custom, ["", "shop_b"]],
  [["a:/var/lib/mysql"], mysql, [""]],
])("with %j, no other mount passes for the excluded data of a dump", async (all, more, sources) => {
  const policies = { ...more, "backup-exclude": "/var/lib/mysql" };
  const hosts = await start(all, policies, ["shop_a", "shop_b"]);
  const id = await hosts.backUp();
  const { files } = hosts.repository.catalog.complete.find((it) => it.id === id);
  expect(files.map(({ source }) => source).sort()).toEqual(sources);
});

test("a directory that only a later replica cannot save fails the backup", async () => {
  const hosts = await start([], {}, []);
  const flags = "--volume /srv/x:/x --protect-data --replicas-max-per-node 1";
  const nodes = "--constraint node.hostname!=node-1";
  for (const name of ["node-2", "node-3"]) hosts.node(name).write("/srv/x", { file: name });
  await hosts.ctl(
    `service create --name app ${flags} ${nodes} --volume data:/data --replicas 2 --backup-method live app`,
  );
  await hosts.ctl("backup run app");
  const { nodeId } = hosts.tasks.find(({ slot }) => slot === 2);
  await hosts.ctl(
    `service create --name db --volume /srv/x/db:/db --constraint node.id==${nodeId} --accept-risk share:db:/db db`,
  );
  expect(await hosts.fail("backup run app")).toContain("writes to /srv/x/db");
});

test.each([
  [[], "saved"],
  [["/srv/shop/node-2"], "later"],
])("a recovery that keeps %j needs no second consent for a project", async (survivors, file) => {
  const hosts = await start([".:/app"], live, ["/srv/shop"]);
  await hosts.backUp();
  hosts.host.write("/srv/shop", { file: "later", ".env": "A=1" });
  const heldVolumes = listAllVolumes(hosts.view, hosts.findService("shop_app"));
  const record = { heldVolumes, isIncomplete: true, isRecovery: true, survivors };
  hosts.requestRestore("shop_app", {}, record);
  await hosts.work();
  expect(hosts.restoreOf("shop_app")).toMatchObject({ phase: "done", error: "" });
  expect(hosts.restoreOf("shop_app").notes.includes("sets back")).toBe(file === "saved");
  expect(hosts.host.read("/srv/shop").file).toBe(file);
});

test("the archive of a removed volume does not replace a library at its path", async () => {
  const policies = { "backup-method": "live" };
  const hosts = await start(["a:/a", "b:/media"], policies, ["shop_a", "shop_b"]);
  await hosts.backUp();
  hosts.fill(["/mnt/library"], "library");
  await hosts.deploy(["a:/a", "/mnt/library:/media"], policies);
  expect(await hosts.ctl("backup restore shop_app")).toContain("volume shop_b was skipped");
  expect(hosts.host.read("/mnt/library")).toEqual({ file: "library" });
});

test.each([true, false])(
  "a preset saves and restores a database in its image's volume (protected from the start: %s)",
  async (isNew) => {
    const hosts = await start([], {}, []);
    hosts.host.imageVolumes.set("app", [hosts.dataPath]);
    await hosts.ctl("stack rm shop");
    await hosts.deploy([], isNew ? mysql : {});
    await hosts.deploy([], mysql);
    await hosts.wait(5000);
    const find = (): string => hosts.host.dataOf(hosts.tasks[0])[0].source;
    expect(find().includes("-anon.")).toBe(isNew);
    hosts.fill([find()], "saved");
    await hosts.backUp();
    hosts.fill([find()], "later");
    await hosts.ctl("backup verify shop_app");
    await hosts.ctl("backup restore shop_app");
    expect(hosts.host.read(find())).toEqual({ file: "saved" });
  },
);

test.each([
  [{ isFull: true }, /lacks about \d+ B.*is unchanged/s],
  [{ isReadOnly: true }, /is read-only.*is unchanged/s],
  [{ lacksRsync: true }, /rsync is not installed.*is unchanged/s],
])("a restore onto a disk with %j is refused before the service stops", async (fault, error) => {
  const hosts = await start([], {}, []);
  const disk = new Share();
  hosts.host.mount("/mnt/x", disk);
  hosts.fill(["/mnt/x"], "saved".repeat(100));
  await hosts.ctl("service update shop_app --protect-data");
  await hosts.deploy(["/mnt/x:/x"], live);
  await hosts.backUp();
  hosts.fill(["/mnt/x"], "later");
  Object.assign("lacksRsync" in fault ? hosts.host : disk, fault);
  const ids = hosts.tasks.map(({ id }) => id);
  expect(await hosts.fail("backup restore shop_app")).toMatch(error);
  expect(hosts.tasks.map(({ id }) => id)).toEqual(ids);
  expect(hosts.host.read("/mnt/x")).toEqual({ file: "later" });
});

test("one command backs up and verifies several services, each once", async () => {
  const hosts = await start(["a:/a"], live, ["shop_a"]);
  hosts.fill(["files"], "saved");
  await hosts.ctl("service create --name other --volume files:/b --backup-method live app");
  const output = await hosts.ctl("backup run --verify shop_app other shop_app");
  expect(output.match(/(?<=^Verified backup \S+ of )\S+/gm)).toEqual(["shop_app", "other"]);
});

test.each([
  [
    "request",
    "service update shop_app --label-rm swarmkit.ts.backup-method",
    "backup run shop_app failed",
  ],
  [
    "backup",
    "service update shop_app --backup-method mysql --replicas 0",
    "cannot back up shop_app",
  ],
  [
    "verification",
    "service update shop_app --verify-command check",
    "cannot verify the backup of shop_app",
  ],
])("a service's failed %s does not stop the command for the others", async (_, change, error) => {
  const hosts = await start(["a:/a"], live, ["shop_a"]);
  hosts.fill(["files"], "saved");
  hosts.checkStatus = () => 1;
  await hosts.ctl("service create --name other --volume files:/b --backup-method live app");
  await hosts.ctl(change);
  const output = await hosts.fail("backup run --verify shop_app other");
  expect(output).toContain(`Error: ${error}`);
  expect(output).toMatch(/^Saved other as backup (\S+) .*^Verified backup \1 of other$/ms);
});

/** The first backup is verified. The verify command exits with `status` for the second. */
async function failVerification(policies: object, status = 1) {
  const hosts = await start(["a:/a"], { ...policies, "verify-command": "check" }, ["shop_a"]);
  const good = await hosts.backUp("--verify");
  hosts.fill(["shop_a"], "broken");
  hosts.checkStatus = () => status;
  const [bad = ""] = (await hosts.fail("backup run --verify shop_app")).split("\n");
  hosts.fill(["shop_a"], "present");
  const read = () => hosts.host.read("shop_a").file;
  return { hosts, good, bad, read, advice: `swarmctl backup restore shop_app --id ${good}` };
}

test("protected data is replaced with a backup that failed its verification only on request", async () => {
  const { hosts, good, bad, read, advice } = await failVerification(live);
  expect(await hosts.ctl("backup ls shop_app")).toMatch(
    new RegExp(`${good} .*verified\\n${bad} .*verify failed\\n`),
  );
  expect(await hosts.fail("backup restore shop_app")).toContain(advice);
  expect(await hosts.fail("backup restore shop_app --at 0s")).toContain(advice);
  expect(read()).toBe("present");
  for (const flag of ["--as copy", `--accept-risk replace:shop_app:${bad}`, `--id ${bad}`])
    expect(await hosts.ctl(`backup restore shop_app ${flag}`)).toContain(`Warning: backup ${bad}`);
  expect(read()).toBe("broken");
  expect(await hosts.ctl(advice.replace("swarmctl ", ""))).not.toContain("its verification");
  expect(read()).toBe("saved");
});

test("without protection, a failed verification is a warning until the backup passes", async () => {
  const { hosts, bad, read, advice } = await failVerification({ "backup-method": "live" });
  expect(await hosts.ctl("backup restore shop_app")).toContain(advice);
  expect(read()).toBe("broken");
  hosts.checkStatus = () => 0;
  await hosts.ctl(`backup verify shop_app --id ${bad}`);
  expect(await hosts.ctl("backup ls shop_app")).not.toContain("verify failed");
});

test.each([127, 137])("a verify command's status %i does not delay a restore", async (status) => {
  const { hosts } = await failVerification(live, status);
  expect(await hosts.ctl("backup restore shop_app")).not.toContain("its verification");
});
