// Backs up and restores PostgreSQL under pgbench, and a pod, with real engines, restic and MinIO. The tests run in order.

import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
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
const listTask = "service ps db --filter desired-state=running --format {{.ID}}/{{.Node}}";
const findTask = () => ctl(listTask);

let podHost = "left";
const base = {
  image: "swarmkit-test:latest",
  command: ["sh", "-c", "trap 'exit 0' TERM; sleep 100000 & wait"],
};
const sidecar = { ...base, network_mode: "service:app" };
const podServices = {
  app: {
    ...base,
    volumes: ["main:/main"],
    pre_start: [{ command: ["touch", "/main/prepared"] }],
    deploy: {
      labels: { "swarmkit.ts.sticky-volumes": "true", "swarmkit.ts.backup-verify": "never" },
      update_config: { monitor: "1ms" },
      placement: { constraints: ["node.hostname!=leader"] },
    },
  },
  side: { ...sidecar, volumes: ["main:/view:ro", "own:/own"] },
  guest: { ...sidecar, volumes_from: ["app"] },
};

async function execInPod(service, suffix, script) {
  const [id] = await lab.hosts.engine(podHost).findContainers(`^${service}\\.1\\.\\w+${suffix}$`);
  return (await lab.hosts.engine(podHost).docker("exec", id, "sh", "-c", script)).trim();
}

async function writePod() {
  const [main, own, guest] = [randomUUID(), randomUUID(), randomUUID()];
  await execInPod("pod_app", "", `echo ${main} > /main/value`);
  await execInPod("pod_app", "\\.side", `echo ${own} > /own/value`);
  await execInPod("pod_app", "\\.guest", `echo ${guest} > /main/guest`);
  return { main, view: main, own, guest };
}

const readPod = async (service = "pod_app") => ({
  main: await execInPod(service, "", "cat /main/value"),
  view: await execInPod(service, "\\.side", "cat /view/value"),
  own: await execInPod(service, "\\.side", "cat /own/value"),
  guest: await execInPod(service, "\\.guest", "cat /main/guest"),
});

beforeAll(async () => {
  if (!isPossible) return;
  lab = await BackupLab.start("bak", ["leader", "left", "right"], "4g", { managers: 1 });
  await lab.useQuickKey();
});
afterAll(() => lab?.destroy());

const pathOf = (name: string) => join(lab.directory, "my notes", name);
const deploy = (volumes: readonly string[]) => {
  const web = { ...base, volumes, deploy: { update_config: { monitor: "1ms" } } };
  writeFileSync(
    pathOf("compose.json"),
    JSON.stringify({ services: { web }, volumes: { data: {} } }),
  );
  return ctl("stack deploy notes --home left --no-resolve-image -c", pathOf("compose.json"));
};
const read = (path: string, service = "notes_web") => lab.hosts.exec(service, "cat", path);
const write = () => {
  const value = randomUUID();
  for (const name of ["data/value", "state.db"]) writeFileSync(pathOf(name), value);
  return value;
};

async function createProject() {
  mkdirSync(pathOf("data"), { recursive: true });
  write();
  await deploy(["./data:/data", "./state.db:/state.db"]);
  return async () => void (await ctl("stack rm notes"));
}

async function verifyDump(): Promise<void> {
  const saved = write();
  const id = await ctl("backup run notes_web");
  const later = write();
  const verify = async (value: string) => {
    const script = `grep -q ${value} /data/value && echo > /data/value && ! grep eth0 /proc/net/dev`;
    await ctl(
      "service update notes_web --backup-verify never",
      `--verify-command=sh -c '${script}'`,
    );
    return await lab.hosts.local.ctl("backup", "verify", "notes_web");
  };
  expect((await verify(later)).stderr).toContain("the verify command exited with status 1");
  const { stderr, stdout } = await verify(saved);
  expect(stdout, stderr).toBe(id);
  expect(await read("/data/value")).toBe(later);
  const list = () => lab.hosts.engine("left").docker("volume", "ls");
  await lab.hosts.until("the scratch volumes to be removed", list, /^(?!.*swarmkit-verify)/s);
}

