// Runs scripts on other hosts by the system's ssh, with the user's own configuration.
import { spawn } from "node:child_process";
import { toRemoteCommand } from "./remote-command.ts";
import { SharedConnections } from "./shared-connections.ts";
import { commandOptions, toOptionArguments } from "./ssh-options.ts";
import { type SshTarget, sshArguments } from "./target.ts";

export interface SshAnswer {
  /** 255 when ssh itself has failed, by its own convention. */
  readonly exitCode: number;
  readonly output: string;
  /** What was written to standard error, its end only. */
  readonly errors: string;
}

export interface HostScript {
  /** For `sh`. Lists of processes show it: it has no secrets. */
  readonly script: string;
  readonly input?: Uint8Array | undefined;
}

export type RunScript = (target: SshTarget, script: HostScript) => Promise<SshAnswer>;

const outputBytesMax = 16 * 2 ** 20;
const errorsCharactersMax = 4000;

const connections = new SharedConnections();

/** Runs it as root where that needs no password. A failure of ssh or of the script is in the answer. */
export async function runScript(
  target: SshTarget,
  { script, input }: HostScript,
  signal: AbortSignal,
): Promise<SshAnswer> {
  const command = toRemoteCommand(script, { asRoot: true });
  const options = [...commandOptions, ...(await connections.optionsFor(target))];
  const words = [...toOptionArguments(options), ...sshArguments(target)];
  const child = spawn("ssh", [...words, command], { signal, stdio: "pipe" });
  const output: Buffer[] = [];
  let [bytes, errors] = [0, ""];
  child.stdout.on("data", (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes <= outputBytesMax) output.push(chunk);
    else child.kill();
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors = (errors + text).slice(-errorsCharactersMax);
  });
  // A host that goes away while it is written to is told by the exit code.
  child.stdin.on("error", () => undefined);
  child.stdin.end(input);
  return await new Promise((resolve) => {
    const answer = (exitCode: number): void =>
      resolve({ exitCode, output: Buffer.concat(output).toString(), errors: errors.trim() });
    child.on("error", (error: NodeJS.ErrnoException) => {
      errors = error.code === "ENOENT" ? "ssh: not found" : error.message;
      answer(255);
    });
    child.on("close", (exitCode) => answer(exitCode ?? 255));
  });
}
