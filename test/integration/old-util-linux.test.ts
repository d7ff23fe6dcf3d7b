// Runs confined programs with wrappers that behave like the setpriv and mount of util-linux 2.32, as in RHEL 8.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test } from "vitest";
import { skip } from "../../scripts/lib/base/skip.ts";

const isPossible =
  spawnSync("unshare", ["--mount", "--pid", "--fork", "true"]).status === 0 ||
  skip("volumes with an old util-linux", "requires root");

const confined = new URL(
  "../../packages/swarmd/src/shell/worker/local-data/confined.ts",
  import.meta.url,
);

const wrappers = {
  setpriv: `[ "$1" != --pdeathsig ] || { echo "setpriv: unrecognized option" >&2; exit 1; }`,
  mount: `case $* in *--bind*) for word; do shift; set -- "$@" "\${word%,nodev,nosuid}"; done; esac`,
};

/** Starts a stand-in for swarmd. Programs are looked up in a fixed PATH, so the wrappers are mounted over them. */
function startDaemon(body: string) {
  // The confinement hides /tmp.
  const directory = mkdtempSync("/var/tmp/swarmkit-test-");
  const volume = join(directory, "volume");
  mkdirSync(volume);
  const mounts = Object.entries(wrappers).map(([name, code]) => {
    const real = execFileSync("sh", ["-c", `command -v ${name}`], { encoding: "utf8" }).trim();
    const wrapper = join(directory, name);
    copyFileSync(real, `${wrapper}.real`);
    writeFileSync(wrapper, `#!/bin/sh\n${code}\nexec ${wrapper}.real "$@"\n`, { mode: 0o755 });
    return `mount -n --bind ${wrapper} ${real}`;
  });
  const program = `
    import { runConfined, startConfined } from "${confined}";
    const abort = new AbortController();
    const options = { directory: "${volume}", access: "rw", signal: abort.signal };
    ${body}`;
  const words = ["--mount", "sh", "-ec", `${mounts.join("; ")}; exec "$@"`, "sh"];
  const node = [process.execPath, "--conditions=@swarmkit/source"];
  const daemon = spawn("unshare", [...words, ...node, "-e", program], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => {
    daemon.kill("SIGKILL");
    rmSync(directory, { recursive: true });
  });
  return { daemon, volume };
}

describe.runIf(isPossible)("with util-linux 2.32", () => {
  test("a program stays confined, reports its status, and leaves no process waiting", async () => {
    const { daemon, volume } = startDaemon(`
      const script = "echo data > file; mknod null c 1 3; cat null || echo nodev; ls /etc || echo root";
      console.log(await runConfined({ ...options, script }));
      const failed = await runConfined({ ...options, access: "ro", script: "touch file || exit 7" }).catch((error) => error);
      console.log(failed.exitStatus);`);
    expect(await text(daemon.stdout)).toBe("nodev\nroot\n\n7\n");
    expect(readFileSync(join(volume, "file"), "utf8")).toBe("data\n");
  });

  test("a program has a read-only /proc that shows nothing of the host", async () => {
    const script = `
      test -r /proc/self/auxv && echo auxv
      ls /proc | grep -v '^[0-9]'
      echo name > /proc/self/comm || echo read-only
      for root in /proc/[0-9]*/root; do ls $root/etc; done
      for file in /proc/[0-9]*/fd/*; do test -d $file && echo directory; done; true`;
    const { daemon } = startDaemon(
      `console.log(await runConfined({ ...options, script: ${JSON.stringify(script)} }));`,
    );
    expect(await text(daemon.stdout)).toBe("auxv\nself\nthread-self\nread-only\n\n");
  });

  test.each([
    ["the daemon is killed", 'process.kill(process.pid, "SIGKILL")'],
    ["the request is aborted", "abort.abort()"],
  ])("a writer and its children stop when %s", async (_, stop) => {
    const { daemon, volume } = startDaemon(`
      const script = "exec 5> pipe; sleep 300 & echo started; wait";
      process.getBuiltinModule("child_process").execFileSync("mkfifo", [options.directory + "/pipe"]);
      console.log("created");
      startConfined({ ...options, script }).output.once("data", () => ${stop});`);
    await once(daemon.stdout, "data");
    // The pipe ends only when no process has it open for writing.
    const reader = spawn("cat", [join(volume, "pipe")], { stdio: "ignore", timeout: 30_000 });
    expect(await once(reader, "exit")).toEqual([0, null]);
  });
});
