// Checks install.sh without running an installation.
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { type Architecture, architectures } from "../../scripts/release/install-tree.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { nodePackage } from "../../scripts/release/pinned-node.ts";
import { parseReleaseUrl } from "../../scripts/release/publication.ts";

const script = readFileSync("install.sh", "utf8");

test.runIf(hasProgramsFor("the lint of install.sh", ["shellcheck"]))(
  "shellcheck accepts install.sh",
  async () => {
    expect(await run("shellcheck", ["install.sh"])).toMatchObject({ status: 0, stdout: "" });
  },
);

test("install.sh has the checksums of the pinned Node.js", () => {
  for (const architecture of Object.keys(architectures) as Architecture[]) {
    expect(script).toContain(`${nodePackage(architecture)}-${readManifest().toolchain.node}) echo`);
  }
});

test("a truncated install.sh is a syntax error, so none of it runs", async () => {
  const parse = async (input: string) => (await run("sh", ["-n"], { input })).status;
  const start = script.indexOf("\n{\n") + 2;
  expect(script.slice(0, start)).toMatch(/^(?:#.*\n)+\{$/);
  expect(await parse(script)).toBe(0);
  // Only a closing brace can end the block.
  const ends = [
    ...script
      .trimEnd()
      .slice(0, -1)
      .matchAll(/\}(?=\s)/g),
  ];
  for (const { index } of ends) expect(await parse(script.slice(0, index + 1))).not.toBe(0);
});

test("a release's address holds nothing that a shell or apt would interpret", () => {
  expect(parseReleaseUrl("https://example.com/a/v1.0/")).toBe("https://example.com/a/v1.0");
  expect(parseReleaseUrl("http://[::1]:8000")).toBe("http://[::1]:8000");
  const endings = ["'", " b", "$&", "?b", "#b", "\n"].map((end) => `https://example.com/a${end}`);
  for (const text of [...endings, "example.com", "file:///a", "https://user:secret@example.com"]) {
    expect(() => parseReleaseUrl(text), text).toThrow("--url is not");
  }
});
