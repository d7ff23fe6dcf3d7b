// Forwards local sockets to a manager's swarmd with ssh. A single ssh process forwards all of them, so the user is
// prompted only once and the remote host needs no extra program. Commands start the tunnel first, so this file imports
// nothing slow.
import { existsSync, readFileSync, watch } from "node:fs";
import { join } from "node:path";
import type { ManagerPlace } from "./manager-place.ts";
import { createSocketDirectory, toOptionArguments, unattendedOptions } from "./ssh-options.ts";
import { type SshTarget, sshArguments } from "./target.ts";

/** A manager on a remote host. */
export type FarPlace = ManagerPlace & { readonly ssh: SshTarget };

/**
 * Runs ssh and cleans up after it. The script's stdin closes when swarmctl exits for any reason, and it then removes
 * everything. Its stdout closes when ssh exits. It ignores Ctrl-C, so that swarmctl can shut down gracefully, and it
 * still cleans up after a signal to the whole process group. If ssh handed the forwards to the user's shared connection
 * (ControlMaster) and exited, they are canceled there.
 */
const script = `trap "" HUP INT QUIT
trap : TERM
dir=$1
shift
command -v ssh >/dev/null || ssh() { echo "ssh: not found" >"$dir/log"; }
ssh -E "$dir/log" "$@" </dev/null &
exec >/dev/null
cat
kill $! 2>&1 || ssh -O cancel "$@" 2>&1
wait
rm -rf "$dir"`;

/** Suffixes of the sockets that swarmd creates next to its control socket. */
const besides = [".status", ".node"];

const pollMs = 10;

export interface Tunnel {
  readonly place: FarPlace;
  /** The local end of the control socket. The other sockets are forwarded next to it, with the same suffixes. */
  readonly socketPath: string;
  /** Resolves to true when the sockets exist, or to false if ssh exits first. */
  readonly isOpen: Promise<boolean>;
  /** Returns ssh's log so far. */
  readLog(): string;
  close(): void;
}

export interface TunnelOptions {
  /** Whether ssh may prompt the user, for example for a passphrase. */
  readonly mayAsk: boolean;
  /** The ssh options that select an open connection. */
  readonly sharing?: readonly string[];
}

export function openTunnel(place: FarPlace, { mayAsk, sharing = [] }: TunnelOptions): Tunnel {
  const dir = createSocketDirectory();
  const socketPath = join(dir, "swarmd.sock");
  const marker = join(dir, "ready");
  const forwards = ["", ...besides].map((end) => `${socketPath}${end}:${place.socketPath}${end}`);
  // ssh creates the sockets in order, so the others accept connections once this one exists.
  forwards.push(`${marker}:${place.socketPath}`);
  const settings = [
    ...unattendedOptions,
    ...sharing,
    "ConnectTimeout=30",
    "ServerAliveInterval=15",
    "ExitOnForwardFailure=no",
    "ClearAllForwardings=no",
  ];
  if (!mayAsk) settings.push("BatchMode=yes");
  const words = [
    "-N",
    ...toOptionArguments(settings),
    ...forwards.flatMap((forward) => ["-L", forward]),
    ...sshArguments(place.ssh),
  ];
  const { promise: isOpen, resolve } = Promise.withResolvers<boolean>();
  const settle = (): void => {
    stopWatching();
    resolve(existsSync(marker));
  };
  const stopWatching = watchSockets(dir, () => {
    if (existsSync(marker)) settle();
  });
  // Loaded synchronously but only when ssh is needed, because it takes as long to load as a short command's own
  // modules.
  const { spawn } = process.getBuiltinModule("node:child_process");
  const child = spawn("/bin/sh", ["-c", script, "swarmctl", dir, ...words], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  child.once("error", settle);
  child.stdout?.once("end", settle).resume();
  return {
    place,
    socketPath,
    isOpen,
    readLog: () => readLog(join(dir, "log")),
    close: () => {
      stopWatching();
      child.stdin?.destroy();
      child.stdout?.destroy();
      child.unref();
    },
  };
}

/** Returns a function that stops watching. macOS reports no event for a new socket (nodejs/node#38014), so it polls. */
function watchSockets(dir: string, check: () => void): () => void {
  if (process.platform === "linux") {
    const watcher = watch(dir, check);
    return () => watcher.close();
  }
  const timer = setInterval(check, pollMs);
  return () => clearInterval(timer);
}

function readLog(path: string): string {
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}
