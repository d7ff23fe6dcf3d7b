// A server is lost, or loses only its swarm, and its owner sets it up again.
import { dirname } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { formatKit } from "../../../../packages/spec/src/backups/index.ts";
import { directoryRecords } from "../../../../packages/spec/src/local-data/directories.ts";
import { blankMarker } from "../../../../packages/spec/src/records/index.ts";
import { succeed } from "../../../../packages/swarmd/src/core/lib/outcome.ts";
import { toImported } from "../../../../packages/swarmd/src/core/local-data/markers.ts";
import { changeRecord, listRecords } from "../../../../packages/swarmd/src/core/records/records.ts";
import { makeTempDir } from "../../../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { aUser } from "../../../../packages/swarmd/src/testing/access-world.ts";
import { aCluster } from "../../../../packages/swarmd/src/testing/builders.ts";
import { DataDisk, Share } from "../../node/memory-files.ts";
import type { Command } from "../../stacks/deploy-world.ts";
import { callAs } from "../../stacks/user-calls.ts";
import { MemoryRestic } from "./memory-restic.ts";
import { Site, type Surroundings } from "./site.ts";

const user = aUser({ role: "admin", stacks: [] });
const createDb = "service create --name db --volume data:/data --backup-method live db";

async function run(site: Site, line: string, expectedCode = 0, more: Partial<Command> = {}) {
  await site.wait(2000);
  const result = await site.run({ line: `--timeout 60s ${line}`, user, ...more });
  expect(result.exitCode, result.stdout + result.stderr).toBe(expectedCode);
  return result.stdout + result.stderr;
}

/** Returns a swarm whose service `db` has a backup, and a function that creates the next server. */
async function start() {
  const dir = makeTempDir();
  onTestFinished(() => dir.remove());
  const restic = new MemoryRestic();
  const ignore = () => undefined;
  const around: Surroundings = {
    directory: dir.path,
    states: new Map(),
    finished: ignore,
    runRestic: (_, call) => restic.run(call, { wrote: ignore, saved: ignore, forgot: ignore }),
  };
  const lost = new Site("host", 1, around);
  await lost.start();
  await run(lost, "backup enable /backups");
  await run(lost, createDb);
  lost.write("data", "saved");
  await run(lost, "backup run db");
  const { variables: kit } = await lost.connect().call("GetRecoveryKit", {});
  const next = (hostname = "host"): Site => {
    const site = new Site(hostname, 3, around);
    site.swarm.skip(lost.swarm.now + 60_000 - site.swarm.now);
    return site;
  };
  return { kit, lost, next };
}

async function startReplacement() {
  const { kit, lost, next } = await start();
  const site = next();
  site.swarm.write((tx) => {
    tx.remove("cluster", aCluster().id);
    return succeed(tx.create("cluster", aCluster({ id: "cluster-2" })));
  });
  await site.start();
  return { id: (await run(lost, "backup ls -q db")).trim(), kit, lost, site };
}

test("a new swarm is offered the recovery before it writes to the repository or the kit", async () => {
  const { kit, lost, site } = await startReplacement();
  const before = await run(lost, "backup ls --all -q");
  const recovery = "run 'swarmctl down --local' and 'swarmctl up --local --restore";
  const refused = await run(site, "backup enable /backups --force", 1);
  expect(refused).toContain("the backups of another swarm (swarm cluster-1, with db, last on");
  expect(refused).toContain(recovery);
  const files = { "kit.txt": formatKit(kit) };
  const kept = await run(site, "backup enable /backups -o /shop/kit.txt", 5, { files });
  expect(kept).toContain(`${recovery} /shop/kit.txt'`);
  expect(kept).not.toContain("--force");
  expect(await run(lost, "backup ls --all -q")).toBe(before);
});

test("in a shared repository, the first restore must choose between the two swarms", async () => {
  const { id, lost, site } = await startReplacement();
  await run(site, createDb);
  site.write("data", "empty");
  await run(site, "backup enable /backups --share-repository");
  await run(site, "backup enable /backups");
  await run(site, "backup run db");
  expect(await run(site, "backup ls db")).not.toContain(id);
  expect(await run(site, "backup ls --all db")).toMatch(
    RegExp(`${id} .* foreign, swarm cluster-1`),
  );
  expect(await run(site, `backup rm --force ${id}`, 1)).toContain("belongs to swarm cluster-1");
  expect(await run(site, "backup restore db", 1)).toContain(`add --id ${id} for that swarm's`);
  await run(site, `backup restore db --id ${id}`);
  expect(site.read("data")).toBe("saved");
  await run(site, "backup restore db");
  expect(site.read("data")).toBe("saved");
  await run(lost, "backup restore db");
});

