// The shell scripts that run a task independently of swarmd: they start its command, store its output and record its
// exit code.
import type { Environment } from "./environment.ts";
import type { Launch } from "./launch.ts";
import { taskVariable } from "./strays.ts";

/**
 * The supervisor. `$0` is the task's directory, `$1` is the launcher, and the rest are the launcher's arguments.
 *
 * - A task cannot start twice: the supervisor exits if the file `process` exists.
 * - Signals for swarmd's process group must not kill the supervisor or the log writers.
 * - The task has its own process group, which is killed when the command exits, as in a container.
 * - Output goes through pipes, because a program that reopens /dev/stderr would truncate a regular file.
 * - A log writer that cannot write, for example on a full disk, drops output and the task keeps running.
 */
const superviseScript = `
trap : HUP INT QUIT TERM USR1 USR2 PIPE
IFS= read -r swarmkit_boot </proc/sys/kernel/random/boot_id
IFS= read -r swarmkit_stat </proc/$$/stat
set -C
echo "$swarmkit_boot $swarmkit_stat" >"$0/process" || exit 125
set +C
command -p mkfifo -m 622 "$0/stdout" "$0/stderr" 2>&3 || exit 125
keep() {
  trap '' HUP INT QUIT TERM USR1 USR2 PIPE
  umask 077
  exec 3>&- >>"$0/$1.log" <"$0/$1"
  until command -p cat; do :; done
}
keep stdout &
keep stderr &
swarmkit_launch=$1
shift
export ${taskVariable}="$0"
command -p setsid /bin/sh -c "$swarmkit_launch" sh "$0" "$@" >"$0/stdout" 4>"$0/stderr" 2>&3
swarmkit_exit=$?
read -r swarmkit_group <"$0/group" && kill -KILL "-$swarmkit_group"
echo "$swarmkit_exit" >"$0/exit"
`;

/** Notifies swarmd that the command is about to run. Until then, errors are sent to swarmd on the same descriptor. */
const tellStart = `
trap '' PIPE
echo started >&3
trap - PIPE
exec 2>&4 3>&- 4>&-
`;

/** Executes the command with the environment that `toShellEnvironment` encoded. */
const becomeCommand = `
while [ "$swarmkit_variables" -gt 0 ]; do
  eval "command export \\"\\$swarmkit_variable_$swarmkit_variables\\""
  unset "swarmkit_variable_$swarmkit_variables"
  swarmkit_variables=$((swarmkit_variables - 1))
done
unset swarmkit_variables
exec "$@"
`;

/**
 * Encodes the task's environment so that it takes effect only after privileges are dropped. Programs that run as root
 * must not honor variables such as LD_LIBRARY_PATH, which may point to files that the task's user controls.
 */
export function toShellEnvironment(environment: Environment): Environment {
  const variables = Object.entries(environment).map(([name, value], index) => [
    `swarmkit_variable_${index + 1}`,
    `${name}=${value}`,
  ]);
  return { swarmkit_variables: String(variables.length), ...Object.fromEntries(variables) };
}

/** Returns the command line that runs a task under its supervisor. File descriptor 3 reports success or the error. */
export function toSupervisor(
  directory: string,
  entrances: readonly string[],
  launch: Launch,
): readonly string[] {
  const steps = ['echo $$ >"$1/group" || exit 125', "shift", ...toSteps(entrances, launch)];
  const [script, ...words] = toLauncher(steps, launch, tellStart + becomeCommand, launch.command);
  return ["/bin/sh", "-c", superviseScript, directory, script, ...words];
}

/** Returns the command line that runs another command with the task's user and limits. */
export function toCompanion(
  entrances: readonly string[],
  launch: Launch,
  command: readonly string[],
): readonly string[] {
  const steps = toSteps(entrances, launch);
  const [script, ...words] = toLauncher(steps, launch, becomeCommand, command);
  return ["/bin/sh", "-c", script, "sh", ...words];
}

/** Returns a script and its arguments. The script runs `steps`, drops privileges and then runs `last`. */
function toLauncher(
  steps: readonly string[],
  { wrapper }: Launch,
  last: string,
  command: readonly string[],
): readonly [string, ...string[]] {
  if (wrapper.length === 0) return [[...steps, last].join("\n"), ...command];
  const script = [...steps, 'exec "$@"'].join("\n");
  return [script, ...wrapper, "/bin/sh", "-c", last, "sh", ...command];
}

function toSteps(entrances: readonly string[], { preparations }: Launch): readonly string[] {
  return [...entrances.map((path) => `echo 0 >'${path}' || exit 125`), ...preparations];
}
