// The lease watchdog against real cgroups, in each hierarchy that this machine has and with each driver's names.
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { uptime } from "node:os";
import { text } from "node:stream/consumers";
import { describe, type TestContext, test } from "vitest";
import { removeHostsFile } from "../../packages/swarmd/src/shell/worker/docker/networks/hosts-file.ts";
import { Watchdog } from "../../packages/swarmd/src/shell/worker/docker/watchdog.ts";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { skip } from "../../scripts/lib/base/skip.ts";
import { removeCgroups } from "../../scripts/lib/engine/engine-slot.ts";
import { anEngineTask } from "../lib/specs/engine-task.ts";

const roots = ["", "/unified", "/freezer"]
  .map((name) => `/sys/fs/cgroup${name}`)
  .filter((root) => existsSync(`${root}/cgroup.procs`));
const cases = roots.flatMap((root) => ["ID", "docker-ID.scope"].map((name) => ({ root, name })));
const isPossible = process.getuid?.() === 0 || skip("watchdog.test.ts", "needs root");
const timeoutMs = 30_000;
/** The child moves to a nested cgroup, and keeps the output open for as long as it lives. */
const program = `echo 0 >$0/cgroup.procs; trap 'echo signal' USR1
(echo 0 >$0/nested/cgroup.procs; echo >&2; exec sleep 60) & until wait; do :; done; echo orphaned`;

describe.runIf(isPossible).concurrent.each(cases)("a watchdog in $root/$name", (place) => {
  test("signals once, kills after the grace period, and spares other containers", async (context) => {
    const { expect } = context;
    const { main, paused, other, open } = await setUp(place, context);
    const watchdog = await open();
    const until = uptime() * 1000 + 1000;
    watchdog.extend(until + timeoutMs);
    (await open()).extend(until);
    await waitUntil(() => watchdog.hasFenced || undefined, { what: "the signal", timeoutMs });
    expect(() => watchdog.extend(until + timeoutMs)).toThrow("revoked");
    await watchdog.revoke(timeoutMs);
    expect(uptime() * 1000).toBeGreaterThanOrEqual(until + 2999);
    expect(uptime() * 1000).toBeLessThan(until + timeoutMs);
    expect(await Promise.all([main.output, paused.output])).toEqual(["signal\n", ""]);
    expect(listPids(other.cgroup)).toHaveLength(1);
  });

  test("is adopted, is replaced if it dies, and acts if its files are removed", async (context) => {
    const { cgroupRoot, main, open, task } = await setUp(place, context);
    const record = () =>
      readFileSync(`/dev/shm/swarmkit-${task.nodeId}/${task.id}.hosts/watchdog`, "utf8");
    const extend = async (): Promise<number> => {
      (await open()).extend(uptime() * 1000 + 600_000);
      return JSON.parse(record()).process.pid;
    };
    const pid = await extend();
    const directory = `/dev/shm/swarmkit-${task.nodeId}/${task.id}.hosts`;
    const listInodes = () => readdirSync(directory).map((it) => statSync(`${directory}/${it}`).ino);
    const inodes = listInodes();
    // A full tmpfs has no room for a new file.
    (await open()).extend(uptime() * 1000 + 300_000);
    context.expect(listInodes()).toEqual(inodes);
    context.expect(await extend()).toBe(pid);
    context.expect(listPids(cgroupRoot)).toContain(pid);
    process.kill(pid, "SIGKILL");
    await waitUntil(async () => (await extend()) !== pid || undefined, {
      what: "a watchdog",
      timeoutMs,
    });
    removeHostsFile(task);
    context.expect(await main.output).toBe("signal\n");
  });
});

async function setUp(
  { root, name }: (typeof cases)[number],
  { onTestFinished, signal }: TestContext,
) {
  const nodeId = `watchdog-${randomBytes(6).toString("hex")}`;
  const cgroupRoot = `${root}/${nodeId}`;
  const start = () => startContainer(`${cgroupRoot}/${name}`);
  const all = await Promise.all([start(), start(), start()]);
  const [main, paused, other] = all;
  const task = anEngineTask({
    id: "task",
    nodeId,
    spec: { container: { stopGracePeriod: { seconds: 3 } } },
  });
  onTestFinished(async () => {
    removeHostsFile(task);
    const cgroups = all.flatMap(({ cgroup }) => [`${cgroup}/nested`, cgroup]);
    process.kill(-Number(other.pid), "SIGKILL");
    await waitUntil(() => removeCgroups([...cgroups, cgroupRoot]), {
      what: "all processes to exit",
      timeoutMs,
    });
  });
  if (root.endsWith("freezer")) writeFileSync(`${paused.cgroup}/freezer.state`, "FROZEN");
  else writeFileSync(`${paused.cgroup}/cgroup.freeze`, "1");
  const inspect = async () =>
    [main, paused].map(({ Id }) => ({ Id, Config: { StopSignal: "SIGUSR1" } }));
  const open = async (): Promise<Watchdog> => {
    const watchdog = new Watchdog(task, { cgroupRoot, inspect });
    if (watchdog.until === undefined) await watchdog.prepare(signal);
    return watchdog;
  };
  return { cgroupRoot, main, paused, other, open, task };
}

async function startContainer(pattern: string) {
  const Id = randomBytes(32).toString("hex");
  const cgroup = pattern.replace("ID", Id);
  mkdirSync(`${cgroup}/nested`, { recursive: true });
  const { pid, stdout, stderr } = spawn("sh", ["-c", program, cgroup], { detached: true });
  await once(stderr, "data");
  return { Id, cgroup, pid, output: text(stdout) };
}

function listPids(cgroup: string): readonly number[] {
  return readFileSync(`${cgroup}/cgroup.procs`, "utf8").split("\n").map(Number).filter(Boolean);
}
