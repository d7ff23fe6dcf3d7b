// Tests that `up` and `down` judge a host by what it has and runs, on two hosts with systemd. The tests run in order.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { installEngine } from "../../scripts/debian-hosts/debian-engine-host.ts";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { makeSmallPackage, readSmallTree } from "../../scripts/debian-hosts/small-release.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import type { TreeFile } from "../../scripts/release/install-tree.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { ownArchitecture } from "../../scripts/release/pinned-node.ts";
import { nativeModuleName } from "../lib/base/native-module.ts";
import { Operator } from "../lib/hosts/operator.ts";

const title = "a worker that was changed manually";
const isPossible = hasGoEngine("up-installations.test.ts") && (await hasDebianHostsFor(title));
const { version } = readManifest();
const architecture = ownArchitecture();
const code = "/usr/local/lib/swarmkit/swarmd.cjs";
const polling = { timeout: 60_000, interval: 500 };
const nativeModule = `lib/swarmkit/${nativeModuleName}`;

let hosts: DebianHosts;
let operator: Operator;
let deb: string;

const ctl = (line: string) => operator.run(line.split(" "));
const up = (flags = "") => ctl(`--host ssh://manager up worker ${flags}`.trim());
const sh = async (script: string) =>
  (await hosts.host("worker").run("sh", "-c", `PATH=/usr/local/bin:$PATH\n${script}`)).trim();
const readPid = () => sh("systemctl show --value -p MainPID swarmd");

async function expectUpgrade(flags: string, change: string): Promise<void> {
  const { status, stderr, stdout } = await up(`--upgrade ${flags}`);
  expect(status, stderr).toBe(0);
  expect(stdout).toContain(`READY   ${change}\n`);
  expect((await up(`--upgrade --dry-run ${flags}`)).stdout).toContain("nothing");
}

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    hosts = await DebianHosts.start(["manager", "worker"]);
    operator = await Operator.install(hosts);
    await installEngine(hosts.host("worker"));
    const bytes = await makeSmallPackage();
    deb = join(operator.temporaryDirectory, `swarmkit_${version}_${architecture}.deb`);
    for (const path of [deb, hosts.host("worker").pathOf("/opt/new.deb")])
      writeFileSync(path, bytes);
    const result = await operator.runScript(`swarmctl up manager --setting executor=process
      swarmctl --host ssh://manager up worker
      swarmctl --host ssh://manager service create --name web --constraint node.hostname==worker \\
        --no-resolve-image swarmkit-test:latest`);
    expect(result.status, result.stderr).toBe(0);
  });

  afterAll(async () => {
    operator?.remove();
    await hosts?.destroy();
  });

  test("is upgraded after it was rolled back and lost its native module", repairInstallation);

  test("is restarted after its files were replaced", async () => {
    await sh(`cp ${code} /opt/copy; mv /opt/copy ${code}`);
    expect(await sh("swarmctl doctor")).toContain("the running swarmd is not the installed one");
    await expectUpgrade("", `${version} -> ${version}`);
  });

  test("keeps its overlay networks if the new native module cannot load", refuseBrokenModule);

  test("keeps its task when the new settings name the wrong engine", async () => {
    const container = await sh("docker ps -q");
    const typo = await up("--setting engine-addr=unix:///run/docker.sok");
    expect(typo.stderr).toMatch(/not responding at \/run\/docker.sok.*nothing was changed/s);
    // This socket disappears after the check, when swarmd restarts.
    await sh(`ln -s /run/docker.sock /opt/docker.sock; mkdir /etc/systemd/system/swarmd.service.d
      printf '[Service]\\nExecStartPre=rm -f /opt/docker.sock\\n' >/etc/systemd/system/swarmd.service.d/a.conf
      systemctl daemon-reload`);
    const { stderr } = await up("--setting engine-addr=unix:///opt/docker.sock");
    expect(stderr).toMatch(/\/opt\/docker.sock cannot be reached.*previous settings again/);
    const tasks = await ctl("--host ssh://manager service ps web --quiet");
    expect(tasks.stdout.trim().split("\n"), tasks.stderr).toEqual([expect.stringMatching(/^\w+$/)]);
    expect(await sh("docker ps -q")).toBe(container);
  });

  test("returns to the archive if the Debian package does not start", async () => {
    const broken = join(operator.temporaryDirectory, `broken_${architecture}.deb`);
    writeFileSync(broken, await makeSmallPackage("lib/swarmkit/node"));
    const { stderr } = await up(`--upgrade --package ${broken}`);
    expect(stderr).toContain("the old release is running again");
    expect(await sh("swarmctl doctor")).not.toMatch(/hides|not the installed|swarmd will not/);
  });

  test("reports that the archive hides the Debian package, until up removes it", async () => {
    const pid = await readPid();
    expect(await sh("dpkg -i /opt/new.deb 2>&1")).toContain("swarmd hides this package");
    expect(await sh("/usr/bin/swarmctl doctor")).toContain("hides the Debian package");
    expect(await readPid()).toBe(pid);
    await expectUpgrade(`--package ${deb}`, `${version} -> ${version}`);
    expect(await sh("swarmctl doctor")).not.toMatch(/hides|not the installed|not those/);
  });

  test("is not restarted by a Debian package without the native module", refuseBrokenPackage);

  test("does not get an archive over the files of the Debian package", async () => {
    await operator.changeRelease("// Another build.");
    const { status, stderr } = await up("--upgrade");
    expect([status, stderr]).toEqual([1, expect.stringContaining("add --package swarmkit_")]);
    expect(await sh("dpkg --verify swarmkit")).toBe("");
  });

  test("is removed without a manager only by force, and leaves no files", async () => {
    await hosts.host("manager").run("systemctl", "stop", "swarmd");
    const pid = await readPid();
    expect((await up()).stderr).toMatch(/--host ssh:\/\/ANOTHER-MANAGER\n$/);
    const refused = await ctl("--host ssh://manager down worker --yes");
    expect([refused.status, await readPid()]).toEqual([1, pid]);
    const forced = await ctl("down manager worker --yes --purge --force");
    expect(forced.status, forced.stderr).toBe(0);
    const find =
      "find /etc /usr /var/cache /var/lib/dpkg -xdev -name '*swarm*' -not -path '/etc/systemd/*.d'";
    expect([await sh(find), await hosts.host("manager").run("sh", "-c", find)]).toEqual(["", ""]);
  });
});

