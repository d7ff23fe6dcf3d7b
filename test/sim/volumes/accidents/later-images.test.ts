// After a snapshot's restore, a replica waits for its later image unless it gets data that its own image has written.
import { expect, onTestFinished, test } from "vitest";
import { laterImageRecords } from "../../../../packages/spec/src/local-data/later-images.ts";
import { findResources } from "../../../../packages/spec/src/swarm-state.ts";
import { makeTempDir } from "../../../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { aUser } from "../../../../packages/swarmd/src/testing/access-world.ts";
import { MemoryRestic } from "./memory-restic.ts";
import { Site } from "./site.ts";

const user = aUser({ role: "admin", stacks: [] });
const ignore = () => undefined;

test("only a backup of the restored image ends the wait", async () => {
  const dir = makeTempDir();
  onTestFinished(() => dir.remove());
  const restic = new MemoryRestic();
  const site = new Site("site", 1, {
    directory: dir.path,
    states: new Map(),
    finished: ignore,
    runRestic: (_, call) => restic.run(call, { wrote: ignore, saved: ignore, forgot: ignore }),
  });
  const run = async (line: string): Promise<string> => {
    await site.wait(5000);
    const { exitCode, stderr, stdout } = await site.run({ line: `--timeout 60s ${line}`, user });
    expect(exitCode, stderr).toBe(0);
    return stdout + stderr;
  };
  const save = async (rows: string): Promise<string> => {
    site.write("data", rows);
    return /as backup (\w+)/.exec(await run("backup run db"))[1];
  };
  await site.start();
  await run("cluster update --defaults safe");
  await run("backup enable /backups");
  await run("service create --name db --volume data:/data --backup-method live db:1");
  await save("first");
  const snapshot = site.swarm.save();
  const earlier = await save("earlier");
  await run("service update db --image db:2");
  const later = await save("later");
  site.swarm.restore(snapshot);
  site.changeLeader();
  site.node.restart();
  await site.wait(30_000);
  expect(site.listUsed()).toEqual([]);

  await run(`backup restore -d db --id ${later}`);
  await site.wait(60_000);
  expect(site.listUsed()).toEqual([]);

  await run(`backup restore db --id ${earlier}`);
  site.node.restart();
  await site.wait(60_000);
  expect([site.listUsed(), site.read("data")]).toEqual([["data"], "earlier"]);
  const records = findResources(site.swarm.view, laterImageRecords).map(laterImageRecords.read);
  expect(records).toMatchObject([{ staleSpec: "" }]);
});
