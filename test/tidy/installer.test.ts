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

test.each([
  ["0.5.1", "swarmkit_0.5.0_amd64.deb", false],
  ["1.0.0", "swarmkit-1.0.0-rc.1-linux-amd64.tar.gz", false],
  ["0.5.0", "swarmkit-0.5.0-linux-arm64.tar.gz", true],
  ["0.9.0", "swarmkit_0.10.0_amd64.deb", true],
  ["1.0.0-rc.1", "swarmkit_1.0.0_amd64.deb", true],
])("on %s, whether --upgrade accepts %s is %s", async (installed, name, upgrades) => {
  const [functions] = /^read_version\(\).*?^\}$/ms.exec(script) ?? [];
  const input = `${functions}
fail() { echo refused; exit; }; swarmd() { echo swarmd swarmkit ${installed}; }; swarmctl() { echo upgraded; }
package=work/${name}; upgrade_node`;
  expect((await run("sh", [], { input })).stdout).toMatch(upgrades ? /^upgraded/ : /^refused/);
});

test("a release's address holds nothing that a shell or apt would interpret", () => {
  expect(parseReleaseUrl("https://example.com/a/v1.0/")).toBe("https://example.com/a/v1.0");
  expect(parseReleaseUrl("http://[::1]:8000")).toBe("http://[::1]:8000");
  const endings = ["'", " b", "$&", "?b", "#b", "\n"].map((end) => `https://example.com/a${end}`);
  for (const text of [...endings, "example.com", "file:///a", "https://user:secret@example.com"]) {
    expect(() => parseReleaseUrl(text), text).toThrow("--url is not");
  }
});
