import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { isStale } from "./stale-mounts.ts";

test.runIf(process.getuid?.() === 0).each([
  ["directory", (path: string) => mkdirSync(path), true],
  ["file", (path: string) => writeFileSync(path, ""), false],
])("the mount of a replaced %s is judged", async (_, create, expected) => {
  const root = realpathSync(mkdtempSync(`${tmpdir()}/stale-mounts-`));
  const [source, target] = [`${root}/source`, `${root}/the target`];
  for (const path of [source, target]) create(path);
  const script = 'mount --bind "$1" "$2" && echo mounted && exec cat';
  const child = spawn("unshare", ["--mount", "sh", "-c", script, "sh", source, target]);
  onTestFinished(() => {
    child.kill();
    rmSync(root, { recursive: true });
  });
  await once(child.stdout, "data");
  expect(await isStale(child.pid, source, target)).toBe(false);
  renameSync(source, `${root}/old`);
  create(source);
  expect(await isStale(child.pid, source, target)).toBe(expected);
  expect(await isStale(child.pid, source, root)).toBe(false);
});
