// Tests running commands in containers on other hosts, with real engines.
import { spawn } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { observeSession } from "../../packages/swarmctl/src/testing/observed-session.ts";
import { type RunResult, run } from "../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";

const isPossible = hasGoEngine("task-exec.test.ts") && hasNetworkLabFor("task exec");
const swarmctl = [process.execPath, resolve("packages/swarmctl/dist/swarmctl.cjs")];

describe.runIf(isPossible)("task exec", () => {
  let hosts: ContainerHosts;
  /** The first leads, the second is asked, and the third has the container. */
  let [leader, asked, far]: LocalNode[] = [];

  beforeAll(async () => {
    hosts = await ContainerHosts.start("e", ["one", "two", "three"], { managers: 3 });
    [leader, asked, far] = hosts.local.nodes;
    const where = ["--constraint", "node.hostname==three"];
    const what = ["swarmkit-test:latest", "sleep", "10000"];
    await hosts.local.mustCtl("service", "create", "--name", "far", ...where, ...what);
    return () => hosts.destroy();
  });

  function exec(...words: readonly string[]): Promise<RunResult> {
    return hosts.local.ctlOn(must(asked), "task", "exec", ...words);
  }

  /** A line for a shell. */
  function lineOf(...words: readonly string[]): string {
    const all = [...swarmctl, "--socket", must(asked).controlSocket, "task", "exec", ...words];
    return all.map((word) => `'${word}'`).join(" ");
  }

  test("separates stdout from stderr, and exits with the command's exit code", async () => {
    const script = 'echo "$A in $PWD"; echo trouble >&2; exit 42';
    const result = await exec("-e", "A=1", "-w", "/tmp", "far", "sh", "-c", script);
    expect(result).toMatchObject({ status: 42, stdout: "1 in /tmp\n", stderr: "trouble\n" });
    expect((await exec("far.1", "true")).status).toBe(0);
    expect((await exec("far", "no-such-program")).status).toBeOneOf([126, 127]);
  });

  test("pipes 50 MB through a command without corruption", async () => {
    const bytes = randomBytes(50_000_000);
    const path = join(hosts.local.directory, "input");
    writeFileSync(path, bytes);
    const line = `${lineOf("-i", "far", "cat")} < '${path}' | sha256sum`;
    const { stdout } = await run("sh", ["-c", line]);
    expect(stdout).toBe(`${createHash("sha256").update(bytes).digest("hex")}  -\n`);
  });

  test("allocates a TTY of the user's terminal size, and restores the terminal afterward", async () => {
    const before = "stty rows 40 cols 120; kept=$(stty -g)";
    const after = '[ "$kept" = "$(stty -g)" ] && echo restored';
    // The size comes a moment after the command has begun.
    const script = "until stty size 2> /dev/null | grep 120; do :; done";
    const line = `${before}; ${lineOf("-it", "far", "sh", "-c", script)}; ${after}`;
    // A keyboard on which nobody types, and which does not end.
    const keyboard = join(hosts.local.directory, "keyboard");
    await run("mkfifo", [keyboard]);
    const terminal = 'exec script -qec "$1" /dev/null <> "$0"';
    const { stdout } = await run("sh", ["-c", terminal, keyboard, line]);
    expect(stdout.replaceAll("\r", "")).toBe("40 120\nrestored\n");
  });

  test("a console is resized, reports its exit code, and stops its shell when closed", async () => {
    const pid = await useConsoles(must(asked));
    const wait = `while test -d /proc/${pid}; do sleep 0.1; done`;
    expect((await exec("far", "sh", "-c", wait)).status).toBe(0);
  });

  test("task stats and node df report usage from other nodes", async () => {
    const ctl = (...words: readonly string[]) => hosts.local.mustCtlOn(must(asked), ...words);
    const format = "{{.Name}} {{.Node}} {{.PIDs}}";
    expect(await ctl("task", "stats", "--no-stream", "--format", format)).toBe("far.1 three 1\n");
    const disks = await ctl("node", "df", "--format", "{{.Node}} {{.Type}} {{.TotalCount}}");
    for (const name of ["one", "two", "three"]) expect(disks).toContain(`${name} Images 1\n`);
  });

  test.each([
    ["node that has the container", "node", /disconnected during the request/],
    ["leader", "leader", /leader/],
  ] as const)("fails with an error when the %s is killed", async (_, who, reason) => {
    const node = must(who === "leader" ? leader : far);
    await hosts.local.waitUntilReachable(3, must(asked));
    const script = "echo begun; sleep 1000";
    const child = spawn("sh", ["-c", `exec ${lineOf("far", "sh", "-c", script)}`], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    let errors = "";
    child.stderr.on("data", (text) => {
      errors += text;
    });
    await once(child.stdout, "data");
    const ended = once(child, "close");
    await node.stop("SIGKILL");
    expect([await ended, errors]).toEqual([[6, null], expect.stringMatching(reason)]);
    node.start();
  });
});

/** Exits from one shell, and closes the session while another is open. Returns the process ID of the latter. */
async function useConsoles(manager: LocalNode): Promise<string> {
  const session = await observeSession(manager.controlSocket);
  onTestFinished(session.close);
  const { id: taskId } = await session.until(({ tasks }) =>
    [...tasks.rows.values()].find(({ phase }) => phase === "running"),
  );
  const request = { taskId, columns: 80, rows: 24 };
  const [ended, started] = [Promise.withResolvers(), Promise.withResolvers<string>()];
  const first = session.openConsole(request, {
    onData: () => first.resize({ columns: 132, rows: 50 }),
    onEnd: ended.resolve,
  });
  first.write(Buffer.from("until stty size 2> /dev/null | grep 132; do :; done; exit 7\n"));
  expect(await ended.promise).toEqual({ ok: true, value: { exitCode: 7 } });
  let output = "";
  const onData = (bytes: Uint8Array): void => {
    output += Buffer.from(bytes).toString();
    const pid = /pid=(\d+)\s/.exec(output)?.[1];
    if (pid !== undefined) started.resolve(pid);
  };
  const second = session.openConsole(request, { onData, onEnd: started.reject });
  second.write(Buffer.from("echo pid=$$\n"));
  return await started.promise.finally(session.close);
}

function must<T>(value: T | undefined): T {
  if (value === undefined) throw new Error("there is no such host");
  return value;
}
