// Tests that a context follows failover through a real ssh and sshd.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { makeSshHosts } from "../../scripts/lib/hosts/own-ssh.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { UserSwarm } from "../lib/swarm/user-swarm.ts";

const isPossible = hasProgramsFor("swarmctl-ssh-failover.test.ts", ["sshd", "ssh-keygen"]);

/** Creates the context `shop` as an earlier release wrote it, with the first manager as its host. */
async function start(): Promise<UserSwarm> {
  const swarm = await UserSwarm.start(3);
  const { directory, managers } = swarm.local;
  const hosts = Object.fromEntries(managers.map(({ name }) => [name, []]));
  const { PATH } = await makeSshHosts(directory, hosts);
  // Real hosts have their sockets at one path. Here, ssh inserts the name of the host, which is its last argument.
  const wrapper = `#!/bin/bash\nexec ${directory}/bin/ssh "\${@//HOST.sock/\${!#}.sock}"\n`;
  writeFileSync(join(directory, "ssh"), wrapper, { mode: 0o755 });
  swarm.environment = { PATH: `${directory}:${PATH}` };
  mkdirSync(join(swarm.contextFile("shop"), ".."), { recursive: true });
  const host = `ssh://manager-1${directory}/HOST.sock`;
  writeFileSync(swarm.contextFile("shop"), JSON.stringify({ host, description: "" }));
  expect(await swarm.ctl("shop", "node ls")).toMatchObject({ status: 0, stderr: "" });
  return swarm;
}

test.runIf(isPossible)("a context and its stream leave a dead and a frozen manager", async () => {
  const swarm = await start();
  const [first, second] = swarm.local.managers as [LocalNode, LocalNode];
  const events = swarm.follow("shop", "events --since 0");
  const write = async (name: string): Promise<string> => {
    const { stderr } = await swarm.ctl("shop", "node ls");
    const created = await swarm.ctl("shop", `secret create ${name} -`, "value");
    expect(created).toMatchObject({ status: 0, stderr: "" });
    await events.untilPrinted(name);
    return stderr;
  };
  await write("before");
  await first.stop("SIGKILL");
  await swarm.local.waitForLeader(second);
  expect(await write("after-kill")).toMatch(/^Note: ssh:..manager-1.* is not available; using/);
  // Another manager must not stand in for the host that the user named.
  for (const line of ["node inspect self", "cluster leave --force"])
    expect(await swarm.ctl("shop", line)).toMatchObject({ status: 6 });

  await swarm.startNode(first);
  await swarm.local.waitUntilReachable();
  const { preferred } = JSON.parse(readFileSync(swarm.contextFile("shop"), "utf8"));
  swarm.local.managers.find(({ name }) => preferred.startsWith(`ssh://${name}/`))?.pause();
  expect(await write("after-freeze")).toContain(`${preferred} is not available`);
});

test.runIf(isPossible)(
  "a context follows its host into another swarm only once its own swarm is gone",
  async () => {
    const swarm = await start();
    const [first, ...rest] = swarm.local.managers as [LocalNode, LocalNode, LocalNode];
    await swarm.ctl("shop", "secret create old -", "value");
    await first.stop("SIGKILL");
    await swarm.local.waitForLeader(rest[0]);
    const flags = [
      "--listen-control-api",
      first.controlSocket,
      "--listen-remote-api",
      "127.0.0.1:0",
    ];
    const other = swarm.local.addNode("other", flags);
    other.start();
    await other.waitUntilReady();
    expect(await swarm.ctl("shop", "secret inspect old")).toMatchObject({ status: 0 });

    for (const manager of rest) await manager.stop("SIGKILL");
    const note = expect.stringContaining("now belongs to another swarm");
    expect(await swarm.ctl("shop", "secret ls -q")).toMatchObject({
      status: 0,
      stdout: "",
      stderr: note,
    });
    expect(await swarm.ctl("shop", "secret ls -q")).toMatchObject({ status: 0, stderr: "" });
  },
);
