// Steps that restart swarmd and check its status. Each host confirms or rolls back its own change, so a lost connection
// cannot leave it broken.
import { formatShellLine } from "@swarmkit/spec/parse";
import { readFactLines } from "../facts/fact-lines.ts";
import { factMark } from "../facts/facts-script.ts";
import { readCertificate } from "../facts/read-certificate.ts";
import {
  awaitLockScript,
  kitFile,
  pendingFile,
  previousFile,
  settingsFile,
  takeLockScript,
} from "./host-files.ts";
import { joinComment, poolPrefix, restoreLine } from "./settings-file.ts";
import { beginScript, type Step } from "./steps.ts";

/** How long swarmd must keep running before its start counts as successful. */
export const settleSeconds = 5;
const connectSecondsMax = 60;
/**
 * How long a worker may stay without a session after its first attempt has failed. The swarm replaces the tasks of a
 * node 10 to 15 seconds after its swarmd stops, and the previous settings must be in effect by then.
 */
const retrySecondsMax = 4;

/** The conditions that a started swarmd must meet. */
export interface HealthCheck {
  /** `process` checks only that swarmd is running, for a manager that may be waiting for quorum. */
  readonly level: "process" | "worker" | "manager";
  /** Whether to monitor swarmd for `settleSeconds`. */
  readonly settles: boolean;
  /**
   * Whether to give up soon after a session has failed, for a worker that has tasks to lose. A manager may have to wait
   * for an election.
   */
  readonly failsFast?: boolean;
}

/**
 * Uses swarmd's Node binary for sockets and TLS, as hosts have no other tool for them. Does nothing if swarmd is a
 * single executable.
 */
export const nodeFunctions: string = `main_pid() {
  systemctl show -p MainPID --value swarmd.service
}
run_node() {
  node=/proc/$(main_pid)/exe
  case $(readlink "$node") in */node | */nodejs | */node\\ *) "$node" -e "$@" </dev/null ;; esac
}
`;

const registrationProgram = `let text = "";
setTimeout(() => process.exit(1), 5000);
require("net").connect(process.argv[1]).on("data", (piece) => { text += piece; })
  .on("end", () => process.exit(/"joining"|"isRegistered":false|"lacksEngine":true/.test(text) ? 1 : 0));`;

/** `explain` sets `$why` to the error that swarmd exited with, or else to its argument and swarmd's last warning. */
const explainFunctions = `read_log() {
  journalctl "_PID=$pid" --since="@$since" --output=cat --no-pager --quiet
}
last_warning() {
  read_log | grep -E '^."level":"(warn|error)"' | tail -n 1 |
    sed -E 's/.*"(reason|error)":"(([^"\\]|\\\\.)*)".*"msg":"(.*)".$/\\4 (\\2)/; s/.*"msg":"(.*)".$/\\1/; s/\\\\"/"/g'
}
explain() {
  journalctl --sync >/dev/null 2>&1 || true
  why=$(journalctl --unit=swarmd.service --since="@$since" --output=cat --no-pager --quiet | grep 'swarmd: error: ' | tail -n 1)
  warning=$(last_warning)
  why=\${why:-$1\${warning:+: $warning}}
}
lacks_engine() {
  systemctl show -p StatusText --value swarmd.service | grep -q 'until Docker Engine is reachable'
}
`;

