// Leaders of this release and of 0.5.0, with its real planner and restore job, complete each other's restores.

import { expect, test } from "vitest";
import { checkOutRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";
import { DatabaseHosts } from "../sim/stacks/database-hosts.ts";
import { InterruptedRestore } from "../sim/stacks/interrupted-restore.ts";

const commit = "871faf7f";
const hasRelease = await hasReleaseFor("restores with a leader of 0.5.0", commit);

async function importOlder() {
  const source = `${await checkOutRelease(commit)}/packages/swarmd/src`;
  const { RepositoryPlanner } = await import(`${source}/core/backups/repository-planner.ts`);
  const { RestoreRun } = await import(`${source}/shell/manager/backups/restore-backup.ts`);
  const { readCatalog } = await import(`${source}/core/backups/catalog.ts`);
  return { RepositoryPlanner, RestoreRun, readCatalog };
}

/** Runs a restore for each point of the first leader. */
async function* interruptEverywhere(leaders: readonly ("older" | "current")[]) {
  const older = await importOlder();
  const run = async (point: number) => {
    const hosts = await new InterruptedRestore().backUp();
    const releases = { older, current: hosts.repository.release };
    const waiting = [...leaders];
    const elect = () => {
      hosts.repository.release = releases[waiting.shift()];
      hosts.changeLeader();
    };
    elect();
    let swapCount = 0;
    // A third leader takes over in the middle of the second one's swaps.
    hosts.host.after.activate = () =>
      leaders.length === 3 && waiting.length === 1 && ++swapCount === 2 && elect();
    return await hosts.restore(point, elect);
  };
  const points = (await run(0)).listPoints();
  expect(points.length).toBeGreaterThan(30);
  // At the last point, the restore has ended.
  for (const point of points.slice(0, -1)) yield await run(point);
}

test.runIf(hasRelease).each(
  [
    ["older", "current"],
    ["current", "older", "current"],
  ].map((it) => [it]),
)("under the leaders %j, a restore completes, and names no wrong volume", async (leaders) => {
  for await (const hosts of interruptEverywhere(leaders)) {
    await hosts.expectRestored();
    hosts.expectNotesTrue();
  }
});

test.runIf(hasRelease)("a leader of 0.5.0 completes a restore that has a stored plan", async () => {
  for await (const hosts of interruptEverywhere(["current", "older"])) await hosts.expectRestored();
});

test.runIf(hasRelease)(
  "a leader of 0.5.0 refuses a dump with archives, even by force",
  async () => {
    const hosts = new DatabaseHosts();
    await hosts.enableBackups();
    await hosts.deploy(["a:/var/lib/mysql", "b:/b"], {
      "backup-method": "mysql",
      "protect-data": "true",
    });
    await hosts.backUp();
    hosts.fill(["shop_a", "shop_b"], "later");
    hosts.repository.release = await importOlder();
    hosts.changeLeader();
    expect(await hosts.fail("backup restore shop_app --force")).toContain(
      "a later release has saved",
    );
    for (const name of ["shop_a", "shop_b"])
      expect(hosts.host.read(name)).toEqual({ file: "later" });
  },
);
