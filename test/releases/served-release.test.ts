// Tests `up --release` with a real web server and real signatures, on in-memory hosts.
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { openRelease } from "../../packages/swarmctl/src/hosts/execute/served-release.ts";
import { FakeSwarmHosts } from "../../packages/swarmctl/src/testing/fake-swarm-hosts.ts";
import { runSwarmctl } from "../../packages/swarmctl/src/testing/run-swarmctl.ts";
import { makeThrowawayKey, writeSignedRelease } from "../../scripts/debian-hosts/signed-release.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { textFile } from "../../scripts/release/install-tree.ts";

const title = "up --release";
const dir = mkdtempSync(join(tmpdir(), "swarmkit-served-"));
const requested: string[] = [];
const server = createServer(({ url = "" }, response) => {
  requested.push(url);
  if (/^\/(moved|loop)\//.test(url)) {
    response.writeHead(302, { location: url.replace("/moved/", "/new/") }).end();
    return;
  }
  readFile(join(dir, url)).then(
    (bytes) => response.end(bytes),
    () => response.writeHead(404).end(),
  );
});
let origin = "";
let archive = "";
afterAll(() => {
  server.close();
  rmSync(dir, { recursive: true });
});

async function up(
  flags: string,
  { home = "published", facts = {}, PATH = process.env["PATH"] } = {},
) {
  const swarm = new FakeSwarmHosts(1, 1);
  for (const member of swarm.members)
    member.facts = { machine: process.arch === "x64" ? "x86_64" : "aarch64", ...facts };
  const { signal } = new AbortController();
  const caller = { program: join(dir, home, "swarmctl"), environment: { PATH }, signal };
  requested.length = 0;
  const result = await runSwarmctl(`up m1 w1 --upgrade ${flags.replace(/ \//, ` ${origin}/`)}`, {
    hosts: { ...swarm.access, openRelease: (source) => openRelease(source, caller) },
  });
  return { ...result, restarts: swarm.restarts };
}

function alter(name: string, file: string, change: (bytes: Buffer) => Uint8Array | string): void {
  cpSync(join(dir, "new"), join(dir, name), { recursive: true });
  writeFileSync(join(dir, name, file), change(readFileSync(join(dir, name, file))));
}

describe.runIf(hasProgramsFor(title, ["gpg"]))(title, () => {
  beforeAll(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await using key = await makeThrowawayKey();
    await using other = await makeThrowawayKey();
    const release = { url: origin, key, version: "99.0.0", tree: [textFile("bin/swarmd", "new")] };
    ({ archive } = await writeSignedRelease(join(dir, "new"), release));
    await writeSignedRelease(join(dir, "old"), { ...release, version: "0.0.9" });
    await writeSignedRelease(join(dir, "other-key"), { ...release, key: other });
    alter("altered-package", archive, (bytes) => bytes.subarray(1));
    alter("altered-sums", "SHA256SUMS", (bytes) => String(bytes).replaceAll("99.", "98."));
    alter("inline-signature", "SHA256SUMS.sig", () => readFileSync(join(dir, "new/InRelease")));
    alter("empty-signature", "SHA256SUMS.sig", () => "");
    alter("large", "SHA256SUMS", () => Buffer.alloc(2 ** 20 + 1));
    for (const home of ["published", "built"]) {
      mkdirSync(join(dir, home));
      writeFileSync(join(dir, home, "swarmctl"), "");
    }
    writeFileSync(join(dir, "published/release-url"), `${origin}/new\n`);
    cpSync(join(dir, "new/swarmkit.gpg"), join(dir, "published/release-key.gpg"));
  });

  test.each(["latest", "/moved/"])(
    "%s upgrades with the one package that the hosts need",
    async (url) => {
      const { exitCode, restarts, stderr } = await up(`--release ${url}`);
      expect([exitCode, restarts], stderr).toEqual([0, ["w1", "m1"]]);
      expect(requested.filter((it) => it.startsWith("/new/"))).toEqual(
        ["SHA256SUMS", "SHA256SUMS.sig", archive].map((name) => `/new/${name}`),
      );
      // The installer is not offered over plain HTTP.
      expect(stderr).toMatch(/this swarmctl is still .* in the same way as before\.\n$/);
    },
  );

  test.each([
    ["/altered-package", {}, "does not match its signed checksum"],
    ["/altered-sums", {}, "no valid signature"],
    ["/other-key", {}, "no valid signature"],
    ["/inline-signature", {}, "no valid signature"],
    ["/empty-signature", {}, "no valid signature"],
    ["/old", {}, "it is 0.0.9, and a host already has 0.1.0"],
    ["/large", {}, "larger than 1048576 bytes"],
    ["/loop", {}, "redirected more than 5 times"],
    ["/missing", {}, "HTTP status 404"],
    ["/new", { facts: { machine: "riscv64" } }, "no .tar.gz file for riscv64"],
    ["/new", { PATH: dir }, "install gpgv (GnuPG) or sqv"],
    ["/new", { home: "built" }, "add --release-key FILE"],
    ["latest", { home: "built" }, "use --release URL"],
    ["latest --package file", {}, "omit one of them"],
    ["http://user:password@127.0.0.1/", {}, "without credentials"],
  ])("%s with %j changes no host", async (url, options, text) => {
    const { exitCode, restarts, stderr } = await up(`--release ${url}`, options);
    expect(stderr).toContain(text);
    expect(stderr).not.toContain("password");
    expect([exitCode > 0, restarts]).toEqual([true, []]);
  });
});
