// Manages a host with the npm package for macOS on ARM, which gets the host's Node from a local registry. The tests run in order.
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packTar } from "../../packages/swarmctl/src/local/tar.ts";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { makeTestDir, type TestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { manifestFile } from "../../scripts/release/npm-package.ts";
import { findNode, nodePackage, ownArchitecture } from "../../scripts/release/pinned-node.ts";
import { readTree } from "../../scripts/release/read-tree.ts";
import { expectNativeModule } from "../lib/base/native-module.ts";
import { imitateMacos, installWithNpm } from "../lib/hosts/npm-installation.ts";
import { Operator } from "../lib/hosts/operator.ts";

const title = "up from macOS";
const architecture = ownArchitecture();
const [name, version] = [nodePackage(architecture), readManifest().toolchain.node];
const up = "up manager --setting executor=process --setting listen-users=0.0.0.0:4243";

let dir: TestDir;
let hosts: DebianHosts;
let operator: Operator;
let tarball: Uint8Array | undefined;

const registry = createServer(({ url, headers }, response) => {
  const dist = { tarball: `http://${headers.host}/node.tgz` };
  const listing = JSON.stringify({ name, versions: { [version]: { name, version, dist } } });
  if (tarball === undefined) response.writeHead(404).end();
  else response.end(url === `/${name}` ? listing : tarball);
});

/** Does not compress, which would take seconds. */
function packNode(data: Uint8Array): Uint8Array {
  const entries = [manifestFile({ name, version }), { path: "bin/node", data, mode: 0o755 }].map(
    (file) => ({ ...file, type: "file", path: `package/${file.path}` }) as const,
  );
  return gzipSync(Buffer.concat(packTar(entries)), { level: 0 });
}

/** Sets the executable that the registry has, and gives npm an empty cache. */
function publish(data: Uint8Array | undefined): void {
  tarball = data && packNode(data);
  const { port } = registry.address() as AddressInfo;
  const settings = `registry=http://127.0.0.1:${port}\ncache=${dir.path}/${crypto.randomUUID()}\n`;
  writeFileSync(join(operator.temporaryDirectory, ".npmrc"), settings);
}

async function sh(script: string): Promise<string> {
  const { status, stderr, stdout } = await operator.runScript(script);
  expect(status, stderr).toBe(0);
  return stdout;
}

const listPrograms = () => readdirSync(hosts.host("manager").pathOf("/usr/local/bin"));

describe.runIf(await hasDebianHostsFor(title))(title, () => {
  beforeAll(async () => {
    dir = makeTestDir();
    for (const node of await installWithNpm(dir.path, "darwin", "arm64")) imitateMacos(node);
    await once(registry.listen(0, "127.0.0.1"), "listening");
    hosts = await DebianHosts.start(["manager"]);
    operator = await Operator.install(hosts, dir.path);
  });

  afterAll(async () => {
    registry.close();
    operator?.remove();
    await hosts?.destroy();
    await dir.remove();
  });

  test.each([
    ["no Node", undefined, "(E404)"],
    ["another Node", Buffer.from("other"), "its checksum differs"],
  ])("installs nothing if the registry has %s", async (_, data, why) => {
    publish(data);
    expect(await operator.run(up.split(" "))).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(why),
    });
    expect(listPrograms()).not.toContain("swarmd");
  });

  test("installs the files of the Linux archive", async () => {
    publish((await findNode(architecture, version)).program);
    expect(await sh(`swarmctl ${up}`)).toContain("READY");
    for (const { path, data } of await readTree(architecture)) {
      const installed = readFileSync(hosts.host("manager").pathOf(`/usr/local/${path}`));
      expect(installed.equals(data), path).toBe(true);
    }
    const read = (script: string) => hosts.host("manager").run("sh", "-c", script);
    const maps = await read("cat /proc/$(systemctl show --value -p MainPID swarmd)/maps");
    expectNativeModule("/usr/local/lib/swarmkit", maps, await read("journalctl -u swarmd -o cat"));
  });

  test("needs no registry for a host that is up to date", async () => {
    publish(undefined);
    expect(await sh(`swarmctl ${up} --upgrade`)).toMatch(/READY +[\d.]+\n/);
  });

  test("connects through an SSH context, also with a long TMPDIR", async () => {
    const output = await sh(`swarmctl context create over-ssh --host ssh://manager
      export TMPDIR=$TMPDIR/${"t".repeat(100)}; mkdir "$TMPDIR"
      swarmctl --context over-ssh node ls`);
    expect(output).toContain("READY");
  });

  test("connects through a TLS context", async () => {
    const output = await sh(`swarmctl --context over-ssh user add ann --role viewer >~/credential
      ${hosts.launcher.join(" ")} swarmctl context create over-tls --credential-file ~/credential
      ${hosts.launcher.join(" ")} swarmctl --context over-tls node ls`);
    expect(output).toContain("READY");
  });

  test("is undone by down", async () => {
    await sh("swarmctl down manager --yes");
    expect(listPrograms()).not.toContain("swarmd");
  });
});
