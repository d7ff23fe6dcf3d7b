// Tests `swarmctl up` and `down` on fresh Debian hosts. SWARMKIT_TEST_HOSTS sets the number of hosts, and
// SWARMKIT_TEST_RELEASE names the directory of an unpacked release to install before the upgrade.
import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { say } from "../../scripts/lib/base/run.ts";
import { SteadyCaller } from "../lib/apps/steady-caller.ts";
import { DebianHosts, hasDebianHostsFor } from "../lib/hosts/debian-hosts.ts";
import { Operator } from "../lib/hosts/operator.ts";

const count = Number(process.env["SWARMKIT_TEST_HOSTS"] ?? 4);
const timeoutMs = 900_000;
const names = Array.from({ length: count }, (_, index) => `host-${index + 1}`);

/** Some of them, for what is done to one host after the other. */
const few = names.slice(0, 4);

/** Every third host is in another zone; hosts without an engine run processes. */
function describeHosts(some: readonly string[]): string {
  const lines = some.map((name, index) => `  ${name}: {zone: ${"abc"[index % 3]}}\n`);
  return `settings: {executor: process}\nlabels: {rack: "4"}\nhosts:\n${lines.join("")}`;
}

const inventory = describeHosts(names);
const up = ["up", "--inventory", "-"];

/** What the hosts' tasks run. */
const server = 'require("http").createServer((_, answer) => answer.end("ok")).listen(8080)';

const isPossible = await hasDebianHostsFor("swarmctl up and down");
let hosts: DebianHosts;
let operator: Operator;

beforeAll(async () => {
  if (!isPossible) return;
  hosts = await DebianHosts.start(names);
  operator = await Operator.install(hosts, process.env["SWARMKIT_TEST_RELEASE"]);
}, timeoutMs);

afterAll(async () => {
  operator?.remove();
  await hosts?.destroy();
}, timeoutMs);

describe.runIf(isPossible)(`${count} bare hosts`, () => {
  test("say all that keeps them, and are not changed", { timeout: timeoutMs }, async () => {
    const { status, stderr } = await operator.run(["up", "host-1", "host-2", "nobody"]);
    expect(status).toBe(1);
    expect(stderr).toMatch(/^host-1: Docker Engine is not installed/m);
    expect(stderr).toMatch(/^host-2: Docker Engine is not installed/m);
    expect(stderr).toMatch(/^nobody: cannot reach nobody over ssh/m);
    expect(await hosts.host("host-1").run("ls", "/usr/local/bin")).toBe("");
  });

  test("are a swarm, though the first run is killed", { timeout: timeoutMs }, async () => {
    const killed = operator.start(up);
    killed.stdin?.end(inventory);
    let told = "";
    killed.stderr?.on("data", (chunk: Buffer) => {
      told += chunk.toString();
      // The swarm is there, and others are in the middle of something.
      if (told.includes("initialized the swarm")) killed.kill("SIGKILL");
    });
    expect(await once(killed, "close")).toEqual([null, "SIGKILL"]);
    const startedMs = Date.now();
    const { status, stderr, stdout } = await operator.run(up, inventory);
    say(`${count} hosts, the first run killed: ${(Date.now() - startedMs) / 1000} s`);
    expect(stderr).not.toMatch(/cannot/);
    expect(status).toBe(0);
    expect(stdout.match(/READY$/gm)).toHaveLength(count);
    expect(stdout.match(/manager/g)).toHaveLength(count < 3 ? 1 : 3);
    const tokens = names.map((name) => hosts.host(name).run("cat", "/etc/swarmkit/swarmd.conf"));
    expect((await Promise.all(tokens)).join("")).not.toContain("SWMTKN");
  });

  test("are left alone when nothing differs", { timeout: timeoutMs }, async () => {
    const { stdout } = await operator.run([...up, "--dry-run"], inventory);
    expect(stdout.match(/nothing$/gm)).toHaveLength(count);
    const words = ["--host", "ssh://host-1", "node", "ls", "--format", "json"];
    const nodes = (await operator.run(words)).stdout.trim().split("\n");
    const zones = nodes.map((node) => JSON.parse(node).spec.annotations.labels);
    expect(zones).toHaveLength(count);
    expect(zones).toContainEqual({ rack: "4", zone: "b" });
  });
});

describe.runIf(isPossible)("hosts of a swarm", () => {
  test("get another release, and no task and none of its callers notices", {
    timeout: timeoutMs,
  }, async () => {
    const swarm = ["--host", "ssh://host-1"];
    const port = ["--publish", "published=8080,target=8080,mode=host"];
    const command = ["none", "/usr/local/lib/swarmkit/node", "--eval", server];
    const service = ["--name", "web", "--mode", "global", ...port, ...command];
    const created = await operator.run([...swarm, "service", "create", ...service]);
    expect(created).toMatchObject({ status: 0 });
    const listTasks = async () => (await operator.run([...swarm, "task", "ls", "--quiet"])).stdout;
    const tasks = await listTasks();
    await operator.changeRelease("// Another one.");
    const urls = few.map((name) => `http://${hosts.host(name).address}:8080/`);
    const callers = [false, true].map((keeps) => new SteadyCaller(hosts.launcher, urls, { keeps }));
    const startedMs = Date.now();
    const upgrade = await operator.run([...up, "--upgrade"], describeHosts(few));
    say(`${few.length} hosts upgraded: ${(Date.now() - startedMs) / 1000} s`);
    for (const caller of callers) {
      const counts = await caller.stop();
      say(`${counts.done} requests answered meanwhile`);
      expect(counts).toMatchObject({ failures: [], ended: 0 });
    }
    expect(upgrade.stderr.match(/: upgraded$/gm)).toHaveLength(few.length);
    expect(upgrade.status).toBe(0);
    const again = await operator.run([...up, "--upgrade"], describeHosts(few));
    expect(again.stderr).not.toContain("upgraded");
    expect(await listTasks()).toBe(tasks);
  });

  test("keep the old release when the new one does not start", { timeout: timeoutMs }, async () => {
    await operator.changeRelease("process.exit(1);");
    const upgrade = await operator.run([...up, "--upgrade"], describeHosts(few));
    expect(upgrade.status).toBe(1);
    expect(upgrade.stderr.match(/the old release is running again/g)).toHaveLength(1);
    expect(upgrade.stdout.match(/READY$/gm)).toHaveLength(few.length);
  });

  test("are given back one by one", { timeout: timeoutMs }, async () => {
    // A manager, and others stay.
    const words = ["down", "host-2", "--inventory", "-", "--yes"];
    expect(await operator.run(words, inventory)).toMatchObject({ status: 0 });
    const { stdout } = await operator.run(["--host", "ssh://host-1", "node", "ls", "--quiet"]);
    expect(stdout.trim().split("\n")).toHaveLength(count - 1);
  });

  test("are given back all at once", { timeout: timeoutMs }, async () => {
    const down = await operator.run(["down", "--inventory", "-", "--yes", "--purge"], inventory);
    expect(down).toMatchObject({ status: 0 });
    const left = "ls -d /usr/local/bin/* /etc/swarmkit /var/lib/swarmd 2>/dev/null || echo none";
    for (const name of names) {
      expect(await hosts.host(name).run("sh", "-c", left)).toBe("none\n");
    }
  });
});
