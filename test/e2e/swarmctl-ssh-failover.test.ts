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

test.runIf(isPossible)("a context refuses a host that now belongs to another swarm", async () => {
  const swarm = await start();
  await swarm.local.stopAll();
  const flags = ["--listen-control-api", swarm.local.manager.controlSocket];
  const other = swarm.local.addNode("other", [...flags, "--listen-remote-api", "127.0.0.1:0"]);
  other.start();
  await other.waitUntilReady();
  const refused = await swarm.ctl("shop", "secret create misplaced -", "value");
  expect(refused).toMatchObject({ status: 1, stderr: expect.stringContaining("another swarm") });
  const [, command = ""] = /'swarmctl (context update .*)'/.exec(refused.stderr) ?? [];
  await swarm.ctl("", command.replace("CONTEXT", "shop"));
  expect(await swarm.ctl("shop", "secret ls -q")).toMatchObject({ status: 0, stdout: "" });
});
