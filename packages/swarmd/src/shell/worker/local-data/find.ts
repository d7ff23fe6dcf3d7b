// Examines and marks a volume's files with find and the core utilities.
import { createHash } from "node:crypto";
import { pipeline } from "node:stream/promises";
import { witnessPrefix } from "../../../core/local-data/volume-request.ts";
import { runConfined, startConfined, streamOutput } from "./confined.ts";
import type { Finder } from "./disk.ts";
import { readRecords } from "./records.ts";

/** du fails for files that disappear while it runs. `%S` is below 1 for a file with holes. */
const measureScript = `rsync --version > /dev/null && {
  du -s -B1 .; du -s -b .; find . -type f -size +0 -printf '%S\\n' | grep -qE '^0|e-' || echo dense
} 2> /dev/null`;

/** sha256sum escapes a newline in a name, and has no `-z` before coreutils 8.30. */
const digestScript = `root="./$1"; contents=$2; shift 2
walk() { find "$root" \\( -false "$@" || printf '\\0unreadable\\0'; }
walk "$@" \\) -prune -o -type f -printf 'layout f %s %P\\0' -o \\( -type d -o -type l \\) -printf 'layout %y %P//%l\\0'
if [ -z "$contents" ]; then walk "$@" \\) -prune -o -type f -printf '%Ts %P\\0'
else walk "$@" \\) -prune -o -type f -exec sha256sum {} + | tr '\\n' '\\0'
fi`;

const listedFilesMax = 10;

/** The hashes are added up, because the order of a directory's entries differs between file systems. */
function hashRecord(record: string): bigint {
  return createHash("sha256").update(record, "latin1").digest().readBigUInt64BE();
}

export const finder: Finder = {
  async sync(directory, signal) {
    await runConfined({ directory, access: "rw", script: "sync -f .", signal });
  },

  async measure(directory, signal) {
    const output = await runConfined({ directory, access: "ro", script: measureScript, signal });
    const [bytes = 0, apparentBytes = 0] = (output.match(/^\d+/gm) ?? []).map(Number);
    return { bytes, apparentBytes, isDense: output.includes("dense") };
  },

  async measureUsage({ directory, file = "" }, signal) {
    const script = 'du -s -B1 "./$1" 2> /dev/null; true';
    const usage = await runConfined({ directory, access: "ro", script, words: [file], signal });
    return Number.parseInt(usage, 10);
  },

  async digestCopy({ directory, file = "" }, { contents, ignore = [] }, signal) {
    const pruned = ["/lost+found", ...ignore].flatMap((path) => [
      "-o",
      "-path",
      `.${path.replace(/[*?[\\]/g, "\\$&")}`,
    ]);
    const words = [file, contents ? "contents" : "", ...pruned];
    const program = startConfined({ directory, access: "ro", script: digestScript, words, signal });
    let [layout, files] = [0n, 0n];
    for await (const record of readRecords(streamOutput(program))) {
      if (record === "unreadable") return undefined;
      if (record.startsWith("layout ")) layout += hashRecord(record);
      // A single file can have another name on each host.
      else files += hashRecord(file === "" ? record : record.replace(/ {2}.*/s, ""));
    }
    return { layout: layout.toString(16), files: files.toString(16) };
  },

  async isChangedSince(directory, time, signal) {
    const script = 'exec find . -mindepth 1 -newerct "@$1" -print -quit';
    const words = [(Math.ceil(time) / 1000).toFixed(3)];
    return (await runConfined({ directory, access: "ro", script, words, signal })) !== "";
  },

  listChanges(directory, { query, signal }) {
    const script = 'exec find . -ignore_readdir_race -type f -newerct "@$1" -print0';
    const words = [String(query.since)];
    return streamOutput(startConfined({ directory, access: "ro", script, words, signal }));
  },

  async invalidate(directory, { body, signal }) {
    // A file that has not been copied yet needs no reset.
    const script = "xargs -0 -r touch -c -h -m -d @1 -- 2> /dev/null || [ $? = 123 ]";
    const { input, output, finished } = startConfined({ directory, access: "rw", script, signal });
    output.resume();
    await Promise.all([pipeline(body, input), finished]);
  },

  async digest(directory, signal) {
    const script = `exec find . -printf '%p %y %m %U %G %l' \\( -type f -printf ' %s %Ts' , -printf '\\0' \\)`;
    const program = startConfined({ directory, access: "ro", script, signal });
    let sum = 0n;
    for await (const entry of readRecords(streamOutput(program))) sum += hashRecord(entry);
    return sum.toString(16);
  },

  async listFiles(directory, except, signal) {
    // What cannot be read may be a file too.
    const script = `{ find . \\( -false "$@" \\) -prune -o -type f -size +0 -printf '%P\\0' || printf 'unreadable files\\0'; } | head -z -n ${listedFilesMax}`;
    const words = except.flatMap((pattern) => ["-o", "-path", `./${pattern}`]);
    const output = await runConfined({ directory, access: "ro", script, words, signal });
    return output.split("\0").filter(Boolean);
  },

  async hasSpecialFiles({ directory, file = "" }, signal) {
    const script = 'exec find "./$1" ! -type f ! -type d ! -type l -print -quit';
    return (await runConfined({ directory, access: "ro", script, words: [file], signal })) !== "";
  },

  async setWitness(directory, token, signal) {
    const script = `rm -f ${witnessPrefix}* && { [ -z "$1" ] || touch "${witnessPrefix}$1"; }`;
    await runConfined({ directory, access: "rw", script, words: [token], signal });
  },
};
