import { spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { localFiles } from "../../local/local-files.ts";
import { formatCopy } from "./copy-command.ts";

/** `a` is the checkout, and `b` is the home. Each file contains its first path. */
function create(paths: readonly string[]) {
  const root = fs.mkdtempSync(join(tmpdir(), "copy it-"));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const at = (path: string): string => join(root, path);
  for (const path of paths) {
    fs.mkdirSync(dirname(at(path)), { recursive: true });
    fs.writeFileSync(at(path), path);
  }
  fs.writeFileSync(at("sudo"), '#!/bin/sh\nexec "$@"\n', { mode: 0o755 });
  const env = { PATH: `${root}:${process.env["PATH"]}` };
  const copy = (name: string, skipped: readonly string[] = []): number | null => {
    const line = formatCopy({
      from: at(`a/${name}`),
      host: undefined,
      to: at(`b/${name}`),
      skipped,
    });
    return spawnSync("sh", ["-c", line], { env }).status;
  };
  return { at, copy, read: (path: string) => fs.readFileSync(at(path), "utf8") };
}

test("a copy fills a directory with placeholders, but only once", () => {
  const { copy, read } = create(["a/data/m", "a/data/up/m", "b/data/up/.gitkeep"]);
  expect(copy("data/")).toBe(0);
  expect([read("b/data/m"), read("b/data/up/m")]).toEqual(["a/data/m", "a/data/up/m"]);
  expect(copy("data")).toBe(1);
});

test("a copy leaves an inner mount's files alone", () => {
  const { at, copy, read } = create(["a/d/x/u[p]/m", "a/d/u[p]/m", "a/d/u[p]/old", "b/d/u[p]/m"]);
  expect(copy("d", ["u[p]"])).toBe(0);
  expect([read("b/d/x/u[p]/m"), read("b/d/u[p]/m")]).toEqual(["a/d/x/u[p]/m", "b/d/u[p]/m"]);
  expect(fs.readdirSync(at("b/d/u[p]"))).toEqual(["m"]);
});

test("a file replaces the empty directory that an engine has left", () => {
  const { at, copy, read } = create(["a/app.ini"]);
  fs.mkdirSync(at("b/app.ini"), { recursive: true });
  expect([copy("app.ini"), read("b/app.ini")]).toEqual([0, "a/app.ini"]);
});

test("a copy follows a linked directory on either side", () => {
  const { at, copy, read } = create(["a/disk/m", "b/disk/.gitkeep"]);
  for (const side of ["a", "b"]) fs.symlinkSync("disk", at(`${side}/data`));
  expect([copy("data"), read("b/disk/m")]).toEqual([0, "a/disk/m"]);
});

test("a checkout's ignored entries and empty directories are not files", async () => {
  const { at } = create(["a/x/.gitkeep", "a/up/m"]);
  expect(await localFiles.hasFiles(at("a"), [".gitkeep"])).toBe(true);
  expect(await localFiles.hasFiles(at("a"), [".gitkeep", "/up"])).toBe(false);
  expect(await localFiles.hasFiles(at("a/x/.gitkeep"), [".gitkeep"])).toBe(true);
  expect(await localFiles.hasFiles(at("b"))).toBe(false);
});
