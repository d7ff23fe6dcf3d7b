// Builds a self-extracting executable: a shell script followed by an archive, which it extracts on the first run.
import { createHash } from "node:crypto";

/** The script is padded to this size, so that the archive starts at a known offset. */
const headBytes = 2048;

/** `archive` is the install tree as a compressed tar archive. */
export function makeExecutable(archive: Uint8Array): Uint8Array {
  const digest = createHash("sha256").update(archive).digest("hex");
  const remedy = "use the package for this architecture, and install libatomic1";
  return Buffer.concat([makeExecutableHead(digest, remedy), archive]);
}

/** Returns the script for an archive with this SHA-256 digest. It prints `remedy` where the programs cannot run. */
export function makeExecutableHead(digest: string, remedy: string): Uint8Array {
  const head = makeHead(digest.slice(0, 16), remedy.replace(/["$`\\]/g, "\\$&"));
  if (head.length > headBytes)
    throw new Error(`the shell header is too long: ${head.length} bytes`);
  return Buffer.from(head.padEnd(headBytes, "\n"));
}

/** The cache directory is private to the user, because anyone who can write to it can run code as that user. */
function makeHead(digest: string, remedy: string): string {
  return `#!/bin/sh
# Runs swarmctl, or swarmd if invoked by that name. The first run extracts the programs and Node into the user's cache.
case \${0##*/} in
swarmd*) program=swarmd ;;
*) program=swarmctl ;;
esac
if [ -n "\${XDG_CACHE_HOME:-}" ]; then cache=$XDG_CACHE_HOME
elif [ "$(id -u)" = 0 ]; then cache=/var/cache
else cache=\${HOME:?is not set}/.cache; fi
dir=$cache/swarmkit/${digest}
unpack() (
  umask 077
  mkdir -p "$cache/swarmkit" && new=$(mktemp -d "$cache/swarmkit/new-XXXXXX") || exit
  fail() { rm -rf "$new"; echo "$program: error: $1" >&2; exit 1; }
  tail -c +${headBytes + 1} -- "$0" | tar -xzf - -C "$new" ||
    fail "this file is corrupt, or $cache/swarmkit has less than the required 150 MB of free space"
  NODE_COMPILE_CACHE='' "$new/bin/swarmctl" --version >/dev/null ||
    fail "this file does not run on this machine ($(uname -sm)); ${remedy}"
  # A concurrent run may have finished extracting first.
  mv -T "$new" "$dir" 2>/dev/null || rm -rf "$new"
)
[ -d "$dir" ] || unpack || exit
exec "$dir/bin/$program" "$@"
exit
`;
}
