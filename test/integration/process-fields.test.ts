// Checks that the process executor applies or rejects every container spec field. test/README.md maps the
// fields to these tests, and a tidy test checks that list.

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ContainerSpec, DeepPartial } from "../../packages/proto/gen/types.ts";
import { skip } from "../../scripts/lib/base/skip.ts";
import { TaskHost } from "../lib/swarm/task-host.ts";

const unaborted = new AbortController().signal;
const isRoot = process.getuid?.() === 0 || skip("parts of process-fields.test.ts", "needs root");
const host = new TaskHost();

beforeAll(() => host.configure());
afterAll(() => host.destroy());

/** What nothing but a container can have, with the beginning of the reason. */
const refused: Readonly<Record<string, readonly [DeepPartial<ContainerSpec>, string]>> = {
  mounts: [{ mounts: [{ type: "BIND", source: "/etc", target: "/bind" }] }, "a mount"],
  hostname: [{ hostname: "box" }, "a hostname"],
  tty: [{ tty: true }, "a terminal"],
  openStdin: [{ openStdin: true }, "an open stdin"],
  readOnly: [{ readOnly: true }, "a read-only file system"],
  dnsConfig: [{ dnsConfig: { nameservers: ["192.0.2.53"] } }, "DNS configuration"],
  hosts: [{ hosts: ["192.0.2.1 db"] }, "an entry in the hosts file"],
  isolation: [{ isolation: "ISOLATION_PROCESS" }, "an isolation mode"],
  sysctls: [{ sysctls: { "net.ipv4.ip_forward": "0" } }, "a kernel parameter"],
  capabilityAdd: [{ capabilityAdd: ["CAP_NET_ADMIN"] }, "changing capabilities"],
  capabilityDrop: [{ capabilityDrop: ["ALL"] }, "changing capabilities"],
};

/** Runs a line of a shell in a task with these fields, and returns what it says. */
async function say(line: string, container: DeepPartial<ContainerSpec> = {}): Promise<string> {
  const { said } = await host.run({ container: { command: ["sh", "-c", line], ...container } });
  return said.trimEnd();
}

test("command and args", async () => {
  const container = { command: ["printf", "%s,"], args: ["a b", "", "$HOME", "--"] };
  expect(await host.run({ container })).toEqual({ exitCode: 0, said: "a b,,$HOME,--," });
  expect(await host.run({ container: { command: [], args: ["echo", "alone"] } })).toEqual({
    exitCode: 0,
    said: "alone\n",
  });
});

test("env", async () => {
  const env = ["COLOUR=red", "EMPTY=", "stat=a=b c", "HOME"];
  const gpus = ["a", "b"].map((value) => ({ namedResourceSpec: { kind: "gpu", value } }));
  const spec = { container: { command: ["env"], env } };
  const { said } = await host.run(spec, { assignedGenericResources: gpus });
  const variables = said.trimEnd().split("\n").sort();
  expect(variables).toEqual([
    "COLOUR=red",
    "DOCKER_RESOURCE_GPU=a,b",
    "EMPTY=",
    `PATH=${process.env["PATH"]}`,
    expect.stringMatching(/^PWD=/),
    expect.stringMatching(/^SWARMKIT_TASK=/),
    "stat=a=b c",
  ]);
});

test("dir", async () => {
  expect(await say("pwd", { dir: "/usr/share" })).toBe("/usr/share");
  expect(await say("touch file && ls"), "one of its own").toBe("file");
});

test.runIf(isRoot)("user", async () => {
  const who = "id -u; id -g; id -G; echo $HOME; touch mine && stat -c %u mine";
  expect(await say(who, { user: "nobody" })).toBe("65534\n65534\n65534\n/nonexistent\n65534");
  expect(await say(who, { user: "12345:www-data" })).toBe("12345\n33\n33\n\n12345");
  expect(await say("cat /etc/shadow", { user: "nobody" })).toMatch(/denied$/);
});

test.runIf(isRoot)("groups", async () => {
  expect(await say("id -G", { user: "nobody", groups: ["www-data", "1001"] })).toBe(
    "65534 33 1001",
  );
});

test("stopSignal", async () => {
  const line = "trap 'echo stopped; exit 7' USR2; echo ready; sleep 1000 & wait";
  const container = { command: ["sh", "-c", line], stopSignal: "USR2" };
  const { task, controller } = await host.start({ container });
  await host.read(task, "ready");
  await controller.shutdown(unaborted);
  expect(await controller.wait(unaborted)).toEqual({ exitCode: 7 });
  expect(await host.read(task)).toBe("ready\nstopped\n");
});

test("stopGracePeriod", async () => {
  const line = "trap '' TERM; echo ready; while :; do sleep 1; done";
  const stopGracePeriod = { seconds: 0, nanos: 1e8 };
  const container = { command: ["sh", "-c", line], stopGracePeriod };
  const { task, controller } = await host.start({ container });
  await host.read(task, "ready");
  await controller.shutdown(unaborted);
  expect(await controller.wait(unaborted)).toEqual({ exitCode: 137 });
});

test("secrets and configs", async () => {
  const secrets = [{ secretId: "s", secretName: "key", file: { name: "key" } }];
  const path = "/run/secrets/key";
  const spec = { container: { command: ["sh", "-c", `cat $SWARMKIT_FILES${path}`], secrets } };
  const file = { path, data: Buffer.from("hush"), mode: 0o400, uid: 0, gid: 0 };
  expect(await host.run(spec, { files: [file] })).toEqual({ exitCode: 0, said: "hush" });
});

