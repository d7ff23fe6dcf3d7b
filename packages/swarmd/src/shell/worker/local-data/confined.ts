// Runs a program as root with access to one volume and nothing else of value. Containers and archives control a
// volume's symbolic links, and a running container can swap a directory for a link at any moment, so no check of paths
// could keep tar or rsync inside the volume. A separate root directory does.
import {
  type ChildProcess,
  type ChildProcessWithoutNullStreams,
  spawn,
  spawnSync,
} from "node:child_process";
import { once } from "node:events";
import type { Duplex, Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import { startAsUsual } from "../../base/priority.ts";
import { VolumeError } from "./volume-error.ts";

const errorCharactersMax = 2000;

const environment = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LC_ALL: "C" };

/**
 * The new root has the volume, read-only copies of the system's programs, and /dev/null. The volume's options are set by
 * a remount, because before util-linux 2.33, a bind mount ignores all options except `ro`.
 *
 * Some coreutils cannot start without /proc/self/auxv. A link in the volume can point into /proc, so it has only this PID
 * namespace's processes, and not the kernel's settings or memory. Before Linux 5.8 that is impossible, and it stays empty.
 */
const enterVolume = `
set -e
[ -z "$4" ] || exec 5< "$4"
cd "$1"
check() { case $1 in */.) [ "$(readlink "$2")/." = "$1" ] || { echo "$1 has become a link" >&2; exit 1; } esac; }
check "$1" /proc/self/cwd
check "$4" /proc/self/fd/5
mount -n -t tmpfs -o size=1m,mode=755 confined /tmp
mkdir /tmp/volume /tmp/dev /tmp/proc
mount -n --no-canonicalize --bind . /tmp/volume
mount -n --no-canonicalize -o "remount,bind,$2,nodev,nosuid" . /tmp/volume
if [ -n "$4" ]; then
  mkdir /tmp/original
  mount -n --no-canonicalize --bind /proc/self/fd/5 /tmp/original
  mount -n -o remount,bind,ro,nodev,nosuid /tmp/original
  exec 5<&-
fi
for name in usr bin sbin lib lib64; do
  if [ -L "/$name" ]; then cp -P "/$name" /tmp
  elif [ -d "/$name" ]; then mkdir "/tmp/$name"; mount -n --bind -o ro "/$name" "/tmp/$name"
  fi
done
: > /tmp/dev/null
mount -n --bind /dev/null /tmp/dev/null
mount -n -t proc -o ro,nodev,noexec,nosuid,subset=pid proc /tmp/proc 2> /dev/null || :
[ ! -e /tmp/proc/sys ] || umount -n /tmp/proc
script=$3
shift 4
exec chroot /tmp sh -c "cd /volume; $script" sh "$@"
`;

/**
 * Replaces `setpriv --pdeathsig`, which util-linux has only since 2.33. A subshell waits on descriptor 4, whose other end
 * belongs to swarmd. It receives a line once the program has exited, and the end of the input if swarmd exits first.
 */
const stopWithParent = `
signal=$1
shift
(trap '' HUP TERM; read -r line <&4 || kill -s "$signal" $$) < /dev/null > /dev/null 2>&1 3>&- &
exec "$@" 4<&-
`;

let hasParentDeathSignal: boolean | undefined;

/** Marks a resolved directory. The script fails if what it has opened is elsewhere, because a link has appeared since. */
export function withoutLinks(directory: string): string {
  return directory === "/" ? directory : `${directory}/.`;
}

export interface ConfinedOptions {
  /** The volume's directory on the host. It is the script's working directory, /volume. */
  readonly directory: string;
  readonly access: "ro" | "rw";
  /** Another volume's directory, which the script can read at /original. */
  readonly original?: string;
  readonly script: string;
  readonly words?: readonly string[];
  /** Connects input and output to one socket, descriptor 3, instead of the standard streams. */
  readonly usesSocket?: boolean;
  /** Aborting kills the script and all of its children. */
  readonly signal: AbortSignal;
}

export interface Confined {
  readonly input: Writable;
  /** Must be read, or the script blocks. */
  readonly output: Readable;
  /** The same as `output`, unless the script uses a socket. */
  readonly stdout: Readable;
  /** Returns the beginning of the error output so far. */
  readonly errors: () => string;
  /** Rejects with a ProgramError if the script fails. */
  readonly finished: Promise<void>;
}