describe.runIf(isPossible)("a project's directory", () => {
  beforeAll(createProject);

  test("is listed, but not among the names of volumes", async () => {
    expect(await ctl("volume ls --local")).toMatch(/notes\/data +left +notes_web.1 +bind/);
    expect(await ctl("volume ls --local -q")).not.toContain("notes");
  });

  test.each(["live", "pause"])(
    "is restored with a single file by the %s method",
    async (method) => {
      await ctl(`service update notes_web --backup-method ${method}`);
      const saved = write();
      await ctl("backup run notes_web");
      write();
      if (method === "pause") rmSync(pathOf(""), { recursive: true });
      await ctl("backup restore notes_web");
      expect([await read("/data/value"), await read("/state.db")]).toEqual([saved, saved]);
    },
  );

  test("is left alone by a drill", async () => {
    const saved = await read("/data/value");
    const later = write();
    await ctl("backup restore notes_web --as copy");
    expect([await read("/data/value", "copy"), await read("/data/value")]).toEqual([saved, later]);
    await ctl("service rm copy");
  });

  test("is filled from a dump", async () => {
    await ctl(
      "service update notes_web --backup-method none",
      "--backup-command=tar -c -C /data value",
      "--restore-command=tar -x -C /data",
    );
    const saved = write();
    await ctl("backup run notes_web");
    write();
    await ctl("backup restore notes_web");
    // The earlier backups had the single file, so it has an archive beside the dump.
    expect([await read("/data/value"), await read("/state.db")]).toEqual([saved, saved]);
  });

  test("is left alone by a verification, which has no network", verifyDump);

  test("does not move to an empty directory, nor silently to one with files", async () => {
    await deploy(["./data:/data", "./state.db:/state.db"]);
    await ctl("stack rm notes");
    const diff = () =>
      lab.hosts.local.ctl(
        "stack",
        "diff",
        "notes",
        "--no-resolve-image",
        `--home=left:${pathOf("other")}`,
        "-c",
        pathOf("compose.json"),
      );
    mkdirSync(pathOf("other/data"), { recursive: true });
    writeFileSync(pathOf("other/state.db"), "old");
    const { stderr } = await diff();
    expect(stderr).toMatch(/data cannot move to .*that path has no files/s);
    expect(stderr).toContain("state.db will use the files that are already in");
    await deploy(["./data:/data", "./state.db:/state.db"]);
  });

  test("becomes a volume that can move, by the manual's commands", async () => {
    const value = write();
    const manual = readFileSync("docs/how-to/directories.md", "utf8");
    const [, script = ""] =
      /## Turn a directory into a volume.*?```sh\n(.*?)\n```/s.exec(manual) ?? [];
    const local = script.replaceAll("host-1", "left").replaceAll("host-2", "right");
    for (const line of local.split("\n").filter((it) => !it.startsWith("#"))) {
      const [program, ...words] = line
        .split(" ")
        .map((it) => (it.startsWith("./") ? pathOf(it) : it));
      if (program === "sudo") execFileSync("env", words);
      else if (line.startsWith("swarmctl deploy")) await deploy(["data:/data"]);
      else await lab.hosts.local.mustCtl(...words);
    }
    expect(await ctl(listTask.replace("db", "notes_web"))).toContain("/right");
    expect(await read("/data/value")).toBe(value);
  });
});

describe.runIf(isPossible)("a pod's data", () => {
  beforeAll(async () => {
    const path = join(lab.directory, "pod.json");
    writeFileSync(path, JSON.stringify({ services: podServices, volumes: { main: {}, own: {} } }));
    await ctl("node pause right");
    await ctl("stack deploy pod --no-resolve-image -c", path);
    await ctl("node activate right");
    return async () => void (await ctl("stack rm pod"));
  });

  test.each([
    ["service move pod_app.1 right", "right"],
    ["node drain right --move-volumes --wait", "left"],
  ])("follows %s", async (line, target) => {
    const values = await writePod();
    await ctl(line);
    podHost = target;
    expect(await readPod()).toEqual(values);
    expect(await ctl("volume ls --local")).toContain("pod_app.1/side");
  });

  test("is saved while every writer is paused, and restored into a copy and in place", async () => {
    await ctl("service update pod_app --backup-method pause");
    const saved = await writePod();
    await ctl("backup run pod_app");
    const events = await lab.hosts
      .engine(podHost)
      .docker("events", "--since=1h", "--until=0s", "--filter=event=unpause");
    expect(events.trim().split("\n")).toHaveLength(3);
    const later = await writePod();
    await ctl("backup restore pod_app --as drill");
    expect([await readPod("drill"), await readPod()]).toEqual([saved, later]);
    await ctl("service rm drill");
    await ctl("backup restore pod_app");
    expect(await readPod()).toEqual(saved);
  });

  test("keeps a sidecar's volume when a dump is restored", async () => {
    await ctl(
      "service update pod_app --backup-method none",
      "--backup-command=tar -c -C /main value guest",
      "--restore-command=sh -c 'test -e /main/prepared && tar -x -C /main'",
    );
    const { local } = lab.hosts;
    const saved = await writePod();
    const backup = await local.ctl("backup", "run", "pod_app");
    expect(backup.stderr).toContain("not the files in pod_own");
    const { own } = await writePod();
    const refused = await local.ctl("backup", "restore", "pod_app", "--volume=pod_own");
    expect(refused.stderr).toContain("only a sidecar writes to volume pod_own");
    await ctl("backup restore pod_app");
    expect(await readPod()).toEqual({ ...saved, own });
  });
});

