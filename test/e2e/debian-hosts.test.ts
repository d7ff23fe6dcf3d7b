// Tests the Debian hosts that other tests use: they boot, accept SSH connections, survive a power failure and clean up.
import { readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { run, runOrThrow } from "../../scripts/lib/base/run.ts";

const isPossible = await hasDebianHostsFor("Debian hosts");

describe.skipIf(!isPossible)("three Debian hosts", () => {
  let hosts: DebianHosts;

  const ssh = (...words: readonly string[]) => run(join(hosts.sshDir, "ssh"), words);

  beforeAll(async () => {
    hosts = await DebianHosts.start(["anna", "berta", "clara"]);
  });

  afterAll(async () => {
    await hosts.destroy();
    expect(await listTraces()).toEqual([]);
  });

  test("accept SSH by name and by address, for root and for a user with sudo", async () => {
    for (const name of ["anna", "berta", "clara"]) {
      expect((await ssh(name, "hostname; id -un")).stdout).toBe(`${name}\nroot\n`);
    }
    const { address } = hosts.host("berta");
    const asUser = await ssh("-l", "debian", "--", address, "id -un; sudo id -un");
    expect(asUser.stdout).toBe("debian\nroot\n");
  });

  test("run systemd, and have neither Node.js nor Docker", async () => {
    const host = hosts.host("anna");
    expect(await host.run("ps", "-o", "comm=", "1")).toBe("systemd\n");
    expect(await host.run("systemctl", "is-active", "ssh.service")).toBe("active\n");
    expect((await ssh("anna", "command -v node docker dockerd")).stdout).toBe("");
  });

  test("can reach each other", async () => {
    await hosts.host("anna").run("ping", "-c", "1", hosts.host("clara").address);
  });

  test("keep their files but not their kernel state after a power failure", async () => {
    const host = hosts.host("berta");
    await host.run("sh", "-c", "echo kept > /var/lib/file; ip link add extra type bridge");
    await host.cutPower();
    expect((await ssh("-o", "ConnectTimeout=1", "berta", "true")).status).toBe(255);
    await host.start();
    const seen = await ssh("berta", "cat /var/lib/file; ip link show extra");
    expect(seen.stdout).toBe("kept\n");
  });

  test("reboot cleanly", async () => {
    const host = hosts.host("clara");
    const readBoot = () => host.run("cat", "/proc/sys/kernel/random/boot_id");
    const before = await readBoot();
    await host.restart();
    expect(await readBoot()).not.toBe(before);
    expect((await ssh("clara", "systemctl is-system-running")).stdout).toBe("running\n");
  });
});

/** What hosts of this process have on the machine. */
async function listTraces(): Promise<readonly string[]> {
  const { stdout: namespaces } = await runOrThrow("ip", ["netns", "list"]);
  const { stdout: mounts } = await runOrThrow("cat", ["/proc/self/mountinfo"]);
  const { stdout: processes } = await runOrThrow("ps", ["-eo", "args"]);
  const { stdout: groups } = await runOrThrow("find", ["/sys/fs/cgroup", "-name", "*-hosts-*"]);
  const lines = [namespaces, mounts, processes, groups].flatMap((text) => text.split("\n"));
  const mark = new RegExp(`swarmkit-hosts-${process.pid}-|sk${process.pid}dh`);
  return [...lines, ...readdirSync(tmpdir())].filter((line) => mark.test(line));
}
