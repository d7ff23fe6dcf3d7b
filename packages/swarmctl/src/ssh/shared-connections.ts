// One ssh connection per host for all scripts of a command: firewalls such as `ufw limit` refuse the sixth in 30 s.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createSocketDirectory, toOptionArguments, unattendedOptions } from "./ssh-options.ts";
import { describeTarget, type SshTarget, sshArguments } from "./target.ts";

/** Its standard input ends when swarmctl exits, even by SIGKILL. */
const cleanUpScript = `cat
for socket in "$1"/*; do ssh -F /dev/null -S "$socket" -O exit host; done
rm -rf "$1"`;

/** Closes an idle connection if the clean-up was killed as well. */
const idleSecondsMax = 1800;

export class SharedConnections {
  readonly #options = new Map<string, Promise<readonly string[]>>();
  #directory: string | undefined;

  /** The ssh options that share the connection to `target`. The first ssh that has them opens it. */
  optionsFor(target: SshTarget): Promise<readonly string[]> {
    const key = describeTarget(target);
    const options = this.#options.get(key) ?? this.#choose(target, this.#options.size);
    this.#options.set(key, options);
    return options;
  }

  async #choose(target: SshTarget, index: number): Promise<readonly string[]> {
    // It may be the only way in, as on hosts that ask for a second factor.
    if (await hasUserConnection(target)) return [];
    this.#directory ??= createDirectory();
    const path = join(this.#directory, String(index));
    return ["ControlMaster=auto", `ControlPath=${path}`, `ControlPersist=${idleSecondsMax}`];
  }
}

/** Whether a shared connection of the user's own is open. Does not contact the host. */
function hasUserConnection(target: SshTarget): Promise<boolean> {
  const words = ["-O", "check", ...toOptionArguments(unattendedOptions), ...sshArguments(target)];
  return new Promise((resolve) => {
    spawn("ssh", words, { stdio: "ignore" })
      .on("error", () => resolve(false))
      .on("close", (exitCode) => resolve(exitCode === 0));
  });
}

function createDirectory(): string {
  const directory = createSocketDirectory();
  // Detached, so that Ctrl-C does not reach it.
  spawn("/bin/sh", ["-c", cleanUpScript, "swarmctl", directory], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  }).unref();
  return directory;
}
