// Installs the library that Node.js needs, and the programs for backups and the floating IP, with the host's package manager.

import { formatShellLine } from "@swarmkit/spec/parse";
import { epelNote, oldResticTest } from "../facts/installation-script.ts";
import { takeLockScript } from "./host-files.ts";
import { beginScript, type Step } from "./steps.ts";

/**
 * Only the first command has a timeout, because a package manager that is killed while it installs needs repair.
 * apt's own timeout does not cover the lock of the package lists, which a new server's first update holds.
 */
const refreshScript = `if [ "$package" = keepalived ] && { [ -s /etc/keepalived/keepalived.conf ] || systemctl --quiet is-active keepalived; }; then
  fail "the host has its own keepalived configuration or service, which the package would start or replace"
fi
if command -v apt-get >/dev/null; then
  refresh="apt-get -o Acquire::Retries=0 update"
  install="apt-get -o Acquire::Retries=0 -o DPkg::Lock::Timeout=$seconds install --yes --no-remove --no-install-recommends"
elif command -v dnf >/dev/null; then refresh="dnf makecache" install="dnf install --assumeyes"
elif command -v yum >/dev/null; then refresh="yum makecache" install="yum install --assumeyes"
elif command -v zypper >/dev/null; then refresh="zypper --non-interactive refresh" install="zypper --non-interactive install"
elif command -v pacman >/dev/null; then refresh="pacman -Sw --noconfirm $package" install="pacman -S --noconfirm"
else fail "the host has no known package manager"
fi
case $package:$install in libatomic:apt-get* | libatomic:zypper*) package=libatomic1 ;; esac
export LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
waited=0
until answer=$(timeout $seconds $refresh 2>&1 9>&-); do
  [ $? -ne 124 ] || fail "the package sources did not respond within $seconds s"
  case $answer in *"Could not get lock"*) ;; *) break ;; esac
  [ $((waited += 1)) -le $seconds ] || fail "another package manager has held its lock for $seconds s"
  sleep 1
done
`;

const installScript = `answer=$($install $package 2>&1 9>&-) || case $package:$install in
  restic:dnf* | restic:yum*) fail "$answer (${epelNote})" ;;
  *) fail "$answer" ;;
esac
if [ $package = restic ] && ${oldResticTest}; then fail "$(command -v restic) is older than 0.14"; fi
`;

interface Need {
  /** Unless the package is required, the step gives up early on a host whose package sources do not respond. */
  readonly isRequired: boolean;
}

/** Refreshes the package lists, and sets `$package` to the names and `$install` to the command that installs them. */
export function beginPackagesScript(names: string, { isRequired }: Need): string {
  const seconds = isRequired ? 600 : 15;
  return `${beginScript}${takeLockScript}exec </dev/null\npackage=${formatShellLine([names])}\nseconds=${seconds}\n${refreshScript}`;
}

export function packageStep(name: "keepalived" | "libatomic" | "restic", need: Need): Step {
  return { script: beginPackagesScript(name, need) + installScript };
}
