import { execSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { saveTree } from "./volume-trees.ts";

const canConfine = spawnSync("unshare", ["--mount", "--pid", "--fork", "true"]).status === 0;

/** Calls `change` in restic's place, and returns whether the tree counts. */
async function saveDuring(change) {
  const directory = mkdtempSync(join(tmpdir(), "tree-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const save = async () => {
    change(directory);
    return [];
  };
  const reply = await saveTree({
    volumes: { locateData: async () => ({ directory }) },
    openRepository: () => ({ save }),
    query: { order: { bytesMin: 1 } },
    signal: new AbortController().signal,
  });
  return "bytes" in reply;
}

describe.runIf(canConfine)("a tree", () => {
  test("makes a file that was written meanwhile look changed to the next one", async () => {
    const seen = [];
    await saveDuring((directory) => {
      const path = join(directory, "-a file");
      writeFileSync(path, "data", { mode: 0o4755 });
      seen.push(path, statSync(path));
    });
    const [path, { ctimeMs, mode, mtimeMs }] = seen;
    expect(statSync(path)).toMatchObject({ mode, mtimeMs });
    expect(statSync(path).ctimeMs).toBeGreaterThan(ctimeMs);
  });

  test.each([
    ["mkdir -p $(printf '%0199d/' $(seq 17))", true],
    ["mkdir -p $(printf '%0199d/' $(seq 18))", false],
    ["touch -d 2200-01-01 file", true],
    ["touch -d 2300-01-01 file", false],
  ])("after %s, counts: %s", async (script, counts) => {
    const outcome = await saveDuring((cwd) => execSync(script, { cwd })).catch(String);
    expect(outcome).toEqual(counts || expect.stringContaining("only tar can save it"));
  });
});
