// Tests swarmctl connecting to a remote manager through a real ssh and sshd.

import { spawn } from "node:child_process";
import { mkdirSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type RunResult, run, waitUntil } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { makeSshHosts } from "../../scripts/lib/hosts/own-ssh.ts";
import { LocalSwarm, testHeartbeatSeconds } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

const swarmctlPath = resolve("packages/swarmctl/dist/swarmctl.cjs");
const endTimeoutMs = 15_000;

const isPossible = hasProgramsFor("swarmctl-ssh.test.ts", ["sshd", "ssh-keygen"]);

const refusals = [
  [
    "ssh://manager/no/such.sock",
    6,
    "such.sock on manager: the socket does not exist\n  Fix: start swarmd",
  ],
  [
    "ssh://closed/SOCKET",
    4,
    "sshd on that host does not allow forwarding to Unix sockets\n  Fix: set 'AllowStream",
  ],
  [
    "ssh://stranger",
    4,
    "cannot reach stranger over ssh: the host accepted none of your keys for that user\n  Fix: ",
  ],
  ["ssh://nobody-knows", 6, "cannot reach nobody-knows over ssh: "],
] as const;

describe.runIf(isPossible)("swarmctl over SSH", () => {
  const dir = makeTestDir();
  const temporary = join(dir.path, "tmp");
  const swarm = new LocalSwarm({
    directory: dir.path,
    flags: ["--executor", "fake"],
    heartbeatSeconds: testHeartbeatSeconds,
  });
  let environment: NodeJS.ProcessEnv;
  let url: string;

  beforeAll(async () => {
    mkdirSync(temporary);
    const common = await makeSshHosts(dir.path, {
      manager: [],
      closed: ["AllowStreamLocalForwarding=no"],
      stranger: ["AuthorizedKeysFile=none"],
    });
    environment = { ...common, TMPDIR: temporary, XDG_CONFIG_HOME: join(dir.path, "config") };
    const manager = await swarm.startManager("one");
    url = `ssh://manager${manager.controlSocket}`;
  });
  afterAll(async () => {
    await swarm.stopAll();
    dir.remove();
  });

  function ctl(...words: readonly string[]): Promise<RunResult> {
    return run(process.execPath, [swarmctlPath, ...words], { environment });
  }

  /** Nothing in the directory for temporary files, where the sockets were. */
  async function untilTidy(): Promise<void> {
    const isTidy = (): true | undefined => (readdirSync(temporary).length === 0 ? true : undefined);
    const what = "the sockets of ssh to be gone";
    await waitUntil(isTidy, { what, timeoutMs: endTimeoutMs, watchDirectory: temporary });
  }

  test("prints the same output as on the manager's host", async () => {
    const [here, there] = [await swarm.ctl("node", "ls"), await ctl("--host", url, "node", "ls")];
    expect(there).toEqual(here);
    expect(there.stdout).toContain("LEADER");
    await untilTidy();
  });

  test("connects through a named context", async () => {
    expect(await ctl("context", "create", "shop", "--host", url)).toMatchObject({ status: 0 });
    const list = await swarm.mustCtl("node", "ls", "-q");
    await ctl("context", "use", "shop");
    expect(await ctl("node", "ls", "-q")).toMatchObject({ stdout: list, stderr: "" });
    expect(await ctl("__complete", "node", "drain", "on")).toMatchObject({
      stdout: "one\tREADY\n",
    });
    await ctl("context", "use", "default");
  });

  test.each([
    // As a terminal sends it, and whoever ends a whole session.
    ["SIGINT", "all"],
    ["SIGTERM", "all"],
    ["SIGKILL", "swarmctl"],
  ] as const)("removes its sockets after %s to %s", async (signal, receiver) => {
    const words = [swarmctlPath, "--host", url, "events", "--since", "0"];
    const child = spawn(process.execPath, words, {
      env: environment,
      detached: true,
      stdio: ["ignore", "pipe", "inherit"],
    });
    await new Promise((done) => child.stdout.once("data", done));
    expect(readdirSync(temporary)).toHaveLength(1);
    const { pid = 0 } = child;
    process.kill(receiver === "all" ? -pid : pid, signal);
    await untilTidy();
  });

  test.each(refusals)("fails for %s with the cause", async (host, status, line) => {
    const place = host.replace("/SOCKET", swarm.manager.controlSocket);
    const refused = await ctl("--host", place, "node", "ls");
    expect(refused).toMatchObject({ status, stdout: "", stderr: expect.stringContaining(line) });
    expect(refused.stderr).toMatch(/^Error: .+\n {2}Fix: .+\n( {7}.+\n)*$/);
  });

  test("explains that a worker accepts no commands", async () => {
    const worker = await swarm.startWorker("two");
    await worker.waitUntilReady();
    const { stderr } = await ctl("--host", `ssh://manager${worker.controlSocket}`, "node", "ls");
    expect(stderr).toContain(
      "two.sock on manager: this node is a worker, and only managers accept",
    );
  });
});
