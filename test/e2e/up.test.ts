// Tests `swarmctl up` and `down` on three Debian hosts with systemd, sshd, an engine and different login setups. The
// tests run in order. test/integration/up-upgrade.test.ts covers the upgrade from the previous release.
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { installEngine } from "../../scripts/debian-hosts/debian-engine-host.ts";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { makeSmallPackage } from "../../scripts/debian-hosts/small-release.ts";
import { type RunResult, say, waitUntil } from "../../scripts/lib/base/run.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { ownArchitecture } from "../../scripts/release/pinned-node.ts";
import { readTutorialStep } from "../lib/apps/shop-tutorial.ts";
import { SteadyCaller } from "../lib/apps/steady-caller.ts";
import { useLoginShell } from "../lib/hosts/login-shells.ts";
import { Operator } from "../lib/hosts/operator.ts";
import { SteadyWriter } from "../lib/swarm/steady-writer.ts";

const title = "swarmctl up and down";
const isPossible = hasGoEngine("up.test.ts") && (await hasDebianHostsFor(title));

const managers = ["host-1", "host-2", "host-3"];
const up = ["up", ...managers];
const settingsFile = "/etc/swarmkit/swarmd.conf";
const needrestartFile = "/etc/needrestart/conf.d/swarmkit.conf";

const inventory = `settings: {executor: process}
labels: {rack: "4"}
hosts: {host-1: {zone: a}, host-2: {zone: b}, host-3: {zone: c}}`;

const sshSettings = `Host host-1 host-2
  User debian
Host *
  RemoteCommand tmux attach
  RequestTTY force
  StdinNull yes
  SessionType none
  ForkAfterAuthentication yes
  LocalForward 18080 localhost:80
  ExitOnForwardFailure yes
`;

let hosts: DebianHosts;
let operator: Operator;

const sh = async (name: string, script: string) =>
  (await hosts.host(name).run("sh", "-ec", `PATH=$PATH:/usr/local/bin\n${script}`)).trim();
const onManagers = (script: string) => Promise.all(managers.map((name) => sh(name, script)));
const readFiles = () =>
  onManagers(`ls /etc/swarmkit; sha256sum ${settingsFile}; cat ${settingsFile}`);
const readPids = () => onManagers("systemctl show --value -p MainPID swarmd");
const countLogins = () => onManagers("journalctl --sync; journalctl -u ssh | grep -c Accepted");

async function prepareHosts(): Promise<void> {
  hosts.configureSsh(sshSettings);
  operator = await Operator.install(hosts);
  await Promise.all(managers.map((name) => installEngine(hosts.host(name))));
  await useLoginShell(hosts.host("host-1"), "tcsh");
  await useLoginShell(hosts.host("host-2"), "fish");
  await sh("host-3", "sed -i '1i umask 077; printf welcome' ~/.bashrc");
}

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    hosts = await DebianHosts.start(managers);
    return async () => {
      await hosts.destroy();
      if (operator === undefined) return;
      await untilDisconnected();
      operator.remove();
    };
  });
  beforeAll(prepareHosts);

  test("creates a swarm with one SSH connection per host, on any login shell", createSwarm);
  test("restores every host without a failed request when swarmd cannot start", failUnderLoad);
  test("detects a swarmd that crashes shortly after it starts", crashAfterStart);
  test("restarts one manager at a time, even in two concurrent runs", runTwice);
  test("does not upgrade hosts that already have the release", skipUpgrade);
  test("reverts an upgrade to a release that does not start", revertUpgrade);
  test("removes one manager and keeps the others", removeManager);
  test("adds a host to the context's swarm after waiting for the dpkg lock", addHost);
  test("recovers from a run that was killed during a restart", killDuringRestart);
  test("does not report the port of swarmd's leftover networks as in use", wipeState);
  test("removes the swarm with the tutorial's commands", removeSwarm);
  test("completes a swarm whose first run was killed", resumeCreation);
});

