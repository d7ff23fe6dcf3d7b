// Runs scripts on remote hosts with the system's ssh and the user's ssh configuration.
import { spawn } from "node:child_process";
import { toRemoteCommand } from "./remote-command.ts";
import { SharedConnections } from "./shared-connections.ts";
import { commandOptions, toOptionArguments } from "./ssh-options.ts";
import { type SshTarget, sshArguments } from "./target.ts";

export interface SshAnswer {
  /** By ssh's convention, 255 means that ssh itself failed. */
  readonly exitCode: number;
  readonly output: string;
  /** The tail of standard error. */
  readonly errors: string;
}

export interface HostScript {
  /** A script for `sh`. It is visible in process lists, so it must not contain secrets. */
  readonly script: string;
  readonly input?: Uint8Array | undefined;
  /** Receives standard error as it arrives. */
  readonly onErrors?: (text: string) => void;
}

export type RunScript = (target: SshTarget, script: HostScript) => Promise<SshAnswer>;

const outputBytesMax = 16 * 2 ** 20;
const errorsCharactersMax = 4000;

const connections = new SharedConnections();

/** Runs a script, as root if that needs no password. Failures of ssh or the script are returned, not thrown. */
export async function runScript(
  target: SshTarget,
  { script, input, onErrors }: HostScript,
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
    onErrors?.(text);
  });
  // If the host disconnects during the write, the exit code reports it.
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
