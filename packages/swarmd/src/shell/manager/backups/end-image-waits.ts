// A replica that waits because a later image has written its data can start once it has a backup of its own image.

import { restoreRecords } from "@swarmkit/spec/backups";
import { listRestorable } from "../../../core/backups/other-swarms.ts";
import { findSavedImage } from "../../../core/backups/restores/saved-services.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import { endRestoredWaits, listRestoredWaits } from "../../../core/local-data/later-images.ts";
import { findRecord } from "../../../core/records/records.ts";
import type { JobContext } from "./job-context.ts";
import { runSearch } from "./recreate-saved.ts";

/** Call this when all of the restore's data is in place. */
export async function endImageWaits(context: JobContext, key: string): Promise<void> {
  const { restic, store } = context;
  const restore = findRecord(store.view(), restoreRecords, key);
  if (restore === undefined || listRestoredWaits(store.view(), restore).length === 0) return;
  const catalog = await restic.list();
  const { backupId, savedAt } = restore;
  const backup = listRestorable(catalog).find(({ id, service, timeMs }) =>
    backupId === "" ? service === key && timeMs === savedAt : id === backupId,
  );
  if (backup === undefined) return;
  const image = await runSearch(context, findSavedImage(store.view(), catalog, backup), key);
  await store.write((tx) => succeed(endRestoredWaits(tx, restore, image)));
}
