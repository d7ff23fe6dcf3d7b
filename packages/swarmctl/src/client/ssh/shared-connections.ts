// All scripts of a command share one ssh connection per host, because firewalls such as `ufw limit` reject the sixth
// connection within 30 s.
import { spawn } from "node:child_process";
import { chownSync } from "node:fs";
import { join } from "node:path";
import { createSocketDirectory, toOptionArguments, unattendedOptions } from "./ssh-options.ts";
import { describeTarget, type SshTarget, sshArguments } from "./target.ts";

/** The script's stdin closes when swarmctl exits, even on SIGKILL. */
const cleanUpScript = `cat
for socket in "$1"/*; do ssh -F /dev/null -S "$socket" -O exit host; done
rm -rf "$1"`;

/** Closes an idle connection in case the cleanup script was killed too. */
const idleSecondsMax = 1800;

/** Runs ssh as another user, with that user's keys and configuration. */
export interface Account {
  readonly uid: number;
  readonly gid: number;
}

export class SharedConnections {
  readonly account: Account | undefined;
  readonly #options = new Map<string, Promise<readonly string[]>>();
  #directory: string | undefined;

  constructor(account?: Account) {
    this.account = account;
  }

  /** Returns the ssh options for sharing the connection to `target`. The first ssh that uses them opens it. */
  optionsFor(target: SshTarget): Promise<readonly string[]> {
    const key = describeTarget(target);
    const options = this.#options.get(key) ?? this.#choose(target, this.#options.size);
    this.#options.set(key, options);
    return options;
  }

  async #choose(target: SshTarget, index: number): Promise<readonly string[]> {
    // The user's own connection may be the only way in, for example on hosts that require a second factor.
    if (await hasUserConnection(target, this.account)) return [];
    this.#directory ??= createDirectory(this.account);
    const path = join(this.#directory, String(index));
    return ["ControlMaster=auto", `ControlPath=${path}`, `ControlPersist=${idleSecondsMax}`];
  }
}

/** Whether the user already has a shared connection open. Does not contact the host. */
function hasUserConnection(target: SshTarget, account: Account | undefined): Promise<boolean> {
  const words = ["-O", "check", ...toOptionArguments(unattendedOptions), ...sshArguments(target)];
  return new Promise((resolve) => {
    spawn("ssh", words, { ...account, stdio: "ignore" })
      .on("error", () => resolve(false))
      .on("close", (exitCode) => resolve(exitCode === 0));
  });
}

function createDirectory(account: Account | undefined): string {
  const directory = createSocketDirectory();
  if (account !== undefined) chownSync(directory, account.uid, account.gid);
  // Detached, so that Ctrl-C does not reach it.
  spawn("/bin/sh", ["-c", cleanUpScript, "swarmctl", directory], {
    ...account,
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  }).unref();
  return directory;
}
