// Restores from a repository and a kit that a release has written. See docs/inside/stored-data.md.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { getCodec } from "../../packages/proto/src/index.ts";
import { restoreRecords } from "../../packages/spec/src/backups/index.ts";
import { enableBackups } from "../../packages/swarmd/src/core/backups/backup-status.ts";
import { listBlobs } from "../../packages/swarmd/src/core/images/pushed-images.ts";
import { succeed } from "../../packages/swarmd/src/core/lib/outcome.ts";
import { findRecord } from "../../packages/swarmd/src/core/records/records.ts";
import {
  fetchSwarm,
  readKit,
} from "../../packages/swarmd/src/shell/manager/backups/fetch-swarm.ts";
import { recreateSaved } from "../../packages/swarmd/src/shell/manager/backups/recreate-saved.ts";
import { Restic } from "../../packages/swarmd/src/shell/manager/backups/restic.ts";
import { makeTempDir } from "../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { DeployWorld } from "../sim/stacks/deploy-world.ts";
import { digestOf, samplesDirectory, toPlain } from "./sample.ts";

const withRestic = test.runIf(hasProgramsFor("the repository of a release", ["restic"]));
const held = { heldVolumes: ["crm_data"], isIncomplete: true, phase: "waiting" };

withRestic(
  "1fc9b518: the kit recovers the swarm",
  async () => {
    const { kit, cacheDirectory } = await unpack();
    const { swarm } = new DeployWorld();
    const { ids } = swarm.controlContext();
    swarm.restore((await fetchSwarm(kit, { cacheDirectory, ids, nowMs: Date.UTC(2027, 1) })).store);
    expectStack(swarm.view);
  },
  60_000,
);

withRestic(
  "1fc9b518: a removed stack comes back with its image and data",
  async () => {
    const { kit, cacheDirectory } = await unpack();
    const world = new DeployWorld();
    const { swarm } = world;
    swarm.write((tx) => enableBackups(tx, kit, swarm.now));
    swarm.settle();
    const restic = new Restic({ kit, cacheDirectory, signal: new AbortController().signal });
    const catalog = await restic.list();
    const digests: string[] = [];
    const { warnings } = await recreateSaved(
      getCodec("RecreateServicesRequest").create({ name: "crm" }),
      {
        restic,
        catalog,
        ids: swarm.controlContext().ids,
        paths: { restic: cacheDirectory },
        control: { contextFor: async () => swarm.controlContext() },
        store: {
          view: () => swarm.view,
          scratch: async () => succeed(swarm.scratch()),
          write: async (change) => swarm.write(change),
        },
        blobs: {
          keeper: {
            lease: () => undefined,
            copy: () => Promise.reject(new Error("no manager has it")),
          },
          files: { write: async (_, read) => digests.push(digestOf(await buffer(read(0)))) },
        },
      },
    );
    swarm.settle();
    expect(warnings).toEqual([]);
    expectStack(swarm.view);
    expect(digests).toEqual([...listBlobs(swarm.view).keys()]);
    const { backupId } = findRecord(swarm.view, restoreRecords, "crm_db");
    const input = await buffer(
      restic.read(catalog.complete.find(({ id }) => id === backupId).files[0]),
    );
    expect(String(execFileSync("tar", ["-xO"], { input }))).toBe("customers-bbd067bf8fd1\n");
    // That release recorded no ownership.
    const { stdout } = await world.run({ line: "stack rm crm" });
    expect(stdout).toMatch(/secret crm_key\n.*config crm_conf\n.*network crm_default\n/);
  },
  60_000,
);

function expectStack(view): void {
  const find = (table: string, name: string) => toPlain(view.find(table, { by: "name", name }));
  expect(find("secret", "crm_key")).toMatchObject([{ spec: { data: "test key" } }]);
  expect(find("service", "crm_web")[0].spec.endpoint.ports).toMatchObject([
    { publishedPort: 8080 },
  ]);
  expect(findRecord(view, restoreRecords, "crm_db")).toMatchObject(held);
  expect(listBlobs(view).size).toBe(3);
}

async function unpack() {
  const { path, remove } = makeTempDir();
  onTestFinished(remove);
  await runOrThrow("tar", [
    "-xzf",
    join(samplesDirectory, "1fc9b518-repository.tar.gz"),
    "-C",
    path,
  ]);
  const written = await readKit(join(path, "recovery-kit.txt"));
  const kit = { ...written, RESTIC_REPOSITORY: join(path, "repository") };
  return { kit, cacheDirectory: join(path, "cache") };
}
