// Installs a served release on Debian hosts: the first with install.sh, and the second from the apt repository.
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { installEngine, write } from "../../scripts/debian-hosts/debian-engine-host.ts";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { makeThrowawayKey, writeSignedRelease } from "../../scripts/debian-hosts/signed-release.ts";
import { run, runOrThrow, waitUntil } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { readTutorialStep } from "../lib/apps/shop-tutorial.ts";
import { type LabWebServer, sendFile, serveHosts } from "../lib/hosts/lab-web-server.ts";

const what = "installing a served release";
const isPossible = hasProgramsFor(what, ["gpg"]) && (await hasDebianHostsFor(what, "server"));
const timeoutMs = 300_000;
const killInstaller = "systemctl kill --signal=KILL installer";

let hosts: DebianHosts;
let server: LabWebServer;
let dir: string;
let names: { deb: string; archive: string };
/** The files that the server sends in place of the release's. */
let altered: Record<string, Uint8Array | string> = {};

const read = (name: string, release = "good") => readFileSync(join(dir, release, name));
const has = (path: string) => existsSync(hosts.host("first").pathOf(path));
const listTasks = (host: string) => ssh(host, "pgrep -x sleep || true");
const readDefaults = () =>
  ssh("first", `swarmctl cluster inspect --format '{{index .Spec.Labels "swarmkit.ts.defaults"}}'`);

async function ssh(host: string, command: string, input = "") {
  return (await runOrThrow(join(hosts.sshDir, "ssh"), [host, command], { input, timeoutMs }))
    .stdout;
}

/** Runs the installer from a pipe, in a unit that a test can kill with all its processes. */
async function install(flags = "", shell = "sudo sh") {
  const line = `curl -fsSL ${server.url}/install.sh | ${shell} -s -- ${flags}`;
  const unit = "systemd-run --quiet --wait --pipe --collect --unit=installer --uid=debian";
  const command = ["first", `${unit} sh -c '${line}' 2>&1`];
  const { status, stdout } = await run(join(hosts.sshDir, "ssh"), command, { timeoutMs });
  return { hasPassed: status === 0, output: stdout };
}

async function startLab(): Promise<void> {
  dir = mkdtempSync(join(tmpdir(), "swarmkit-release-"));
  hosts = await DebianHosts.start(["first", "second"], "server");
  server = await serveHosts(hosts, ({ url = "" }, response) => {
    const data = altered[basename(url)];
    if (data === undefined) sendFile(response, join(dir, "good"), url);
    else response.end(data);
  });
  await using key = await makeThrowawayKey();
  await using other = await makeThrowawayKey();
  names = await writeSignedRelease(join(dir, "good"), { url: server.url, key });
  await writeSignedRelease(join(dir, "other"), { url: server.url, key: other, tree: [] });
  await installEngine(hosts.host("first"));
  await ssh("first", "docker run --detach --name old swarmkit-test:latest");
}

function flipLastBit(data: Buffer): Buffer {
  return Buffer.concat([data.subarray(0, -1), Buffer.of((data.at(-1) ?? 0) ^ 1)]);
}

const fromOtherKey = (...files: string[]) =>
  Object.fromEntries(files.map((name) => [name, read(name, "other")]));

if (isPossible) {
  beforeAll(startLab);
  afterAll(async () => {
    server?.[Symbol.dispose]();
    await hosts?.destroy();
    rmSync(dir, { recursive: true, force: true });
  });
}

