// Repeats the tests of every local tar call with bsdtar, and with the options that swarmctl passes on macOS.
import { execFileSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { beforeAll, describe, expect, test } from "vitest";
import { localFiles } from "../../packages/swarmctl/src/local/local-files.ts";
import { packTar, paxHeaders } from "../../packages/swarmctl/src/local/tar.ts";
import { readTree } from "../../packages/swarmctl/src/testing/file-trees.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { makeTestDir, type TestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

describe.runIf(hasProgramsFor("archives on macOS", ["bsdtar", "setfattr"]))("bsdtar", async () => {
  let dir: TestDir;
  beforeAll(() => {
    const { platform, env } = process;
    dir = makeTestDir();
    writeFileSync(join(dir.path, "tar"), '#!/bin/sh\nexec bsdtar "$@"\n', { mode: 0o755 });
    process.env = { ...env, PATH: `${dir.path}:${env["PATH"]}`, LC_ALL: "C.UTF-8" };
    Object.defineProperty(process, "platform", { value: "darwin" });
    return () => {
      Object.defineProperty(process, "platform", { value: platform });
      process.env = env;
      return dir.remove();
    };
  });

  describe.each(["local-files", "local-files.property", "local-engine"])("%s", async (name) => {
    await import(`../../packages/swarmctl/src/local/${name}.test.ts`);
  });

  test.each(["c:d", "\\d"])("keeps the name %s, which resembles a Windows path", async (name) => {
    const archive = await buffer(await localFiles.pack(join(dir.path, "tar"), name));
    expect(String(archive).split("\0")[0]).toBe(name);
  });

  function unpack(paths: readonly string[], to: string): Promise<void> {
    const headers = paths.flatMap((path) =>
      paxHeaders({ type: "file", path, data: Buffer.of() }, 0, 0),
    );
    return localFiles.unpack(Readable.from([...headers, ...packTar([])]), to, "entry");
  }

  test.each([["a:b"], ["\\b"], ["d/\u00e9", "d/e\u0301"]])(
    "refuses to rename or merge %s, but copies it to a new name",
    async (...paths) => {
      const out = mkdtempSync(join(dir.path, "out"));
      writeFileSync(join(out, "b"), "mine");
      await expect(unpack(paths, out)).rejects.toThrow(`extract ${JSON.stringify(paths.at(-1))}:`);
      await unpack([paths.at(-1)?.replace("d/", "") ?? ""], join(out, "new"));
      expect(readTree(out)).toEqual({ b: "mine", new: "" });
    },
  );

  test("omits extended attributes", async () => {
    const path = join(dir.path, "download");
    writeFileSync(path, "text");
    execFileSync("setfattr", ["-n", "user.com.apple.provenance", "-v", "1", path]);
    expect(String(await buffer(await localFiles.pack(path, "f")))).not.toContain("provenance");
  });
});
