// What `up` must know about a host before changing it: the general host facts, and how far an earlier run got.
import { formatShellLine } from "@swarmkit/spec/parse";
import { lacksLibatomicTest } from "@swarmkit/spec/swarmd-settings";
import { decodeText } from "../../base/parse/decode-text.ts";
import type { ReleaseFiles } from "../../operations/command/host-access.ts";
import { type FindLines, readFactLines } from "../facts/fact-lines.ts";
import { type HostFacts, hostFactsScript, readHostFacts } from "../facts/host-facts.ts";
import { oldResticTest } from "../facts/installation-script.ts";
import { chooseAddress } from "./choose-address.ts";
import type { DesiredHost } from "./desired-host.ts";
import {
  awaitLockScript,
  kitFile,
  kitSupportTest,
  pendingFile,
  previousFile,
  settingsFile,
  unfinishedMark,
} from "./host-files.ts";
import { findEngineFunctions } from "./preparation-steps.ts";
import { readInstalledFiles, reportFilesScript } from "./release-files.ts";
import { splitLines, withoutJoinLines } from "./settings-file.ts";

/** A swarmd that systemd has restarted repeatedly and that has been up for less than this is in a crash loop. */
const crashLoopSeconds = 30;

/** Sets `$file` to the last confirmed settings, which are the basis of the new ones. */
const findSettingsScript = `file=${settingsFile}
if [ -r $file ]; then
  digest=$(sha256sum <$file)
  [ -e ${previousFile} ] && grep -qsxF "$digest" ${pendingFile} && file=${previousFile}
fi
engine_settings=$file
`;

export const surveyScript: string = `${awaitLockScript}${findSettingsScript}${hostFactsScript}
exec </dev/null 2>/dev/null
report up-connection "\${SSH_CONNECTION:-}"
cut -d : -f 1,3,4 /etc/group | report_lines up-group
cut -d : -f 1,4 /etc/passwd | report_lines up-account
[ -e ${unfinishedMark} ] && report up-unfinished yes
unit=$(systemctl cat swarmd.service) &&
  case $unit in *${settingsFile}*) ;; *) report up-own-unit yes ;; esac
${reportFilesScript}file=$engine_settings
if [ -r $file ]; then
  report up-digest "$digest"
  report up-confirmed-digest "$(sha256sum <$file)"
  report up-settings "$(base64 <$file | tr -d '\\n')"
  is_after_start "$(stat -L -c %Y $file)" && report up-edited yes
fi
[ -e ${pendingFile} ] && report up-unconfirmed yes
help=$(bounded swarmd --help)
echo "$help" | sed -n 's/^  \\(-., \\)\\{0,1\\}--\\([a-z0-9-]*\\).*/\\2/p' | report_lines up-flag
echo "$help" | ${kitSupportTest} && report up-supports-kits yes
directory=$(find_setting state-dir)
report_file up-executor "\${directory:-/var/lib/swarmd}/worker/executor"
grep -F '"${kitFile}"' "\${directory:-/var/lib/swarmd}/restore.json" | report_lines up-restore
has restic && ! ${oldResticTest} || report up-lacks-restic yes
${lacksLibatomicTest} && report up-lacks-libatomic yes
has keepalived || report up-lacks-keepalived yes
for program in conntrack wg; do has $program || report up-missing-tool $program; done
${findEngineFunctions}find_other_engine | report_lines up-other-engine
is_engine_unfinished && report up-engine-unfinished yes
grep -Eqs '^ *[0-9]+: [0-9A-F]+:(0050|01BB) [0-9A-F]+:0000 0A ' /proc/net/tcp /proc/net/tcp6 && report up-web-ports yes
grep -q ENCRYPTED "\${directory:-/var/lib/swarmd}/certificates/swarm-node.key" &&
  case $unit$(cat $(echo "$unit" | sed -n 's/^ *EnvironmentFile *= *-*//p')) in *SWARMD_UNLOCK_KEY* | *--unlock-key*) ;; *) report up-locked yes ;; esac
if [ "$(systemctl show -p NRestarts --value swarmd.service)" -ge 2 ]; then
  started=$(cut -d ' ' -f 22 "/proc/$(systemctl show -p MainPID --value swarmd.service)/stat")
  [ $(($(cut -d . -f 1 /proc/uptime) - \${started:-0} / 100)) -lt ${crashLoopSeconds} ] && report up-crashing yes
fi
for program in tar gzip; do has $program || report up-missing $program; done
report up-libc "$(getconf GNU_LIBC_VERSION || ls /lib/ld-musl-*)"
inode=$(stat -c %i /var/lib/dpkg/lock-frontend) && grep -q ":$inode " /proc/locks && report up-dpkg-locked yes
true
`;

/** Returns the survey script for a host, which checks the engine that its new settings name. */
export function surveyScriptFor({ settings }: DesiredHost): string {
  const values = settings.get("engine-addr");
  if (values === undefined) return surveyScript;
  return `engine_address=${formatShellLine([values.at(-1) ?? ""])}\n${surveyScript}`;
}

