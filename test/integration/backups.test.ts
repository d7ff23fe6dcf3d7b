// Backs up and restores PostgreSQL under pgbench, with real engines, restic and MinIO. The tests run in order.
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BackupLab, hasBackupLabFor } from "../../scripts/lib/hosts/backup-lab.ts";
import { minioCredentials } from "../../scripts/lib/hosts/minio.ts";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { importImage } from "../../scripts/lib/images/test-image.ts";

const methods = {
  command: ["--backup-method", "none", "--backup-command", "pg_dump -U bench --clean --if-exists"],
  pause: ["--backup-method", "pause", "--backup-command", ""],
};
/** pgbench changes four tables in each transaction, by the same amount. */
const balances = `SELECT count(DISTINCT total) = 1, (SELECT count(*) FROM pgbench_history) > 0 FROM (
  SELECT sum(abalance) AS total FROM pgbench_accounts UNION ALL SELECT sum(tbalance) FROM pgbench_tellers UNION ALL
  SELECT sum(bbalance) FROM pgbench_branches UNION ALL SELECT sum(delta) FROM pgbench_history) AS totals`;

const isPossible = hasBackupLabFor("backups");
let lab: BackupLab;
const ctl = (line: string, ...more: string[]) =>
  lab.hosts.local.mustCtl(...line.split(" "), ...more);
const query = async (service: string, sql: string) =>
  (await lab.hosts.exec(service, "psql", "-qAt", "-U", "bench", "-c", sql)).trim();
const mark = (text: string) => query("db", `UPDATE mark SET text = '${text}'`);
const readMark = (service = "db") => query(service, "SELECT text FROM mark");
const findTask = () =>
  ctl("service ps db --filter desired-state=running --format {{.ID}}/{{.Node}}");

beforeAll(async () => {
  if (!isPossible) return;
  lab = await BackupLab.start("bak", ["leader", "left", "right"], "4g");
  const image = await buildPostgresImage();
  for (const name of ["left", "right"]) await importImage(lab.hosts.engine(name).socketPath, image);
  await ctl("node pause right");
  await ctl(
    "service create --name db --volume data:/var/lib/postgresql/data --sticky-volumes --stop-signal SIGINT",
    ...["--constraint", "node.hostname!=leader", "--env", "POSTGRES_USER=bench"],
    ...["--env", "POSTGRES_PASSWORD_FILE=/proc/sys/kernel/ostype", "--health-interval", "2s"],
    ...["--health-cmd", "pg_isready -h 127.0.0.1", "--health-start-period", "60s"],
    ...["--restore-command", "psql -U bench -v ON_ERROR_STOP=1 --single-transaction", image.name],
  );
  await ctl("node activate right");
  await lab.hosts.exec("db", "pgbench", "-U", "bench", "-i", "-q", "bench");
  await query("db", "CREATE TABLE mark AS SELECT '' AS text");
});
afterAll(() => lab?.destroy());

