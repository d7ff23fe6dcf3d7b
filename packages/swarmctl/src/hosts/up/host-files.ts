// The files that `up` keeps on a host.

export const settingsFile = "/etc/swarmkit/swarmd.conf";
/** The last settings that worked, while a change is not confirmed. */
export const previousFile: string = `${settingsFile}.previous`;
/** Exists while a change is not confirmed. Has the digests of the unconfirmed files, to tell them from edits by hand. */
export const pendingFile: string = `${settingsFile}.pending`;
/** There while a package is being unpacked: what is left of one is no installation. */
export const unfinishedMark = "/etc/swarmkit/unfinished";
/** Has the digest of the release that `up` has installed. */
export const releaseFile = "/etc/swarmkit/release";

const lockFile = "/run/swarmkit-up.lock";
/** Longer than a wait for dpkg, a start that times out, and the start after it. */
const lockSecondsMax = 1500;

/** Makes the rest of a script the only change on the host, and lets it finish when its connection is lost. */
export const takeLockScript: string = `trap '' HUP PIPE
(umask 077 && : >>${lockFile})
exec 9>>${lockFile}
flock -w ${lockSecondsMax} 9 || { echo "another 'swarmctl up' is still changing this host" >&2; exit 1; }
`;

/** Waits for a change that an interrupted run has left running. */
export const awaitLockScript: string = `[ ! -r ${lockFile} ] || flock -s -w ${lockSecondsMax} ${lockFile} true
`;