async function createDatabase(): Promise<void> {
  const image = await buildPostgresImage();
  for (const name of ["left", "right"]) await importImage(lab.hosts.engine(name).socketPath, image);
  await ctl("node pause right");
  await ctl(
    "service create --name db --volume data:/var/lib/postgresql/data --sticky-volumes --stop-signal SIGINT",
    ...["--constraint", "node.hostname!=leader", "--env", "POSTGRES_USER=bench"],
    ...["--env", "POSTGRES_PASSWORD_FILE=/proc/sys/kernel/ostype", "--health-interval", "3s"],
    ...["--health-cmd", "pg_isready -h 127.0.0.1", "--health-start-period", "120s"],
    ...["--update-monitor", "1ms", "--backup-verify", "never"],
    ...["--restore-command", "psql -U bench -v ON_ERROR_STOP=1 --single-transaction", image.name],
  );
  await ctl("node activate right");
  await lab.hosts.exec("db", "pgbench", "-U", "bench", "-i", "-q", "bench");
  await query("db", "CREATE TABLE mark AS SELECT '' AS text");
}

describe.runIf(isPossible)("PostgreSQL", () => {
  beforeAll(createDatabase);

  test.each([
    ["command", "debian"],
    ["command", "conda-forge"],
    ["pause", "conda-forge"],
  ] as const)("is restored from the %s method, with the restic of %s", async (method, build) => {
    await lab.useRestic(build);
    await ctl(`service update db --label-add restic=${build}`, ...methods[method]);
    await mark(`${build} ${method}`);
    const task = await findTask();
    await whileWriting(() => ctl("backup run db --force"));
    expect(await findTask()).toBe(task);
    await mark("later");
    await ctl("backup restore db");
    expect([await readMark(), await query("db", balances)]).toEqual([`${build} ${method}`, "t|t"]);
  });

  test("keeps the data that each restore has replaced", async () => {
    const names = (await lab.hosts.engine("left").docker("volume", "ls", "-q")).trim().split("\n");
    const kept = names.filter((name) => name.startsWith("data.replaced-"));
    expect(kept).toHaveLength(3);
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
    const times = (await ctl("backup ls db --format {{.Time}}/{{.Method}}")).match(
      /.*Z(?=\/command)/g,
    );
    await ctl("backup restore db --as drill --at", times.at(-1));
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
    // The next test loses this node, which adopts the period when it starts.
    await lab.hosts.local.api.setHeartbeat(5);
    await lab.node("left").stop();
    lab.node("left").start();
    await lab.node("left").waitUntilReady();
    await engine.docker("unpause", container);
    expect([await readMark(), await findTask()]).toEqual(["production", task]);
    await engine.docker("exec", container, "sh", "-c", "rm $(command -v pg_isready)");
    await lab.hosts.local.untilOutput(
      listTask.split(" "),
      new RegExp(`^(?!${task.split("/")[0]})\\w+/left`),
    );
  });

  test("is restored on another node after its own is lost", async () => {
    await lab.hosts.lose("left");
    await lab.hosts.local.api.until("left to be down", ({ nodes }) =>
      nodes.find(({ status }) => status.state === "DOWN"),
    );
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
    .exec("db", "pgbench", "-U", "bench", "-n", "-c", "4", "-R", "50", "-T", "600", "bench")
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
