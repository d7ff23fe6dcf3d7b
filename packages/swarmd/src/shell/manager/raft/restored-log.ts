import { getCodec, type RaftMember } from "@swarmkit/proto";
import type { LogKeys } from "./keys/log-keys.ts";
import { composeSnapshotData } from "./snapshot/snapshot-data.ts";
import { SnapshotFiles } from "./snapshot/snapshot-files.ts";
import { Wal } from "./wal/wal.ts";
import type { WalFiles } from "./wal/wal-files.ts";

/** The initial state of a restored log. */
export interface RestoredLogOptions {
  readonly files: WalFiles;
  /** Neither directory may contain a log. */
  readonly directories: { readonly wal: string; readonly snapshots: string };
  readonly keys: LogKeys;
  readonly segmentBytes: number;
  /** The only member. */
  readonly member: Pick<RaftMember, "raftId" | "nodeId" | "addr">;
  readonly index: number;
  readonly term: number;
  /** An encoded StoreSnapshot. */
  readonly store: Uint8Array;
}

/** Creates the log of a single-member group whose entire history is one snapshot. */
export async function createRestoredLog(options: RestoredLogOptions): Promise<void> {
  const { directories, files, index, keys, segmentBytes, store, term } = options;
  const member = getCodec("RaftMember").create(options.member);
  const snapshots = new SnapshotFiles(files, directories.snapshots, keys);
  await snapshots.prepare();
  const walOptions = { files, directory: directories.wal, keys, segmentBytes };
  const wal = await Wal.create(walOptions, getCodec("RaftMember").encode(member));
  try {
    const metadata = { index, term, confState: { voters: [member.raftId] } };
    wal.appendSnapshot(metadata);
    wal.append([], { term, vote: undefined, commit: index });
    await wal.flush({ sync: true });
    const membership = getCodec("ClusterSnapshot").encode({ members: [member], removed: [] });
    await snapshots.save({ metadata, data: composeSnapshotData({ membership, store }) });
  } finally {
    await wal.close();
  }
}