test("an ID brings back a service that only the other swarm has had", async () => {
  const { id, site } = await startReplacement();
  await run(site, "backup enable /backups --share-repository");
  expect(await run(site, "backup restore db", 1)).toContain(`add --id ${id} for that swarm's`);
  await run(site, `backup restore db --id ${id}`);
  expect([site.read("data"), site.listUsed()]).toEqual(["saved", ["data"]]);
});

/** Gives the next server the lost one's volume, with its marker. */
function survive(lost: Site, site: Site, name: string, rows: string): void {
  site.write(name, rows);
  const marker = lost.node.markerOf(name);
  if (marker === undefined) return;
  const files = { "swarmkit-copy.json": JSON.stringify(marker) };
  site.node.write(dirname(site.node.pathOf(name)), files);
}

/** All data is newer than its backup. Only that of `app` and `files` is protected under either defaults. */
async function loseSwarm(defaults: string, lostName = "") {
  const { kit, lost, next } = await start();
  await run(lost, `cluster update --defaults ${defaults}`, 0, { user: undefined });
  const names = ["data", "state", "index", "/srv/files"];
  const create = "service create --protect-data --backup-method live --name";
  lost.write("/srv/files", "saved");
  await run(lost, `${create} files --volume /srv/files:/files box`);
  await run(lost, `${create} app --volume state:/state --volume index:/index box`);
  for (const name of names) lost.write(name, "saved");
  for (const name of ["app", "files"]) await run(lost, `backup run ${name}`);
  const site = next();
  for (const name of names.filter((it) => it !== lostName)) survive(lost, site, name, "newer");
  await site.fetch(kit);
  await site.start();
  return { read: () => names.map((it) => site.read(it)).join(" "), site };
}

test("a script must accept each replacement of protected data, and is warned of the others", async () => {
  const { read, site } = await loseSwarm("docker");
  const risks = ["app:/index", "app:/state", "files:/files"].map(
    (it) => `--accept-risk replace:${it}`,
  );
  const flags = risks.join(" ");
  expect(await run(site, "backup recover --dry-run")).toMatch(/^replace:db:\/data\tdata on host/m);
  const refusal = await run(site, "backup recover", 1);
  expect(refusal).toContain("add --keep-data");
  expect(
    refusal
      .replace(/\s+/g, " ")
      .match(/--accept-risk \S+/g)
      ?.sort(),
  ).toEqual(risks);
  expect([read(), site.listUsed()]).toEqual(["newer newer newer newer", []]);
  const report = await run(site, `backup recover ${flags}`);
  expect(report).toMatch(/Warning: data on host has files that may be newer .*volume ls --old/);
  const [, kept = ""] = /^db: .* (data\.replaced[\w-]*)/m.exec(report) ?? [];
  expect([read(), site.read(kept)]).toEqual(["saved saved saved saved", "newer"]);
  await run(site, "backup recover");
});

test("the leader refuses a client that has not asked its user", async () => {
  const { read, site } = await loseSwarm("safe");
  const refusal = await callAs(site.swarm, user, "ResumeRecovery", {}, site.apis).catch(String);
  expect(refusal).toMatch(/may be newer .* a current swarmctl --accept-risk replace:/);
  await site.work();
  expect(read()).toEqual("newer newer newer newer");
});

test("a terminal is asked before a recovery replaces data", async () => {
  const { read, site } = await loseSwarm("docker");
  expect(await run(site, "backup recover", 1, { answer: false })).toContain("replace:db:/data");
  await run(site, "backup recover", 0, { answer: true });
  expect(read()).toEqual("saved saved saved saved");
});

test("--keep-data keeps what has survived, and restores the rest", async () => {
  const { read, site } = await loseSwarm("safe", "state");
  const report = await run(site, "backup recover --keep-data --accept-risk drop:files:/files");
  expect(report).toContain("db: data on host keeps its present data");
  expect(report).not.toContain("db: restored");
  expect(read()).toEqual("newer saved newer newer");
  expect(site.listUsed().toSorted()).toEqual(["data", "index", "state"]);
});

async function saveStack() {
  const { kit, lost, next } = await start();
  await run(lost, "cluster update --defaults safe", 0, { user: undefined });
  const labels = { "swarmkit.ts.backup": "@daily", "swarmkit.ts.backup-method": "live" };
  const web = { image: "box", volumes: ["./x:/x"], deploy: { labels } };
  const files = { "compose.yaml": JSON.stringify({ services: { web } }) };
  lost.write("/srv/shop/x", "saved");
  await run(lost, "stack deploy shop --home host:/srv/shop", 0, { files });
  await run(lost, "backup run shop_web");
  await run(lost, "backup run");
  return { kit, next };
}

