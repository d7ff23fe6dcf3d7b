// Upgrades the release on hosts that already have one.
import type { Release } from "../../framework/host-access.ts";
import { takeLockScript } from "./host-files.ts";
import type { HostPlan, UpPlan } from "./plan.ts";
import { beginScript, noteScript, type Step, unpackScript } from "./steps.ts";
import { type HealthCheck, printStatusScript, restartFunction } from "./swarmd-steps.ts";

/** Returns the hosts whose release differs from the package for their architecture. */
export function findOutdated(
  { hosts }: UpPlan,
  releases: ReadonlyMap<string, Release>,
): readonly HostPlan[] {
  return hosts.filter(
    ({ host, installs }) =>
      !installs && host.release !== releases.get(host.facts.architecture ?? "")?.digest,
  );
}

/**
 * Keeps the old files until swarmd has started with the new ones. If it fails to start, the host restores the old files
 * itself, even if the connection is lost.
 */
export function upgradeStep(release: Release, health: HealthCheck): Step {
  // A .deb installs to /usr, and files left in /usr/local would shadow it.
  const tidy =
    release.format === "deb" ? '[ "$prefix" = /usr ] || xargs rm -f <lib/swarmkit/files.txt\n' : "";
  const script = `${beginScript}${takeLockScript}${restartFunction(health)}prefix=$(readlink -f "$(command -v swarmd)")
prefix=\${prefix%/bin/swarmd}
old=$prefix/lib/swarmkit.old
cd "$prefix"
# Binaries that were copied manually have no file list.
list_files() {
  cat lib/swarmkit/files.txt 2>/dev/null || ls -d bin/swarmd bin/swarmctl bin/swarmctl-*.mjs 2>/dev/null
}
if [ ! -e "$old" ]; then
  rm -rf "$old.making"
  mkdir "$old.making"
  list_files | xargs cp -al --parents -t "$old.making"
  mv "$old.making" "$old"
fi
put_back() {
  trap - EXIT
  if [ -e lib/swarmkit/files.txt ]; then xargs rm -f <lib/swarmkit/files.txt; fi
  cp -a "$old/." "$prefix"
  systemctl daemon-reload
  reason=\${why:-the new release could not be unpacked}
  restart_swarmd || fail "$reason; the old release is restored, but fails too: $why"
  rm -rf "$old"
  fail "$reason; the old release is running again"
}
trap put_back EXIT
${unpackScript(release, '"$prefix"')}${tidy}systemctl daemon-reload
systemctl reenable swarmd.service >/dev/null 2>&1
# Older releases do not have this command.
"$prefix/bin/swarmd" prepare-upgrade >/dev/null 2>&1 9>&- || true
restart_swarmd || exit 1
trap - EXIT
${noteScript(release)}rm -rf "$old"
${printStatusScript}`;
  return { script, input: release.bytes };
}
