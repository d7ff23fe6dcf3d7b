// The restores whose backup the leader chooses, when the latest one has failed its verification.
import { expect, onTestFinished, test } from "vitest";
import { verificationRecords } from "../../../packages/spec/src/backups/index.ts";
import { findStatus } from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { changeRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { makeTempDir } from "../../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { MemoryRestic } from "../volumes/accidents/memory-restic.ts";
import { Site } from "../volumes/accidents/site.ts";

const labels = { "swarmkit.ts.backup-method": "live", "swarmkit.ts.protect-data": "true" };
const db = { image: "box", volumes: ["data:/data"], deploy: { labels } };
const files = { "compose.yaml": JSON.stringify({ services: { db }, volumes: { data: {} } }) };

async function ctl(site: Site, line: string, exitCode = 0): Promise<string> {
  site.swarm.skip(10_000);
  await site.work();
  const user = aUser({ role: "admin", stacks: [] });
  const result = await site.run({ line: `--timeout 10m ${line}`, user, files });
  expect(result.exitCode, `${line}\n${result.stderr}`).toBe(exitCode);
  return result.stdout + result.stderr;
}

async function start() {
  const restic = new MemoryRestic();
  const ignore = () => undefined;
  const runRestic = (_site, call) =>
    restic.run(call, { wrote: ignore, saved: ignore, forgot: ignore });
  const { path: directory, remove } = makeTempDir();
  onTestFinished(remove);
  const around = { directory, states: new Map(), runRestic, finished: ignore };
  const site = new Site("host", 1, around);
  await site.start();
  await ctl(site, "backup enable /backups");
  await ctl(site, "stack deploy --resolve-image never shop");
  const save = async (data: string, flag: string): Promise<string> => {
    site.write("shop_data", data);
    await ctl(site, `backup run ${flag} shop_db`);
    return findStatus(site.view, "shop_db").backupId;
  };
  const good = await save("rows", "--verify");
  const bad = await save("broken", "--force");
  site.swarm.write((tx) =>
    succeed(changeRecord(tx, verificationRecords, "shop_db", { failedIds: [bad] })),
  );
  return { around, site, good, bad };
}

test("a removed stack with protected data needs consent", async () => {
  const { site, good, bad } = await start();
  const advice = `backup restore shop --id ${good}`;
  const risk = `--accept-risk replace:shop_db:${bad}`;
  await ctl(site, "stack rm shop");
  expect(await ctl(site, "backup restore shop", 1)).toMatch(new RegExp(`${advice}.*${risk}`, "s"));
  expect(site.view.find("service", { by: "name", name: "shop_db" })).toEqual([]);
  expect(await ctl(site, `backup restore shop ${risk}`)).toContain(`Warning: backup ${bad}`);
  await ctl(site, advice);
  expect(site.read("shop_data")).toBe("rows");
});

test("a recovery warns, and its advice leads to the verified data", async () => {
  const { around, site: lost, good } = await start();
  await ctl(lost, "backup run");
  const { variables } = await lost.connect().call("GetRecoveryKit", {});
  const site = new Site("new", 2, around);
  site.swarm.skip(lost.swarm.now + 1000 - site.swarm.now);
  await site.fetch(variables);
  await site.start();
  const advice = `backup restore shop_db --id ${good}`;
  expect(await ctl(site, "backup recover")).toMatch(new RegExp(`shop_db: warning: .*${advice}`));
  await ctl(site, advice);
  expect(site.read("shop_data")).toBe("rows");
});