test.each([true, false])(
  "down takes the former host for outdated, unless in a drill: %s",
  async (isDrill) => {
    const { kit, next } = await saveStack();
    const site = next("other");
    await site.fetch({ ...kit, SWARM_DRILL: String(isDrill) });
    await site.start();
    await run(site, `backup recover${isDrill ? " --drill" : ""}`);
    site.swarm.write((tx) => {
      for (const key of listRecords(tx, directoryRecords).keys())
        changeRecord(tx, directoryRecords, key, { formerHostnames: ["host"] });
      return succeed({});
    });
    const risks = await run(site, "stack ls --compose-risks");
    expect(risks.includes("host has only an old copy")).toBe(!isDrill);
  },
);

test.each([
  ["--keep-data --accept-risk drop:shop_web:/x", "newer"],
  ["--accept-risk replace:shop_web:/x", "saved"],
])("a drill asks about a stack's surviving directory: %s", async (flag, expected) => {
  const { kit, next } = await saveStack();
  const site = next();
  site.write("/srv/shop/x", "newer");
  await site.fetch({ ...kit, SWARM_DRILL: "true" });
  await site.start();
  expect(await run(site, "backup recover --drill", 1)).toContain("replace:shop_web:/x");
  expect(site.read("/srv/shop/x")).toBe("newer");
  await run(site, `backup recover --drill ${flag}`);
  expect(site.read("/srv/shop/x")).toBe(expected);
});

test("a drill neither keeps nor replaces files that may be production's", async () => {
  const { kit, lost, next } = await start();
  const share = new Share();
  lost.node.mount("/mnt/x", share);
  lost.write("/mnt/x/files", "saved");
  const create = "service create --protect-data --backup-method live --name files";
  await run(lost, `${create} --volume /mnt/x/files:/files box`);
  await run(lost, "backup run files");
  await run(lost, "backup run");
  lost.write("/mnt/x/files", "newer");
  const site = next();
  site.node.mount("/mnt/x", share);
  await site.fetch({ ...kit, SWARM_DRILL: "true" });
  await site.start();
  const refusal = await run(site, "backup recover --drill --keep-data", 1);
  expect(refusal.replace(/\s+/g, " ")).toContain("may be production's");
  expect(site.read("/mnt/x/files")).toBe("newer");
});

test("--keep-data does not take a new disk's lost+found for data", async () => {
  const { read, site } = await loseSwarm("safe", "/srv/files");
  site.node.write("/srv/files/lost+found", {});
  await run(site, "backup recover --keep-data");
  expect(read()).toEqual("newer newer newer saved");
});

test("--keep-data restores a directory that has only placeholders", async () => {
  const { read, site } = await loseSwarm("safe", "/srv/files");
  site.node.write("/srv/files", { ".gitkeep": "" });
  await run(site, "backup recover --keep-data");
  expect(read()).toEqual("newer newer newer saved");
});

test.each([
  ["newer", "host"],
  ["saved", "host"],
  ["newer", "other"],
  ["saved", "other"],
])("--keep-data asks about another directory: %s, on %s", async (wanted, host) => {
  const { kit, next } = await saveStack();
  const site = next(host);
  site.write("/srv/shop/x", "newer");
  await site.fetch(kit);
  await site.start();
  const refusal = (await run(site, "backup recover --keep-data", 1)).replace(/\s+/g, " ");
  expect(refusal).toContain(`/srv/shop/x on ${host} is not the directory that has had the files`);
  const [consent] = /--accept-risk drop:shop_web:\/x/.exec(refusal) ?? [];
  const check = { keepData: true };
  const { keptCopies } = await callAs(site.swarm, user, "CheckRecovery", check, site.apis);
  const unasked = callAs(site.swarm, user, "ResumeRecovery", { keptCopies }, site.apis);
  expect(await unasked.catch(String)).toContain("drop:shop_web:/x");
  if (wanted === "saved") site.node.rename("/srv/shop/x", "/srv/shop/aside");
  await run(site, `backup recover --keep-data${wanted === "saved" ? "" : ` ${consent}`}`);
  expect(site.read("/srv/shop/x")).toBe(wanted);
});

