// The shop's database and its shared volume, and the comparison of their contents with the acknowledged writes.
import { describeError, waitUntil } from "../../scripts/lib/base/run.ts";
import type { Lab } from "./lab.ts";
import type { World } from "./operation.ts";
import type { WriteKind } from "./requests.ts";
import { findMissing, parseStored, type Stored } from "./writes.ts";

export interface Store {
  /** The service that is moved, backed up and restored. */
  readonly service: string;
  /** The other services that mount the volume. */
  readonly sharedWith: readonly string[];
  readonly writeKind: WriteKind;
  /** Returns a command that succeeds only if the store has the write. */
  readonly toExistenceTest: (id: number) => string;
  /** Prints the input of `parseStored`. */
  readonly listCommand: readonly string[];
}

const pauseMsMax = 30_000;
const ordersQuery = "SELECT id, floor(extract(epoch FROM created_at) * 1000) FROM orders";

export const database: Store = {
  service: "shop_db",
  sharedWith: [],
  writeKind: "order",
  toExistenceTest: (id) => `psql -U shop -c "SELECT 1 / count(*) FROM orders WHERE id = ${id}"`,
  listCommand: ["psql", "-qAt", "-F:", "-U", "shop", "-c", ordersQuery],
};

export const sharedVolume: Store = {
  service: "shop_uploads",
  sharedWith: ["shop_invoices"],
  writeKind: "file",
  toExistenceTest: (id) => `test -s /files/${id}`,
  listCommand: ["grep", "-r", ".", "/files"],
};

export const stores: readonly Store[] = [database, sharedVolume];

export async function readStore(
  lab: Lab,
  store: Store,
  service: string = store.service,
): Promise<Stored> {
  const { host, container } = await lab.findReplica(service);
  const list = (): Promise<string | undefined> =>
    host.engine.docker("exec", container, ...store.listCommand).catch((error: unknown) => {
      if (describeError(error).includes("paused")) return undefined;
      throw error;
    });
  const what = `a backup to unpause ${service}`;
  return parseStored(await waitUntil(list, { what, timeoutMs: pauseMsMax }));
}

/** Throws unless every service of the store sees every acknowledged write. */
export async function checkWrites({ lab, traffic }: World, store: Store): Promise<void> {
  // Writes that are acknowledged during the read may be missing from its result, so the list is copied first.
  const writes = [...traffic.writes[store.writeKind]];
  for (const service of [store.service, ...store.sharedWith]) {
    const lost = findMissing(writes, await readStore(lab, store, service));
    if (lost.length > 0)
      throw new Error(
        `${service} lacks ${lost.length} of ${writes.length} writes, starting with ${JSON.stringify(lost[0])}`,
      );
  }
}