const readStatus = async () => (await ctl("--host ssh://manager status")).stdout;

async function refuseBrokenModule(): Promise<void> {
  const corrupt = (file: TreeFile) =>
    file.path === nativeModule ? { ...file, data: Buffer.alloc(100) } : file;
  await operator.installBuilt((await readSmallTree()).map(corrupt));
  const { status, stderr } = await up("--upgrade");
  await operator.installBuilt();
  expect(stderr).toMatch(/native module.*invalid ELF header.*the old release is running again/s);
  expect(status).toBe(1);
  expect(await readStatus()).not.toContain("native module");
}

async function repairInstallation(): Promise<void> {
  const container = await sh("docker ps -q");
  // The version is longer, because the compile cache would not notice an edit that keeps the length.
  await sh(`sed -i 's/"${version}"/"0.0.10"/' ${code}; rm /usr/local/${nativeModule}
    systemctl restart swarmd`);
  await expect.poll(readStatus, polling).toContain(`${nativeModule} is missing`);
  expect((await up("--dry-run")).stderr).toContain("swarmd 0.0.10 is installed; add --upgrade");
  await expectUpgrade("", `0.0.10 -> ${version}`);
  await expect.poll(readStatus, polling).not.toContain("native module");
  expect(await sh("docker ps -q")).toBe(container);
}

async function refuseBrokenPackage(): Promise<void> {
  const pid = await readPid();
  writeFileSync(hosts.host("worker").pathOf("/opt/bad.deb"), await makeSmallPackage(nativeModule));
  expect(await sh("! dpkg -i /opt/bad.deb 2>&1")).toMatch(/is missing.*running the old version/s);
  expect(await readPid()).toBe(pid);
  await sh("dpkg -i /opt/new.deb");
  expect(await readPid()).not.toBe(pid);
}
