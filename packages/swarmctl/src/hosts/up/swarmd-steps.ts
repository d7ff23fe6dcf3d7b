// Steps that restart swarmd and look at it. A host confirms or undoes its change by itself, so that a lost connection
// cannot leave it broken.
import { readFactLines } from "../fact-lines.ts";
import { factMark } from "../facts-script.ts";
import { readCertificate } from "../read-certificate.ts";
import {
  awaitLockScript,
  pendingFile,
  previousFile,
  settingsFile,
  takeLockScript,
} from "./host-files.ts";
import { joinComment } from "./settings-file.ts";
import { beginScript, quoteWord, type Step } from "./steps.ts";

/** How long a swarmd has to keep running before its start counts as a success. */
export const settleSeconds = 5;
const connectSecondsMax = 60;

/** What a started swarmd has to show. */
export interface HealthCheck {
  /** `process`: only that it runs, for a manager that may be waiting for a quorum. */
  readonly level: "process" | "worker" | "manager";
  /** Whether to watch it for `settleSeconds`. */
  readonly settles: boolean;
}

/** Hosts have no other program for sockets and TLS. Succeeds silently where swarmd is a single executable. */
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
  .on("end", () => process.exit(/"joining"|"isRegistered":false/.test(text) ? 1 : 0));`;

/** Defines `restart_swarmd`, which sets `$why` when it fails. */
export function restartFunction({ level, settles }: HealthCheck): string {
  const isRegistered = `{ [ ! -S "$SWARM_SOCKET.status" ] || run_node '${registrationProgram}' "$SWARM_SOCKET.status"; }`;
  const isConnected = {
    process: "true",
    worker: isRegistered,
    manager: `${isRegistered} && swarmctl --timeout 10s node ls --quiet`,
  }[level];
  return `${nodeFunctions}explain() {
  journalctl --sync >/dev/null 2>&1 || true
  why=$(journalctl --unit=swarmd.service --since="@$since" --output=cat --no-pager --quiet | grep 'swarmd: error: ' | tail -n 1)
  why=\${why:-$1}
}
is_running() {
  [ "$pid" != 0 ] && [ "$(main_pid)" = "$pid" ] && return
  explain "swarmd exited shortly after it started"
  return 1
}
restart_swarmd() {
  since=$(date +%s.%6N)
  systemctl reset-failed swarmd.service >/dev/null 2>&1 || true
  if ! answer=$(systemctl restart swarmd.service 2>&1); then
    explain "$(echo "$answer" | head -n 1)"
    return 1
  fi
  pid=$(main_pid)
  end=$(($(date +%s) + ${connectSecondsMax}))
  until { ${isConnected}; } >/dev/null 2>&1; do
    is_running || return 1
    why="swarmd started, but did not connect to its swarm within ${connectSecondsMax} s"
    [ "$(date +%s)" -lt "$end" ] || return 1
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

export const tellStatusScript: string = `echo "${factMark}pid $(main_pid)"
echo "${factMark}state $(systemctl is-active swarmd.service)"
echo "${factMark}digest $(cat ${settingsFile} 2>/dev/null | sha256sum)"
folder=$(read_setting state-dir)
sed 's/^/${factMark}certificate /' "\${folder:-/var/lib/swarmd}/certificates/swarm-node.crt" 2>/dev/null || true
`;

/** Changes nothing. */
export const statusStep: Step = {
  script: `${beginScript}${awaitLockScript}${nodeFunctions}${tellStatusScript}`,
};

export interface SwarmdStatus {
  /** As systemd has it: `active`, `activating`, `inactive`, `failed`. */
  readonly state: string;
  readonly pid: string;
  readonly settingsDigest: string;
  readonly nodeId: string | undefined;
}

/** From the output of `statusStep`, or of a step that has restarted swarmd. */
export function readStatus(output: string): SwarmdStatus {
  const all = readFactLines(output);
  const [state = "", pid = "", settingsDigest = ""] = ["state", "pid", "digest"].map(
    (key) => all(key)[0],
  );
  return { state, pid, settingsDigest, nodeId: readCertificate(all("certificate"))?.nodeId };
}

export interface StartOptions {
  /** The new settings file; undefined to start swarmd with the one that it has. */
  readonly settings: Uint8Array | undefined;
  /** Of the file that is replaced; empty for none. */
  readonly replacedDigest: string;
  /** Whether the host is in the swarm already. If not, its old settings would create a new one. */
  readonly isMember: boolean;
  readonly health: HealthCheck;
}

/** A token that is on no host cannot be read there. */
const forgetJoining = `sed -i -e '/^join-/d' -e ${quoteWord(`/^${joinComment}$/d`)} ${settingsFile}\n`;

/** For a host that joined, and whose run was cut off before its end. */
export const forgetStep: Step = { script: beginScript + forgetJoining };

/** Starts swarmd with new settings. If it does not become healthy, the old file is restored and the step fails. */
export function startStep({ health, isMember, replacedDigest, settings }: StartOptions): Step {
  const begin = `${beginScript}${takeLockScript}${restartFunction(health)}`;
  const enable = `answer=$(systemctl enable swarmd.service 2>&1) || fail "$answer"\n`;
  if (settings === undefined) {
    return { script: `${begin}${enable}restart_swarmd || fail "$why"\n${tellStatusScript}` };
  }
  const script = `${begin}${enable}${replaceScript(settings.length, replacedDigest)}if ! restart_swarmd; then
  reason=$why
  if [ -e ${previousFile} ]; then mv ${previousFile} ${settingsFile}; else rm ${settingsFile}; fi
  if ! ${isMember} || [ ! -e ${settingsFile} ]; then
    systemctl disable --now swarmd.service >/dev/null 2>&1 || true
    outcome="swarmd is stopped, and the new settings are removed"
  elif restart_swarmd; then outcome="swarmd runs with its previous settings again"
  else outcome="the previous settings are restored, but swarmd fails with them too: $why"
  fi
  rm ${pendingFile}
  fail "$reason ($outcome)"
fi
${isMember ? "" : forgetJoining}rm -f ${pendingFile} ${previousFile}
${tellStatusScript}`;
  return { script, input: settings, changesSettings: true };
}

/** Keeps the last confirmed file, and replaces the current one with standard input. */
function replaceScript(bytes: number, replacedDigest: string): string {
  return `mkdir -p /etc/swarmkit
[ ! -L ${settingsFile} ] || fail "${settingsFile} is a symbolic link, so something else manages it"
umask 077
new=${settingsFile}.new
trap 'rm -f $new' EXIT
cat >$new
[ "$(wc -c <$new)" -eq ${bytes} ] || fail "the new settings arrived incomplete"
digest=
[ ! -e ${settingsFile} ] || digest=$(sha256sum <${settingsFile})
[ "$digest" = ${quoteWord(replacedDigest)} ] || fail "${settingsFile} was changed while this command ran"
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

/** Tries a TLS handshake with each manager at these `host:port` addresses. */
export function handshakeStep(addresses: readonly string[]): Step {
  return { script: `${beginScript}${nodeFunctions}${handshakeCommand(addresses)}\n` };
}

/** Prints a line for each address that does not answer. Needs `nodeFunctions`. */
export function handshakeCommand(addresses: readonly string[]): string {
  return `run_node ${[handshakeProgram, ...addresses].map(quoteWord).join(" ")}`;
}

/** The addresses at which `handshakeStep` got no answer. */
export function readSilent(output: string): readonly string[] {
  return readFactLines(output)("silent");
}
