import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { saveTree } from "./volume-trees.ts";

const canConfine = spawnSync("unshare", ["--mount", "--pid", "--fork", "true"]).status === 0;

test.runIf(canConfine)(
  "a file that is written during a backup looks changed to the next one",
  async () => {
    const directory = mkdtempSync(join(tmpdir(), "tree-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const path = join(directory, "-a file");
    const saved = [];
    const save = async () => {
      writeFileSync(path, "data", { mode: 0o4755 });
      saved.push(statSync(path));
      return [];
    };
    await saveTree({
      volumes: { locateData: async () => ({ directory }) },
      openRepository: () => ({ save }),
      query: new URLSearchParams({ order: '{"bytesMin":0}' }),
      signal: new AbortController().signal,
    });
    const [{ ctimeMs, mode, mtimeMs }] = saved;
    expect(statSync(path)).toMatchObject({ mode, mtimeMs });
    expect(statSync(path).ctimeMs).toBeGreaterThan(ctimeMs);
  },
);
