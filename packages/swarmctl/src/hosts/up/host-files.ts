// The files that `up` manages on a host.

export const settingsFile = "/etc/swarmkit/swarmd.conf";
/** The last working settings, kept until a change is confirmed. */
export const previousFile: string = `${settingsFile}.previous`;
/**
 * Exists until a change is confirmed. Contains the digests of unconfirmed files, to distinguish them from manual edits.
 */
export const pendingFile: string = `${settingsFile}.pending`;
/** Exists while a package is being unpacked, so that a partial installation can be detected. */
export const unfinishedMark = "/etc/swarmkit/unfinished";
/** Exists while `up` installs Docker Engine, so that the next run finishes that engine instead of leaving it alone. */
export const engineMark = "/etc/swarmkit/unfinished-engine";
/** Written by `up --local`. On such a host, `up` and `down` use its swarm as they would use a context's. */
export const localMark = "/etc/swarmkit/local";
/** Earlier releases of `up` record the package that they installed here, and trust the record. */
export const releaseFile = "/etc/swarmkit/release";
/** Exists only while swarmd starts from it, and never on a disk. swarmd records the path in its state directory. */
export const kitFile = "/run/swarmkit-recovery-kit";
/** Reads the output of `swarmd --help`, and succeeds if that release can start from a recovery kit. */
export const kitSupportTest = "tr -s '\\n ' ' ' | grep -q 'recovery kit'";

const lockFile = "/run/swarmkit-up.lock";
/** Longer than a wait for dpkg, a start that times out, and the following restart combined. */
const lockSecondsMax = 1500;

/** Takes the host's exclusive lock, and lets the rest of the script finish even if the connection is lost. */
export const takeLockScript: string = `trap '' HUP INT PIPE
(umask 077 && : >>${lockFile})
exec 9>>${lockFile}
flock -w ${lockSecondsMax} 9 || { echo "another 'swarmctl up' is still changing this host" >&2; exit 1; }
`;

/** Waits for a change that an interrupted run left in progress. */
export const awaitLockScript: string = `[ ! -r ${lockFile} ] || flock -s -w ${lockSecondsMax} ${lockFile} true
`;

const needrestartFile = "/etc/needrestart/conf.d/swarmkit.conf";

/**
 * Ubuntu's unattended upgrades restart every service whose libraries have changed, on all hosts within an hour. Managers
 * with autolock would stay down. Docker Engine has the same exemption.
 */
export const exemptFromRestartsScript: string = `[ -e ${needrestartFile} ] || {
  mkdir -p /etc/needrestart/conf.d &&
    printf '%s\\n' '# Restart swarmd manually, one node at a time.' '$nrconf{override_rc}{qr(^swarmd\\b)} = 0;' >${needrestartFile}
} || true
`;

export const removeExemptionScript: string = `rm -f ${needrestartFile}
rmdir /etc/needrestart/conf.d /etc/needrestart 2>/dev/null || true
`;

/**
 * Removes the filter for overlay senders unless the release in `prefix` maintains it. An outdated filter would cut the
 * node off from every node that joins later, and a stopped swarmd cannot remove it.
 */
export function removeOrphanedFilterScript(prefix: string): string {
  return `grep -qs swarmkit-senders ${prefix}/lib/swarmkit/swarmd.cjs || nft delete table inet swarmkit-senders 2>/dev/null || true\n`;
}
