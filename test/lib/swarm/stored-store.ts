// Reads a manager's store from its own Raft log and snapshots, independently of the leader. The manager must be stopped
// or not currently writing.
import { isEqual } from "../../../packages/swarmd/src/core/lib/equal.ts";
import { tableNames } from "../../../packages/swarmd/src/core/store/schema.ts";
import type { ReadView, TableName } from "../../../packages/swarmd/src/core/store/types.ts";
import { statePaths } from "../../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { openKeyStore } from "../../../packages/swarmd/src/shell/identity/testing/open-key-store.ts";
import { LogKeys } from "../../../packages/swarmd/src/shell/manager/raft/keys/log-keys.ts";
import { readStoredState } from "../../../packages/swarmd/src/shell/manager/raft/stored-state.ts";
import { segmentBytesDefault } from "../../../packages/swarmd/src/shell/manager/raft/wal/wal.ts";
import { systemWalFiles } from "../../../packages/swarmd/src/shell/manager/raft/wal/wal-files.ts";
import type { LocalNode } from "../../../scripts/lib/swarm/local-swarm.ts";

/** Excludes nodes, whose status keeps changing as long as a leader is monitoring them. */
const tables: readonly TableName[] = ["cluster", "service", "task", "network"];

/** Returns the objects in a manager's store as `TABLE JSON` strings, ordered by ID within each table. */
export async function readStore(node: LocalNode): Promise<readonly string[]> {
  const view = await openStore(node);
  return tables.flatMap((table) =>
    view.find(table, { by: "all" }).map((object) => `${table} ${JSON.stringify(object)}`),
  );
}

/** Every object in a store, keyed by table and ID. */
export type StoredObjects = ReadonlyMap<string, object>;

/** Reads all objects of a Go SwarmKit or swarmd manager. */
export async function readObjects(stateDirectory: string): Promise<StoredObjects> {
  const view = await openStore({ stateDirectory });
  return new Map(
    tableNames.flatMap((table) =>
      view.find(table, { by: "all" }).map((object) => [`${table} ${object.id}`, object] as const),
    ),
  );
}

/** Throws on the first object that differs between the two stores. */
export function assertSameObjects(left: StoredObjects, right: StoredObjects): void {
  for (const key of new Set([...left.keys(), ...right.keys()])) {
    if (isEqual(left.get(key), right.get(key))) continue;
    const [one, other] = [left, right].map((objects) => JSON.stringify(objects.get(key)));
    throw new Error(`${key} differs:\n${one}\n${other}`);
  }
}

/** Reads the entire store of a stopped manager. A locked manager requires the unlock key. */
export async function openStore(
  { stateDirectory }: Pick<LocalNode, "stateDirectory">,
  unlockKey?: Uint8Array,
): Promise<ReadView> {
  const { nodeKey, wal, snapshots } = statePaths(stateDirectory);
  const { dataKeys } = await openKeyStore(nodeKey, unlockKey);
  if (dataKeys === undefined) throw new Error(`${stateDirectory} has no key for a log`);
  return await readStoredState({
    files: systemWalFiles,
    directories: { wal, snapshots },
    keys: new LogKeys(dataKeys),
    segmentBytes: segmentBytesDefault,
  });
}
