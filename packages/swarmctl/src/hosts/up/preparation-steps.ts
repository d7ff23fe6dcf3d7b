// The steps that carry out a host's preparation.

import { formatShellLine } from "@swarmkit/spec/parse";
import { engineMark, takeLockScript } from "./host-files.ts";
import { beginPackagesScript } from "./package-step.ts";
import { beginScript, dpkgFunction, type Step } from "./steps.ts";

interface NodeRule {
  readonly source: string;
  readonly protocol: "tcp" | "udp";
  /** Separated by commas. */
  readonly ports: string;
}

export interface Preparation {
  readonly installsEngine: boolean;
  /** The user who gets access to the new engine. */
  readonly engineUser: string | undefined;
  /** Debian's package names. */
  readonly tools: readonly string[];
  readonly nodeRules: readonly NodeRule[];
  readonly opensGateway: boolean;
}

/**
 * Defines `find_other_engine`, which prints what docker.io would replace, conflict with or take over, and
 * `is_engine_unfinished`, which succeeds if the only engine is one that `up` began to install.
 */
export const findEngineFunctions: string = `list_installed() {
  dpkg-query --show --showformat='\${db:Status-Status} \${Package}\\n' "$@" 2>/dev/null |
    sed -n -E '/^(not-installed|config-files) /!s/.* //p'
}
find_other_engine() {
  list_installed docker-ce docker-ce-cli containerd.io moby-engine moby-cli moby-containerd podman-docker | grep -m 1 . && return
  [ ! -e /snap/docker ] || { echo "the docker snap" && return; }
  [ -e ${engineMark} ] && list_installed docker.io | grep -q . && return 1
  command -v dockerd && return
  systemctl cat docker.service >/dev/null 2>&1 && echo docker.service && return
  [ -n "$(ls -A /var/lib/docker 2>/dev/null)" ] && echo "an earlier engine's data in /var/lib/docker"
}
is_engine_unfinished() {
  [ -e ${engineMark} ] && ! find_other_engine >/dev/null
}
`;

/** Debian 13 has the client in its own package. Without AppArmor's parser, no container starts on a kernel that has it. */
const engineScript = `if other=$(find_other_engine); then fail "$other has appeared since the host was checked"; fi
if [ -e ${engineMark} ]; then run_dpkg --configure --pending || fail "$why"; fi
mkdir -p /etc/swarmkit
: >${engineMark}
add() { answer=$($install --no-upgrade "$@" 2>&1 9>&-) || fail "$answer"; }
add docker.io ca-certificates $(! grep -qs Y /sys/module/apparmor/parameters/enabled || echo apparmor)
command -v docker >/dev/null || add docker-cli
if ! docker buildx version >/dev/null 2>&1 && apt-cache policy docker-buildx | grep -q 'Candidate: [0-9]'; then add docker-buildx; fi
systemctl enable --now docker.service >/dev/null 2>&1 && timeout 60 docker -H unix:///run/docker.sock version >/dev/null ||
  fail "Docker Engine is installed, but does not start; run 'journalctl -u docker' on that host to find the cause"
`;

/** A group applies only to later logins, so the user also owns the socket until systemd creates it again. */
export function engineStep(user: string | undefined): Step {
  const name = formatShellLine([user ?? ""]);
  const grant = user ? `gpasswd --add ${name} docker >&2\nchown ${name} /run/docker.sock\n` : "";
  const begin = beginPackagesScript("docker.io", { isRequired: true });
  return {
    script: `${begin}${dpkgFunction}${findEngineFunctions}${engineScript}${grant}rm ${engineMark}\n`,
  };
}

export function toolsStep(tools: readonly string[]): Step {
  const begin = beginPackagesScript(tools.join(" "), { isRequired: true });
  return {
    script: `${begin}answer=$($install --no-upgrade $package 2>&1 9>&-) || fail "$answer"\n`,
  };
}

const ruleComment = "swarmkit";

/** The rules are input, because a large swarm's would not fit in an argument. */
export function firewallStep({ nodeRules, opensGateway }: Preparation): Step {
  const rules = [
    // The first matching rule decides, and the administrator may have denied these ports to everyone else.
    ...nodeRules.map(
      ({ ports, protocol, source }) =>
        `prepend allow from ${source} to any port ${ports} proto ${protocol}`,
    ),
    ...(nodeRules.length > 0 ? ["allow in on sk-wg to any port 789,790 proto udp"] : []),
    ...(opensGateway ? ["allow 80,443/tcp"] : []),
  ];
  const script = `${beginScript}${takeLockScript}set -f
while read -r rule; do
  answer=$(ufw $rule comment ${ruleComment} 2>&1 </dev/null) || fail "ufw $rule: $answer"
done
`;
  return { script, input: Buffer.from(rules.map((rule) => `${rule}\n`).join("")) };
}

/** Deletes the rules that `firewallStep` has added, whether or not ufw is active. */
export const removeRulesScript: string = `LC_ALL=C ufw show added 2>/dev/null | sed -n "s/^ufw \\(allow .*\\) comment '${ruleComment}'\\$/\\1/p" |
  while read -r rule; do ufw delete $rule >&2 </dev/null || true; done
`;
