import type { Task } from "../../../packages/proto/gen/types.ts";
import { Allocator } from "../../../packages/swarmd/src/core/allocator/allocator.ts";
import type {
  Batch,
  ReadView,
  WriteTransaction,
} from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";

const guarantee = "allocations";

/**
 * Checks that an incrementally updated allocator matches one rebuilt from the store, so that nothing is leaked or
 * wrongly freed, and that the rebuilt one has no pending work. The store must be idle.
 */
export function compareAllocator(allocator: Allocator, view: ReadView, nowMs: number): void {
  const rebuilt = new Allocator();
  rebuilt.start(toFinished(view), nowMs);
  const [known, expected] = [allocator.describe(), rebuilt.describe()];
  const lost = known.filter((line) => !expected.includes(line));
  const forgotten = expected.filter((line) => !known.includes(line));
  if (known.length === expected.length && lost.length + forgotten.length === 0) return;
  const message = `the leader's allocator has (${lost}), which a new one has not, and lacks (${forgotten})`;
  throw new Violation(guarantee, message);
}

/** Returns a store that fails on any write, except an update to a task that is still waiting for allocation. */
function toFinished(view: ReadView): Batch {
  const read = {
    get: view.get.bind(view),
    find: view.find.bind(view),
    count: view.count.bind(view),
  };
  const fail = (what: string): never => {
    throw new Violation(guarantee, `a new leader's allocator still finds work: ${what}`);
  };
  const transaction: WriteTransaction = {
    ...read,
    create: (table, { id }) => fail(`to create ${table} ${id}`),
    remove: (table, id) => fail(`to remove ${table} ${id}`),
    update: (table, object) => {
      const isWaiting = table === "task" && (object as Task).status.state === "NEW";
      return isWaiting ? { ok: true } : fail(`to update ${table} ${object.id}`);
    },
  };
  return { ...read, update: (change) => change(transaction) };
}
