// Shell functions that find out which swarmd a host has and runs. `doctor`, `up`, `down` and the Debian package share
// them, so that they agree.

/** Where systemd looks for the program of a unit, in order. */
export const systemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** The program that the Debian package installs. */
export const packagedProgram = "/usr/bin/swarmd";

/** The exit status of `swarmd prepare-upgrade` if a restart would leave the node without its overlay networks. */
export const refusedUpgradeStatus = 3;

/** Defines `find_swarmd`, which sets `$program` to the swarmd that the unit starts, and `$prefix` to its prefix. */
export const findSwarmdFunction: string = `find_swarmd() {
  program=$(systemctl show -p ExecStart --value swarmd.service 2>/dev/null |
    sed -n 's|^{ path=\\(/[^ ]*/swarmd\\) .*|\\1|p')
  [ -x "$program" ] || program=$(PATH=${systemPath}:$PATH; command -v swarmd) || return 1
  program=$(readlink -f "$program")
  prefix=\${program%/bin/swarmd}
}
`;

/**
 * Defines `is_stale`, which succeeds if the running swarmd was not started from the files that `find_swarmd` found, and
 * `is_after_start`, which compares a Unix time with swarmd's start. A time in the future comes from a wrong clock.
 */
export const isStaleFunction: string = `is_after_start() {
  started=$(TZ=UTC systemctl show -p ExecMainStartTimestamp --value swarmd.service)
  [ -n "$started" ] && [ "$1" -gt "$(date -d "$started" +%s)" ] && [ "$1" -le "$(date +%s)" ]
}
is_stale() {
  process=/proc/$(systemctl show -p MainPID --value swarmd.service)
  [ -e "$process/cmdline" ] && [ "$process" != /proc/ ] || return 1
  case $(readlink "$process/exe") in *"/node (deleted)") return 0 ;; esac
  code=$prefix/lib/swarmkit/swarmd.cjs
  if [ -e "$code" ]; then
    loaded=$(tr '\\0' '\\n' <"$process/cmdline" | grep -m 1 '^/.*/swarmd\\.cjs$') &&
      [ ! "$loaded" -ef "$code" ] && return 0
  else code=$program
  fi
  # Packages set the mtime, so only the ctime tells when a file arrived.
  is_after_start "$(stat -c %Z "$code")"
}
`;

/** Defines `report_installation`, a part of `hostFactsScript`. */
export const reportInstallationFunction: string = `${findSwarmdFunction}${isStaleFunction}
report_installation() {
  find_swarmd || return 0
  report program "$program"
  [ "$program" -ef "$(command -v swarmd)" ] || bounded "$program" --version | report_lines program-version
  is_stale && report stale yes
  for directory in ${systemPath.replaceAll(":", " ")}; do
    [ -x "$directory/swarmd" ] && [ ! "$directory/swarmd" -ef "$program" ] && report hidden "$(readlink -f "$directory/swarmd")"
  done
  package=$(dpkg-query --show --showformat='\${db:Status-Status} \${Version}' swarmkit) || return 0
  report package "$package"
  dpkg-query --control-show swarmkit md5sums | grep 'usr/lib/swarmkit/swarm' | (cd / && md5sum --check --status) ||
    report package-modified yes
}
`;

/** Succeeds if restic is older than 0.14, as in Ubuntu 22.04. Such a version cannot open the repository. */
export const oldResticTest =
  "restic version 2>/dev/null | grep -Eq '^restic 0[.]([0-9]|1[0-3])[.]'";
export const epelNote = "RHEL and its derivatives have restic only in the EPEL repository";
