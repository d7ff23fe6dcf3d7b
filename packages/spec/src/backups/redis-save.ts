// Redis and Valkey keep their latest keys only in memory. This recognizes them by what runs in a container, whatever the
// name of its image, and builds the command that makes them write those keys.

/** A running container, as its engine describes it. */
export interface RunningProgram {
  readonly image: string;
  /** The entry point and its arguments, including those of the image. */
  readonly command: string;
  /** The command lines of its processes. Undefined if the engine cannot list them. */
  readonly processes: readonly string[] | undefined;
  /** The mounts whose files matter. A server that saves elsewhere is left alone. */
  readonly dataPaths: readonly string[];
}

/**
 * `ask` only finds out whether the server has keys to save, and `persists` whether it writes them in any way. `stop` also
 * shuts it down if only shells accompany it.
 */
export type RedisRequest = "ask" | "persists" | "save" | "stop";

export interface RedisSave {
  readonly words: readonly string[];
  /** The engine's events would show a password among the arguments. */
  readonly env: readonly string[];
}

/** The command's exit codes, besides 0. */
export const redisExit = { failed: 3, unreachable: 4, hasNoSnapshots: 5 } as const;

/** The command prints this once the server has answered. */
export const redisReached = "reached";

/**
 * BGSAVE does not block the clients. One that is in progress may have begun earlier, so a new one follows it. PING is no
 * test of the password, because it fails after a failed save.
 */
const script = String.raw`
fail() { echo "$2" >&2; exit "$1"; }
setting() { sed -n "s/^[[:space:]]*$1[[:space:]][[:space:]]*//p" "$2" 2> /dev/null | tail -n 1 | tr -d "\r\"'"; }
unreachable() {
  grep -Eq "^[[:space:]]*save[[:space:]]" "$SWARMKIT_CONF" 2> /dev/null && [ -z "$(setting save "$SWARMKIT_CONF")" ] && exit 5
  [ "$(setting appendonly "$SWARMKIT_CONF")" != yes ] && [ -z "$SWARMKIT_OFF" ] || exit 5
  fail 4 "$1"
}
cli=$(command -v redis-cli || command -v valkey-cli) || unreachable "add redis-cli to its image"
port=$SWARMKIT_PORT
[ -n "$port" ] || port=$(setting port "$SWARMKIT_CONF")
[ -n "$port" ] || port=6379
case $port in /*) flag=-s ;; *) flag=-p ;; esac
ask() { "$cli" $flag "$port" "$@" < /dev/null 2> /dev/null | tr -d '\r'; }
has() { case $(ask info persistence) in *"$1"*) ;; *) false ;; esac; }
try() { [ -n "$1" ] && export REDISCLI_AUTH="$1" && has aof_enabled; }
try_file() { [ -f "$1" ] && { try "$(setting requirepass "$1")" || try "$(head -c 1024 "$1" 2> /dev/null | tr -d '\r')"; }; }
log_in() {
  has aof_enabled || try "$SWARMKIT_PASSWORD" && return
  for name in $SWARMKIT_NAMES $(env | sed -nE 's/^((REDIS|VALKEY)[A-Z_]*(PASS|AUTH)[A-Z_]*)=.*/\1/p'); do
    eval "value=\$$name"
    try "$value" || try_file "$value" && return
  done
  for file in "$SWARMKIT_CONF" $SWARMKIT_FILES /run/secrets/*; do try_file "$file" && return; done
  false
}
log_in || unreachable "redis-cli cannot reach it; set the service's variable REDISCLI_AUTH to its password"
echo ${redisReached}
[ "$SWARMKIT_REQUEST" = persists ] && has aof_enabled:1 && exit 0
has aof_enabled:1 || has loading:1 || [ "$(ask config get save)" = save ] && exit 5
dir=$(ask config get dir | sed -n '2{/^\//p;}')
printf '%s\n' "$SWARMKIT_PATHS" | while IFS= read -r path; do
  real=$(cd "$path" 2> /dev/null && pwd -P || dirname "$path")
  case $dir/ in / | "$path"/* | "$real"/*) echo data ;; esac
done | grep -q data || exit 5
case $SWARMKIT_REQUEST in ask | persists) exit 0 ;; esac
await() { while has rdb_bgsave_in_progress:1; do sleep 0.2 || sleep 1; done; }
await
case $(ask bgsave) in
  *started* | *"already in progress"*) ;;
  *"unknown command"* | *NOPERM*) [ "$(ask save)" = OK ] && exit 0; fail 4 "it has refused BGSAVE and SAVE; allow one of them" ;;
  *) fail 3 "BGSAVE has not started; check the service's log, and the host's free memory" ;;
esac
await
why="BGSAVE has failed; check the service's log, and that its disk has space and is writable"
has rdb_last_bgsave_status:ok || fail 3 "$why"
[ "$SWARMKIT_REQUEST" = stop ] || exit 0
case $(ask shutdown save) in *"Errors trying"*) fail 3 "$why" ;; esac`;

