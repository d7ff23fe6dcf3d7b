// Installs the npm packages for every platform from the configured registry. Foreign executables are not run.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { windowsNode } from "../../scripts/lib/base/windows-node.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { macosNodes } from "../../scripts/release/pinned-node.ts";
import { installWithNpm } from "../lib/hosts/npm-installation.ts";

// The magic number and the machine type of ELF, Mach-O and PE, in hexadecimal.
test.each([
  ["linux", "x64", /^7f454c46.{28}3e00/],
  ["linux", "arm64", /^7f454c46.{28}b700/],
  ["darwin", "x64", /^cffaedfe07000001/],
  ["darwin", "arm64", /^cffaedfe0c000001/],
  ["win32", "x64", /^4d5a.*504500006486/],
])("on %s %s, the launchers start that platform's Node", async (os, cpu, header) => {
  const dir = makeTestDir();
  onTestFinished(() => dir.remove());
  const prefix = join(dir.path, "charles darwin");
  mkdirSync(prefix);
  const [node = "", ...others] = await installWithNpm(prefix, os, cpu);
  expect(others).toEqual([]);
  expect(readFileSync(node).toString("hex", 0, 1024)).toMatch(header);

  const start = (name: string) => {
    const [launcher, words] = [join(prefix, "bin", name), ["--env-file", "no such file"]];
    if (os !== "win32") return run(launcher, words);
    // npm's shims run the command in the first line.
    const [, program = "", ...options] =
      readFileSync(launcher, "utf8").split("\n")[0]?.split(" ") ?? [];
    return run(program, [...options, launcher, ...words]);
  };
  const started = (name: string) => ({
    status: 7,
    stdout: expect.stringContaining(
      `|--|${prefix}/lib/node_modules/swarmkit/lib/swarmkit/${name}.cjs|--env-file|no such file|`,
    ),
  });
  const refused = { status: 1, stderr: expect.stringContaining("swarmd requires Linux") };
  rmSync(node);
  writeFileSync(node, `#!/bin/sh\nprintf '%s|' "$@"; exit 7\n`, { mode: 0o755 });
  expect(await start("swarmctl")).toMatchObject(started("swarmctl"));
  expect(await start("swarmd")).toMatchObject(os === "linux" ? started("swarmd") : refused);
});

test("Node for macOS and Windows has the toolchain's major version", () => {
  const versions = [
    readManifest().toolchain.node,
    ...Object.values(macosNodes),
    windowsNode.version,
  ];
  expect(new Set(versions.map((version) => version.split(".")[0])).size).toBe(1);
});

test.each([
  ["darwin", "dist/swarmkit-VERSION.tgz"],
  ["win32", "dist/swarmkit-VERSION-windows.tgz"],
])("an installation from Git on %s names the package to use instead", async (os, file) => {
  const preload = `data:text/javascript,Object.defineProperty(process, "platform", { value: "${os}" })`;
  const result = await run(process.execPath, ["--import", preload, "scripts/prepare.mjs"], {
    environment: { npm_package_resolved: "." },
  });
  expect(result).toMatchObject({ status: 1, stderr: expect.stringContaining(file) });
});
