// ssh leads local sockets to those of a manager's swarmd. One ssh does for all of them, so that its user is asked once,
// and the other host needs no program for it. Commands start it before all else: this file loads nothing that is slow.
import type { ChildProcess } from "node:child_process";
import { existsSync, type FSWatcher, readFileSync, watch } from "node:fs";
import { join } from "node:path";
import type { ManagerPlace } from "./manager-place.ts";
import { createSocketDirectory, toOptionArguments, unattendedOptions } from "./ssh-options.ts";
import { type SshTarget, sshArguments } from "./target.ts";

/** A manager on another host. */
export type FarPlace = ManagerPlace & { readonly ssh: SshTarget };

/**
 * Its standard input ends with swarmctl, however that ends, and then nothing is left behind. Its standard output ends with
 * ssh. Ctrl-C is swarmctl's to hear, which ends in order; a signal that ends them all together leaves it to tidy up. An ssh that has left its sockets to a shared connection of the
 * user's (ControlMaster) has ended by itself, and they are taken back there.
 */
const script = `trap "" HUP INT QUIT
trap : TERM
folder=$1
shift
command -v ssh >/dev/null || ssh() { echo "ssh: not found" >"$folder/log"; }
ssh -E "$folder/log" "$@" </dev/null &
exec >/dev/null
cat
kill $! 2>&1 || ssh -O cancel "$@" 2>&1
wait
rm -rf "$folder"`;

/** Beside a control socket swarmd has these. */
const besides = [".status", ".node"];

export interface Tunnel {
  readonly place: FarPlace;
  /** Leads to the control socket; those beside it are beside this one. */
  readonly socketPath: string;
  /** Whether the sockets are there: false when ssh has ended before. */
  readonly isOpen: Promise<boolean>;
  /** What ssh has written so far. */
  readLog(): string;
  close(): void;
}

export interface TunnelOptions {
  /** Whether ssh may ask the user for a passphrase and the like. */
  readonly mayAsk: boolean;
}

export function openTunnel(place: FarPlace, { mayAsk }: TunnelOptions): Tunnel {
  const folder = createSocketDirectory();
  const socketPath = join(folder, "swarmd.sock");
  const marker = join(folder, "ready");
  const forwards = ["", ...besides].map((end) => `${socketPath}${end}:${place.socketPath}${end}`);
  // ssh makes the sockets one after the other: when this one is there, the others take connections.
  forwards.push(`${marker}:${place.socketPath}`);
  const settings = [
    ...unattendedOptions,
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
  const watcher = watch(folder);
  // At once, yet only where ssh is needed: it takes as long to load as a short command's own modules.
  const { spawn } = process.getBuiltinModule("node:child_process");
  const child = spawn("/bin/sh", ["-c", script, "swarmctl", folder, ...words], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  return {
    place,
    socketPath,
    isOpen: untilOpen(child, watcher, () => existsSync(marker)),
    readLog: () => readLog(join(folder, "log")),
    close: () => {
      watcher.close();
      child.stdin?.destroy();
      child.stdout?.destroy();
      child.unref();
    },
  };
}

function untilOpen(
  child: ChildProcess,
  watcher: FSWatcher,
  isThere: () => boolean,
): Promise<boolean> {
  return new Promise((resolve) => {
    const settle = (): void => {
      watcher.close();
      resolve(isThere());
    };
    watcher.on("change", () => {
      if (isThere()) settle();
    });
    child.once("error", settle);
    child.stdout?.once("end", settle).resume();
  });
}

function readLog(path: string): string {
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}
