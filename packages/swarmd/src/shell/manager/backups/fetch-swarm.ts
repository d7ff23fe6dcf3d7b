// Fetches a backup of a swarm's state with nothing but its recovery kit.
import { createWriteStream } from "node:fs";
import { mkdtemp, readFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { getCodec } from "@swarmkit/proto";
import type { BackupEntry } from "@swarmkit/proto/types";
import { type KitVariables, parseKit } from "@swarmkit/spec/backups";
import { chooseRecoveryPoint } from "../../../core/backups/restores/recovery-point.ts";
import type { IdSource } from "../../../core/lib/ids.ts";
import { prepareRecovery } from "../../../core/restore/prepare-recovery.ts";
import { SwarmdError } from "../../base/errors.ts";
import { messageOf } from "../../base/message-of.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { findCertificateExpiry } from "../../identity/node-identity.ts";
import { backupMagic } from "../snapshots/backup-format.ts";
import { type Backup, readBackup } from "../snapshots/backup-reader.ts";
import { stateFile } from "./job-context.ts";
import { memoryDirectory, Restic, type ResticOptions } from "./restic.ts";

const kitBytesMax = 1024 * 1024;

/** Returns undefined if the file is not meant to be a kit. */
export async function readKit(path: string): Promise<KitVariables | undefined> {
  const bytes = (await stat(path)).size > kitBytesMax ? Buffer.alloc(0) : await readFile(path);
  const isUtf16 = bytes[0] === 0xff && bytes[1] === 0xfe;
  const text = bytes.toString(isUtf16 ? "utf16le" : "utf8");
  if (text.startsWith(String(backupMagic)) || !text.includes("RESTIC_")) return undefined;
  const kit = parseKit(text);
  if (kit.ok) return kit.value;
  throw new SwarmdError(
    "backup-invalid",
    `cannot use the recovery kit ${path}: ${kit.why}; ${kit.remedy}`,
  );
}

interface FetchOptions extends Pick<ResticOptions, "cacheDirectory" | "runRestic"> {
  readonly ids: IdSource;
  readonly nowMs: number;
}

/** Returns the state with which the recovered swarm starts. */
export async function fetchSwarm(kit: KitVariables, options: FetchOptions): Promise<Backup> {
  const { ids, nowMs: now } = options;
  const restic = new Restic({ ...options, kit, signal: new AbortController().signal });
  let remedy = "check the kit, and that this host can reach the repository";
  try {
    await restic.checkReadable();
    // Without a zone, the time would depend on the host.
    const [time = ""] = /^\d{4}-.+T.+(Z|[+-]\d\d:\d\d)$/.exec(kit["SWARM_RESTORE_AT"] ?? "") ?? [];
    const point = unwrap(chooseRecoveryPoint(await restic.list(), kit, Date.parse(time)));
    const { timeMs } = point.backup;
    remedy = `if the backup is damaged, recover with --at ${new Date(timeMs - 1000).toISOString()}`;
    const saved = await readState(restic, point.backup);
    const context = {
      ...point,
      kit,
      index: saved.header.index + 1,
      ids,
      now,
      findCertificateExpiry,
    };
    const store = prepareRecovery(saved.store, context);
    return { ...saved, store, storeBytes: getCodec("StoreSnapshot").encode(store) };
  } catch (error) {
    if (error instanceof SwarmdError) throw error;
    if (error instanceof RefusalError) remedy = "check the kit and the time";
    throw new SwarmdError(
      "restore-refused",
      `cannot recover the swarm: ${messageOf(error)}; ${remedy}`,
    );
  }
}

/** Reads the state in a backup of the swarm. */
export async function readState(restic: Restic, backup: BackupEntry): Promise<Backup> {
  const file = backup.files.find(({ path }) => path === stateFile);
  if (file === undefined) throw new Error(`backup ${backup.id} lacks the swarm's state`);
  // The file has the swarm's secrets in the clear.
  const directory = await mkdtemp(join(memoryDirectory, "swarmd-restore-"));
  try {
    const path = join(directory, stateFile);
    await pipeline(restic.read(file), createWriteStream(path));
    return await readBackup(path, undefined);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