/** Defines `restart_swarmd`, which sets `$why` when it fails. */
export function restartFunction({ failsFast, level, settles }: HealthCheck): string {
  const isRegistered = `{ [ ! -S "$SWARM_SOCKET.status" ] || run_node '${registrationProgram}' "$SWARM_SOCKET.status"; }`;
  const isConnected = {
    process: "true",
    worker: isRegistered,
    manager: `${isRegistered} && swarmctl --timeout 10s node ls --quiet`,
  }[level];
  return `${nodeFunctions}${explainFunctions}fails_fast=${failsFast === true}
is_running() {
  [ "$pid" != 0 ] && [ "$(main_pid)" = "$pid" ] && return
  explain "swarmd exited shortly after it started"
  return 1
}
restart_swarmd() {
  since=$(date +%s.%6N) pid=0
  find_socket
  systemctl reset-failed swarmd.service >/dev/null 2>&1 || true
  if ! answer=$(systemctl restart swarmd.service 2>&1); then
    explain "$(echo "$answer" | head -n 1)"
    return 1
  fi
  pid=$(main_pid)
  begun=$(date +%s) failed=
  until { ${isConnected}; } >/dev/null 2>&1; do
    is_running || return 1
    now=$(date +%s)
    if lacks_engine; then
      explain "swarmd cannot reach Docker Engine"
      return 1
    fi
    if $fails_fast && [ -z "$failed" ] && read_log | grep -q '"msg":"session ended'; then failed=$now; fi
    if [ $((now - begun)) -ge ${connectSecondsMax} ] || [ $((now - \${failed:-$now})) -ge ${retrySecondsMax} ]; then
      explain "swarmd started, but did not connect to its swarm within $((now - begun)) s"
      return 1
    fi
    sleep 0.5
  done
  for _ in ${settles ? `$(seq ${settleSeconds})` : ""}; do
    is_running || return 1
    sleep 1
  done
  is_running
}
`;
}

export const printStatusScript: string = `echo "${factMark}pid $(main_pid)"
echo "${factMark}state $(systemctl is-active swarmd.service)"
echo "${factMark}digest $(cat ${settingsFile} 2>/dev/null | sha256sum)"
directory=$(read_setting state-dir)
sed 's/^/${factMark}certificate /' "\${directory:-/var/lib/swarmd}/certificates/swarm-node.crt" 2>/dev/null || true
`;

/** Reports swarmd's status without changing anything. */
export const statusStep: Step = {
  script: `${beginScript}${awaitLockScript}${nodeFunctions}${printStatusScript}`,
};

export interface SwarmdStatus {
  /** The systemd state: `active`, `activating`, `inactive` or `failed`. */
  readonly state: string;
  readonly pid: string;
  readonly settingsDigest: string;
  readonly nodeId: string | undefined;
}

/** Parses the output of `statusStep`, or of a step that restarted swarmd. */
export function readStatus(output: string): SwarmdStatus {
  const all = readFactLines(output);
  const [state = "", pid = "", settingsDigest = ""] = ["state", "pid", "digest"].map(
    (key) => all(key)[0],
  );
  return { state, pid, settingsDigest, nodeId: readCertificate(all("certificate"))?.nodeId };
}

export interface StartOptions {
  /** The new settings file, or undefined to start swarmd with its current one. */
  readonly settings: Uint8Array | undefined;
  /** The digest of the file being replaced, or an empty string if there is none. */
  readonly replacedDigest: string;
  /**
   * Whether the host is already in the swarm. If it is not, restarting with its old settings would initialize a new
   * swarm.
   */
  readonly isMember: boolean;
  readonly health: HealthCheck;
  /** The recovery kit that `settings` name. */
  readonly kit?: string | undefined;
  /** Whether the swarm that this host initializes gets safe defaults. */
  readonly setsSafeDefaults?: boolean | undefined;
}

/**
 * Part of the start, which finishes without a connection, because a later run cannot tell a new swarm from one that must
 * keep Docker's defaults. `applyDefaults` handles a failure, such as that of a release without the flag.
 */
const safeDefaultsScript =
  "swarmctl --timeout 10s cluster update --defaults=safe >/dev/null 2>&1 </dev/null || true\n";

/**
 * Removes the join settings, so that the token cannot be read from the host. Keeps the mtime, which tells whether swarmd
 * has read the file.
 */
const removeJoinSettingsScript = `modified=$(stat -L -c %Y ${settingsFile})
sed -i -e '/^join-/d' -e '/^${poolPrefix}/d' -e ${formatShellLine([`/^${joinComment}$/d`])} -e '\\|^${restoreLine}$|d' ${settingsFile}
rm -f ${kitFile}
touch -d "@$modified" ${settingsFile}
`;

/** Cleans up a host that joined during a run that was then interrupted. */
export const removeJoinSettingsStep: Step = { script: beginScript + removeJoinSettingsScript };

