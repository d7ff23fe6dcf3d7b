// Three servers as a user of Compose has them: the newest engine, ufw, no root login, and the sudo user alice. On the
// first, sudo asks for a password, and Compose and the swarmkit package are installed.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { formatShellLine } from "../../../packages/spec/src/parse/index.ts";
import { installEngine, write } from "../../../scripts/debian-hosts/debian-engine-host.ts";
import type { DebianHost } from "../../../scripts/debian-hosts/debian-host.ts";
import { DebianHosts, hasDebianHostsFor } from "../../../scripts/debian-hosts/debian-hosts.ts";
import { makeSmallPackage } from "../../../scripts/debian-hosts/small-release.ts";
import type { RunResult } from "../../../scripts/lib/base/run.ts";
import {
  ensureCondaProgram,
  hasCondaProgramsFor,
} from "../../../scripts/lib/debian/conda-programs.ts";
import { ensureNewestEngine } from "../../../scripts/lib/debian/debian-engine.ts";
import { hasGoEngine } from "../../../scripts/lib/hosts/go-engine.ts";
import { Operator } from "./operator.ts";

export const serverNames: readonly string[] = ["srv1", "srv2", "srv3"];
export const sudoPassword = "test-password";
/** Ends a session that waits at an unexpected prompt. */
const terminalMsMax = 150_000;

const setUpScript = `groupadd --system docker
useradd --create-home --shell /bin/bash --groups sudo,docker alice
echo alice:${sudoPassword} | chpasswd
[ "$(hostname)" = srv1 ] || echo 'alice ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/alice
echo 'PermitRootLogin no' >/etc/ssh/sshd_config.d/root.conf
systemctl reload ssh
ufw logging off
ufw allow 22/tcp
ufw --force enable`;

export async function hasUsedServersFor(what: string): Promise<boolean> {
  return (
    hasGoEngine(what) &&
    hasCondaProgramsFor(what, ["docker", "docker-compose"]) &&
    (await hasDebianHostsFor(what, "server"))
  );
}

export class UsedServers {
  readonly hosts: DebianHosts;
  /** Logs in to every server as alice. */
  readonly workstation: Operator;
  /** Has `cutPower` and `start`. Its alice can log in to the other servers, but not to this one. */
  readonly first: DebianHost;

  private constructor(hosts: DebianHosts, workstation: Operator) {
    this.hosts = hosts;
    this.workstation = workstation;
    this.first = hosts.host("srv1");
  }

  static async start(): Promise<UsedServers> {
    const hosts = await DebianHosts.start(serverNames, "server");
    hosts.configureSsh("Host *\n  User alice\n");
    const servers = new UsedServers(hosts, await Operator.install(hosts));
    try {
      await servers.#setUp();
      return servers;
    } catch (error) {
      await servers.destroy();
      throw error;
    }
  }

  /** Runs a script in alice's home directory, without a terminal. Its `sudo` commands get the password. */
  run(script: string, name = "srv1"): Promise<RunResult> {
    const sudo = 'sudo() { SUDO_ASKPASS=/usr/local/bin/askpass command sudo -A "$@"; }';
    return this.workstation.runScript(formatShellLine(["ssh", name, `set -e; ${sudo}; ${script}`]));
  }

  /** Like `run`, but returns the output, and throws if the script fails. */
  async mustRun(script: string, name = "srv1"): Promise<string> {
    const { status, stdout, stderr } = await this.run(script, name);
    if (status !== 0) throw new Error(`${script} failed on ${name}:\n${stdout}${stderr}`);
    return stdout;
  }

  /** Runs a script on the first server's terminal, and answers each prompt in order. Returns all output. */
  async type(script: string, answers: Readonly<Record<string, string>>): Promise<string> {
    const ssh = spawn(
      join(this.hosts.sshDir, "ssh"),
      ["-tt", "srv1", `set -e; export TERM=dumb; ${script}`],
      { timeout: terminalMsMax },
    );
    const pending = Object.entries(answers);
    let output = "";
    ssh.stdout.on("data", (chunk) => {
      output += chunk;
      if (pending[0] && output.includes(pending[0][0]))
        ssh.stdin.write(`${pending.shift()?.[1]}\r`);
    });
    const [status] = await once(ssh, "close");
    if (status !== 0 || pending.length > 0)
      throw new Error(`${script} failed, or did not prompt:\n${output}`);
    return output;
  }

  async destroy(): Promise<void> {
    this.workstation.remove();
    await this.hosts.destroy();
  }

  async #setUp(): Promise<void> {
    const engine = await ensureNewestEngine();
    const all = serverNames.map((name) => this.hosts.host(name));
    await Promise.all(
      all.map(async (host) => {
        await host.run("sh", "-ec", setUpScript);
        write(host, "/usr/local/bin/askpass", `#!/bin/sh\necho ${sudoPassword}\n`, 0o755);
        write(
          host,
          "/etc/systemd/system/docker.socket.d/group.conf",
          "[Socket]\nSocketGroup=docker\nSocketMode=0660\n",
        );
        await installEngine(host, engine);
      }),
    );
    const { first } = this;
    write(first, "/usr/bin/docker", readFileSync(await ensureCondaProgram("docker")), 0o755);
    const compose = readFileSync(await ensureCondaProgram("docker-compose"));
    write(first, "/usr/libexec/docker/cli-plugins/docker-compose", compose, 0o755);
    write(first, "/tmp/swarmkit.deb", await makeSmallPackage());
    await this.mustRun("sudo apt install --yes /tmp/swarmkit.deb");
    const key = await this.mustRun(
      "ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519; cat ~/.ssh/id_ed25519.pub",
    );
    for (const { address, name } of all.slice(1)) {
      await this.mustRun(`mkdir .ssh; echo '${key.trim()}' >.ssh/authorized_keys`, name);
      await this.mustRun(
        `echo ${address} ${name} | sudo tee -a /etc/hosts; ssh-keyscan -t ed25519 ${name} >>.ssh/known_hosts`,
      );
    }
  }
}