async function createSwarm(): Promise<void> {
  const result = await operator.runScript(readTutorialStep("Create the swarm"));
  expect(result).toMatchObject({ status: 0 });
  expect(result.stdout.match(/manager.*READY /gm)).toHaveLength(3);
  expect(await countLogins()).toEqual(["1", "1", "1"]);
  for (const text of await onManagers(`cat ${needrestartFile}`)) expect(text).toContain("^swarmd");
  const label = "it's a \\ test!";
  const labeled = JSON.stringify({
    labels: { note: label },
    hosts: Object.fromEntries(managers.map((name) => [name, {}])),
  });
  expect(await operator.run(["up", "--inventory", "-"], labeled)).toMatchObject({ status: 0 });
  expect(await readLabels()).toEqual(managers.map(() => ({ note: label })));
  expect(await sh("host-3", "runuser -u debian -- /usr/local/bin/swarmctl --version")).not.toBe("");
  await untilDisconnected();
}

async function readLabels(): Promise<readonly unknown[]> {
  const nodes = (await sh("host-1", "swarmctl node ls --format json")).split("\n");
  return nodes.map((node) => JSON.parse(node).spec.annotations.labels);
}

/** The shared connections and their directory are removed just after swarmctl has exited. */
async function untilDisconnected(): Promise<void> {
  const watchDirectory = operator.temporaryDirectory;
  const isTidy = () => readdirSync(watchDirectory).every((name) => !name.startsWith("swarmctl-"));
  const what = "the connections to be closed";
  await waitUntil(() => isTidy() || undefined, { what, timeoutMs: 15_000, watchDirectory });
}

/** Runs `up` while one client writes through the managers and another calls a published service on each. */
async function runUnderLoad(words: readonly string[], name: string): Promise<RunResult> {
  const all = managers.map((manager) => hosts.host(manager));
  const writer = new SteadyWriter(
    all.map((host) => host.pathOf("/run/swarmd.sock")),
    name,
  );
  const caller = new SteadyCaller(
    hosts.launcher,
    all.map(({ address }) => `http://${address}:8080/`),
    { everyMs: 100 },
  );
  const result = await operator.run(words);
  const [writes, calls] = await Promise.all([writer.stop(), caller.stop()]);
  say(`${name}: ${writes.done} writes and ${calls.done} requests answered`);
  expect([...writes.failures, ...calls.failures], result.stderr).toEqual([]);
  expect(Math.min(writes.done, calls.done)).toBeGreaterThan(0);
  return result;
}

async function failUnderLoad(): Promise<void> {
  await sh(
    "host-1",
    `swarmctl service create --name web --replicas 2 --publish 8080:80 --no-resolve-image \\
      swarmkit-test:latest`,
  );
  await onManagers(`printf '# By hand.\\n  log-level=info' >>${settingsFile}`);
  const before = await readFiles();
  // The leader changes last. Only there is the port taken, so the two others have changed by then.
  const leader = await sh("host-1", "swarmctl node ls | grep LEADER | grep -o 'host-.'");
  await sh(leader, "systemd-run --unit=squatter --socket-property=ListenStream=9323 true");
  const result = await runUnderLoad(
    [...up, "--setting", "listen-metrics=0.0.0.0:9323"],
    "port-taken",
  );
  expect(result.status).toBe(1);
  expect(result.stderr).toContain(
    "Settings for host-1, host-2, host-3:\n  + listen-metrics = 0.0.0.0:9323\n",
  );
  expect(result.stderr).toMatch(
    new RegExp(`^${leader}: cannot start: .*9323.*previous settings again`, "m"),
  );
  expect(result.stderr.match(/: previous settings restored$/gm)).toHaveLength(2);
  expect(result.stdout.match(/manager.*READY /gm)).toHaveLength(3);
  expect(await readFiles()).toEqual(before);
}