/** Starts swarmd with new settings. If it does not become healthy, the old file is restored and the step fails. */
export function startStep(options: StartOptions): Step {
  const { health, isMember, kit, replacedDigest, setsSafeDefaults, settings } = options;
  const begin = `${beginScript}${takeLockScript}${restartFunction(health)}`;
  const enable = `answer=$(systemctl enable swarmd.service 2>&1) || fail "$answer"\n`;
  if (settings === undefined) {
    return { script: `${begin}${enable}restart_swarmd || fail "$why"\n${printStatusScript}` };
  }
  const replace = replaceScript(settings.length, replacedDigest, kit !== undefined);
  // With its old settings, a new host would initialize a swarm at the next boot, or when systemd restarts swarmd.
  const script = `${begin}${isMember ? enable + replace : replace + enable}if ! restart_swarmd; then
  reason=$why fails_fast=false
  ${isMember} || systemctl disable --now swarmd.service >/dev/null 2>&1 || true
  if [ -e ${previousFile} ]; then mv ${previousFile} ${settingsFile}; else rm ${settingsFile}; fi
  if ! ${isMember} || [ ! -e ${settingsFile} ]; then
    systemctl disable --now swarmd.service >/dev/null 2>&1 || true
    outcome="swarmd is stopped, and the new settings are removed"
  elif restart_swarmd; then outcome="swarmd is running with its previous settings again"
  else outcome="the previous settings are restored, but swarmd fails with them too: $why"
  fi
  rm ${pendingFile}
  fail "$reason ($outcome)"
fi
${setsSafeDefaults ? safeDefaultsScript : ""}${isMember ? "" : removeJoinSettingsScript}rm -f ${pendingFile} ${previousFile}
${printStatusScript}`;
  const kitLine = kit === undefined ? "" : `${Buffer.from(kit).toString("base64")}\n`;
  return { script, input: Buffer.concat([Buffer.from(kitLine), settings]), changesSettings: true };
}

/** Backs up the last confirmed file, and replaces the current one with standard input. A kit is the first line. */
function replaceScript(bytes: number, replacedDigest: string, hasKit: boolean): string {
  const readKit = `read -r kit\nprintf %s "$kit" | base64 -d >${kitFile}\n`;
  return `mkdir -p /etc/swarmkit
[ ! -L ${settingsFile} ] || fail "${settingsFile} is a symbolic link, so another tool manages it"
umask 077
new=${settingsFile}.new
trap 'rm -f $new ${kitFile}' EXIT
${hasKit ? readKit : ""}cat >$new
[ "$(wc -c <$new)" -eq ${bytes} ] || fail "the new settings were truncated in transit"
digest=
[ ! -e ${settingsFile} ] || digest=$(sha256sum <${settingsFile})
[ "$digest" = ${formatShellLine([replacedDigest])} ] || fail "${settingsFile} was changed while this command ran"
if [ ! -e ${previousFile} ] || ! grep -qsxF "$digest" ${pendingFile}; then
  rm -f ${pendingFile} ${previousFile}
  [ -z "$digest" ] || cp -p ${settingsFile} ${previousFile}
fi
sha256sum <$new >>${pendingFile}
sync ${settingsFile}* 2>/dev/null || true
mv $new ${settingsFile}
`;
}

const handshakeProgram = `for (const address of process.argv.slice(1)) {
  const [, host, port] = /^\\[?(.*?)\\]?:(\\d+)$/.exec(address);
  const socket = require("tls").connect({ host, port, rejectUnauthorized: false, ALPNProtocols: ["h2"] });
  const fail = () => { process.stdout.write("${factMark}silent " + address + "\\n"); socket.destroy(); };
  socket.setTimeout(5000, fail).on("error", fail).on("secureConnect", () => socket.destroy());
}`;

/** Attempts a TLS handshake with the manager at each `host:port` address. */
export function handshakeStep(addresses: readonly string[]): Step {
  return { script: `${beginScript}${nodeFunctions}${handshakeCommand(addresses)}\n` };
}

/** Prints a line for each address that does not respond. Requires `nodeFunctions`. */
export function handshakeCommand(addresses: readonly string[]): string {
  return `run_node ${formatShellLine([handshakeProgram, ...addresses])}`;
}

/** Returns the addresses that did not respond to `handshakeStep`. */
export function readSilent(output: string): readonly string[] {
  return readFactLines(output)("silent");
}