export class ProgramError extends VolumeError {
  readonly exitStatus: number | null;
  /** The beginning of the program's error output. */
  readonly errors: string;

  constructor(exitStatus: number | null, errors: string) {
    super(500, explain(errors, exitStatus));
    this.exitStatus = exitStatus;
    this.errors = errors;
  }
}

interface ProgramOptions extends Pick<ConfinedOptions, "usesSocket" | "signal"> {
  /** Sent when `signal` is aborted or swarmd exits. */
  readonly stopSignal: "KILL" | "TERM";
}

export function startConfined(options: ConfinedOptions): Confined {
  const { directory, access, original = "", script, words = [] } = options;
  const namespaces = ["--mount", "--pid", "--fork", "--kill-child"];
  const command = ["unshare", ...namespaces, "sh", "-c", enterVolume, "sh", directory, access];
  return startProgram([...command, script, original, ...words], { ...options, stopSignal: "KILL" });
}

/** Starts a program without confinement, so it must not open any file of a volume. */
export function startProgram(command: readonly string[], options: ProgramOptions): Confined {
  const { stopSignal, signal } = options;
  const child = startAsUsual(() => spawnTied(command, options));
  // Without free descriptors there are no pipes, and an error event follows.
  if (child.stdio === undefined) {
    child.once("error", () => undefined);
    throw new VolumeError(500, "swarmd has too many open files; raise its limit");
  }
  const { stdin, stdout, stderr } = child as ChildProcessWithoutNullStreams;
  const socket = child.stdio[3] as Duplex | null;
  const [input, output] = socket ? [socket, socket] : [stdin, stdout];
  const kill = (): void => void child.kill(`SIG${stopSignal}`);
  signal.addEventListener("abort", kill, { once: true });
  if (signal.aborted) kill();
  let errors = "";
  stderr.setEncoding("utf8").on("data", (chunk: string) => {
    errors = (errors + chunk).slice(0, errorCharactersMax);
  });
  // The exit status tells why the script stopped reading.
  input.on("error", () => undefined);
  const finished = Promise.all([once(child, "exit"), once(stderr, "close")])
    .then(([[status]]) => {
      signal.throwIfAborted();
      if (status !== 0) throw new ProgramError(status, errors);
    })
    .finally(() => signal.removeEventListener("abort", kill));
  finished.catch(() => undefined);
  return { input, output, stdout, errors: () => errors, finished };
}

/** No transfer may outlive swarmd, because the next swarmd would not know about it. */
function spawnTied(
  command: readonly string[],
  { usesSocket = false, stopSignal }: ProgramOptions,
): ChildProcess {
  const env = environment;
  const stdio = ["pipe", "pipe", "pipe", usesSocket ? "pipe" : "ignore"] as const;
  const tie = ["--pdeathsig", stopSignal];
  hasParentDeathSignal ??=
    spawnSync("setpriv", [...tie, "true"], { env, stdio: "ignore" }).status === 0;
  if (hasParentDeathSignal)
    return spawn("setpriv", [...tie, ...command], { env, stdio: [...stdio] });
  const words = ["-c", stopWithParent, "sh", stopSignal, ...command];
  const child = spawn("sh", words, { env, stdio: [...stdio, "pipe"] });
  const watcher = child.stdio?.[4] as Duplex | undefined;
  watcher?.on("error", () => undefined);
  child.once("exit", () => watcher?.end("\n"));
  return child;
}

/** Runs a script that needs no input, and returns its short output. */
export async function runConfined(options: ConfinedOptions): Promise<string> {
  return await text(streamOutput(startConfined(options)));
}

/** Streams a program's output, and fails at the end if the program does. */
export async function* streamOutput(
  { input, output, finished }: Confined,
  body?: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  if (body === undefined) input.end();
  // The program may exit before it has read everything, and its exit status tells whether that is an error.
  else pipeline(body, input).catch(() => undefined);
  for await (const chunk of output) {
    countBulkData(chunk);
    yield chunk;
  }
  await finished;
}

function explain(errors: string, status: number | null): string {
  const lines = errors.split("\n").filter((line) => line !== "");
  const [, missing] = /(\w+): (?:command )?not found/.exec(errors) ?? [];
  if (missing !== undefined) return `${missing} is not installed on the node; install it`;
  return lines.slice(0, 2).join("; ") || `exit status ${status}`;
}
