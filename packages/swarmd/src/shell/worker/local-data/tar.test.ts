import { execSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { archiver } from "./tar.ts";

const canConfine = spawnSync("unshare", ["--mount", "--pid", "--fork", "true"]).status === 0;

test.runIf(canConfine).each([
  ["mv z y", "./z"],
  ["mv z y; touch y/new", "./z"],
  ["mv z/inner a/", "./a/inner"],
  ["mv z/inner/file a/", "./a/file"],
  ["echo more >> z/inner/file; touch a/new", undefined],
])("after '%s' during an export, the report names %s", async (change, path) => {
  const directory = mkdtempSync(join(tmpdir(), "export-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const run = (script: string) => execSync(script, { cwd: directory });
  run("mkdir -p a z/inner; touch z/inner/file; head -c 8000000 /dev/urandom > m");
  const reply = archiver.pack(
    { directory },
    {
      query: { trailer: "the-trailer", report: true },
      signal: new AbortController().signal,
    },
  );
  const chunks: Uint8Array[] = [];
  // Backpressure holds tar in the large file.
  for await (const chunk of reply) if (chunks.push(chunk) === 10) run(change);
  const [, report] = Buffer.concat(chunks).toString("latin1").split("the-trailer");
  expect(report).toEqual(path ? expect.stringContaining(`${path}\n`) : "");
});

test.runIf(canConfine).each([4094, 4095, 4096, 4200])(
  "a backup with paths of %i bytes fails unless it can be unpacked",
  async (bytes) => {
    const root = mkdtempSync(join(tmpdir(), "export-"));
    onTestFinished(() => void execSync(`rm -r ${root}`));
    const run = (script, input) => String(execSync(script, { cwd: root, input, shell: "bash" }));
    const parent = `./${`${"p".repeat(199)}/`.repeat(20)}`;
    const [file, directory] = ["f", "d"].map((letter) => letter.repeat(bytes - parent.length));
    run(`mkdir -p copy data/${parent}; cd data/${parent}; touch ${file}; mkdir ${directory}`);
    const reply = archiver.pack(
      { directory: join(root, "data") },
      {
        query: { trailer: "the-trailer", report: true },
        signal: new AbortController().signal,
      },
    );
    if (bytes >= 4096) return await expect(buffer(reply)).rejects.toThrow("shorten ./ppp");
    run("cd copy; tar --xattrs --acls -xp", await buffer(reply));
    expect(run(`ls copy/${parent}`)).toBe(`${directory}\n${file}\n`);
  },
);
