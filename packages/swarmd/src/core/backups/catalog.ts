// Describes backups in restic's tags, and finds them again. A backup has one snapshot for each file, and exists only if
// the repository has all of them. docs/inside/backups.md lists the tags.
import type { BackupEntry, BackupFile } from "@swarmkit/proto/types";
import type { Millis } from "../lib/time.ts";

const treeFormat = "tree";
export const treeTag: string = `format=${treeFormat}`;

/**
 * The stored method of a dump with archives beside it, which is read as `command`. Releases up to 0.5.0 would load any one
 * of the files as the dump. With this method they take all for archives, and refuse them, because no volume has their source.
 */
export const mixedMethod = "mixed";
const mixedSource = "(a later release has saved this backup)";

export interface ResticSnapshot {
  readonly id: string;
  readonly timeMs: Millis;
  readonly tags?: readonly string[] | null;
}

export type BackupHead = Omit<
  BackupEntry,
  "bytes" | "files" | "isForeign" | "isLost" | "isPinned" | "otherSwarmId"
> & {
  /** `ID:BYTES` of earlier backups. restic takes the tags before the data, so a backup cannot state its own size. */
  readonly sizes?: readonly string[];
};
export type FileHead = Omit<BackupFile, "snapshotId" | "idShift" | "target"> & {
  readonly target?: string;
  readonly idShift?: string;
  /** The other slots that have the same directory. The catalog lists the file for each of them too. */
  readonly sharers?: readonly number[];
};

export interface Catalog {
  /** Oldest first. */
  readonly complete: readonly BackupEntry[];
  readonly incomplete: readonly BackupEntry[];
  /** The complete backups of other swarms, oldest first. */
  readonly others?: readonly BackupEntry[];
  /** The snapshots that restic has skipped. Their services and times are unknown. */
  readonly unreadableIds?: readonly string[];
}

export function toTags(backup: BackupHead, file: FileHead, fileCount: number): readonly string[] {
  const isMixed = backup.method === mixedMethod;
  const tags = {
    service: backup.service,
    stack: backup.stack,
    backup: backup.id,
    method: backup.method,
    epoch: backup.epoch,
    files: fileCount,
    file: file.path.slice(1),
    slot: file.slot,
    source: isMixed ? mixedSource : file.source,
    mount: isMixed && file.source,
    target: file.target,
    node: file.hostname,
    shift: file.idShift,
    tree: file.tree?.bytes,
    sharers: file.sharers?.join("+"),
    lineage: backup.lineage,
    generation: backup.generation,
    rule: backup.rule,
    unscheduled: backup.isUnscheduled,
    sizes: backup.sizes?.join("+"),
  };
  return Object.entries(tags)
    .filter(([, value]) => value)
    .map(([key, value]) => `${key}=${encode(String(value))}`);
}

/** restic splits tags at commas and trims them. */
function encode(text: string): string {
  return text.replace(/[%, \t-\r]/g, encodeURIComponent);
}

/** Earlier releases ignore a tree, because it has no `files` tag. */
export function toTreeTags(backup: BackupHead, file: FileHead): readonly string[] {
  return [...toTags(backup, file, 0), treeTag];
}

/** A warning needs its own snapshot, because restic takes a file's tags before its data. Earlier releases ignore it too. */
export function toWarningTags(backup: BackupHead, file: FileHead, text: string): readonly string[] {
  return [...toTags(backup, file, 0), `warning=${encode(text)}`];
}

/** Lists a file that several slots share once. */
export function listDistinctFiles({ files }: BackupEntry): readonly BackupFile[] {
  return [...new Map(files.map((file) => [file.snapshotId, file])).values()];
}

export function listWarnings({ files }: BackupEntry): readonly string[] {
  return [...new Set(files.flatMap(({ warning }) => warning?.text ?? []))];
}

export function listSnapshotIds({ files }: BackupEntry): readonly string[] {
  const ids = files.flatMap((file) =>
    [file, file.tree, file.warning].flatMap((it) => it?.snapshotId ?? []),
  );
  return [...new Set(ids)];
}

interface Part {
  readonly snapshot: ResticSnapshot;
  readonly tag: (key: string) => string;
}

