/**
 * Implements `swarmd --restore FILE`: prepares the state directory for a normal start, with the backed-up store and a
 * single manager. The swarm keeps its ID, CA certificate and tokens. The manager gets a new identity and a log in which
 * it is the only member, so the previous managers are not members.
 *
 * A record in the directory tracks progress. A restore interrupted by a crash must be repeated from the start, with any
 * backup, before a node can start in that directory.
 */

import { createPublicKey } from "node:crypto";
import { mkdir, readdir, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { getCodec } from "@swarmkit/proto";
import type { Cluster } from "@swarmkit/proto/types";
import type { IdSource } from "../../../core/lib/ids.ts";
import { unlockKeyOf } from "../../../core/model/unlock-key.ts";
import { prepareSnapshot } from "../../../core/restore/record-fates.ts";
import { findRestoredAccess, restoredRootNote } from "../../../core/users/restore.ts";
import { toDiskError } from "../../base/disk-error.ts";
import { SwarmdError } from "../../base/errors.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import type { DataKeys } from "../../identity/keys/data-keys.ts";
import {
  createNodeCredentials,
  type NodeIdentity,
  toNodeIdentity,
} from "../../identity/node-identity.ts";
import type { StatePaths } from "../../identity/state-dir/state-paths.ts";
import { exportKey } from "../../tls/export-key.ts";
import { createPrivateKey } from "../../tls/x509.ts";
import { fetchSwarm, readKit } from "../backups/fetch-swarm.ts";
import { LogKeys } from "../raft/keys/log-keys.ts";
import { drawRaftId } from "../raft/raft-id.ts";
import { createRestoredLog } from "../raft/restored-log.ts";
import { segmentBytesDefault } from "../raft/wal/wal.ts";
import { systemWalFiles } from "../raft/wal/wal-files.ts";
import { type Backup, findFileDigest, readBackup } from "./backup-reader.ts";
import { issueOwnCertificate } from "./own-authority.ts";
import { type RestoreRecord, readRestoreRecord, writeRestoreRecord } from "./restore-record.ts";
import { exemptSnapshot } from "./snapshot-files.ts";

/**
 * Number of log indexes skipped before the first new entry. The lost swarm may have continued after the backup and
 * given clients versions that must not be reused with a different meaning.
 */
const restoredIndexGap = 1_000_000;

export interface RestoreOptions {
  /** The paths of a state directory that this process has locked. */
  readonly paths: StatePaths;
  /** Path of the backup file or of a recovery kit. */
  readonly file: string;
  /** The unlock key at the time of the backup, if autolock was enabled. */
  readonly unlockKey: Uint8Array | undefined;
  /** The address that this manager advertises. */
  readonly address: string;
  readonly ids: IdSource;
  /** Milliseconds since the Unix epoch. */
  readonly nowMs: number;
  readonly log: Logger;
  /** For tests. Defaults to 64,000,000. */
  readonly segmentBytes?: number;
}

/** The result of `prepareRestore`. */
export type RestoreOutcome =
  | "restored"
  /** An earlier start already restored this file, and the swarm may have changed since. */
  | "restored-before";

/**
 * Restores a backup into an empty state directory. Rejects with `restore-refused`, or with an error from reading the
 * backup or writing files. After a failure, either nothing has changed or the next attempt starts over.
 */
export async function prepareRestore(options: RestoreOptions): Promise<RestoreOutcome> {
  const { file, log, nowMs, paths } = options;
  const record = await readRestoreRecord(paths);
  if (record?.state === "done" && (await isRestoredFrom(record, file))) {
    const message = "this state directory was already restored from that backup; remove --restore";
    log.warn(message, { file, restoredAt: new Date(record.atMs).toISOString() });
    return "restored-before";
  }
  const source = { digest: await findFileDigest(file), file: resolve(file), atMs: nowMs };
  if (record?.state !== "under-way") await refuseUsed(paths);
  const kit = await readKit(file);
  const backup = await (kit === undefined
    ? readBackup(file, options.unlockKey)
    : fetchSwarm(kit, { cacheDirectory: join(paths.restic, "cache"), ids: options.ids, nowMs }));
  const cluster = findCluster(backup, file);
  const identity = makeIdentity(options, cluster);
  // The restored leader saves a backup at once, and retention would then delete this one. It may be on read-only media.
  await exemptSnapshot(file, cluster.id).catch((error: unknown) =>
    log.warn("cannot exempt the backup from retention; keep a copy of it in another directory", {
      file,
      error: messageOf(error),
    }),
  );
  await writeRestoreRecord(paths, { state: "under-way", ...source });
  await clear(paths);
  const { keys } = await createNodeCredentials(paths, identity, unlockKeyOf(cluster));
  const dataKeys = await keys.loadDataKeys({ create: true });
  await writeLog(options, backup, {
    keys: dataKeys,
    nodeId: identity.nodeId,
    isRecovery: kit !== undefined,
  });
  await writeRestoreRecord(paths, { state: "done", ...source });
  const { clusterId, createdAtMs, index } = backup.header;
  const createdAt = new Date(createdAtMs).toISOString();
  log.info("restored a backup", { file, cluster: clusterId, entry: index, createdAt });
  return "restored";
}

/** After a restore the file is no longer needed, so one that cannot be read is recognized by its path. */
async function isRestoredFrom(record: RestoreRecord, file: string): Promise<boolean> {
  const digest = await findFileDigest(file).catch(() => undefined);
  if (digest !== undefined) return digest === record.digest;
  return record.file === undefined || record.file === resolve(file);
}

/** Only an unused directory may be overwritten. */
async function refuseUsed(paths: StatePaths): Promise<void> {
  const directories = [paths.certificates, paths.raft, join(paths.worker, "tasks")];
  const found = await Promise.all(directories.map(findFile));
  const used = found.find((path) => path !== undefined);
  if (used === undefined) return;
  throw new SwarmdError(
    "restore-refused",
    `the state directory ${paths.root} is not empty: it contains ${used}. A restore requires an ` +
      "empty directory; choose another --state-dir, or move this one aside",
  );
}

/** Returns any file below a directory, ignoring temporary files. */
async function findFile(directory: string): Promise<string | undefined> {
  try {
    const entries = await readdir(directory, { recursive: true, withFileTypes: true });
    const file = entries.find((entry) => entry.isFile() && !entry.name.startsWith(".tmp-"));
    return file === undefined ? undefined : join(file.parentPath, file.name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw toDiskError(error, "read", directory);
  }
}

async function clear(paths: StatePaths): Promise<void> {
  for (const directory of [paths.certificates, paths.raft]) {
    try {
      await rm(directory, { recursive: true, force: true });
      await mkdir(directory, { recursive: true, mode: 0o700 });
    } catch (error) {
      throw toDiskError(error, "empty", directory);
    }
  }
}

/** Creates a new node identity signed by the swarm's CA. */
function makeIdentity({ file, ids, nowMs }: RestoreOptions, cluster: Cluster): NodeIdentity {
  const key = createPrivateKey();
  const subject = { nodeId: ids(), publicKey: createPublicKey(key), nowMs };
  const certificatePem = issueOwnCertificate(cluster, subject);
  if (certificatePem === undefined) {
    throw refused(file, "it has no CA key because the swarm uses an external CA");
  }
  const keyPem = exportKey(key);
  const rootPem = Buffer.from(cluster.rootCa.caCert).toString();
  return toNodeIdentity({ certificatePem, keyPem, rootPem }, "the new certificate");
}

async function writeLog(
  options: RestoreOptions,
  backup: Backup,
  {
    keys,
    nodeId,
    isRecovery,
  }: { readonly keys: DataKeys; readonly nodeId: string; readonly isRecovery: boolean },
): Promise<void> {
  const { address, nowMs, paths, segmentBytes = segmentBytesDefault } = options;
  const { index, term } = backup.header;
  const context = { ids: options.ids, index: index + 1, now: nowMs };
  // `fetchSwarm` has prepared the state of a recovery.
  const changed = isRecovery ? undefined : prepareSnapshot(backup.store, context);
  await createRestoredLog({
    files: systemWalFiles,
    directories: { wal: paths.wal, snapshots: paths.snapshots },
    keys: new LogKeys(keys),
    segmentBytes,
    member: { raftId: drawRaftId(Math.random), nodeId, addr: address },
    index: index + restoredIndexGap,
    term,
    store: changed ? getCodec("StoreSnapshot").encode(changed) : backup.storeBytes,
  });
  const access = findRestoredAccess(backup.store, nowMs);
  if (access === undefined) return;
  options.log.warn(
    "these keys and login rules were restored, even if they were revoked after the backup; review them with 'swarmctl user ls --keys' and 'swarmctl login-rule ls'",
    { keys: access.keys.join(), rules: access.rules.join() },
  );
  options.log.warn(restoredRootNote);
}

function findCluster(backup: Backup, file: string): Cluster {
  const cluster = backup.store.clusters.find(({ id }) => id === backup.header.clusterId);
  if (cluster !== undefined) return cluster;
  throw refused(file, "it has no cluster object");
}

function refused(file: string, why: string): SwarmdError {
  return new SwarmdError(
    "restore-refused",
    `cannot restore a swarm from the backup ${file}: ${why}; use another backup`,
  );
}
