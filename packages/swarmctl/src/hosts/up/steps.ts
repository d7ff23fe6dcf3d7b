// The steps that run on a host, each a root `sh` script with optional input. Every step is idempotent, so it can resume
// after an interrupted run.

import { webName } from "@swarmkit/spec/access";
import { gatewayName } from "@swarmkit/spec/gateway";
import { formatShellLine } from "@swarmkit/spec/parse";
import type { Policy } from "@swarmkit/spec/policies";
import type { Release } from "../../operations/command/host-access.ts";
import { systemPath } from "../facts/installation-script.ts";
import type { Role } from "./desired-host.ts";
import {
  exemptFromRestartsScript,
  localMark,
  releaseFile,
  settingsFile,
  takeLockScript,
  unfinishedMark,
} from "./host-files.ts";

export interface Step {
  readonly script: string;
  /** Standard input. Secrets go here, because scripts are visible in process lists. */
  readonly input?: Uint8Array | undefined;
  /** Whether the step replaces the settings file. */
  readonly changesSettings?: boolean;
}

/**
 * Sets a full PATH and a umask that lets all users run what is installed, and points `swarmctl` at this host's swarmd.
 */
export const beginScript: string = `set -eu
PATH=${systemPath}
umask 022
read_setting() {
  sed -n "s/[[:space:]]*\\$//; s/^[[:space:]]*$1[[:space:]]*=[[:space:]]*//p" ${settingsFile} 2>/dev/null | tail -n 1
}
fail() {
  printf '%s\\n' "$1" >&2
  exit 1
}
find_socket() {
  SWARM_SOCKET=$(read_setting listen-control-api)
  SWARM_SOCKET=\${SWARM_SOCKET#unix://}
  SWARM_SOCKET=\${SWARM_SOCKET:-/var/run/swarmd.sock}
}
find_socket
unset SWARM_HOST
export PATH SWARM_SOCKET
`;

/** Unattended upgrades hold the lock for minutes on a new host. */
const dpkgLockSecondsMax = 600;

/** Defines `run_dpkg`, which waits for the lock, and sets `$why` when it fails. */
export const dpkgFunction: string = `run_dpkg() {
  end=$(($(date +%s) + ${dpkgLockSecondsMax}))
  until answer=$(LC_ALL=C DEBIAN_FRONTEND=noninteractive dpkg "$@" 2>&1 </dev/null 9>&-); do
    why=$(echo "$answer" | grep -A 3 -m 1 -e '^dpkg' -e '^swarmd: error' | tr -s '\\n ' ' ')
    why=\${why:-$answer}
    case $answer in *"locked by another process"*) ;; *) return 1 ;; esac
    why="another program has held the dpkg lock for ${dpkgLockSecondsMax / 60} minutes"
    [ "$(date +%s)" -lt "$end" ] || return 1
    sleep 1
  done
}
`;

/** Keeps an earlier release of `up` from trusting its record of files that have been replaced. */
export const forgetReleaseScript: string = `rm -f ${releaseFile}\n`;

/** Installs a release without touching a running swarmd. */
export function installStep(release: Release): Step {
  const script = `${beginScript}${takeLockScript}mkdir -p /etc/swarmkit
: >${unfinishedMark}
${dpkgFunction}${forgetReleaseScript}${unpackScript(release, "/usr/local")}${exemptFromRestartsScript}systemctl daemon-reload
swarmd --version >&2 </dev/null
rm ${unfinishedMark}
`;
  return { script, input: release.bytes };
}

/**
 * Reads the release from standard input. Existing files are replaced, never overwritten in place while they are
 * running. Requires `dpkgFunction`.
 */
export function unpackScript({ bytes, format }: Release, prefix: string): string {
  if (format === "tar.gz") {
    // Earlier releases created the directory with the host's umask.
    return `tar -xzf - -C ${prefix} --no-same-owner\nchmod go+rx ${prefix}/lib/swarmkit\n`;
  }
  return `file=$(mktemp --suffix=.deb)
cat >"$file"
why="the package arrived incomplete"
if [ "$(wc -c <"$file")" -eq ${bytes.length} ] && run_dpkg --install "$file"; then rm "$file"
else
  rm "$file"
  fail "$why"
fi
why=
`;
}

export function tokenStep(role: Role): Step {
  return { script: `${beginScript}swarmctl cluster join-token --quiet ${role}\n` };
}

export const nodesStep: Step = { script: `${beginScript}swarmctl node ls --format json\n` };

export const clusterStep: Step = { script: `${beginScript}swarmctl cluster ls --format json\n` };

export const servicesStep: Step = { script: `${beginScript}swarmctl service ls --format json\n` };

export const networksStep: Step = { script: `${beginScript}swarmctl network ls --format json\n` };

export const ownServicesStep: Step = {
  script: `${beginScript}swarmctl service ls --filter name=${gatewayName} --filter name=${webName} --format json\n`,
};

export const markLocalStep: Step = { script: `${beginScript}: >${localMark}\n` };

/** For a policy whose flag has the policy's name. */
export function policyStep<T>({ name, type }: Policy<T>, value: T): Step {
  const flag = formatShellLine([`--${name}=${type.format(value)}`]);
  return { script: `${beginScript}swarmctl cluster update default ${flag}\n` };
}

export interface NodeChange {
  readonly nodeId: string;
  readonly role?: Role;
  readonly labels: ReadonlyMap<string, string>;
}

/** Updates nodes from a manager, with one command for all nodes that get the same change. */
export function changeNodesStep(changes: readonly NodeChange[]): Step {
  const nodesOf = new Map<string, string[]>();
  for (const { nodeId, role, labels } of changes) {
    const words = [...labels].flatMap(([key, value]) => ["--label-add", `${key}=${value}`]);
    if (role !== undefined) words.push("--role", role);
    const flags = formatShellLine(words);
    nodesOf.set(flags, [...(nodesOf.get(flags) ?? []), formatShellLine([nodeId])]);
  }
  const lines = [...nodesOf].map(([flags, nodeIds]) => {
    return `swarmctl node update ${flags} ${nodeIds.join(" ")} >&2`;
  });
  return { script: `${beginScript}${lines.join("\n")}\n` };
}
