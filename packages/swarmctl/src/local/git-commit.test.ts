import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runSwarmctl } from "../testing/run-swarmctl.ts";
import { storingCluster } from "../testing/storing-cluster.ts";
import { describeCommit } from "./git-commit.ts";

function prepare() {
  const root = mkdtempSync(join(tmpdir(), "git-commit-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const dir = join(root, "project");
  const env = { PATH: process.env["PATH"], HOME: root };
  const git = (...words: string[]) =>
    execFileSync("git", ["-C", dir, ...words], { env })
      .toString()
      .trim();
  execFileSync("git", ["init", "-q", dir], { env });
  const commit = () => {
    writeFileSync(join(dir, ".gitattributes"), "* filter=mark\n");
    git("add", ".");
    git(
      "-c",
      "user.name=test",
      "-c",
      "user.email=test@example.com",
      "commit",
      "-qm",
      "Add a cart\n\nBody",
    );
    return git("rev-parse", "--short", "HEAD");
  };
  return { root, dir, git, commit };
}

test("a directory is described by its commit, and marked if it has changes", async () => {
  const { dir, commit } = prepare();
  expect(await describeCommit(dir)).toBe("");
  const hash = commit();
  expect(await describeCommit(dir)).toBe(`${hash} Add a cart`);
  writeFileSync(join(dir, "new"), "");
  expect(await describeCommit(dir)).toBe(`${hash}-dirty Add a cart`);
});

test("the programs that a repository's configuration names are not run", async () => {
  const { root, dir, git, commit } = prepare();
  const hash = commit();
  const [program, mark] = [join(root, "post-index-change"), join(root, "mark")];
  writeFileSync(program, `#!/bin/sh\ntouch '${mark}'\nexit 1\n`, { mode: 0o755 });
  for (const key of ["core.fsmonitor", "filter.mark.clean", "core.pager"])
    git("config", key, program);
  git("config", "core.hooksPath", root);
  // Git compares the content of a file only if its time has changed.
  utimesSync(join(dir, ".gitattributes"), 1, 1);
  expect([await describeCommit(dir), existsSync(mark)]).toEqual([`${hash} Add a cart`, false]);
  execFileSync("git", ["-C", dir, "status"], { stdio: "ignore" });
  expect(existsSync(mark)).toBe(true);
});

test.each([
  ["", "commit of /shop/app"],
  ["--message mine", "mine"],
  ["--message ''", ""],
])("stack deploy %s records the message %j", async (flags, message) => {
  const { calls } = await runSwarmctl(`stack deploy -d -f app/compose.yaml ${flags}`, {
    files: new Map([["/shop/app/compose.yaml", Buffer.from("services: {web: {image: web}}")]]),
    handlers: storingCluster({ clusters: [{ id: "clusterid" }] }),
    world: { describeCommit: async (dir) => `commit of ${dir}` },
  });
  expect(calls.findLast(({ method }) => method === "CreateResource")?.request).toMatchObject({
    annotations: { labels: { message } },
  });
});
