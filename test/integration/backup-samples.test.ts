// Restores the tree and the database dumps that release 0.5.0 has saved. See docs/inside/stored-data.md.
import { mkdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { resolveDumpCommands } from "../../packages/spec/src/backups/dump-commands.ts";
import type { Restic } from "../../packages/swarmd/src/shell/manager/backups/restic.ts";
import { ResticTrees } from "../../packages/swarmd/src/shell/manager/backups/restic-trees.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { buildMariadbImage } from "../../scripts/lib/images/mariadb-image.ts";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { importImage } from "../../scripts/lib/images/test-image.ts";
import { type UnpackedSample, unpackSample } from "../releases/unpacked-sample.ts";

const what = "the backups of a release";
/** The file contains the word Linux. */
const password = "PASSWORD_FILE=/proc/sys/kernel/ostype";
const servers = [
  {
    name: "postgres",
    build: buildPostgresImage,
    flags: `-e POSTGRES_USER=shop -e POSTGRES_${password}`,
    client: "psql -U shop -Atc",
  },
  {
    name: "mariadb",
    build: buildMariadbImage,
    flags: `-e MARIADB_DATABASE=shop -e MARIADB_ROOT_${password}`,
    client: "mariadb -pLinux -D shop -Ne",
  },
];

let sample: UnpackedSample;
let restic: Restic;

const findFile = async (name: string) =>
  (await restic.list()).complete.find(({ service }) => service === name).files[0];

describe.runIf(hasGoEngine(what) && hasProgramsFor(what, ["restic"]))(what, () => {
  beforeAll(async () => {
    sample = await unpackSample("871faf7f");
    restic = await sample.openRepository();
    return sample.remove;
  });

  test("a tree is restored with its content, owners and links", async () => {
    const target = join(sample.path, "restored");
    mkdirSync(target);
    const { snapshotId } = (await findFile("large")).tree;
    expect(
      await new ResticTrees(restic, join(sample.path, "cache")).restore(target, snapshotId),
    ).toBeUndefined();
    expect(readFileSync(join(target, "large")).equals(Buffer.alloc(70_000_000, "y\n"))).toBe(true);
    expect(statSync(join(target, "large"))).toMatchObject({ uid: 7, gid: 8 });
    expect(readlinkSync(join(target, "link"))).toBe("large");
  });

  test.each(servers)("the $name preset loads its dump", async ({ build, client, flags, name }) => {
    const engine = new GoEngine();
    onTestFinished(() => engine.destroy());
    await engine.start();
    const image = await build();
    await importImage(engine.socketPath, image);
    await engine.docker("run", "--detach", "--name", name, ...flags.split(" "), image.name);
    const file = await findFile(name);
    const { restore } = resolveDumpCommands({ annotations: { labels: {} } }, file.path);
    const words = ["--host", `unix://${engine.socketPath}`, "exec", "-i", name, ...restore];
    await runOrThrow("docker", words, {
      input: await buffer(restic.read(file)),
      timeoutMs: 300_000,
    });
    expect(await engine.docker("exec", name, ...client.split(" "), "SELECT note FROM notes")).toBe(
      "saved\n",
    );
  });
});
