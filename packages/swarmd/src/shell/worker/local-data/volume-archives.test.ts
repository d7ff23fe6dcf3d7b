import { execSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { exportVolume, restoreVolume } from "./volume-archives.ts";

function restore(query: string) {
  const staged: string[] = [];
  const volumes = {
    idShift: async () => "200000.200000",
    hasData: async () => true,
    stage: async (name) => `${name}.${staged.push(name)}`,
    sweepAfterMove: () => {},
  };
  return {
    staged,
    reply: restoreVolume({ volumes, name: "data", query: new URLSearchParams(query) }),
  };
}

test("a backup with other numeric owners is refused before anything is staged", async () => {
  const { reply, staged } = restore("archive&idShift=0.0");
  await expect(reply).rejects.toThrow("another userns-remap setting");
  expect(staged).toEqual([]);
});

test.each(["idShift=200000.200000", "idShift=", ""])(
  "a restore with %j goes ahead",
  async (query) => {
    const { reply, staged } = restore(query);
    await reply;
    expect(staged).toEqual(["data"]);
  },
);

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
  const reply = await exportVolume({
    volumes: { locateData: async () => ({ directory }) },
    query: new URLSearchParams("trailer=the-trailer&report"),
    signal: new AbortController().signal,
  });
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
    const reply = await exportVolume({
      volumes: { locateData: async () => ({ directory: join(root, "data") }) },
      query: new URLSearchParams("trailer=the-trailer&report"),
      signal: new AbortController().signal,
    });
    if (bytes >= 4096) return await expect(buffer(reply)).rejects.toThrow("shorten ./ppp");
    run("cd copy; tar --xattrs --acls -xp", await buffer(reply));
    expect(run(`ls copy/${parent}`)).toBe(`${directory}\n${file}\n`);
  },
);
