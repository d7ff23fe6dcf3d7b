// Follows the data of a pod through a move, a drain, backups and restores, with real engines. The tests run in order.
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BackupLab, hasBackupLabFor } from "../../scripts/lib/hosts/backup-lab.ts";

const isPossible = hasBackupLabFor("a pod's data");
let lab: BackupLab;
let host = "left";

const ctl = (line, ...more) => lab.hosts.local.mustCtl(...line.split(" "), ...more);
const docker = (...words) => lab.hosts.engine(host).docker(...words);
const base = {
  image: "swarmkit-test:latest",
  command: ["sh", "-c", "trap 'exit 0' TERM; sleep 100000 & wait"],
};
const sidecar = { ...base, network_mode: "service:app" };
const services = {
  app: {
    ...base,
    volumes: ["main:/main"],
    pre_start: [{ command: ["touch", "/main/prepared"] }],
    deploy: {
      labels: { "swarmkit.ts.sticky-volumes": "true" },
      placement: { constraints: ["node.hostname!=leader"] },
    },
  },
  side: { ...sidecar, volumes: ["main:/view:ro", "own:/own"] },
  guest: { ...sidecar, volumes_from: ["app"] },
};

async function exec(service, suffix, script) {
  const [id] = await lab.hosts.engine(host).findContainers(`^${service}\\.1\\.\\w+${suffix}$`);
  return (await docker("exec", id, "sh", "-c", script)).trim();
}

async function write() {
  const [main, own, guest] = [randomUUID(), randomUUID(), randomUUID()];
  await exec("pod_app", "", `echo ${main} > /main/value`);
  await exec("pod_app", "\\.side", `echo ${own} > /own/value`);
  await exec("pod_app", "\\.guest", `echo ${guest} > /main/guest`);
  return { main, view: main, own, guest };
}

const read = async (service = "pod_app") => ({
  main: await exec(service, "", "cat /main/value"),
  view: await exec(service, "\\.side", "cat /view/value"),
  own: await exec(service, "\\.side", "cat /own/value"),
  guest: await exec(service, "\\.guest", "cat /main/guest"),
});

beforeAll(async () => {
  if (!isPossible) return;
  lab = await BackupLab.start("bpd", ["leader", "left", "right"], "1g");
  const path = join(lab.directory, "pod.json");
  writeFileSync(path, JSON.stringify({ services, volumes: { main: {}, own: {} } }));
  await ctl("node pause right");
  await ctl("stack deploy pod --no-resolve-image -c", path);
  await ctl("node activate right");
});
afterAll(() => lab?.destroy());

describe.runIf(isPossible)("a pod's data", () => {
  test.each([
    ["service move pod_app.1 right", "right"],
    ["node drain right --move-volumes --wait", "left"],
  ])("follows %s", async (line, target) => {
    const values = await write();
    await ctl(line);
    host = target;
    expect(await read()).toEqual(values);
    expect(await ctl("volume ls --local")).toContain("pod_app.1/side");
  });

  test("is saved while every writer is paused, and restored into a copy and in place", async () => {
    await ctl("service update pod_app --backup-method pause");
    const saved = await write();
    await ctl("backup run pod_app");
    const events = await docker("events", "--since=1h", "--until=0s", "--filter=event=unpause");
    expect(events.trim().split("\n")).toHaveLength(3);
    const later = await write();
    await ctl("backup restore pod_app --as drill");
    expect([await read("drill"), await read()]).toEqual([saved, later]);
    await ctl("service rm drill");
    await ctl("backup restore pod_app");
    expect(await read()).toEqual(saved);
  });

  test("keeps a sidecar's volume when a dump is restored", async () => {
    await ctl(
      "service update pod_app --backup-method none",
      "--backup-command=tar -c -C /main value guest",
      "--restore-command=sh -c 'test -e /main/prepared && tar -x -C /main'",
    );
    const { local } = lab.hosts;
    const saved = await write();
    const backup = await local.ctl("backup", "run", "pod_app");
    expect(backup.stderr).toContain("not the files in pod_own");
    const { own } = await write();
    const refused = await local.ctl("backup", "restore", "pod_app", "--volume=pod_own");
    expect(refused.stderr).toContain("only a sidecar writes to volume pod_own");
    await ctl("backup restore pod_app");
    expect(await read()).toEqual({ ...saved, own });
  });
});
