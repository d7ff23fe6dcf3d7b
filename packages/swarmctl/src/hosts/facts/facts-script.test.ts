import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { hostname, tmpdir, totalmem } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { hostFactsScript } from "./facts-script.ts";
import { type HostFacts, readHostFacts } from "./host-facts.ts";

/** Those of Debian, Alpine and RHEL, as far as this machine has them. */
const shells = [["sh"], ["dash"], ["busybox", "sh"], ["bash", "--posix"]].filter(
  ([program = ""]) => spawnSync(program, ["-c", "true"]).error === undefined,
);

interface RunOptions {
  readonly programs?: Readonly<Record<string, string>>;
  /** The host has no others. */
  readonly isBare?: boolean;
  readonly engineSocket?: string;
}

function ask(shell: readonly string[], options: RunOptions): HostFacts {
  const { engineSocket, isBare = false, programs = {} } = options;
  const directory = mkdtempSync(join(tmpdir(), "host-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, body] of Object.entries(programs)) {
    writeFileSync(join(directory, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  }
  const [program = "sh", ...words] = shell;
  const path = execFileSync("sh", ["-c", `command -v ${program}`], { encoding: "utf8" }).trim();
  const input = isBare
    ? hostFactsScript.replace(/^PATH=.*$/m, `PATH=${directory}`)
    : hostFactsScript;
  const { status, stderr, stdout } = spawnSync(path, [...words, "-s"], {
    input,
    encoding: "utf8",
    env: {
      PATH: `${directory}:${process.env["PATH"]}`,
      LANG: "de_DE.UTF-8",
      DOCKER_HOST: "tcp://x",
      engine_address: engineSocket,
    },
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  return readHostFacts(stdout);
}

test.each(shells)("%s %s reports the basic facts of a Linux host", (...shell) => {
  const facts = ask(shell, {});
  expect(facts).toMatchObject({
    hostname: hostname(),
    memoryBytes: totalmem(),
    userId: process.getuid?.(),
    freeBytes: expect.any(Number),
    takenPorts: expect.any(Array),
  });
  expect(Math.abs((facts.clockMs ?? 0) - Date.now())).toBeLessThan(60_000);
});

test.each(shells)("%s %s works without any external program", (...shell) => {
  const facts = ask(shell, { isBare: true });
  expect(facts).toMatchObject({ hostname: hostname(), memoryBytes: totalmem() });
  expect(facts.missingPrograms).toContain("nft");
});

/** Busybox takes its own programs before those in $PATH. */
const plainShells = shells.filter(([program]) => program !== "busybox");

test.each(plainShells)("%s %s finds the version of the snap", (...shell) => {
  const snap = "echo 'Name Version Rev'; echo 'docker 28.1.1+1 3265'";
  const programs = { snap, timeout: 'shift; "$@"' };
  expect(ask(shell, { programs, isBare: true })).toMatchObject({
    isEngineSnap: true,
    engineVersion: "28.1.1+1",
  });
});

test.each(plainShells)("%s %s tolerates unexpected program output", (...shell) => {
  const facts = ask(shell, {
    programs: {
      // Whoever reads the rest of the script would end it.
      swarmd: "cat; echo 'Warnung: alt'; echo 'swarmd swarmkit 0.1.0-rc.1'",
      df: "echo 'Dateisystem 1K-Blöcke'; echo '//nas/my disk 1000 900 100 90% /mnt/my disk'",
      ip: String.raw`echo '2: eth0@if3    inet 10.0.0.1/24 brd 10.0.0.255 scope global eth0\ x'`,
      dockerd: "printf 'Docker version 28.5.1, build \\377'",
      date: "echo Montag",
    },
  });
  expect(facts).toMatchObject({
    swarmdVersion: "0.1.0-rc.1",
    freeBytes: 100 * 1024,
    addresses: [{ address: "10.0.0.1", interface: "eth0@if3" }],
    clockMs: undefined,
  });
});

test.each([
  ["28.5.1", ["MemoryLimit"]],
  ["", []],
])("an engine whose info has the version '%s' lacks the limits %j", async (version, lacking) => {
  const engineSocket = join(tmpdir(), `facts-engine-${process.pid}.sock`);
  const server = createServer().listen(engineSocket);
  onTestFinished(() => server[Symbol.asyncDispose]());
  await once(server, "listening");
  const info = { ID: "", MemoryLimit: false, PidsLimit: true, ServerVersion: version };
  const docker = `case $3 in version) echo 28.5.1;; info) echo '${JSON.stringify(info)}';; esac`;
  expect(ask(["sh"], { engineSocket, programs: { docker } })).toMatchObject({
    engineVersion: "28.5.1",
    lackingLimits: lacking,
  });
});
