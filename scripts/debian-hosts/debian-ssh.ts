// An `ssh` wrapper for the test hosts. Its keys, configuration and known hosts are in one directory, and it ignores the
// user's own.
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow } from "../lib/base/run.ts";

export class HostsSsh {
  /** The directory to prepend to PATH. */
  readonly dir: string;

  private constructor(dir: string) {
    this.dir = dir;
  }

  /** `launcher` is the command prefix that runs a program on the hosts' network. */
  static async create(dir: string, launcher: readonly string[]): Promise<HostsSsh> {
    mkdirSync(dir);
    await makeKey(join(dir, "key"));
    writeFileSync(join(dir, "config"), settingsIn(dir));
    const command = [...launcher, "/usr/bin/ssh", "-F", join(dir, "config")].join(" ");
    writeFileSync(join(dir, "ssh"), `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
    return new HostsSsh(dir);
  }

  /** The client's public key, as a line for authorized_keys. */
  get publicKey(): string {
    return readFileSync(join(this.dir, "key.pub"), "utf8");
  }

  /** Adds text in ssh_config format. It takes precedence over the defaults for these hosts. */
  configure(text: string): void {
    appendFileSync(join(this.dir, "hosts"), text);
  }

  /** Generates a host key at `keyPath` and registers the host under its name and address. */
  async addHost(name: string, address: string, keyPath: string): Promise<void> {
    await makeKey(keyPath);
    const key = readFileSync(`${keyPath}.pub`, "utf8");
    appendFileSync(join(this.dir, "known_hosts"), `${name},${address} ${key}`);
    appendFileSync(join(this.dir, "hosts"), `Host ${name}\n  HostName ${address}\n`);
  }
}

function settingsIn(dir: string): string {
  return `Include ${dir}/hosts
Host *
  User root
  IdentityFile ${dir}/key
  IdentitiesOnly yes
  IdentityAgent none
  UserKnownHostsFile ${dir}/known_hosts
  GlobalKnownHostsFile /dev/null
  BatchMode yes
  # The default key exchange takes much more CPU time.
  KexAlgorithms curve25519-sha256
`;
}

async function makeKey(path: string): Promise<void> {
  await runOrThrow("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "test", "-f", path]);
}
