// Damages repositories in MinIO, and repairs them with the oldest and the newest restic.
import { randomBytes } from "node:crypto";
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { toTags } from "../../packages/swarmd/src/core/backups/catalog.ts";
import { saveImages } from "../../packages/swarmd/src/shell/manager/backups/save-backup.ts";
import { makeTempDir } from "../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import {
  ensureCondaProgram,
  hasCondaProgramsFor,
} from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { Minio } from "../../scripts/lib/hosts/minio.ts";
import { freePort } from "../../scripts/lib/swarm/local-swarm.ts";
import { RepositoryLab } from "../lib/hosts/repository-lab.ts";

const what = "repairs of the backup repository";
const isPossible =
  hasProgramsFor(what, ["restic"]) && hasCondaProgramsFor(what, ["minio", "restic"]);
const data = randomBytes(100_000);
let dir: ReturnType<typeof makeTempDir>;
let minio: Minio;

beforeAll(async () => {
  if (!isPossible) return;
  dir = makeTempDir();
  symlinkSync(await ensureCondaProgram("restic"), join(dir.path, "restic"));
  minio = new Minio({
    launcher: [],
    address: "127.0.0.1",
    port: await freePort(),
    directory: join(dir.path, "minio"),
  });
  await minio.start();
}, 400_000);

afterAll(async () => {
  await minio?.kill();
  dir?.remove();
});

/** Damages the largest file of a kind. The smallest pack has the trees. */
async function damage(lab: RepositoryLab, how: string, kind: string): Promise<void> {
  const paths = lab.list(kind === "tree" ? "data" : kind);
  const files = await Promise.all(
    paths.map(async (path) => ({ path, bytes: await minio.request("GET", path) })),
  );
  const { path, bytes } = files
    .sort((left, right) => left.bytes.length - right.bytes.length)
    .at(kind === "tree" ? 0 : -1);
  if (how === "missing") await minio.request("DELETE", path);
  if (how === "changed") await minio.put(path, bytes.fill(0, 40, 48));
  if (how === "truncated") await minio.put(path, bytes.subarray(0, bytes.length >> 1));
  if (how === "headless") await minio.put(path, bytes.subarray(0, -8));
}

async function expectRun(
  lab: RepositoryLab,
  line: string,
  exitCode: number,
  text: string,
): Promise<void> {
  const run = await lab.ctl(line);
  expect(run.stdout + run.stderr).toContain(text);
  expect(run.exitCode, run.stderr).toBe(exitCode);
}

async function setUp(build: string, how: string, kind: string) {
  const path = [...(build === "Debian" ? [] : [dir.path]), process.env["PATH"]].join(":");
  const lab = new RepositoryLab(minio, dir.path, path);
  await lab.enable();
  const id = await lab.save(data);
  await damage(lab, how, kind);
  return { lab, id };
}

describe.runIf(isPossible).concurrent.each(["Debian", "conda-forge"])(
  "restic from %s",
  { timeout: 600_000 },
  (build) => {
    test.each([
      ["changed", "data"],
      ["truncated", "data"],
      ["missing", "data"],
      ["changed", "index"],
    ])("a %s %s file is reported, and its backup heals", async (how, kind) => {
      const { lab, id } = await setUp(build, how, kind);
      await expectRun(lab, how === "changed" ? "check --read-data" : "check", 1, "is damaged");
      expect(lab.problems).toEqual(["backup-damaged"]);
      await expectRun(lab, "status", 0, "repository damaged");
      if (kind === "data") await expectRun(lab, "run", 1, "no backup expires");
      await expectRun(lab, "repair", 0, kind === "data" ? `Healed: backup ${id}` : "intact");
      expect(lab.problems).toEqual([]);
      expect((await lab.ctl("status")).stderr).not.toContain("damaged");
      await lab.restic.prune();
      expect(await lab.restores(data, await lab.save(data))).toBe(true);
      expect(await lab.restores(data, id)).toBe(true);
    });

    test.each([
      ["changed", "data"],
      ["missing", "tree"],
    ])("the backup that a %s %s pack has cost is named before it is removed", async (how, kind) => {
      const { lab, id } = await setUp(build, how, kind);
      await expect(lab.restores(data)).rejects.toThrow();
      expect(lab.readFailures).toEqual([
        how === "missing" ? "" : expect.stringMatching(/verification failed/),
      ]);
      lab.live = randomBytes(1000);
      await expectRun(lab, "repair --force", 1, `Lost: backup ${id}`);
      expect(await lab.restores(lab.live)).toBe(true);
      expect(lab.problems).toEqual(["backup-damaged"]);
      await expectRun(lab, "repair --force", 0, `Removed: backup ${id}`);
      expect(lab.problems).toEqual([]);
    });

    test("a backup that needs only the intact part of a pack stays readable", async () => {
      const { lab, id } = await setUp(build, "headless", "data");
      lab.live = randomBytes(1000);
      if (await lab.restic.isOlderThan(17))
        await expectRun(lab, "repair", 1, `${id} of @swarm is still readable`);
      else await expectRun(lab, "repair", 0, "intact");
      expect(await lab.restores(data, id)).toBe(true);
    });
  },
);

describe.runIf(isPossible).concurrent.each(["Debian", "conda-forge"])(
  "other damage, with restic from %s",
  { timeout: 600_000 },
  (build) => {
    test("seven checks read all data", async () => {
      const { lab } = await setUp(build, "changed", "data");
      for (let count = 0; count < 7 && lab.problems.length === 0; count++) await lab.ctl("check");
      expect(lab.problems).toEqual(["backup-damaged"]);
    });

    test("a damaged snapshot file is named, although the cache has it", async () => {
      const { lab } = await setUp(build, "changed", "snapshots");
      const [path] = lab.list("snapshots");
      await expectRun(lab, "repair", 1, `delete ${/snapshots.{9}/.exec(path)}`);
      await minio.request("DELETE", path);
      await expectRun(lab, "repair", 0, "intact");
    });

    test("a backup of the swarm that has lost its images keeps its state", async () => {
      const { lab } = await setUp(build, "none", "data");
      const [first] = (await lab.restic.list()).complete;
      const head = { ...first, id: "with-images" };
      const [file] = first.files;
      await lab.restic.save({ ...head, tags: toTags(head, file, 2) }, file.path, [data]);
      mkdirSync(lab.blobs);
      writeFileSync(join(lab.blobs, "layer"), randomBytes(300_000));
      await saveImages({ paths: lab, restic: lab.restic }, head, { rereads: false });
      rmSync(lab.blobs, { recursive: true });
      await damage(lab, "missing", "data");
      await expectRun(lab, "repair", 1, "Lacks images: backup with-images");
      await expectRun(lab, "repair --force", 0, "Lacks images: backup with-images");
      expect(await lab.restores(data, head.id)).toBe(true);
    });

    test("a deleted snapshot file is reported", async () => {
      const { lab, id } = await setUp(build, "missing", "snapshots");
      await expectRun(lab, "check", 1, `${id} of @swarm is missing`);
      await expectRun(lab, "repair", 0, "intact");
      await expectRun(lab, "check", 0, "");
    });

    test("a repository that cannot be opened is a problem, but no damage", async () => {
      const { lab } = await setUp(build, "missing", "keys");
      for (const problems of [[], [], ["backup-check-failed"]]) {
        await expectRun(lab, "check", 1, "cannot check");
        expect(lab.problems).toEqual(problems);
      }
    });
  },
);
