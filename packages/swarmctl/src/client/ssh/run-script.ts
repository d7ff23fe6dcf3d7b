// Runs scripts on remote hosts with the system's ssh and the user's ssh configuration, or on this host without ssh.
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { connectOverSsh } from "./connect-over-ssh.ts";
import { type FarPlace, openTunnel } from "./open-tunnel.ts";
import { toRemoteCommand } from "./remote-command.ts";
import { SharedConnections } from "./shared-connections.ts";
import { commandOptions, toOptionArguments } from "./ssh-options.ts";
import { describeTarget, type SshTarget, sshArguments } from "./target.ts";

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

export interface HostTarget extends SshTarget {
  /** Set if the target is this host: the address that its name resolves to, or an empty string. */
  readonly localAddress?: string;
}

export type RunScript = (target: HostTarget, script: HostScript) => Promise<SshAnswer>;

const outputBytesMax = 16 * 2 ** 20;
const errorsCharactersMax = 4000;

const { HOME, PATH, SUDO_GID, SUDO_UID, SUDO_USER } = process.env;
const isRoot = process.getuid?.() === 0;
const ownConnections = new SharedConnections();
/** Under sudo, the keys and known hosts are usually those of the user who ran it. */
const invokerConnections =
  isRoot && Number(SUDO_UID) > 0 && Number(SUDO_GID) >= 0
    ? new SharedConnections({ uid: Number(SUDO_UID), gid: Number(SUDO_GID) })
    : undefined;
const chosenConnections = new Map<string, SharedConnections>();

/** Runs a script, as root if that needs no password. Failures of ssh or the script are returned, not thrown. */
export async function runScript(
  target: HostTarget,
  step: HostScript,
  signal: AbortSignal,
): Promise<SshAnswer> {
  const command = toRemoteCommand(step.script, { asRoot: true });
  if (target.localAddress !== undefined) {
    // As under sshd, the script sees none of the caller's variables, and an interrupt is a hangup.
    const env = { HOME, PATH, SUDO_USER, SSH_CONNECTION: `- - ${target.localAddress}` };
    const options = { env, cwd: "/", signal, killSignal: "SIGHUP" } as const;
    return await collect(spawn("/bin/sh", ["-c", command], options), step);
  }
  const key = describeTarget(target);
  const runOver = async (connections: SharedConnections): Promise<SshAnswer> => {
    chosenConnections.set(key, connections);
    const options = [...commandOptions, ...(await connections.optionsFor(target))];
    const words = [...toOptionArguments(options), ...sshArguments(target), command];
    return await collect(spawn("ssh", words, { ...connections.account, signal }), step);
  };
  const chosen = chosenConnections.get(key);
  const answer = await runOver(chosen ?? ownConnections);
  // Only the first script on a host is repeated, which changes nothing there.
  const mayRetry = answer.exitCode === 255 && chosen === undefined;
  return mayRetry && invokerConnections ? await runOver(invokerConnections) : answer;
}

/** Lists the nodes through a tunnel, on the connection that scripts use. */
export async function tryManager(place: FarPlace, signal: AbortSignal): Promise<void> {
  // Another user's connection cannot create sockets in this user's directory.
  if (chosenConnections.get(describeTarget(place.ssh)) !== ownConnections) return;
  const sharing = await ownConnections.optionsFor(place.ssh);
  const options = { signal, timeoutMs: 30_000, mayAsk: false, onLost: () => undefined };
  const client = await connectOverSsh(openTunnel(place, { mayAsk: false, sharing }), options);
  await client.call("ListNodes", {}).finally(() => client.close());
}

async function collect(
  child: ChildProcessWithoutNullStreams,
  { input, onErrors }: HostScript,
): Promise<SshAnswer> {
  const output: Buffer[] = [];
  let bytes = 0;
  let errors = "";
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