async function crashAfterStart(): Promise<void> {
  const unit = "/etc/systemd/system/swarmd.service.d";
  const crash = `grep -q debug ${settingsFile} || exit 0; systemd-run --on-active=2 --timer-property=AccuracySec=1ms kill -9 $MAINPID`;
  await onManagers(`mkdir -p ${unit}; cat >${unit}/crash.conf <<'END'
[Service]
ExecStartPost=sh -c '${crash}'
END
systemctl daemon-reload`);
  onTestFinished(async () => void (await onManagers(`rm -r ${unit}; systemctl daemon-reload`)));
  const [files, pids] = await Promise.all([readFiles(), readPids()]);
  const result = await operator.run([...up, "--setting", "log-level=debug"]);
  expect(result.status).toBe(1);
  expect(result.stderr).toContain("swarmd exited shortly after it started");
  expect(await readFiles()).toEqual(files);
  expect((await readPids()).filter((pid, index) => pid !== pids[index])).toHaveLength(1);
}

async function runTwice(): Promise<void> {
  const names = ["host-2", "host-3"];
  const setting = ["--setting", "listen-metrics=127.0.0.1:9324"];
  const results = await Promise.all(names.map((name) => operator.run(["up", name, ...setting])));
  expect(results).toMatchObject([{ status: 0 }, { status: 0 }]);
  // The hosts share one kernel, and so one monotonic clock.
  const readTime = async (name: string, property: string) =>
    Number(await sh(name, `systemctl show --value -p ${property}TimestampMonotonic swarmd`));
  const stops = await Promise.all(names.map((name) => readTime(name, "ActiveExit")));
  const starts = await Promise.all(names.map((name) => readTime(name, "ActiveEnter")));
  expect(Math.max(...stops)).toBeGreaterThan(Math.min(...starts));
  expect(await sh("host-1", "swarmctl config ls -q -f name=swarmctl-up")).toBe("");
}

async function skipUpgrade(): Promise<void> {
  const pids = await readPids();
  expect(await operator.run([...up, "--upgrade"])).toMatchObject({ status: 0 });
  expect(await readPids()).toEqual(pids);
}

async function revertUpgrade(): Promise<void> {
  await operator.changeRelease("process.exit(1);");
  const upgrade = await operator.run([...up, "--upgrade"]);
  await operator.installBuilt();
  expect(upgrade.status).toBe(1);
  expect(upgrade.stderr.match(/the old release is running again/g)).toHaveLength(1);
  expect(upgrade.stdout.match(/READY /gm)).toHaveLength(3);
}

async function removeManager(): Promise<void> {
  const { stdout: nodes } = await operator.runScript(readTutorialStep("Connect to the swarm"));
  expect(nodes.match(/READY +ACTIVE +(?:LEADER|REACHABLE)/g)).toHaveLength(3);
  const words = ["down", "host-3", "--inventory", "-", "--purge", "--yes"];
  expect(await operator.run(words, inventory)).toMatchObject({ status: 0 });
  const names = await sh("host-1", "swarmctl node ls --format {{.Hostname}} | sort");
  expect(names).toBe("host-1\nhost-2");
}

/** Holds dpkg's lock until dpkg has been refused once. */
async function holdDpkgLock(name: string): Promise<void> {
  const holder = `use Fcntl;
pipe R, W;
if (fork) { close W; <R>; exit }
open F, ">>", "/var/lib/dpkg/lock-frontend";
fcntl F, F_SETLK, $lock = pack "s x62", F_WRLCK or die;
close W;
sleep;`;
  writeFileSync(hosts.host(name).pathOf("/run/hold.pl"), holder);
  const wrapper =
    '#!/bin/sh\n/usr/bin/dpkg "$@" && exit\ntouch /run/refused\nsystemctl stop hold\nexit 2\n';
  writeFileSync(hosts.host(name).pathOf("/usr/local/sbin/dpkg"), wrapper, { mode: 0o755 });
  await sh(name, "systemd-run --unit=hold --service-type=forking perl /run/hold.pl");
}

