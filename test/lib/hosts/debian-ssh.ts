// An `ssh` that knows the hosts of a test alone: its keys, settings and known hosts are in one folder, the user's are not read.
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow } from "../../../scripts/lib/base/run.ts";

export class HostsSsh {
  /** To be put first in the PATH. */
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  /** `launcher` are words that start a program in the network of the hosts. */
  static async create(folder: string, launcher: readonly string[]): Promise<HostsSsh> {
    mkdirSync(folder);
    await makeKey(join(folder, "key"));
    writeFileSync(join(folder, "config"), settingsIn(folder));
    const command = [...launcher, "/usr/bin/ssh", "-F", join(folder, "config")].join(" ");
    writeFileSync(join(folder, "ssh"), `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
    return new HostsSsh(folder);
  }

  /** Whoever has this line in its authorized keys lets it in. */
  get publicKey(): string {
    return readFileSync(join(this.folder, "key.pub"), "utf8");
  }

  /** Adds text as a user's ~/.ssh/config has it. It takes precedence over the defaults of these hosts. */
  configure(text: string): void {
    appendFileSync(join(this.folder, "hosts"), text);
  }

  /** Makes it known by its name and its address, with a new key that is written to `keyPath`. */
  async addHost(name: string, address: string, keyPath: string): Promise<void> {
    await makeKey(keyPath);
    const key = readFileSync(`${keyPath}.pub`, "utf8");
    appendFileSync(join(this.folder, "known_hosts"), `${name},${address} ${key}`);
    appendFileSync(join(this.folder, "hosts"), `Host ${name}\n  HostName ${address}\n`);
  }
}

function settingsIn(folder: string): string {
  return `Include ${folder}/hosts
Host *
  User root
  IdentityFile ${folder}/key
  IdentitiesOnly yes
  IdentityAgent none
  UserKnownHostsFile ${folder}/known_hosts
  GlobalKnownHostsFile /dev/null
  BatchMode yes
`;
}

async function makeKey(path: string): Promise<void> {
  await runOrThrow("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "test", "-f", path]);
}