test.runIf(isRoot)("secrets and configs of another user", async () => {
  const configs = [{ configId: "c", configName: "site", file: { name: "site" } }];
  const lines = [
    "cd $SWARMKIT_FILES; cat site; stat -c '%u %g %a' site",
    "cat hidden || ls . || rm -f site || echo neither",
  ];
  const container = { command: ["sh", "-c", lines.join("\n")], user: "nobody", configs };
  const file = { path: "/site", data: Buffer.from("hush\n"), mode: 0o440, uid: 1, gid: 65534 };
  const hidden = { ...file, path: "/hidden", mode: 0o400 };
  const { said } = await host.run({ container }, { files: [file, hidden] });
  expect(said.match(/^(?!.*: ).+/gm)).toEqual(["hush", "1 65534 440", "neither"]);
});

test("healthcheck", async () => {
  const dir = mkdtempSync(join(tmpdir(), "healthcheck-"));
  const interval = { seconds: 0, nanos: 5e7 };
  const healthcheck = {
    test: ["CMD-SHELL", "test -e up && ! test -e down || { echo sick; exit 1; }"],
    startPeriod: { seconds: 60, nanos: 0 },
    startInterval: interval,
    interval,
    retries: 2,
  };
  const command = ["sh", "-c", "sleep 0.3; touch up; exec sleep 1000"];
  const { controller } = await host.start({ container: { command, dir, healthcheck } });
  expect(existsSync(join(dir, "up")), "it has started when it is healthy").toBe(true);
  writeFileSync(join(dir, "down"), "");
  await expect(controller.wait(unaborted)).rejects.toThrow("unhealthy process: sick");
  expect(await controller.wait(unaborted)).toEqual({ exitCode: 143 });
  rmSync(dir, { recursive: true });
});

test("the leader's start period outlasts a slow start, but not a check that never passes", async () => {
  const start = (check: string, periodMs: number) => {
    const interval = { seconds: 0, nanos: 5e7 };
    const healthcheck = { test: ["CMD-SHELL", check], interval, retries: 1 };
    const annotations = { labels: { "swarmkit.ts.start-period-ms": String(periodMs) } };
    return host.start({ container: { command: ["sleep", "1000"], healthcheck } }, { annotations });
  };
  const dir = mkdtempSync(join(tmpdir(), "healthcheck-"));
  await start(`test -e ${dir}/up || { touch ${dir}/up; false; }`, 60_000);
  await expect(start("false", 200)).rejects.toThrow("unhealthy process");
  rmSync(dir, { recursive: true });
});

test("a process with overtime is reported once, and goes on starting", async () => {
  const dir = mkdtempSync(join(tmpdir(), "healthcheck-"));
  const check = `echo >> checks; test $(wc -l < checks) -gt 4 || { echo migrating; false; }`;
  const healthcheck = { test: ["CMD-SHELL", check], interval: { nanos: 5e7 }, retries: 1 };
  const labels = { "swarmkit.ts.start-period-ms": "1", "swarmkit.ts.overtime-ms": "60000" };
  const container = { command: ["sleep", "1000"], dir, healthcheck };
  const controller = host.controller(host.task({ container }, { annotations: { labels } }));
  await controller.prepare(unaborted);
  await expect(controller.start(unaborted)).rejects.toThrow("unhealthy process: migrating");
  await controller.start(unaborted, true);
  await controller.shutdown(unaborted);
  expect(await controller.wait(unaborted)).toEqual({ exitCode: 143 });
  expect(readFileSync(join(dir, "checks"), "utf8")).toBe("\n".repeat(5));
  rmSync(dir, { recursive: true });
});

test("ulimits", async () => {
  const ulimits = [
    { name: "nofile", soft: 100, hard: 200 },
    { name: "core", soft: 0, hard: 0 },
  ];
  expect(await say("ulimit -n; ulimit -Hn; ulimit -c", { ulimits })).toBe("100\n200\n0");
});

test("oomScoreAdj", async () => {
  expect(await say("cat /proc/self/oom_score_adj", { oomScoreAdj: 500 })).toBe("500");
});

test("privileges", async () => {
  const privileges = { noNewPrivileges: true };
  expect(await say("grep NoNewPrivs /proc/self/status", { privileges })).toBe("NoNewPrivs:\t1");
});

test.runIf(isRoot)("pidsLimit", async () => {
  const line = "for i in 1 2 3 4 5 6; do sleep 0.3 & done; echo all; wait";
  expect(await say(line, { pidsLimit: 20 })).toBe("all");
  expect(await say(line, { pidsLimit: 4 })).toMatch(/Cannot fork/);
});

test("image, labels, pullOptions and init are ignored", async () => {
  const container = { image: "none", labels: { a: "b" }, pullOptions: { registryAuth: "x" } };
  expect(await say("echo fine", { ...container, init: { value: true } })).toBe("fine");
});

test.each(Object.entries(refused))("%s is rejected", async (_, [container, reason]) => {
  const task = host.task({ container: { command: ["true"], ...container } });
  const remedy = "this node runs plain processes: use a node with Docker";
  await expect(host.controller(task).prepare(unaborted)).rejects.toThrow(
    `${reason} requires a container, but ${remedy}`,
  );
});