async function addHost(): Promise<void> {
  const architecture = ownArchitecture();
  const { version } = readManifest();
  const path = join(operator.temporaryDirectory, `swarmkit_${version}_${architecture}.deb`);
  writeFileSync(path, await makeSmallPackage());
  await holdDpkgLock("host-3");
  const words = ["up", "host-3", "--package", path];
  const separate = await operator.run([...words, "--new-swarm", "--dry-run"]);
  expect(separate.stdout).toContain("A new swarm would be initialized");
  const result = await operator.run(words);
  expect(result).toMatchObject({ status: 0 });
  expect(result.stderr).toContain("host-3: waiting for another program to release the dpkg lock");
  expect(await sh("host-3", "ls /run/refused")).toBe("/run/refused");
  expect(result.stdout).toMatch(/^host-3 .* worker +READY /m);
  expect(await sh("host-1", "swarmctl node ls")).toMatch(/host-3.*READY/);
  expect((await operator.run(["up", "host-3", "--dry-run"])).stdout).toMatch(/worker +nothing /m);
}

async function killDuringRestart(): Promise<void> {
  const host = hosts.host("host-3");
  const read = () => readFileSync(host.pathOf(settingsFile), "utf8");
  const before = read();
  const killed = operator.start(["up", "host-3", "--setting", "log-level=debug"]);
  const watchDirectory = host.pathOf("/etc/swarmkit");
  const what = "the new settings";
  await waitUntil(() => read().includes("debug") || undefined, {
    what,
    timeoutMs: 60_000,
    watchDirectory,
  });
  killed.kill("SIGKILL");
  await once(killed, "exit");
  // The host's own script dies too, so nothing confirms or undoes the change.
  await sh("host-3", "systemctl kill --signal=KILL ssh; systemctl restart ssh");
  expect(read()).toContain("debug");
  expect(await operator.run(["up", "host-3"])).toMatchObject({ status: 0 });
  expect(read()).toBe(before);
  expect(readdirSync(watchDirectory).sort()).toEqual(["swarmd.conf"]);
}

async function wipeState(): Promise<void> {
  await sh("host-3", "systemctl stop swarmd; rm -r /var/lib/swarmd");
  expect(await sh("host-3", "ss -Hlnu sport = :4789")).not.toBe("");
  const { status, stderr } = await operator.run(["up", "host-3", "--dry-run"]);
  expect(stderr).not.toContain("4789");
  expect(status).toBe(0);
}

async function removeSwarm(): Promise<void> {
  // host-3 has lost its state, so it cannot leave by itself.
  await sh("host-1", "swarmctl node remove --force host-3");
  const result = await operator.runScript(readTutorialStep("Remove the swarm"));
  expect(result).toMatchObject({ status: 0 });
  const left = `ls -d /usr/local/bin/swarm* /etc/swarmkit /var/lib/swarmd ${needrestartFile} 2>/dev/null || true`;
  expect(await onManagers(left)).toEqual(["", "", ""]);
}

async function resumeCreation(): Promise<void> {
  const words = ["up", "--inventory", "-", "--default-addr-pool", "172.20.0.0/16"];
  const killed = operator.start(words);
  killed.stdin?.end(inventory);
  let progress = "";
  killed.stderr?.on("data", (chunk: Buffer) => {
    progress += chunk.toString();
    // At this point the swarm exists, and the other hosts have not joined it yet.
    if (progress.includes("initialized the swarm")) killed.kill("SIGKILL");
  });
  expect(await once(killed, "close"), progress).toEqual([null, "SIGKILL"]);
  const { status, stderr, stdout } = await operator.run(words, inventory);
  expect(stderr).not.toMatch(/cannot/);
  expect(status).toBe(0);
  expect(stdout.match(/manager.*READY /gm)).toHaveLength(3);
  expect((await readFiles()).join("")).not.toMatch(/SWMTKN|default-addr-pool/);
  expect(await readLabels()).toContainEqual({ rack: "4", zone: "b" });
  expect(await sh("host-1", "swarmctl network inspect ingress")).toMatch(/\b172\.20\.\d+\.0\/24/);
  expect(await sh("host-1", "swarmctl cluster inspect default")).toContain("172.20.0.0/16, in /24");
  const plan = await operator.run([...words, "--dry-run"], inventory);
  // Only packages are left, because these hosts have no package source.
  expect(stderr.match(/warning: restic was not installed/g)).toHaveLength(3);
  expect(plan.stdout.match(/ {2}install restic and keepalived {2}/g)).toHaveLength(3);
}
