import { on } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  watch,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { clearStateDir } from "./clear-state-dir.ts";
import { openStateDir } from "./state-dir.ts";

test("all swarm state is removed, and host mounts are left alone", async () => {
  const root = mkdtempSync(join(tmpdir(), "left-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const { paths, close } = await openStateDir(root);
  const files = [
    paths.nodeKey,
    paths.stateFile,
    join(paths.blobs, "layer"),
    join(paths.worker, "tasks", "one.pb"),
  ];
  const mounted = join(paths.worker, "volumes", "data", "precious");
  for (const file of [...files, join(paths.wal, "0.wal"), join(root, "restore.json"), mounted]) {
    mkdirSync(join(file, ".."), { recursive: true });
    writeFileSync(file, "");
  }
  await clearStateDir(paths);
  await close();
  expect(existsSync(mounted)).toBe(true);
  expect(readdirSync(paths.worker)).toEqual(["volumes"]);
  expect(readdirSync(root).filter((name) => !name.includes("lock"))).toEqual(["worker"]);
});

test("the log is removed before its key, so that a crash in between leaves no unreadable log", async () => {
  const root = mkdtempSync(join(tmpdir(), "left-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const { paths, close } = await openStateDir(root);
  for (const path of [paths.wal, paths.certificates]) mkdirSync(path, { recursive: true });
  const watcher = watch(root);
  onTestFinished(() => watcher.close());
  const changes = on(watcher, "change");
  await clearStateDir(paths);
  await close();
  const removed: string[] = [];
  for await (const [, name] of changes) {
    removed.push(name);
    if (name === "certificates") break;
  }
  expect(removed).toContain("raft");
});
