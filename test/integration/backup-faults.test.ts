// Interrupts backups and restores on three managers with real engines, restic and MinIO. The tests run in order.
import { createHash, randomBytes } from "node:crypto";
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { BackupLab, hasBackupLabFor } from "../../scripts/lib/hosts/backup-lab.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";

const victims = ["the leader", "the node", "MinIO"] as const;
const slowLink = "root tbf rate 8mbit burst 64kb latency 100ms".split(" ");
/** Passes 1 MiB and then almost nothing. With what its sockets buffer, MinIO cannot send the payload, however late it is killed. */
const stalledLink = "root tbf rate 32kbit burst 1mb limit 1mb".split(" ");

const isPossible = hasBackupLabFor("interrupted backups");
let lab: BackupLab;
/** The digests of the payloads that have been complete at some time. */
const written = new Set<string>();
const digestOf = (data: Uint8Array) => createHash("sha256").update(data).digest("hex");
const tryCtl = (line: string, ...more: string[]) =>
  lab.hosts.local.ctl(...line.split(" "), ...more);
const ctl = (line: string, ...more: string[]) =>
  lab.hosts.local.mustCtl(...line.split(" "), ...more);
const payloadPath = () => join(lab.hosts.engine("node").path, "data/volumes/data/_data/payload");
const readPayload = async () =>
  (await lab.hosts.exec("db", "sha256sum", "/data/payload")).slice(0, 64);
const listBackups = async () => (await ctl("backup ls db --quiet")).split("\n").filter(Boolean);
const listVolumes = () => lab.hosts.engine("node").docker("volume", "ls", "-q");

function writePayload(): string {
  const payload = randomBytes(12_000_000);
  writeFileSync(payloadPath(), payload);
  written.add(digestOf(payload));
  return digestOf(payload);
}

beforeAll(async () => {
  if (!isPossible) return;
  lab = await BackupLab.start("baf", ["one", "node", "two"], "3g");
  await lab.useQuickKey();
  await lab.useRestic("conda-forge");
  await ctl(
    "service create --name db --volume data:/data --sticky-volumes --constraint node.hostname==node",
    ...[
      "--backup-method",
      "live",
      "--backup-keep",
      "100",
      "--backup-verify=never",
      "--stop-grace-period",
      "1s",
    ],
    ...["--update-monitor", "1ms", "swarmkit-test:latest"],
  );
  writePayload();
  await ctl("backup run db");
});
afterAll(() => lab?.destroy());

describe.runIf(isPossible)("a service's data", () => {
  test.each(victims)("is saved completely or not at all if %s is killed", async (victim) => {
    const before = await listBackups();
    writePayload();
    const { leader, follower } = await findManagers();
    await lab.hosts.runOn("node", "tc", "qdisc", "add", "dev", "eth0", ...slowLink);
    const backup = lab.hosts.local.ctlOn(follower, "backup", "run", "db");
    await untilSent(() => lab.hosts.runOn("node", "tc", "-s", "qdisc", "show", "dev", "eth0"));
    const undo = await kill(victim, leader);
    await lab.hosts.runOn("node", "tc", "qdisc", "del", "dev", "eth0", "root");
    const { status, stderr } = await backup;
    await undo();
    // A new leader repeats the backup.
    const added = victim === "the leader" ? 1 : 0;
    expect(status, stderr).toBe(1 - added);
    expect(await listBackups()).toHaveLength(before.length + added);
  });

  test.each(victims)("is restored completely or not at all if %s is killed", async (victim) => {
    const { leader, follower } = await findManagers();
    const saved = await readPayload();
    await ctl("backup run db");
    const current = writePayload();
    await lab.hosts.runOutside("tc", "qdisc", "add", "dev", "eth0", ...stalledLink);
    const restore = lab.hosts.local.ctlOn(follower, "backup", "restore", "db");
    const readStatistics = () => lab.hosts.runOutside("tc", "-s", "qdisc", "show", "dev", "eth0");
    await lab.hosts.until(
      "the transfer to begin",
      readStatistics,
      /Sent ([5-9]\d{5}|\d{7,}) bytes/,
    );
    const undo = await kill(victim, leader);
    await lab.hosts.runOutside("tc", "qdisc", "del", "dev", "eth0", "root");
    const { status, stderr } = await restore;
    await undo();
    expect([status, await readPayload()], stderr).toEqual(
      victim === "the leader" ? [0, saved] : [1, current],
    );
    await lab.hosts.until("the staging volumes to be removed", listVolumes, /^(?!.*incoming)/s);
  });
});

