// The steps of copying a volume to another node with rsync. The leader relays or links the two nodes' streams, and
// docs/inside/stateful.md explains how the steps fit together. `checkpoint`, `listChanges`, `invalidate` and `digest`
// serve moves in which the leader or the other node cannot verify contents. Restores use the first two as well.

import { createHash } from "node:crypto";
import { statfs } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { toMarker } from "@swarmkit/spec/records";
import type { StagedVolume, VolumeSize } from "../../../core/local-data/volume-request.ts";
import { type Confined, runConfined, startConfined } from "./confined.ts";
import { markPartial, watchForDeadlock } from "./rsync-failures.ts";
import { VolumeError } from "./volume-error.ts";
import { receiveOverLink, sendOverLink } from "./volume-link.ts";
import { jsonReply, streamReply, type VolumeReply, type VolumeRequest } from "./volume-request.ts";

/** File times come from a coarse clock, and some file systems store whole seconds. */
const timeMarginSeconds = 2;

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

/** du fails for files that disappear while it runs. `%S` is below 1 for a file with holes. */
const measureScript = `rsync --version > /dev/null && {
  du -s -B1 .; du -s -b .; find . -type f -size +0 -printf '%S\\n' | grep -qE '^0|e-' || echo dense
} 2> /dev/null`;

const abilities = { verifiesContents: true, hasLinks: true } as const;

/** How many bytes each running `receive` has written, by staging volume. */
const received = new Map<string, number>();

export async function measure({ volumes, name, signal }: VolumeRequest): Promise<VolumeReply> {
  const directory = await volumes.locate(name, signal);
  await volumes.checkMovable(name, signal);
  const output = await runConfined({ directory, access: "ro", script: measureScript, signal });
  const [bytes = 0, apparentBytes = 0] = (output.match(/^\d+/gm) ?? []).map(Number);
  const idShift = await volumes.idShift();
  const isDense = output.includes("dense");
  const size: VolumeSize = { bytes, apparentBytes, isDense, idShift, ...abilities };
  return jsonReply(size);
}

export async function stage({ volumes, name, signal }: VolumeRequest): Promise<VolumeReply> {
  await volumes.checkUnused(name, "any", signal);
  const staging = await volumes.stage(name, signal);
  volumes.sweepAfterMove(staging);
  const { bavail, bsize } = await statfs(await volumes.locateStaging(staging, signal));
  const idShift = await volumes.idShift();
  const freeBytes = bavail * bsize;
  const staged: StagedVolume = { staging, freeBytes, idShift, ...abilities };
  return jsonReply(staged);
}

export async function unstage({ volumes, name, signal }: VolumeRequest): Promise<VolumeReply> {
  await volumes.unstage(name, signal);
  return jsonReply({});
}

/**
 * Returns a time such that every later write updates its file's ctime. A write to a mapped page does that only if the
 * page is clean, so the file system is synced first.
 */
export async function checkpoint({ volumes, name, signal }: VolumeRequest): Promise<VolumeReply> {
  const directory = await volumes.locate(name, signal);
  const time = { seconds: Math.floor(Date.now() / 1000) - timeMarginSeconds };
  await runConfined({ directory, access: "rw", script: "sync -f .", signal });
  return jsonReply(time);
}

/** Lists the files that changed since a checkpoint. rsync alone would miss those with the same size and mtime. */
export async function listChanges(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, query, signal } = request;
  const since = query.get("since") ?? "";
  if (!/^\d+$/.test(since)) throw new VolumeError(400, "since must be a number of seconds");
  const directory = await volumes.locate(name, signal);
  const script = 'exec find . -ignore_readdir_race -type f -newerct "@$1" -print0';
  return streamReply(startConfined({ directory, access: "ro", script, words: [since], signal }));
}

/** Resets the mtime of the listed files, so that rsync compares their contents. */
export async function invalidate(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, body, signal } = request;
  const directory = await volumes.locateStaging(name, signal);
  // A file that has not been copied yet needs no reset.
  const script = "xargs -0 -r touch -c -h -m -d @1 -- 2> /dev/null || [ $? = 123 ]";
  const { input, output, finished } = startConfined({ directory, access: "rw", script, signal });
  output.resume();
  await Promise.all([pipeline(body, input), finished]);
  return jsonReply({});
}

export async function send(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, query, body, signal } = request;
  if (query.has("final")) await volumes.checkUnused(name, "write", signal);
  const directory = await volumes.locate(name, signal);
  const options = {
    directory,
    access: "ro",
    script: sendScript,
    usesSocket: true,
    signal,
  } as const;
  const start = (): Confined => startConfined(options);
  return markPartial(
    query.has("ticket") ? sendOverLink(request, start) : streamReply(start(), body),
  );
}

/**
 * `idle` enables the detection of deadlocks, and `plain` disables compression. `dense=BYTES` creates no holes, and leaves
 * larger files to a later pass. With `nosync`, a later request must write the files to disk.
 */
export async function receive(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, query, body, signal } = request;
  const directory = await volumes.locateStaging(name, signal);
  const start = (): Confined => startReceiver(request, directory);
  return markPartial(
    query.has("ticket") ? receiveOverLink(request, start) : streamReply(start(), body),
  );
}

function startReceiver(request: VolumeRequest, directory: string): Confined {
  const { name, query } = request;
  const deadlock = new AbortController();
  const compression = query.has("plain") ? "" : "--compress --compress-level=1";
  const holes = query.has("dense") ? `--max-size=${Number(query.get("dense"))}` : "--sparse";
  const confined = startConfined({
    directory,
    access: "rw",
    script: receiveScript,
    words: [query.has("nosync") ? "nosync" : "", `${compression} ${holes}`],
    usesSocket: true,
    signal: AbortSignal.any([request.signal, deadlock.signal]),
  });
  if (query.has("idle")) watchForDeadlock(confined, Number(query.get("idle")), deadlock);
  confined.stdout
    .setEncoding("utf8")
    .on("data", (text: string) => {
      const bytes = [...text.matchAll(/\r *(\d+) +\d+%/g)].at(-1)?.[1];
      if (bytes !== undefined) received.set(name, Number(bytes));
    })
    .on("close", () => received.delete(name));
  return confined;
}

export async function progress({ name }: VolumeRequest): Promise<VolumeReply> {
  return jsonReply({ bytes: received.get(name) ?? 0 });
}

/** Hashes the name, type, mode, owner and link target of every entry, and the size and mtime of every file. */
export async function digest({ volumes, name, signal }: VolumeRequest): Promise<VolumeReply> {
  const directory = await volumes.locate(name, signal);
  const script = `exec find . -printf '%p %y %m %U %G %l' \\( -type f -printf ' %s %Ts' , -printf '\\0' \\)`;
  const { input, output, finished } = startConfined({ directory, access: "ro", script, signal });
  input.end();
  // A sum does not depend on the order of the entries, which differs between file systems.
  let sum = 0n;
  let rest = "";
  for await (const text of output.setEncoding("latin1")) {
    const entries = (rest + text).split("\0");
    rest = entries.pop() ?? "";
    for (const entry of entries) {
      sum += createHash("sha256").update(entry, "latin1").digest().readBigUInt64BE();
    }
  }
  await finished;
  return jsonReply({ digest: sum.toString(16) });
}

export async function activate(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, query, signal } = request;
  const marker = toMarker(JSON.parse(query.get("marker") ?? "{}"));
  const keptAs = await volumes.activate(name, query.get("staging") ?? "", signal, marker);
  return jsonReply({ keptAs });
}
