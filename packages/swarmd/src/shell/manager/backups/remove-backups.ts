// Removes backups from the repository.
import type { BackupEntry } from "@swarmkit/proto/types";
import { isAppendOnly } from "@swarmkit/spec/backups";
import type { Catalog } from "../../../core/backups/catalog.ts";
import { beginExpiry, recordExpiry, recordRemoval } from "../../../core/backups/expiry.ts";
import type { SaveJob } from "../../../core/backups/save-job.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import { messageOf } from "../../base/message-of.ts";
import { commit, type JobContext } from "./job-context.ts";

/** Throws unless all of them are gone. Before 0.19, restic succeeds even if it could remove nothing. */
export async function removeBackups(
  context: JobContext,
  backups: readonly BackupEntry[],
  reason: string,
): Promise<void> {
  const { restic } = context;
  if (backups.length === 0) return;
  const cause = await restic
    .forget(backups)
    .then(() => "the repository refuses to delete files", messageOf);
  const catalog = await restic.list();
  const leftIds = new Set([...catalog.complete, ...catalog.incomplete].map(({ id }) => id));
  const removed = backups.filter(({ id }) => !leftIds.has(id));
  await commit(context, (tx) => recordRemoval(tx, removed, catalog, reason));
  if (removed.length < backups.length) throw new Error(cause);
}

/** Applies retention to all services after a backup of the swarm. Returns a warning, because that backup has succeeded. */
export async function expireBackups(
  context: JobContext,
  { head, kit, prunes }: SaveJob,
  catalog: Catalog,
): Promise<string> {
  const { restic, signal, store } = context;
  if (isAppendOnly(kit)) return "";
  try {
    const expired = await commit(context, (tx) => beginExpiry(tx, catalog, head.timeMs));
    await removeBackups(context, expired, "expired");
    if (!prunes) return "";
    await restic.prune();
    await store.write((tx) => succeed(recordExpiry(tx, "")));
    return "";
  } catch (error) {
    if (!signal.aborted) await store.write((tx) => succeed(recordExpiry(tx, messageOf(error))));
    return `old backups were not removed: ${messageOf(error)}`;
  }
}
