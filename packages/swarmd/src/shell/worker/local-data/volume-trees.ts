// Saves a volume with this manager's own restic, which reads only the files that have changed.
import { isUtf8 } from "node:buffer";
import { statfs } from "node:fs/promises";
import type { Millis } from "../../../core/lib/time.ts";
import type { SavedTree } from "../../../core/model/backup-trees.ts";
import { type ConfinedOptions, runConfined, startConfined, streamOutput } from "./confined.ts";
import type { VolumeRequest } from "./local-volumes.ts";
import { readRecords } from "./records.ts";
import { reportedPathsMax } from "./tar.ts";
import { VolumeError } from "./volume-error.ts";

const unsuitableChange =
  "a file that changed during the backup is append-only or immutable, or only tar can save it";
const reportCharactersMax = 2000;
/** A tar header with its extended header. */
const entryBytes = 1536;
/** restic reads holes as data, and before 0.15 also restores them as data. */
const holeShareMax = 0.1;
/** ext4, XFS, Btrfs, ZFS and F2FS. Elsewhere, a file can change and keep its change time. */
const reliableTypes = [0xef53, 0x58465342, 0x9123683e, 0x2fc12fc1, 0xf2f52010];

/** A write sets the change time before it stores its data, and the kernel can throttle it in between. */
const writeMsMax: Millis = 2000;

/** restic restores with absolute paths, which must fit in 4096 bytes. */
const pathBytesMax = 3500;

/**
 * restic's times overflow in 2262. find fails for files that vanish, and restic reports all other failures.
 */
const surveyScript = `
find . \\( -path '${"?".repeat(pathBytesMax)}*' -o -newermt 2262-01-01 \\) -printf 'unsuitable\\0' , \\
  -printf '%y %n %s %b %l\\0' "$@" 2> /dev/null || [ $? = 1 ]`;

/** The snapshot counts only once the leader has saved its receipt, so declining is safe at any point. */
export async function saveTree(request: VolumeRequest<"save">): Promise<SavedTree> {
  const { volumes, name, query, signal } = request;
  const { order } = query;
  const { directory, file } = await volumes.locateData(name, signal);
  const repository = request.openRepository?.(signal);
  const declined: SavedTree = {};
  if (repository === undefined || file !== undefined) return declined;
  const before = await survey({ directory, access: "ro", signal });
  if (!before.isSuitable || before.bytes < order.bytesMin) return declined;
  const parentId = reliableTypes.includes((await statfs(directory)).type) ? order.parentId : "";
  const settledAt = Date.now() - writeMsMax;
  // After this, even a write to a mapped page updates the change time.
  await runConfined({ directory, access: "ro", script: "sync -f .", signal });
  const startedAt = Date.now();
  const vanished = await repository.save(directory, { ...order, parentId });
  if (vanished === undefined) return declined;
  const words = [...listMoved(startedAt), ",", ...markUnsettled(settledAt)];
  const { bytes, isSuitable, moved } = await survey({ directory, access: "rw", words, signal });
  // Unlike declining, this warns the user, because it can double the cost of every backup.
  if (!isSuitable) throw new VolumeError(409, unsuitableChange);
  if (bytes < order.bytesMin) return declined;
  const report = [...moved, ...vanished].join("\n").slice(0, reportCharactersMax);
  return { bytes, report };
}

/** A move sets only the change time. */
function listMoved(since: Millis): readonly string[] {
  const time = toFindTime(since);
  return [
    "-newerct",
    time,
    "!",
    "-newermt",
    time,
    "!",
    "-name",
    ".",
    "-printf",
    "moved 0 0 0 %p\\0",
  ];
}

/**
 * A file that was written during the backup can change again without a new change time, for example through a mapped page
 * that is still dirty. Setting its access time renews its change time, so that the next backup reads it again.
 */
function markUnsettled(since: Millis): readonly string[] {
  const mark = `touch -ach "$@" || printf 'unsuitable\\0'`;
  return ["-type", "f", "-newerct", toFindTime(since), "-exec", "sh", "-c", mark, "sh", "{}", "+"];
}

function toFindTime(time: Millis): string {
  return `@${(time / 1000).toFixed(3)}`;
}

interface Survey {
  readonly bytes: number;
  /** False if only tar can save the volume faithfully. */
  readonly isSuitable: boolean;
  readonly moved: readonly string[];
}

/** `words` continue find's expression. */
async function survey(options: Omit<ConfinedOptions, "script">): Promise<Survey> {
  const program = startConfined({ ...options, script: surveyScript });
  const moved: string[] = [];
  let [bytes, holeBytes, isFaithful] = [0, 0, true];
  for await (const entry of readRecords(streamOutput(program))) {
    const [type, links, size, blocks, ...path] = entry.split(" ");
    if (type === "moved") {
      if (moved.length < reportedPathsMax) moved.push(`${Buffer.from(path.join(" "), "latin1")}`);
      continue;
    }
    const linkCount = Math.max(1, Number(links));
    bytes += entryBytes;
    if (type === "unsuitable") isFaithful = false;
    else if (type === "f") {
      bytes += Number(size) / linkCount;
      holeBytes += Math.max(0, Number(size) - Number(blocks) * 512) / linkCount;
    } else if (type !== "d") {
      // restic keeps hard links only between regular files, and 0.14 alters a link's target unless it is UTF-8.
      isFaithful &&= linkCount === 1 && isUtf8(Buffer.from(entry, "latin1"));
    }
  }
  const isSuitable = isFaithful && holeBytes <= bytes * holeShareMax;
  return { bytes: Math.round(bytes), isSuitable, moved };
}
