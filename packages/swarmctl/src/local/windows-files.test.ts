import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { beforeEach, expect, test } from "vitest";
import { listWindowsTree, packWindowsTree } from "./windows-files.ts";

let cwd: string;
beforeEach(() => {
  cwd = mkdtempSync(join(tmpdir(), "windows-files-"));
  mkdirSync(join(cwd, "from/empty"), { recursive: true });
  return () => rmSync(cwd, { recursive: true });
});

test("modes come from Git's index, or else from the content", async () => {
  const files = { "a[é]": "x\n", b: "#!/bin/sh\n", c: "#!/bin/sh\n", d: "\x7fELF", e: "" };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, "from", name), text);
  execFileSync("sh", ["-ec", "git init -q; git add --chmod=+x from/a*; git add from/b"], { cwd });
  writeFileSync(join(cwd, "from/b"), "#!/bin/sh\r\n");
  expect(await listWindowsTree(join(cwd, "from"), 10)).toMatchObject({
    files: Object.keys(files).map((path) => ({
      path,
      isExecutable: /^[acd]/.test(path),
      hasAddedCrlf: path === "b",
    })),
  });
  expect(await listWindowsTree(join(cwd, "from/a[é]"), 10)).toMatchObject({
    files: [{ isExecutable: true }],
  });
});

test("tar extracts the same tree, whatever the lengths of names and files", async () => {
  for (let length = 0; length < 250; length++)
    writeFileSync(join(cwd, "from", `é${"n".repeat(length)}`), Buffer.alloc(length * 16, length));
  symlinkSync("t".repeat(150), join(cwd, "from/link"));
  const input = await buffer(packWindowsTree(join(cwd, "from"), "to"));
  expect(
    String(
      execFileSync("sh", ["-ec", "tar -xf-; diff -r --no-dereference from to"], { cwd, input }),
    ),
  ).toBe("");
});
