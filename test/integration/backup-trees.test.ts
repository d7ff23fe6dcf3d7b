// Saves a large volume with its manager's own restic, and reads it back in every way. The tests run in order.
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Restic } from "../../packages/swarmd/src/shell/manager/backups/restic.ts";
import { ResticTrees } from "../../packages/swarmd/src/shell/manager/backups/restic-trees.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { BackupLab, hasBackupLabFor } from "../../scripts/lib/hosts/backup-lab.ts";
import { productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";

const fill = String.raw`
mkdir -p deep/er empty; yes | head -c 70000000 > large; echo one > deep/er/file; : > nothing
echo odd > "$(printf 'a\nb\377 "\\*')"; echo long > $(printf %0255d 0)
ln deep/er/file hard; ln nothing nothing2; ln -s /etc out; ln -s 'é b' dangling
mkfifo -m 640 fifo; mknod char c 1 3; mknod block b 259 70000
chown -h 100000:4000000 . hard out fifo; chmod 6751 hard; chmod 3770 .
setfattr -n user.a=b -v 0x00ff . hard; setfattr -n trusted.empty large
setfattr -n security.capability -v 0x0100000200200000000000000000000000000000 hard
setfacl -m u:7:r,g:8:w . large; setfacl -d -m g:9:rx . deep; touch -d @-1.5 nothing`;
const describeAll = String.raw`
find . -printf '%p %y %m %U %G %n %T@ %l\n' | sort; stat -c %t,%T char block
find . -type f -exec md5sum {} + | sort; find . -print0 | sort -z | xargs -0 getfattr -h -d -m - -e hex`;

const isPossible = hasBackupLabFor("backups by a volume's own manager");
let lab: BackupLab;
const tryCtl = (line: string) => lab.hosts.local.ctl(...line.split(" "));
const ctl = (line: string) => lab.hosts.local.mustCtl(...line.split(" "));
const runIn = async (directory: string, script: string) =>
  (await runOrThrow("sh", ["-ec", `cd "$0"; ${script}`, directory])).stdout;
const inVolume = (script: string, host = "node") =>
  runIn(join(lab.hosts.engine(host).path, "data/volumes/data/_data"), script);
const list = async () =>
  (await ctl("backup ls db --format json"))
    .trim()
    .split("\n")
    .map((it) => JSON.parse(it));
const restic = async (line: string) => (await lab.withKit(`restic --no-lock ${line}`)).stdout;

async function save(): Promise<{ id: string; treeId: string | undefined }> {
  const { status, stderr } = await tryCtl("backup run db");
  expect([status, stderr]).toEqual([0, expect.not.stringContaining("Warning")]);
  const { id, files } = (await list()).at(-1);
  return { id, treeId: files[0].tree?.snapshotId };
}

/** Runs `disturb` while restic is sending new data. */
async function saveDuring(disturb: () => Promise<unknown>) {
  const tc = (line: string) => lab.hosts.runOn("node", "tc", ...line.split(" "));
  await inVolume("head -c 9000000 /dev/urandom > new");
  await tc("qdisc add dev eth0 root tbf rate 2mbit burst 64kb latency 100ms");
  const backup = tryCtl("backup run db");
  await lab.hosts.until("the transfer", () => tc("-s qdisc show dev eth0"), /Sent \d{7}/);
  await disturb().finally(() => tc("qdisc del dev eth0 root"));
  return await backup;
}

beforeAll(async () => {
  if (!isPossible) return;
  const options = { ...productionHeartbeat, managers: 2 };
  lab = await BackupLab.start("bat", ["one", "node", "worker"], "3g", options);
  await lab.useQuickKey();
  await ctl(
    "service create --name db --volume data:/data --sticky-volumes --constraint node.hostname==node --backup-method live --backup-verify=never --stop-grace-period 1s --update-monitor 1ms swarmkit-test:latest",
  );
  await inVolume(fill);
});
afterAll(() => lab?.destroy());

describe.runIf(isPossible).each(["debian", "conda-forge"] as const)("with %s's restic", (build) => {
  test("a restore and stock restic return every attribute", async () => {
    await lab.useRestic(build);
    const first = await save();
    await inVolume('time=$(stat -c %y hard); head -c 4 /dev/urandom > hard; touch -d "$time" hard');
    const [{ id, treeId }, saved] = [await save(), await inVolume(describeAll)];
    expect(JSON.parse(await restic(`cat snapshot ${treeId}`)).parent).toBe(first.treeId);
    await inVolume("rm -r deep; chmod 700 .");
    await ctl(`backup restore db --id ${id}`);
    expect(await inVolume(describeAll)).toBe(saved);
    const receipt = await restic("dump --path /db.1.data.tar latest /db.1.data.tar");
    await restic(`${/restic (.*) DIRECTORY/.exec(receipt)[1]} ${lab.directory}/${build}`);
    expect(await runIn(join(lab.directory, build, "volume"), describeAll)).toBe(saved);
    const asArchive = "restic dump --path /db.1.data.tar latest /db.1.data.tar | tar -t";
    expect((await lab.withKit(asArchive)).stderr).toContain("does not look like a tar archive");
  });

  test("a repair finds the backup that lacks a nested file, and removes it", async () => {
    await inVolume("head -c 1000 /dev/urandom > deep/er/doomed");
    const blob = (await inVolume("sha256sum deep/er/doomed")).slice(0, 64);
    const { id, treeId } = await save();
    const [, pack] = /pack (\w{64})/.exec(await restic(`find --show-pack-id --blob ${blob}`));
    await lab.minio.request("DELETE", `swarm/data/${pack.slice(0, 2)}/${pack}`);
    await inVolume("rm deep/er/doomed");
    expect(await tryCtl("backup restore db")).toMatchObject({ status: 1 });
    await tryCtl("backup repair");
    expect((await list()).filter((it) => it.notes.includes("lost")).map((it) => it.id)).toEqual([
      id,
    ]);
    await ctl("backup repair --force");
    expect(await restic("list snapshots")).not.toContain(treeId);
    await ctl("backup verify db");
  });

  test("a repair finds every backup that shares a lost directory", async () => {
    await inVolume("mkdir shared; : > shared/file");
    // A file that was written just before a backup is saved again by the next one.
    const age = () => inVolume("find shared -type f -newerct '3 seconds ago'");
    await lab.hosts.until("the file to age", age, /^$/);
    const first = await save();
    await inVolume("date +%N > other");
    const second = await save();
    const enter = async (tree: string, name: string) =>
      JSON.parse(await restic(`cat blob ${tree}`)).nodes.find((it) => it.name === name).subtree;
    const { tree } = JSON.parse(await restic(`cat snapshot ${second.treeId}`));
    const shared = await enter(await enter(tree, "volume"), "shared");
    const [, pack] = /pack (\w{64})/.exec(await restic(`find --show-pack-id --tree ${shared}`));
    await lab.minio.request("DELETE", `swarm/data/${pack.slice(0, 2)}/${pack}`);
    await inVolume("rm -r shared");
    const { stderr } = await tryCtl("backup repair");
    const lost = (await list()).filter((it) => it.notes.includes("lost"));
    expect(
      lost.map((it) => it.id),
      stderr,
    ).toEqual([first.id, second.id]);
    await ctl("backup repair --force");
    await ctl("backup verify db");
  });
});

describe.runIf(isPossible)("a large volume", () => {
  test.each(["truncate -s 1G odd", "ln fifo odd", "ln -s $(printf '\\377') odd"])(
    "is an archive after %s",
    async (script) => {
      await inVolume(script);
      expect((await save()).treeId).toBeUndefined();
      await inVolume("rm odd");
    },
  );

  test("is saved with a warning if a directory moves meanwhile", async () => {
    const { status, stderr } = await saveDuring(() => inVolume("mv empty moved"));
    expect([status, stderr]).toEqual([0, expect.stringContaining("may lack ./moved")]);
    expect((await list()).at(-1).notes).toContain("may lack files");
  });

  test("is not saved if the backup is canceled, or if it shrinks meanwhile", async () => {
    const before = await list();
    const canceled = await saveDuring(async () => {
      await ctl("backup run db --cancel");
      await lab.hosts.until("the lock's removal", () => restic("list locks"), /^$/);
    });
    expect(canceled.stderr).toContain("canceled");
    expect((await saveDuring(() => inVolume("rm large new"))).stderr).toContain("has shrunk");
    expect(await list()).toEqual(before);
    await inVolume("yes | head -c 70000000 > large");
  });

  test("is restored on a worker, through a copy that a manager removes again", async () => {
    const [{ treeId }, saved] = [await save(), await inVolume(describeAll)];
    expect(treeId).toBeDefined();
    await ctl("service update db --constraint-rm node.hostname==node");
    await ctl("backup restore db --node worker");
    expect(await inVolume(describeAll, "worker")).toBe(saved);
    expect((await list()).at(-1).files[0].tree).toBeUndefined();
    for (const host of ["one", "node"])
      expect(await lab.hosts.engine(host).docker("volume", "ls", "-q")).not.toContain("relay");
  });
});

describe.runIf(isPossible)("a program in restic's place", () => {
  async function saveWith(script: string) {
    const own = mkdtempSync(join(lab.directory, "fake-"));
    await runIn(own, 'mkdir data; touch secret data/file; ln -s "$PWD" data/out');
    writeFileSync(`${own}/restic`, `#!/bin/sh\n[ $1 = backup ] || exit 0\n${script}`, {
      mode: 0o700,
    });
    const kit = { PATH: `${own}:${process.env.PATH}` };
    const fake = new Restic({ kit, cacheDirectory: own, signal: new AbortController().signal });
    return await new ResticTrees(fake, own).save(`${own}/data`, { timeMs: 0, tags: [] });
  }

  test("can neither follow a link nor write", async () => {
    expect(await saveWith("cat volume/file")).toEqual([]);
    await expect(saveWith("cat volume/out/secret")).rejects.toThrow("symbolic links");
    await expect(saveWith("touch volume/file")).rejects.toThrow("Read-only");
  });

  test("may omit only files that have vanished", async () => {
    const omit = (why: string) => `echo 'error: open volume/a: ${why}' >&2;`;
    const gone = omit("no such file or directory");
    expect(await saveWith(`${gone} exit 3`)).toEqual(["./a"]);
    const emptyLink = gone.replace("open", "incomplete metadata for volume/a: readlink");
    for (const script of [
      "exit 3",
      `${emptyLink} exit 3`,
      `${gone} exit 1`,
      `${omit("input/output error")} ${gone} exit 3`,
    ])
      await expect(saveWith(script)).rejects.toThrow("restic: ");
  });
});
