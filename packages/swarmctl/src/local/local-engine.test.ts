// Runs builds against a script that stands in for the Docker CLI and keeps one file for each tag.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { localEngine } from "./local-engine.ts";

const docker = `#!/bin/sh
cd "$(dirname "$0")"
builder=$(cat builder)
[ $builder != denied ] || { echo "permission denied while trying to connect to the docker API at unix:///var/run/docker.sock" >&2; exit 1; }
case "$1 $2" in
"build --help") [ $builder = legacy ] || echo "      --load    Load the result" ;;
"context show") echo desktop ;;
"image rm") rm "tags/$3" ;;
"image save")
  [ -f "tags/$3" ] || { echo "No such image: $3" >&2; exit 1; }
  cp "tags/$3" config.json
  echo '[{"Config": "config.json"}]' >manifest.json
  tar -cf- config.json manifest.json ;;
*)
  echo "$*" >arguments
  echo step; echo warning >&2
  case "$builder $*" in
  legacy*--load*) echo "unknown flag: --load" >&2; exit 125 ;;
  legacy* | raced* | remote*--load*) ;;
  *) exit 0 ;;
  esac
  for word; do case $word in --tag=*) cp new.json "tags/\${word#--tag=}" ;; esac; done
  [ $builder != raced ] || cp old.json tags/web:latest ;;
esac
`;

let PATH: string | undefined;
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "local-engine-"));
  mkdirSync(join(directory, "tags"));
  writeFileSync(join(directory, "docker"), docker, { mode: 0o755 });
  // The architecture tells the two images apart.
  const files = { "old.json": "arm64", "tags/web:latest": "arm64", "new.json": "amd64" };
  for (const [name, architecture] of Object.entries(files))
    writeFileSync(join(directory, name), JSON.stringify({ architecture, os: "linux", rootfs: {} }));
  ({ PATH } = process.env);
  process.env["PATH"] = `${directory}:${PATH}`;
});

afterEach(() => {
  process.env["PATH"] = PATH;
  rmSync(directory, { recursive: true });
});

async function build(builder: string, usesLocalImages = false, output: string[] = []) {
  writeFileSync(join(directory, "builder"), builder);
  const words = ["--tag=web:latest", "--", "."];
  const saved = await localEngine.build(
    { words, paths: { contexts: [], files: [] }, input: "", variables: {}, usesLocalImages },
    { onOutput: (text) => output.push(text), signal: new AbortController().signal },
  );
  await saved.discard();
  return saved.platform.architecture;
}

test.each([
  ["the legacy builder", "legacy"],
  ["a builder outside the engine", "remote"],
  ["a concurrent build of the same tag", "raced"],
])("with %s, a build returns its own image and leaves only the user's tag", async (_, builder) => {
  expect(await build(builder)).toBe("amd64");
  expect(readdirSync(join(directory, "tags"))).toEqual(["web:latest"]);
});

test("a build fails if its result does not reach the engine, although the tag exists", async () => {
  await expect(build("cache-only")).rejects.toThrow("did not load the image");
});

test("the caller gets both of Docker's streams", async () => {
  const output: string[] = [];
  await build("legacy", false, output);
  expect(output.toSorted()).toEqual(["step\n", "warning\n"]);
});

test("a build that uses another service's image runs on the engine's builder", async () => {
  await build("remote", true);
  expect(readFileSync(join(directory, "arguments"), "utf8")).toContain("--builder=desktop");
});

test("a user without access to the engine is told how to get it", async () => {
  await expect(build("denied")).rejects.toThrow("usermod -aG docker");
});
