// What a manager's store holds according to its own disk, whoever leads: read from the log and snapshots
// of a manager that does not run. One that runs can be read too, if it is not writing.
import { isEqual } from "../../../packages/swarmd/src/core/lib/equal.ts";
import { tableNames } from "../../../packages/swarmd/src/core/store/schema.ts";
import type { ReadView, TableName } from "../../../packages/swarmd/src/core/store/types.ts";
import { KeyStore } from "../../../packages/swarmd/src/shell/identity/keys/key-store.ts";
import { statePaths } from "../../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { LogKeys } from "../../../packages/swarmd/src/shell/manager/raft/keys/log-keys.ts";
import { readStoredState } from "../../../packages/swarmd/src/shell/manager/raft/stored-state.ts";
import { segmentBytesDefault } from "../../../packages/swarmd/src/shell/manager/raft/wal/wal.ts";
import { systemWalFiles } from "../../../packages/swarmd/src/shell/manager/raft/wal/wal-files.ts";
import type { LocalNode } from "../../../scripts/lib/swarm/local-swarm.ts";

/** All but nodes, whose state changes for as long as there is a leader that looks for them. */
const tables: readonly TableName[] = ["cluster", "service", "task", "network"];

/** The objects of a manager's store, each with its table and as JSON, in the order of their ids. */
export async function readStore(node: LocalNode): Promise<readonly string[]> {
  const view = await openStore(node);
  return tables.flatMap((table) =>
    view.find(table, { by: "all" }).map((object) => `${table} ${JSON.stringify(object)}`),
  );
}

/** Every object of a store, by its table and id. */
export type StoredObjects = ReadonlyMap<string, object>;

/** All objects of a manager, of Go's or ours. */
export async function readObjects(stateDirectory: string): Promise<StoredObjects> {
  const view = await openStore({ stateDirectory });
  return new Map(
    tableNames.flatMap((table) =>
      view.find(table, { by: "all" }).map((object) => [`${table} ${object.id}`, object] as const),
    ),
  );
}

/** Throws with the first object that is not the same in both. */
export function assertSameObjects(left: StoredObjects, right: StoredObjects): void {
  for (const key of new Set([...left.keys(), ...right.keys()])) {
    if (isEqual(left.get(key), right.get(key))) continue;
    const [one, other] = [left, right].map((objects) => JSON.stringify(objects.get(key)));
    throw new Error(`${key} differs:\n${one}\n${other}`);
  }
}

/** The whole store of a manager that does not run; a locked one's by the unlock key. */
export async function openStore(
  { stateDirectory }: Pick<LocalNode, "stateDirectory">,
  unlockKey?: Uint8Array,
): Promise<ReadView> {
  const { nodeKey, wal, snapshots } = statePaths(stateDirectory);
  const { dataKeys } = await KeyStore.openExisting(nodeKey, unlockKey);
  if (dataKeys === undefined) throw new Error(`${stateDirectory} has no key for a log`);
  return await readStoredState({
    files: systemWalFiles,
    directories: { wal, snapshots },
    keys: new LogKeys(dataKeys),
    segmentBytes: segmentBytesDefault,
  });
}
