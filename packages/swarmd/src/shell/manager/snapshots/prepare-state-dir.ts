import type { IdSource } from "../../../core/lib/ids.ts";
import type { Logger } from "../../base/log.ts";
import { chooseOwnAddress } from "../../base/net/own-address.ts";
import type { SwarmdFlags } from "../../base/swarmd-flags.ts";
import type { StatePaths } from "../../identity/state-dir/state-paths.ts";
import { refuseHalfRestore } from "./restore-record.ts";

/**
 * Applies `--restore` or `--force-new-cluster` to a state directory before the normal start, and rejects a directory
 * that is unusable. Rejects with a coded error. Workers call this too, so the Raft code is loaded on demand.
 */
export async function prepareStateDir(options: {
  readonly paths: StatePaths;
  readonly flags: SwarmdFlags;
  readonly ids: IdSource;
  /** Milliseconds since the Unix epoch. */
  readonly nowMs: number;
  readonly log: Logger;
}): Promise<void> {
  const { flags, ids, log, nowMs, paths } = options;
  const { forceNewCluster, restore: file, unlockKey } = flags;
  if (file !== undefined) {
    // The manager corrects the address once it is listening and knows its port.
    const address = chooseOwnAddress(flags, flags.listenRemoteApi.port);
    const { prepareRestore } = await import("./restore.ts");
    await prepareRestore({ paths, file, unlockKey, address, ids, nowMs, log });
    return;
  }
  await refuseHalfRestore(paths);
  if (!forceNewCluster) return;
  const { nothingToRecover } = await import("../raft/recovery.ts");
  const { Wal } = await import("../raft/wal/wal.ts");
  const { systemWalFiles } = await import("../raft/wal/wal-files.ts");
  if (!(await Wal.exists(systemWalFiles, paths.wal))) {
    throw nothingToRecover(`there is no Raft log in ${paths.wal}`);
  }
}