const server = /^(\S*\/)?(redis|valkey)-server(\s|$)(?!.*sentinel(\]|\s|$))/;
const launcher = /^(\S*\/)?((ba|da|a)?sh|tini|dumb-init|docker-init|su)(\s|$)/;

/** Returns undefined for any other program, and for a server without data mounts. */
export function planRedisSave(
  program: RunningProgram,
  request: RedisRequest,
): RedisSave | undefined {
  const { command, dataPaths, processes = [] } = program;
  if (dataPaths.length === 0 || !runsRedis(program)) return undefined;
  const text = ` ${[command, ...processes].join(" ")}`;
  const list = (pattern: RegExp): string[] =>
    [...text.matchAll(pattern)].map((it) => it.slice(1).join(""));
  const flag = (name: string): string =>
    list(new RegExp(`[\\s="']--${name}\\s+(?:"([^"]*)"|'([^']*)'|([^\\s"']+))`, "g")).at(-1) ?? "";
  // The server replaces its command line with its address.
  const [address] = list(/-server (?:unixsocket:(\/\S+)|\S*:([1-9]\d*)(?!\S))/g);
  const isAlone =
    processes.length > 1 && processes.every((it) => server.test(it) || launcher.test(it));
  // An empty argument leaves a gap.
  const isOff =
    /\s--save(\s""|\s''|\s\s|\s$|\s--)/.test(` ${command}`) || flag("appendonly") === "yes";
  const settings = {
    REQUEST: request === "stop" && !isAlone ? "save" : request,
    PORT: address ?? flag("port").replace(/^\D.*/, ""),
    PASSWORD: flag("requirepass"),
    CONF: list(/([^\s"']+\.conf)\b/g)[0] ?? "",
    NAMES: list(/\$\{?([A-Za-z_]\w*)/g).join(" "),
    FILES: list(/(?:cat\s+|<\s*)["']?(\/[\w./-]+)/g).join(" "),
    PATHS: dataPaths.join("\n"),
    OFF: isOff ? "1" : "",
  };
  const env = Object.entries(settings).map(([name, value]) => `SWARMKIT_${name}=${value}`);
  return { words: ["sh", "-c", script], env };
}

/** Returns the position of the server among a container's processes, or -1 if it only serves another program there. */
export function findMainRedis(processes: readonly string[]): number {
  const at = processes.findIndex((it) => !launcher.test(it));
  return server.test(processes[at] ?? "") ? at : -1;
}

function runsRedis({ command, image, processes }: RunningProgram): boolean {
  if (processes !== undefined) return processes.some((it) => server.test(it));
  return (
    /\b(redis|valkey)-server\b/.test(command) || /(^|\/)(redis|valkey)([:@][^/]*)?$/.test(image)
  );
}

/** Reads the engine's answer to `top`, whose last column is the command. */
export function toCommandLines(
  top: { readonly Processes?: readonly (readonly string[])[] | null } | undefined,
): readonly string[] | undefined {
  return top?.Processes?.map((row) => row.at(-1) ?? "");
}
