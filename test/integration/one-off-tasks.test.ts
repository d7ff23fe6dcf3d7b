// Tests `service run` and `task debug` with real engines.
import { spawn } from "node:child_process";
import { createHash, generateKeyPairSync, randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { run, waitUntil } from "../../scripts/lib/base/run.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { Workstation } from "../../scripts/lib/hosts/workstation.ts";

const isPossible = hasGoEngine("one-off-tasks.test.ts") && hasNetworkLabFor("one-off tasks");
const image = "swarmkit-test:latest";
const debug = ["task", "debug", "db.1", "--no-resolve-image", "--image", image];

let hosts: ContainerHosts;
const [secret, value] = [randomUUID(), randomUUID()];
const ctl = (...words: string[]) => hosts.local.ctl(...words);
const mustCtl = (...words: string[]) => hosts.local.mustCtl(...words);
const inFile = (name: string, content: string | Buffer): string => {
  writeFileSync(join(hosts.local.directory, name), content);
  return join(hosts.local.directory, name);
};

beforeAll(async () => {
  if (!isPossible) return undefined;
  hosts = await ContainerHosts.start("o", ["one", "two"], { managers: 1 });
  await mustCtl("secret", "create", "key", inFile("key", secret));
  await mustCtl("network", "create", "back");
  // The data is on the node that the scheduler would not choose, because it has more tasks.
  await mustCtl("node", "pause", "one");
  await mustCtl(
    ...["service", "create", "--name", "db", "--secret", "key", "--network", "back"],
    ...[
      "--env",
      "A={{.Task.Slot}}",
      "--env",
      "B=2",
      "--user",
      "1234",
      "--mount",
      "src=data,dst=/data",
    ],
    ...["--publish", "8080:80", "--stop-grace-period", "1s", "--update-monitor", "1ms"],
    ...[image, "sleep", "10000"],
  );
  await mustCtl("task", "exec", "-u", "0", "db", "sh", "-c", `echo ${value} > /data/value`);
  await mustCtl("node", "activate", "one");
  return () => hosts.destroy();
});

function lineOf(...words: string[]): string {
  const program = [process.execPath, resolve("packages/swarmctl/dist/swarmctl.cjs")];
  const socket = hosts.local.nodes[0]?.controlSocket;
  return [...program, "--socket", socket, ...words].map((word) => `'${word}'`).join(" ");
}

async function begin(...words: string[]) {
  const line = lineOf(
    ...words,
    "--",
    "sh",
    "-c",
    'trap "exit 3" TERM; echo begun; sleep 1000 & wait',
  );
  const child = spawn("sh", ["-c", `exec ${line}`], { stdio: ["ignore", "pipe", "pipe"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  let errors = "";
  child.stderr.on("data", (text) => {
    errors += text;
  });
  const ended = once(child, "close").then(([status]) => ({ status, errors }));
  await Promise.race([once(child.stdout, "data"), ended.then(() => expect.fail(errors))]);
  return { child, ended };
}

async function untilClean(timeoutMs: number): Promise<void> {
  const list = async (): Promise<string> => {
    const containers = await Promise.all(
      [...hosts.engines.values()].map(({ socketPath }) =>
        callEngine(socketPath, { method: "GET", path: "/containers/json?all=1" }),
      ),
    );
    const stored = await hosts.local.api.use(async (client) => [
      await client.call("ListServices", {}),
      await client.call("ListTasks", {}),
      await client.call("ListResources", { filters: { kind: "swarmkit.ts.lease" } }).catch(() => 0),
    ]);
    return JSON.stringify([containers, stored]);
  };
  await waitUntil(async () => !/db-(run|debug)-|ts\.lease/.test(await list()) || undefined, {
    what: "the one-off tasks to be gone",
    timeoutMs,
  });
}

describe.runIf(isPossible)("commands", () => {
  test("has the service's settings and data, gets no traffic, and exits with the command's code", async () => {
    const script = `echo $A $B $(id -u) $(cat /run/secrets/key /data/value)
      nslookup -type=a tasks.db. | grep -c "^Name"; echo trouble >&2; exit 42`;
    const result = await ctl("service", "run", "db", "-e", "B=3", "--", "sh", "-c", script);
    const stdout = `1 3 1234 ${secret}${value}\n1\n`;
    expect(result).toMatchObject({ status: 42, stdout, stderr: "trouble\n" });
    expect(await ctl("service", "run", "db", "--", "no-such-program")).toMatchObject({
      status: 7,
      stderr: expect.stringMatching(/the one-off task failed: .*no-such-program/),
    });
    await untilClean(10_000);
  });

  test("pipes binary data through a command", async () => {
    const bytes = randomBytes(5_000_000);
    const line = `${lineOf("service", "run", "-i", "db", "--", "cat")} < '${inFile("input", bytes)}'`;
    const { stdout } = await run("sh", ["-c", `${line} | sha256sum`]);
    expect(stdout).toBe(`${createHash("sha256").update(bytes).digest("hex")}  -\n`);
  });

  test("allocates a terminal of the user's size", async () => {
    const script = "echo first; until stty size 2> /dev/null | grep 120; do :; done; exit 5";
    const line = `stty rows 40 cols 120; ${lineOf("service", "run", "-it", "db", "--", "sh", "-c", script)}; echo $?`;
    const keyboard = join(hosts.local.directory, "keyboard");
    await run("mkfifo", [keyboard]);
    const terminal = 'exec script -qec "$1" /dev/null <> "$0"';
    const { stdout } = await run("sh", ["-c", terminal, keyboard, line]);
    expect(stdout.replaceAll("\r", "")).toBe("first\n40 120\n5\n");
  });

  test("debug sees the task's processes, network and files, and leaves the task running", async () => {
    const view =
      "readlink /proc/self/ns/net; readlink /proc/self/ns/pid; cut -d' ' -f22 /proc/1/stat";
    const before = await mustCtl("task", "exec", "db", "sh", "-c", view);
    // Docker Engine can miss a prompt exit in a shared PID namespace while a child keeps the output open.
    const script = `${view}; cat /proc/1/root/data/value; sleep 1000 >/dev/null 2>&1 & exit 9`;
    const result = await ctl(...debug, "--", "sh", "-c", script);
    expect(result).toMatchObject({ status: 9, stdout: `${before}${value}\n` });
    await untilClean(10_000);
    expect(await mustCtl("task", "exec", "db", "sh", "-c", view)).toBe(before);
  });
});

test.runIf(isPossible)(
  "a debug image can be a pushed one, unless the swarm requires signatures",
  async () => {
    const user = await Workstation.start();
    onTestFinished(() => user.engine.destroy());
    await user.build("tools:1", { payload: randomBytes(10), version: value });
    expect(await user.ctl(hosts.local.nodes[0], "image push tools:1")).toMatchObject({ status: 0 });
    const line = ["task", "debug", "db", "--image", "tools:1", "--", "cat", "/www/version"];
    expect(await ctl(...line)).toMatchObject({ status: 0, stdout: value });
    const { publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    const key = inFile("cosign.pub", publicKey.export({ type: "spki", format: "pem" }));
    await mustCtl("cluster", "update", "--signature-keys", key);
    onTestFinished(async () => void (await mustCtl("cluster", "update", "--signature-keys", "")));
    expect(await ctl(...line)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("requires signed images"),
    });
  },
);

describe.runIf(isPossible)("safety", () => {
  test("the command keeps its flags without --", async () => {
    for (const words of [["service", "run", "db", "-u", "0"], debug, ["task", "exec", "db"]])
      expect(await mustCtl(...words, "echo", "x", "-n", "-h", "--", "--tty=1")).toBe(
        "x -n -h -- --tty=1\n",
      );
  });

  test("a closed pipe is a failure, and removes the task at once", async () => {
    const line = `${lineOf("service", "run", "db", "yes")} | head -1`;
    expect(await run("bash", ["-o", "pipefail", "-c", line])).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("the one-off task is being stopped"),
    });
    await untilClean(15_000);
  });

  test("a replica waits for a command that began at scale 0", async () => {
    await mustCtl("service", "scale", "db=0");
    // Draining the replica's connections may take as long as the command waits for its volumes.
    await hosts.local.api.until("the replica to stop", ({ tasks }) =>
      tasks.some(({ status }) => status.state === "RUNNING") ? undefined : true,
    );
    const { child } = await begin("service", "run", "db");
    await mustCtl("service", "scale", "--detach", "db=1");
    await hosts.local.untilOutput(["task", "why", "db.1"], /'service run' is using its volumes/);
    expect(await hosts.countContainers("db")).toBe("0");
    child.kill("SIGINT");
    await hosts.until("the replica", () => hosts.exec("db", "cat", "/data/value"), RegExp(value));
  });
});

describe.runIf(isPossible)("cleanup", () => {
  test("Ctrl-C removes the task at once", async () => {
    const { child, ended } = await begin("service", "run", "db");
    child.kill("SIGINT");
    expect((await ended).status).toBe(130);
    await untilClean(10_000);
  });

  test("a task outlives its first lease, even while nobody reads its output", async () => {
    const line = lineOf("service", "run", "db", "--", "head", "-c", "20000000", "/dev/zero");
    const { stdout } = await run("sh", ["-c", `${line} | (sleep 36; wc -c)`]);
    expect(stdout).toBe("20000000\n");
  });

  test("the tasks of killed clients are removed, even if every swarmd restarts", async () => {
    for (const { child } of [await begin("service", "run", "db"), await begin(...debug)])
      child.kill("SIGKILL");
    for (const node of hosts.local.nodes) {
      await node.stop("SIGKILL");
      node.start();
    }
    await hosts.local.waitUntilReachable(1);
    await untilClean(60_000);
  });

  test("a drain stops the task, and no other starts without the data", async () => {
    await mustCtl("service", "scale", "db=0");
    const { ended } = await begin("service", "run", "db");
    await mustCtl("node", "drain", "two");
    expect(await ended).toEqual({ status: 7, errors: expect.stringContaining("swarm stopped") });
    expect(await ctl("service", "run", "db", "--", "true")).toMatchObject({
      status: 7,
      stderr: expect.stringContaining("two"),
    });
  });

  test("a drain moves the volumes once the task has stopped", async () => {
    await mustCtl("node", "activate", "two");
    await mustCtl(
      "service",
      "update",
      "db",
      "--replicas",
      "1",
      "--stop-grace-period",
      "20s",
      "--init",
    );
    const script =
      "trap 'sleep 5; echo last > /data/last; exit' TERM; touch /data/last; sleep 1000 & wait";
    const running = ctl("service", "run", "-u", "0", "db", "sh", "-c", script);
    await hosts.until("the command", () => hosts.exec("db", "ls", "/data"), /last/);
    await mustCtl("node", "drain", "two", "--move-volumes", "--wait");
    expect((await running).status).toBe(7);
    await hosts.until("the moved data", () => hosts.exec("db", "cat", "/data/last"), /^last/);
  });
});
