import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { statePaths } from "../identity/state-dir/state-paths.ts";
import { makeTempDir } from "../manager/raft/testing/temp-dir.ts";
import { parseFlags } from "./flags.ts";

function makeStateDir(): string {
  const dir = makeTempDir();
  onTestFinished(() => dir.remove());
  return dir.path;
}

test.each([
  "a b",
  "a;b",
  "$(id)",
  "`id`",
  "a|b",
  "a'b",
  "a\nb",
  "\u001b[2J",
  "\u009b2J",
  "a\u202eb",
])("a new node cannot be called %j", (name) => {
  const parse = () => parseFlags(["--state-dir", makeStateDir(), "--hostname", name]);
  expect(parse).toThrow(/^--hostname contains the character [ -~]+$/);
});

test("the name in a settings file is checked too", () => {
  const stateDir = makeStateDir();
  const path = join(stateDir, "swarmd.conf");
  writeFileSync(path, "hostname = a;b\n");
  expect(() => parseFlags(["--state-dir", stateDir, "--config-file", path])).toThrow(/--hostname/);
});

test.each(["node-1", "Node_1.example.com", "10.0.0.1", "fd00::1", "büro-1", "东京1", "db@rack+2"])(
  "a node can be called %s",
  (hostname) => {
    const command = parseFlags(["--state-dir", makeStateDir(), "--hostname", hostname]);
    expect(command).toMatchObject({ flags: { hostname }, warning: undefined });
  },
);

test("a node that has already joined keeps its name, with a warning", () => {
  const paths = statePaths(makeStateDir());
  mkdirSync(paths.certificates);
  writeFileSync(paths.nodeCertificate, "");
  expect(parseFlags(["--state-dir", paths.root, "--hostname", "rack 1"])).toMatchObject({
    flags: { hostname: "rack 1" },
    warning: expect.stringContaining("U+0020"),
  });
});