export interface SurveyedHost {
  readonly wanted: DesiredHost;
  readonly facts: HostFacts;
  /** The address at which other hosts reach this host. */
  readonly address: string;
  /** The members of each local group. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
  /** The lines of the last confirmed settings file, or undefined if there is no file. */
  readonly settings: readonly string[] | undefined;
  /** The raw bytes of that file, so that it can be restored exactly. */
  readonly settingsBytes: Uint8Array | undefined;
  /** The digest of the settings file; empty if the file does not exist. */
  readonly settingsDigest: string;
  /** The digest of `settingsBytes`. */
  readonly confirmedDigest: string;
  /** Whether the file still contains join settings. */
  readonly hasJoinSettings: boolean;
  /** Whether a settings change was interrupted, so it is unknown which settings swarmd is running with. */
  readonly isUnconfirmed: boolean;
  /** Whether the settings file was modified after swarmd last started. */
  readonly isEdited: boolean;
  /** The executor that swarmd last used, and whether `auto` keeps it because the user chose it. */
  readonly executor: { readonly kind: string; readonly isAsked: boolean } | undefined;
  readonly isUnfinished: boolean;
  readonly isCrashing: boolean;
  /** Whether swarmd needs an unlock key to start, and its unit provides none. */
  readonly isLocked: boolean;
  /** Whether swarmd has a custom unit that sets its own flags and does not read the settings file. */
  readonly hasOwnUnit: boolean;
  /** The files of the swarmd that systemd starts. */
  readonly files: ReleaseFiles;
  /** The long flags of the installed swarmd, or undefined if it does not list them. */
  readonly swarmdFlags: readonly string[] | undefined;
  /** The missing programs that are needed to unpack an archive. */
  readonly missingUnpackers: readonly string[];
  /** For example `glibc 2.36`, or the path of musl's loader. Empty if unknown. */
  readonly libc: string;
  readonly isDpkgLocked: boolean;
  readonly lacksLibatomic: boolean;
  readonly lacksRestic: boolean;
  readonly lacksKeepalived: boolean;
  /** The missing programs that only some network features need. */
  readonly missingTools: readonly string[];
  /** What the distribution's Docker Engine would replace, conflict with or take over. */
  readonly otherEngine: string | undefined;
  readonly isEngineUnfinished: boolean;
  /** Whether a program listens on port 80 or 443. */
  readonly usesWebPorts: boolean;
  /** Whether ufw has a rule for the WireGuard interface. */
  readonly hasTunnelRule: boolean;
  readonly supportsKits: boolean;
  /** Whether `up --restore` has created the host's state. */
  readonly isFromKit: boolean;
  /** How far the host's clock is ahead of the local clock. */
  readonly clockAheadMs: number | undefined;
}

/** Parses the output of the survey script. `nowMs` is the local time when the output arrived. */
export function readSurvey(wanted: DesiredHost, output: string, nowMs: number): SurveyedHost {
  const all = readFactLines(output);
  const has = (key: string): boolean => all(key).length > 0;
  const restore = all("up-restore")[0] ?? "";
  // The certificate of an interrupted restore is useless, and swarmd replaces it when it starts over.
  const facts = {
    ...readHostFacts(output),
    ...(restore.includes('"under-way"') && { certificate: undefined, hasIdentity: false }),
  };
  const file = readSettingsFile(all);
  const [kind, asked] = all("up-executor")[0]?.split(" ") ?? [];
  const chosen = chooseAddress({
    addresses: facts.addresses ?? [],
    connection: all("up-connection")[0] ?? "",
    settings: file.settings ?? [],
  });
  return {
    wanted,
    facts,
    address: wanted.address ?? chosen ?? wanted.target.host,
    groups: readGroups(all),
    ...file,
    settingsDigest: all("up-digest")[0] ?? "",
    confirmedDigest: all("up-confirmed-digest")[0] ?? "",
    isUnconfirmed: has("up-unconfirmed"),
    isEdited: has("up-edited"),
    executor: kind ? { kind, isAsked: asked !== undefined } : undefined,
    isUnfinished: has("up-unfinished"),
    isCrashing: has("up-crashing"),
    isLocked: has("up-locked"),
    hasOwnUnit: has("up-own-unit"),
    files: readInstalledFiles(all),
    swarmdFlags: has("up-flag") ? all("up-flag") : undefined,
    missingUnpackers: all("up-missing"),
    libc: all("up-libc")[0] ?? "",
    isDpkgLocked: has("up-dpkg-locked"),
    lacksLibatomic: has("up-lacks-libatomic"),
    lacksRestic: has("up-lacks-restic"),
    lacksKeepalived: has("up-lacks-keepalived"),
    missingTools: all("up-missing-tool"),
    otherEngine: all("up-other-engine")[0],
    isEngineUnfinished: has("up-engine-unfinished"),
    usesWebPorts: has("up-web-ports"),
    hasTunnelRule: all("ufw").some((line) => line.includes(" on sk-wg ")),
    supportsKits: has("up-supports-kits"),
    isFromKit: restore.includes('"done"'),
    clockAheadMs: facts.clockMs === undefined ? undefined : facts.clockMs - nowMs,
  };
}

function readGroups(all: FindLines): SurveyedHost["groups"] {
  const accounts = all("up-account").map((line) => line.split(":"));
  return new Map(
    all("up-group").map((line) => {
      const [name = "", id, listed = ""] = line.split(":");
      const primary = accounts.flatMap(([user = "", group]) => (group === id ? user : []));
      return [name, [...new Set([...primary, ...listed.split(",")])].filter(Boolean)];
    }),
  );
}

function readSettingsFile(
  all: FindLines,
): Pick<SurveyedHost, "settings" | "settingsBytes" | "hasJoinSettings"> {
  const [encoded] = all("up-settings");
  if (encoded === undefined) {
    return { settings: undefined, settingsBytes: undefined, hasJoinSettings: false };
  }
  const settingsBytes = Buffer.from(encoded, "base64");
  const lines = splitLines(decodeText(settingsBytes) ?? settingsBytes.toString());
  const settings = withoutJoinLines(lines);
  return { settings, settingsBytes, hasJoinSettings: settings.length < lines.length };
}

/** Whether the host's certificate currently has the manager role, regardless of its planned role. */
export function isManagerNow({ facts }: SurveyedHost): boolean {
  return facts.certificate?.role === "manager";
}