describe.runIf(isPossible)("PostgreSQL", () => {
  describe.each(["debian", "conda-forge"] as const)("with the restic of %s", (build) => {
    test.each(["command", "pause"] as const)("is restored from the %s method", async (method) => {
      await lab.useRestic(build);
      await ctl("service update db", ...methods[method]);
      await mark(`${build} ${method}`);
      const task = await findTask();
      await whileWriting(() => ctl("backup run db --force"));
      expect(await findTask()).toBe(task);
      await mark("later");
      await ctl("backup restore db");
      expect([await readMark(), await query("db", balances)]).toEqual([
        `${build} ${method}`,
        "t|t",
      ]);
    });
  });

  test("keeps the data that each restore has replaced", async () => {
    const names = (await lab.hosts.engine("left").docker("volume", "ls", "-q")).trim().split("\n");
    const kept = names.filter((name) => name.startsWith("data.replaced-"));
    expect(kept).toHaveLength(4);
    const pathOf = (name: string) =>
      join(lab.hosts.engine("left").path, "data/volumes", name, "_data");
    for (const name of kept)
      expect(readFileSync(join(pathOf(name), "PG_VERSION"), "utf8")).toBe("15\n");
  });

  test("is restored by restic alone", async () => {
    const data = join(lab.hosts.engine("right").path, "data/volumes/by-hand/_data");
    await lab.hosts.engine("right").docker("volume", "create", "by-hand");
    const dump =
      "restic dump --tag service=db,method=command latest /db.1.dump | grep -c 'conda-forge command'";
    const files = `restic dump --tag service=db,method=pause latest /db.1.data.tar | tar -x --numeric-owner -C ${data}`;
    expect(await lab.withKit(`${dump}\n${files}\nrestic check -q`)).toMatchObject({
      status: 0,
      stdout: "1\n",
    });
    const volume = "--volume=by-hand:/var/lib/postgresql/data";
    await lab.hosts
      .engine("right")
      .docker("run", "-d", "--name=hand.1", "--network=none", volume, "postgres:17");
    await lab.hosts.until("crash recovery", () => query("hand", balances), /^t\|t$/);
    expect(await readMark("hand")).toBe("conda-forge pause");
    await lab.hosts.engine("right").docker("rm", "-f", "hand.1");
  });
});

describe.runIf(isPossible)("the database", () => {
  test("is restored to a point in time under another name, without touching the original", async () => {
    await mark("production");
    const task = await findTask();
    const times = (await ctl("backup ls db --format {{.Time}}")).trim().split("\n");
    await ctl("backup restore db --as drill --at", times.at(-3) ?? "");
    expect([await readMark("drill"), await readMark()]).toEqual([
      "conda-forge command",
      "production",
    ]);
    expect(await findTask()).toBe(task);
    await ctl("service rm drill");
  });

  test("keeps running while its container is paused by hand, and still fails its health check later", async () => {
    const [task, engine] = [await findTask(), lab.hosts.engine("left")];
    const [container = ""] = await engine.findContainers("^db\\.");
    await engine.docker("pause", container);
    await lab.node("left").stop();
    lab.node("left").start();
    await lab.untilReady();
    await engine.docker("unpause", container);
    expect([await readMark(), await findTask()]).toEqual(["production", task]);
    await engine.docker("exec", container, "sh", "-c", "rm $(command -v pg_isready)");
    await lab.hosts.until(
      "a new task",
      findTask,
      new RegExp(`^(?!${task.split("/")[0]})\\w+/left`),
    );
  });

  test("is restored on another node after its own is lost", async () => {
    await lab.hosts.lose("left");
    await lab.hosts.until("left to be down", () => ctl("node ls --format {{.Status}}"), /down/i);
    await ctl("backup restore db");
    expect(await findTask()).toMatch(/\/right\n$/);
    expect([await readMark(), await query("db", balances)]).toEqual(["conda-forge pause", "t|t"]);
  });

  test("has left the credentials out of logs, records and the kit's permissions", async () => {
    const [, password = ""] = /RESTIC_PASSWORD=(\w+)/.exec(readFileSync(lab.kit, "utf8")) ?? [];
    const texts = [
      await ctl("backup status --format json"),
      ...lab.hosts.local.nodes.map((node) => node.logOfThisRun()),
    ];
    for (const secret of [password, minioCredentials.AWS_SECRET_ACCESS_KEY])
      expect(texts.filter((text) => text.includes(secret))).toEqual([]);
    expect(statSync(lab.kit).mode & 0o777).toBe(0o600);
  });
});

async function whileWriting(work: () => Promise<unknown>): Promise<void> {
  const count = "SELECT count(*) FROM pgbench_history";
  const before = await query("db", count);
  const writing = lab.hosts
    .exec("db", "pgbench", "-U", "bench", "-n", "-c", "4", "-R", "200", "-T", "600", "bench")
    .catch(String);
  await lab.hosts.until(
    "pgbench to write",
    () => query("db", `SELECT (${count}) > ${before}`),
    /^t$/,
  );
  await work();
  const stop =
    "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name = 'pgbench'";
  expect(await query("db", stop)).toBe("4");
  await writing;
}