describe.skipIf(!isPossible)("install.sh", () => {
  test.each([
    ["package", "its signed checksum", () => ({ [names.deb]: flipLastBit(read(names.deb)) })],
    ["checksum file", "is not signed", () => fromOtherKey(names.deb, "SHA256SUMS")],
    [
      "signing key",
      "is not signed",
      () => fromOtherKey(names.deb, "SHA256SUMS", "SHA256SUMS.sig", "swarmkit.gpg"),
    ],
  ])("refuses an altered %s", async (_, cause, alter) => {
    altered = alter();
    const result = await install();
    altered = {};
    expect(result).toEqual({ hasPassed: false, output: expect.stringContaining(cause) });
    expect(["/usr/lib/swarmkit", "/var/lib/swarmkit-install"].filter(has)).toEqual([]);
  });

  test("installs only the client into a user's home, and nothing in a dry run", async () => {
    expect((await install("--dry-run")).output).toContain(`download SwarmKit from ${server.url}`);
    expect(await install("--client-only", "sh")).toMatchObject({ hasPassed: true });
    const url = await ssh("first", "cat ~debian/.local/lib/swarmkit/release-url");
    expect(url).toBe(`${server.url}\n`);
    expect(has("/usr/lib/swarmkit")).toBe(false);
  });

  test("creates no second swarm on a node of Docker's", async () => {
    await ssh("first", `docker swarm init --advertise-addr ${hosts.host("first").address}`);
    const output = expect.stringContaining("node of a Docker swarm");
    expect(await install()).toEqual({ hasPassed: false, output });
    await ssh("first", "docker swarm leave --force");
  });

  test("ends with safe defaults after kills in dpkg and just after the swarm's start", async () => {
    const host = hosts.host("first");
    const listContainers = () =>
      ssh("first", "docker inspect --format '{{.State.Pid}} {{.State.StartedAt}}' old");
    const before = await listContainers();
    // dpkg runs this program while the package is half installed.
    const hook = `#!/bin/sh\n[ "$1" != --fsys-tarfile ] || ${killInstaller}\nexec /usr/bin/dpkg-deb "$@"\n`;
    write(host, "/usr/sbin/dpkg-deb", hook, 0o755);
    expect(await install()).toMatchObject({ hasPassed: false });
    expect(await ssh("first", "dpkg --status swarmkit")).toContain("half-installed");
    rmSync(host.pathOf("/usr/sbin/dpkg-deb"));

    const dropIn = `[Service]\nExecStartPost=-${killInstaller}\n`;
    write(host, "/run/systemd/system/swarmd.service.d/kill.conf", dropIn);
    expect(await install()).toMatchObject({ hasPassed: false });
    expect(await readDefaults()).not.toContain("safe");
    await ssh("first", "rm -r /run/systemd/system/swarmd.service.d; systemctl daemon-reload");

    const output = expect.stringMatching(
      /finish an interrupted.*gateway enable --email ADDRESS\n$/s,
    );
    expect(await install()).toEqual({ hasPassed: true, output });
    expect(await readDefaults()).toBe("safe\n");
    expect(await ssh("first", "runuser -u debian -- swarmctl node ls")).toContain("READY");
    expect(await listContainers()).toBe(before);
  });

  test("changes nothing on a node, even if an earlier run has left its marker", async () => {
    await ssh("first", "swarmctl cluster update --defaults docker");
    const pid = await ssh("first", "systemctl show --property=MainPID swarmd");
    const unchanged = { hasPassed: true, output: expect.stringContaining("nothing was changed") };
    expect(await install()).toEqual(unchanged);
    expect(await install("--client-only")).toEqual(unchanged);
    write(hosts.host("first"), "/var/lib/swarmkit-install/unfinished", "");
    expect(await install()).toEqual(unchanged);
    expect(await readDefaults()).toBe("docker\n");
    expect(await install("--upgrade")).toMatchObject({ hasPassed: true });
    expect(await ssh("first", "systemctl show --property=MainPID swarmd")).toBe(pid);
  });

  test("fails on a node that is stopped or has lost its programs", async () => {
    const failure = (text: string) => ({ hasPassed: false, output: expect.stringContaining(text) });
    await ssh("first", "rm -r /var/lib/swarmkit-install; systemctl stop swarmd");
    expect(await install()).toEqual(failure("swarmd is not running"));
    await ssh("first", "chmod -x /usr/bin/swarmd");
    expect(await install()).toEqual(failure("add --client-only"));
    expect((await install("--client-only --dry-run")).output).toContain("install swarmctl and");
    await ssh("first", "chmod +x /usr/bin/swarmd; systemctl start swarmd");
  });
});

describe.skipIf(!isPossible)("the Debian package", () => {
  test("is in an apt repository, in which apt refuses altered files", async () => {
    const keyring = "/etc/apt/keyrings/swarmkit.gpg";
    write(hosts.host("second"), keyring, read("swarmkit.gpg"));
    const source = `deb [signed-by=${keyring}] ${server.url} ./\n`;
    write(hosts.host("second"), "/etc/apt/sources.list", source);
    const download = () => ssh("second", "cd /tmp && apt-get update && apt-get download swarmkit");
    altered = fromOtherKey("InRelease", "Packages", names.deb);
    await expect(download()).rejects.toThrow("is not signed");
    altered = { Packages: flipLastBit(read("Packages")) };
    await expect(download()).rejects.toThrow("Some index files failed to download");
    altered = { [names.deb]: flipLastBit(read(names.deb)) };
    await expect(download()).rejects.toThrow("Hash Sum mismatch");
    altered = {};
    await download();
    await ssh("second", `set -e; cd /tmp\n${readTutorialStep("Install swarmctl")}`);
  });

  test("has a systemd unit that keeps tasks running while it restarts", async () => {
    const token = (await ssh("first", "swarmctl cluster join-token --quiet worker")).trim();
    const settings = `listen-remote-api = ${hosts.host("second").address}:4242
executor = process
join-addr = ${hosts.host("first").address}:4242
join-token = ${token}
`;
    write(hosts.host("second"), "/etc/swarmkit/swarmd.conf", settings, 0o600);
    await ssh("second", "systemctl enable --now swarmd");
    const flags = "--name web --replicas 2 --constraint node.role==worker --no-resolve-image";
    await ssh("first", `swarmctl service create ${flags} none sleep infinity`);
    const before = await listTasks("second");
    expect(before.split("\n")).toHaveLength(3);
    await ssh("second", "systemctl stop swarmd");
    expect(await listTasks("second")).toBe(before);
    await ssh("second", "systemctl start swarmd");
    expect(await listTasks("second")).toBe(before);
  });

  test("restarts tasks after a power failure", async () => {
    await hosts.host("second").cutPower();
    await hosts.host("second").start();
    const check = async () =>
      (await listTasks("second")).split("\n").length === 3 ? true : undefined;
    await waitUntil(check, { what: "two tasks on the second host", timeoutMs: 60_000 });
  });
});
