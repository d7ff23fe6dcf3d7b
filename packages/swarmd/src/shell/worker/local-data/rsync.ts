// Copies data with rsync, within the host or to another node. The leader relays or links the two nodes' streams.

import { buffer } from "node:stream/consumers";
import { toCheckpoint, type VolumeQuery } from "../../../core/local-data/volume-request.ts";
import { type Confined, runConfined, startConfined, streamOutput } from "./confined.ts";
import type { Copier } from "./disk.ts";
import { markPartial, watchForDeadlock } from "./rsync-failures.ts";
import { receiveOverLink, sendOverLink } from "./volume-link.ts";

/** rsync sends keepalives while it computes, so this much silence means that the other end hangs. */
const stallSecondsMax = 300;

/** With a socket as its standard input, the daemon serves that one connection. */
const sendScript = `
printf '%s\\n' 'reverse lookup = no' 'log file = /dev/null' '[volume]' 'path = /volume' \\
  'uid = 0' 'gid = 0' 'use chroot = yes' 'numeric ids = yes' > /rsyncd.conf
exec rsync --daemon --config=/rsyncd.conf <&3
`;

/** Both copies share rsync's socket, so it sees the end of its input only when both have exited. */
const connectScript = "exec 4<&0; cat <&4 >&3 & cat <&3; kill $! 2> /dev/null";

/** Status 24 means that files disappeared during the transfer, which the next pass corrects. */
const receiveScript = `
RSYNC_CONNECT_PROG='${connectScript}' rsync --archive --hard-links --acls --xattrs \\
  --numeric-ids --delete --inplace --modify-window=-1 $2 \\
  --timeout=${stallSecondsMax} --info=progress2 --no-human-readable source::volume/ .
status=$?
[ $status = 0 ] || [ $status = 24 ] || exit $status
[ "$1" = nosync ] || sync -f .
`;

/**
 * rsync skips a file whose size and mtime are unchanged. The script therefore first removes the copies of the files that
 * have a new ctime, or are below a directory that was renamed. It prints the directories' inodes, and reads those of the
 * previous pass. After the sync, even a write to a mapped page updates the ctime. Hard links wait for the last pass,
 * because rsync can deadlock if they change. Status 23 and 24 mean that files changed, which the next pass corrects.
 */
const passScript = `
list_directories() { find . -type d -printf '%i %p\\0'; }
cd /original
[ "$2" = paused ] || sync -f . || exit
list_directories 2> /dev/null
[ -z "$1" ] || {
  find . -type f -newerct "@$1" -print0
  { cat; list_directories; } | sort -z -S 50% | uniq -zu | cut -z -d ' ' -f 2- |
    xargs -0 -r sh -c 'find "$@" -type f -print0' sh
} 2> /dev/null | (cd /volume && xargs -0 -r rm -f -- 2> /dev/null)
copy() { rsync --archive --acls --xattrs --sparse --numeric-ids --delete --force --modify-window=-1 "$@" ./ /volume/; }
if [ "$2" = paused ]; then copy --hard-links; else copy || [ $? = 23 -o $? = 24 ]; fi
`;

/** rsync deletes a file only after it has written its replacement, so on a full disk the files go first. */
const copyScript = `copy() {
  rsync --archive --hard-links --acls --xattrs --sparse --numeric-ids \\
    --ignore-times --delete --force --filter 'P /lost+found/' "/original/$1" "./$2"
}
errors=$(copy "$@" 2>&1) || {
  status=$?
  case $errors in
    *"No space left"* | *"quota exceeded"*) find "./$2" -type f -delete; copy "$@" || exit ;;
    *) printf '%s\\n' "$errors" >&2; exit $status ;;
  esac
}
sync -f .`;

export const copier: Copier = {
  async copy(from, to, signal) {
    const words = [from.file ?? "", to.file ?? ""];
    const places = { directory: to.directory, original: from.directory };
    await runConfined({ ...places, access: "rw", script: copyScript, words, signal });
  },

  async copyPass({ from: original, to: directory, isPaused, previous }, signal) {
    const since = String(toCheckpoint(Date.now()));
    const words = [previous?.since ?? "", isPaused ? "paused" : "live"];
    const options = { directory, original, script: passScript, words, signal };
    const { input, output, finished } = startConfined({ ...options, access: "rw" });
    input.end(previous?.directories);
    const [directories] = await Promise.all([buffer(output), finished]);
    return { since, directories };
  },

  send(directory, call) {
    const { query, body, signal } = call;
    const start = (): Confined =>
      startConfined({ directory, access: "ro", script: sendScript, usesSocket: true, signal });
    return markPartial(query.ticket ? sendOverLink(call, start) : streamOutput(start(), body));
  },

  receive(directory, call, onProgress) {
    const { query, body, signal } = call;
    const start = (): Confined => {
      const receiver = startReceiver(directory, query, signal);
      receiver.stdout
        .setEncoding("utf8")
        .on("data", (text: string) => {
          const bytes = [...text.matchAll(/\r *(\d+) +\d+%/g)].at(-1)?.[1];
          if (bytes !== undefined) onProgress(Number(bytes));
        })
        .on("close", () => onProgress(0));
      return receiver;
    };
    return markPartial(query.ticket ? receiveOverLink(call, start) : streamOutput(start(), body));
  },
};

function startReceiver(
  directory: string,
  { dense, idle, nosync, plain }: VolumeQuery<"receive">,
  signal: AbortSignal,
): Confined {
  const deadlock = new AbortController();
  const compression = plain ? "" : "--compress --compress-level=1";
  const holes = dense === undefined ? "--sparse" : `--max-size=${dense}`;
  const confined = startConfined({
    directory,
    access: "rw",
    script: receiveScript,
    words: [nosync ? "nosync" : "", `${compression} ${holes}`],
    usesSocket: true,
    signal: AbortSignal.any([signal, deadlock.signal]),
  });
  if (idle !== undefined) watchForDeadlock(confined, idle, deadlock);
  return confined;
}