describe.runIf(isPossible)("the volume", () => {
  test("is not saved while the repository is full, and is saved again afterward", async () => {
    const before = await listBackups();
    const ballast = join(lab.directory, "minio", ".ballast");
    writePayload();
    await run("sh", [
      "-c",
      `fallocate -l $(($(df --output=avail -B1 "$0" | tail -1) - 4000000)) "$1"`,
      join(lab.directory, "minio"),
      ballast,
    ]);
    const { status, stderr } = await tryCtl("backup run db");
    rmSync(ballast);
    expect([status, stderr]).toEqual([
      1,
      expect.stringMatching(/cannot back up db.*(space|storage)/is),
    ]);
    expect(await listBackups()).toEqual(before);
    // MinIO notices the free space with a delay.
    await lab.hosts.until("a backup", () => ctl("backup run db"), /^\w{12}\n$/, 120_000);
  });

  test("is not saved if its command fails halfway", async () => {
    const before = await listBackups();
    await ctl(
      "service update db --backup-method none --backup-command",
      "sh -c 'head -c 10000000 /data/payload; echo broken >&2; exit 3'",
    );
    expect(await tryCtl("backup run db")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("status 3: broken"),
    });
    expect(await listBackups()).toEqual(before);
  });

  test("is not saved if its command hangs and the user cancels the backup", async () => {
    const before = await listBackups();
    await ctl(
      "service update db --backup-command",
      "sh -c 'cat /data/payload; touch /hung; sleep 999'",
    );
    const running = tryCtl("backup run db");
    await lab.hosts.until("the command to hang", () => lab.hosts.exec("db", "ls", "/"), /hung/);
    await ctl("backup run db --cancel");
    expect(await running).toMatchObject({ status: 1, stderr: expect.stringContaining("canceled") });
    expect(await listBackups()).toEqual(before);
  });

  test("is not saved once the volume has become empty, unless the user insists", async () => {
    await ctl("service update db --backup-method pause --backup-command", "");
    const [before, payload] = [await listBackups(), readFileSync(payloadPath())];
    rmSync(payloadPath());
    expect(await tryCtl("backup run db")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("has become empty"),
    });
    expect(await listBackups()).toEqual(before);
    writeFileSync(payloadPath(), payload);
    await ctl("backup run db");
  });
});

describe.runIf(isPossible)("the service", () => {
  test("is resumed by a swarmd that was killed during the pause", async () => {
    const engine = lab.hosts.engine("node");
    const [container = ""] = await engine.findContainers("^db\\.");
    await lab.node("node").stop("SIGKILL");
    await engine.docker(
      "volume",
      "create",
      "--label=swarmkit.ts.staging-for=data",
      "data.incoming-0123abcd",
    );
    await engine.docker("pause", container);
    lab.node("node").start();
    await lab.hosts.until(
      "the container to resume",
      () => engine.docker("inspect", "-f", "{{.State.Status}}", container),
      /running/,
    );
  });

  test("is whole in every snapshot, and the repository passes its check", async () => {
    const list =
      'restic snapshots --tag service=db --json | grep -o \'"id":"[0-9a-f]*\' | cut -c 7-';
    const each = `for id in $(${list}); do restic dump $id /db.1.data.tar | tar -xO ./payload | sha256sum; done`;
    // The locks of killed processes on other hosts would take 30 minutes to expire.
    const { status, stdout, stderr } = await lab.withKit(
      `set -o pipefail; restic unlock -q --remove-all; restic check -q --read-data >&2; ${each}`,
    );
    expect(status, stderr).toBe(0);
    const digests = stdout.match(/^\w{64}/gm) ?? [];
    expect(digests).toHaveLength((await listBackups()).length);
    expect(digests.filter((digest) => !written.has(digest))).toEqual([]);
  });
});