test.each(
  ["drill", "import", "docker"].flatMap((origin) =>
    ["saved", "stale"].map((wanted) => [origin, wanted]),
  ),
)("--keep-data asks about a volume from %s, and can end with %s data", async (origin, wanted) => {
  const { kit, lost, next } = await start();
  await run(lost, "cluster update --defaults safe", 0, { user: undefined });
  await run(lost, "backup run");
  const [earlier, site] = [next(), next()];
  if (origin === "drill") {
    await earlier.fetch({ ...kit, SWARM_DRILL: "true" });
    await earlier.start();
    await run(earlier, "backup recover --drill");
  }
  survive(earlier, site, "data", "stale");
  if (origin === "import") {
    const marker = JSON.stringify(toImported(blankMarker, "imported", site.swarm.now));
    site.node.write(dirname(site.node.pathOf("data")), { "swarmkit-copy.json": marker });
  }
  await site.fetch(kit);
  await site.start();
  const prompt = await run(site, "backup recover --dry-run");
  expect(prompt).toMatch(/^replace:db:\/data\tdata on host is not the volume/);
  expect(prompt).not.toContain("may be newer");
  const refusal = (await run(site, "backup recover --keep-data", 1)).replace(/\s+/g, " ");
  expect(refusal).toMatch(/move the files on host away .* --accept-risk drop:db:\/data/);
  const { keptCopies } = await callAs(
    site.swarm,
    user,
    "CheckRecovery",
    { keepData: true },
    site.apis,
  );
  const unasked = callAs(site.swarm, user, "ResumeRecovery", { keptCopies }, site.apis);
  expect(await unasked.catch(String)).toContain("drop:db:/data");
  if (wanted === "saved") site.node.clear("data");
  await run(
    site,
    `backup recover --keep-data${wanted === "saved" ? "" : " --accept-risk drop:db:/data"}`,
  );
  expect([site.read("data"), site.listUsed()]).toEqual([wanted, ["data"]]);
});

test.each([true, false])(
  "--keep-data asks about a protected volume without a backup, unless it is the original: %s",
  async (isOwn) => {
    const { kit, lost, next } = await start();
    await run(lost, "service create --protect-data --name notes --volume pages:/pages box");
    lost.write("pages", "own");
    await run(lost, "backup run");
    const site = next();
    if (isOwn) survive(lost, site, "pages", "own");
    else site.write("pages", "other");
    await site.fetch(kit);
    await site.start();
    const report = await run(site, "backup recover --keep-data", isOwn ? 0 : 1);
    expect(report.includes("drop:notes:/pages")).toBe(!isOwn);
    if (!isOwn) await run(site, "backup recover --keep-data --accept-risk drop:notes:/pages");
    expect(site.listUsed()).toContain("pages");
  },
);

test("--keep-data starts a service without a backup on its surviving volume", async () => {
  const { kit, lost, next } = await start();
  await run(lost, "service create --name notes --volume pages:/pages box");
  await run(lost, "backup run");
  const site = next();
  site.write("pages", "own");
  await site.fetch(kit);
  await site.start();
  expect(await run(site, "backup recover", 1)).toContain("only with --keep-data");
  expect(await run(site, "task why notes")).toContain("it has no backup; to start it on whatever");
  expect(await run(site, "backup recover --keep-data")).toContain("notes: it has no backup");
  expect([site.read("pages"), site.listUsed().includes("pages")]).toEqual(["own", true]);
});

test.each([
  { place: "a share", system: new Share() },
  { place: "the disk at /mnt/x", system: new DataDisk() },
])("a recovery waits until $place is mounted", async ({ place, system }) => {
  const { kit, lost, next } = await start();
  lost.node.mount("/mnt/x", system);
  lost.write("/mnt/x/files", "saved");
  const create = "service create --protect-data --backup-method live --name files";
  await run(lost, `${create} --volume /mnt/x/files:/files box`);
  await run(lost, "backup run files");
  await run(lost, "backup run");
  lost.write("/mnt/x/files", "newer");
  const site = next();
  site.node.write("/mnt/x", { stray: "file" });
  await site.fetch(kit);
  await site.start();
  const refusal = (await run(site, "backup recover", 1)).replace(/\s+/g, " ");
  expect(refusal).toContain(`belongs on ${place}, which is not mounted on host`);
  expect(refusal).toContain("split:files:/files to 'swarmctl backup restore files'");
  expect(site.read("/mnt/x/files")).toBeUndefined();
  site.node.mount("/mnt/x", system);
  await run(site, "backup recover --keep-data");
  expect(site.read("/mnt/x/files")).toBe("newer");
});

test.each([
  { system: new Share(), line: "backup restore files --accept-risk split:files:/files" },
  { system: new DataDisk(), line: "" },
])("a recovery can do without the lost host's mounts: $line", async ({ line, system }) => {
  const { kit, lost, next } = await start();
  lost.node.mount("/mnt/x", system);
  lost.write("/mnt/x/files", "saved");
  const create = "service create --protect-data --backup-method live --name files";
  await run(lost, `${create} --volume /mnt/x/files:/files box`);
  await run(lost, "backup run files");
  await run(lost, "backup run");
  const site = next();
  await site.fetch(kit);
  await site.start();
  await run(site, "backup recover", line ? 1 : 0);
  if (line) await run(site, line);
  await run(site, "backup recover");
  expect(site.read("/mnt/x/files")).toBe("saved");
});
