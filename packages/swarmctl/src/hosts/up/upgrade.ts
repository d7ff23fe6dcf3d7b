// Steps that bring a host that already has swarmd to another release.
import type { Release } from "../../operations/command/host-access.ts";
import { factMark } from "../facts/facts-script.ts";
import {
  findSwarmdFunction,
  isStaleFunction,
  refusedUpgradeStatus,
} from "../facts/installation-script.ts";
import {
  exemptFromRestartsScript,
  removeOrphanedFilterScript,
  takeLockScript,
} from "./host-files.ts";
import {
  beginScript,
  dpkgFunction,
  forgetReleaseScript,
  type Step,
  unpackScript,
} from "./steps.ts";
import { type HealthCheck, printStatusScript, restartFunction } from "./swarmd-steps.ts";

function beginUpgrade(health: HealthCheck): string {
  const functions = `${findSwarmdFunction}${isStaleFunction}${restartFunction(health)}`;
  return `${beginScript}${takeLockScript}${functions}find_swarmd || fail "swarmd is no longer installed"\n`;
}

/** Sets `$why` if the program refuses the restart. Other failures do not matter: older releases lack this command. */
const prepareUpgradeScript = `why=$("$program" prepare-upgrade 2>&1 >/dev/null 9>&-) && why= ||
  [ $? = ${refusedUpgradeStatus} ] || why=
`;

const prepareRestartScript = `${exemptFromRestartsScript}systemctl daemon-reload
systemctl reenable swarmd.service >/dev/null 2>&1
find_swarmd
${removeOrphanedFilterScript('"$prefix"')}${prepareUpgradeScript}`;

/** A custom unit may start another swarmd than the one that was found. */
const confirmScript = `! is_stale || fail "swarmd.service does not run $program; see 'systemctl cat swarmd'"
echo "${factMark}version $("$program" --version </dev/null)"
`;

/** Starts the files that are installed already. */
export function restartStep(health: HealthCheck): Step {
  const script = `${beginUpgrade(health)}${prepareRestartScript}[ -z "$why" ] && restart_swarmd || fail "$why"
${confirmScript}${printStatusScript}`;
  return { script };
}

/**
 * Keeps the old files until swarmd has started with the new ones. If it fails to start, the host restores the old files
 * itself, even if the connection is lost.
 */
export function upgradeStep(release: Release, health: HealthCheck): Step {
  const isDeb = release.format === "deb";
  const script = `${beginUpgrade(health)}${dpkgFunction}home=$prefix
old=$home/lib/swarmkit.old
cd "$home"
# Binaries that were copied manually have no file list.
list_files() {
  cat lib/swarmkit/files.txt 2>/dev/null || ls -d bin/swarmd bin/swarmctl bin/swarmctl-*.mjs 2>/dev/null
}
has_package() {
  dpkg-query --listfiles swarmkit 2>/dev/null | grep -q /bin/swarmd
}
had_package=false
! has_package || had_package=true
files=$(list_files | xargs ls -d 2>/dev/null || true)
if [ ! -e "$old" ]; then
  rm -rf "$old.making"
  mkdir "$old.making"
  echo "$files" | xargs cp -al --parents -t "$old.making"
  mv "$old.making" "$old"
fi
put_back() {
  trap - EXIT
  reason=\${why:-the new release could not be unpacked}
  note=
  ${prepareUpgradeScript}${isDeb ? revertPackageScript : ""}  if [ -e lib/swarmkit/files.txt ]; then xargs rm -f <lib/swarmkit/files.txt; fi
  cp -a "$old/." "$home"
  systemctl daemon-reload
  systemctl reenable swarmd.service >/dev/null 2>&1 || true
  # The old release may not maintain these rules, and one that does adds them again.
  nft delete table inet swarmkit-senders 2>/dev/null || true
  restart_swarmd || fail "$reason; the old release is restored, but fails too: $why"
  rm -rf "$old"
  fail "$reason; the old release is running again$note"
}
trap put_back EXIT
${forgetReleaseScript}${unpackScript(release, '"$home"')}${isDeb ? removeArchiveScript : removeDroppedScript}${prepareRestartScript}[ -z "$why" ] && restart_swarmd || exit 1
trap - EXIT
# Removing a hard link changes the ctime of the file, so the check comes first.
trap 'rm -rf "$old"' EXIT
${confirmScript}${printStatusScript}`;
  return { script, input: release.bytes };
}

/** Removes the files that only the old release has, which no file list would name afterward. */
const removeDroppedScript = `echo "$files" | grep -vxFf lib/swarmkit/files.txt | xargs rm -f\n`;

/** A .deb installs to /usr, and files left in /usr/local would hide it. */
const removeArchiveScript = `if [ "$home" != /usr ]; then
  echo "$files" | xargs rm -f
  rmdir lib/swarmkit share/doc/swarmkit 2>/dev/null || true
fi
`;

/** dpkg cannot return to a package whose file is gone. */
const revertPackageScript = `  if ! $had_package; then run_dpkg --purge swarmkit || true
  elif [ "$home" = /usr ]; then note=", but dpkg may list the new one until you install a package again"
  fi
`;