describe.runIf(isPossible)("a second service", () => {
  test("keeps the volume that its dump does not have", async () => {
    await ctl(
      "service create --name app --volume rows:/rows --volume uploads:/uploads --stop-grace-period 1s",
      ...["--update-monitor", "1ms"],
      ...["--backup", "@weekly", "--backup-command", "cat /rows/all"],
      ...["--restore-command", "sh -c 'cat > /rows/all'", "swarmkit-test:latest"],
    );
    const write = (text: string) =>
      lab.hosts.exec("app", "sh", "-c", `echo ${text} | tee /rows/all > /uploads/file`);
    await write("old");
    await ctl("backup run app");
    await write("new");
    const noisy = ["--command", "sh -c 'cat > /rows/all; touch /uploads/heartbeat'"];
    expect((await tryCtl("backup restore app", ...noisy)).stderr).toContain("add --volume");
    await ctl("backup restore app --volume rows", ...noisy);
    await ctl("backup restore app");
    expect(await lab.hosts.exec("app", "cat", "/rows/all", "/uploads/file")).toBe("old\nnew\n");
    const list = () => ctl("volume ls --local");
    await lab.hosts.until("the staging volumes to be removed", list, /^(?!.*incoming)/s);
  });

  test("is backed up at once to a new repository", async () => {
    await ctl("backup enable --force --output", lab.kit, lab.minio.locate("other"));
    await lab.hosts.until("its backup", () => ctl("backup ls app --quiet"), /^\w+\n$/);
  });
});

describe.runIf(isPossible)("an image with a volume of its own", () => {
  test("fails the backup of the volume around it, once it has data", async () => {
    const engine = lab.hosts.engine("node");
    const id = (await engine.docker("create", "swarmkit-test:latest")).trim();
    await engine.docker("commit", "--change", "VOLUME /outer/inner", id, "nested:1");
    await ctl(
      "service create --no-resolve-image --name nested --constraint node.hostname==node --backup-method live",
      ...["--volume", "outer:/outer", "--mount", "target=/outer/cache"],
      ...["--update-monitor", "1ms", "nested:1"],
    );
    await lab.hosts.exec("nested", "touch", "/outer/cache/file");
    await ctl("backup run nested");
    await lab.hosts.exec("nested", "touch", "/outer/inner/file");
    await expect(ctl("backup run nested")).rejects.toThrow("/outer/inner is not in volume outer");
  });

  test("returns from the repository if every manager has lost its blobs", async () => {
    vi.stubEnv("DOCKER_HOST", `unix://${lab.hosts.engine("node").socketPath}`);
    await ctl("image push nested:1").finally(vi.unstubAllEnvs);
    await ctl("backup run");
    const listBlobs = ({ stateDirectory }) => globSync(join(stateDirectory, "blobs/*")).sort();
    const leader = await lab.hosts.local.waitForLeader();
    const before = listBlobs(leader);
    expect(before).not.toEqual([]);
    for (const path of lab.hosts.local.nodes.flatMap(listBlobs)) rmSync(path);
    expect(await tryCtl("backup run")).toMatchObject({
      status: 0,
      stderr: expect.not.stringContaining("Warning"),
    });
    expect(listBlobs(leader)).toEqual(before);
  });
});

/** Waits until a part of the payload has crossed the slow link. */
async function untilSent(readStatistics: () => Promise<string>): Promise<void> {
  await lab.hosts.until("the transfer to begin", readStatistics, /Sent ([2-9]\d{6}|\d{8,}) bytes/);
}

/** Returns the two managers that do not run the task, once one of them is the leader. */
async function findManagers(): Promise<{ leader: LocalNode; follower: LocalNode }> {
  for (;;) {
    const leader = await lab.hosts.local.waitForLeader();
    if (leader.name !== "node")
      return { leader, follower: lab.node(leader.name === "one" ? "two" : "one") };
    // A leader that shuts down hands over to another manager.
    await leader.stop();
    await revive(leader);
  }
}

/** Returns the function that undoes it. */
async function kill(
  victim: (typeof victims)[number],
  leader: LocalNode,
): Promise<() => Promise<void>> {
  if (victim === "MinIO") {
    await lab.minio.kill();
    return () => lab.minio.start();
  }
  const node = victim === "the leader" ? leader : lab.node("node");
  await node.stop("SIGKILL");
  return () => revive(node);
}

async function revive(node: LocalNode): Promise<void> {
  node.start();
  await node.waitUntilReady();
  await lab.hosts.local.waitUntilReachable();
  await lab.untilReady();
}