/** Ignores the snapshots that others have saved. */
export function readCatalog(snapshots: readonly ResticSnapshot[]): Catalog {
  const ours = snapshots
    .map((snapshot) => ({ snapshot, tag: readTags(snapshot) }))
    .filter((it) => it.tag("backup") !== "" && (it.tag("files") !== "" || isAttachment(it)));
  const sizes = Object.fromEntries(
    ours.flatMap(({ tag }) =>
      tag("sizes")
        .split("+")
        .map((it) => it.split(":")),
    ),
  );
  const complete: BackupEntry[] = [];
  const incomplete: BackupEntry[] = [];
  for (const [id, parts] of Map.groupBy(ours, ({ tag }) => tag("backup"))) {
    const entry = toEntry(parts[0] as Part, Number(sizes[id]) || 0);
    const trees = parts.filter(isTree).map(toFile);
    const counted = parts.filter((it) => !isAttachment(it));
    const files = counted.flatMap((part): readonly BackupFile[] => {
      const [file, bytes] = [attachWarning(toFile(part), parts), Number(part.tag("tree"))];
      if (bytes === 0) return withSharers(part, file);
      const tree = trees.find(({ path }) => path === file.path);
      return tree
        ? withSharers(part, { ...file, tree: { snapshotId: tree.snapshotId, bytes } })
        : [];
    });
    if (new Set(files.map(({ path }) => path)).size !== Number(counted[0]?.tag("files"))) {
      incomplete.push({ ...entry, files: parts.map(toFile) });
      continue;
    }
    complete.push({ ...entry, files });
    // An archive has taken the place of such a tree, which expires like any other remainder.
    for (const file of trees)
      if (!files.some(({ tree }) => tree?.snapshotId === file.snapshotId))
        incomplete.push({ ...entry, id: file.snapshotId.slice(0, 12), files: [file] });
  }
  return { complete: complete.sort((left, right) => left.timeMs - right.timeMs), incomplete };
}

function withSharers({ tag }: Part, file: BackupFile): readonly BackupFile[] {
  const sharers = tag("sharers").split("+").filter(Boolean);
  return [file, ...sharers.map((slot) => ({ ...file, slot: Number(slot) }))];
}

function isTree({ tag }: Part): boolean {
  return tag("format") === treeFormat;
}

/** Whether the snapshot belongs to one of the backup's files, instead of counting as one. */
function isAttachment(part: Part): boolean {
  return isTree(part) || part.tag("warning") !== "";
}

function attachWarning(file: BackupFile, parts: readonly Part[]): BackupFile {
  const part = parts.find((it) => it.tag("warning") !== "" && toFile(it).path === file.path);
  if (part === undefined) return file;
  return { ...file, warning: { snapshotId: part.snapshot.id, text: part.tag("warning") } };
}

function toFile({ snapshot, tag }: Part): BackupFile {
  return {
    snapshotId: snapshot.id,
    path: `/${tag("file")}`,
    slot: Number(tag("slot")),
    source: tag(tag("method") === mixedMethod ? "mount" : "source"),
    target: tag("target"),
    hostname: tag("node"),
    idShift: tag("shift"),
  };
}

function toEntry({ snapshot, tag }: Part, bytes: number): Omit<BackupEntry, "files"> {
  return {
    id: tag("backup"),
    service: tag("service"),
    stack: tag("stack"),
    method: tag("method") === mixedMethod ? "command" : tag("method"),
    timeMs: snapshot.timeMs,
    epoch: Number(tag("epoch")),
    lineage: tag("lineage"),
    generation: Number(tag("generation")),
    rule: tag("rule"),
    isUnscheduled: tag("unscheduled") !== "",
    bytes,
    isForeign: false,
    isLost: false,
    isPinned: false,
    otherSwarmId: "",
  };
}

function readTags({ tags }: ResticSnapshot): (key: string) => string {
  return (key) => {
    const text = tags?.find((tag) => tag.startsWith(`${key}=`))?.slice(key.length + 1) ?? "";
    return text.replace(/%([0-7][\dA-F])/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
  };
}
