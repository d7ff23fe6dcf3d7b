// Waits until the tasks of removed services are gone.

import { CliError } from "../base/errors.ts";
import { TimedIterator } from "../base/timed-iterator.ts";
import type { CommandContext } from "../framework/context.ts";
import { RetryBudget } from "../operations/retry-budget.ts";

/** Watch action bits. A watch accepts only 100 entries, so this one is not filtered by service. */
const [updated, removed] = [2, 4];

/** Throws CliError on a timeout. Does not wait for tasks on nodes that are down. */
export async function awaitGone(
  context: CommandContext,
  serviceIds: readonly string[],
): Promise<void> {
  if (serviceIds.length === 0) return;
  const deadlineMs = context.now() + (context.timeoutMs ?? Infinity);
  const retries = new RetryBudget(context, { deadlineMs });
  for (;;) {
    try {
      return await watch(context, serviceIds, deadlineMs);
    } catch (error) {
      await retries.backOff(error);
    }
  }
}

async function watch(
  context: CommandContext,
  serviceIds: readonly string[],
  deadlineMs: number,
): Promise<void> {
  const { client, now, pause } = context;
  const entries = [
    { kind: "task", action: removed },
    { kind: "node", action: updated | removed },
  ];
  const messages = new TimedIterator(client.watch({ entries }), pause);
  try {
    // The first message confirms that the watch is established.
    await messages.next(Infinity);
    let left = await listTaskIds(context, serviceIds);
    while (left.size > 0) {
      const result = await messages.next(deadlineMs - now());
      if (result === undefined) throw timeout(left.size);
      if (result.done === true) return await watch(context, serviceIds, deadlineMs);
      const objects = result.value.events.map(({ object }) => object);
      for (const object of objects) left.delete(object?.task?.id ?? "");
      if (objects.some((object) => object?.node)) left = await listTaskIds(context, serviceIds);
    }
  } finally {
    messages.close();
  }
}

async function listTaskIds(
  { client }: CommandContext,
  serviceIds: readonly string[],
): Promise<Set<string>> {
  const [{ tasks }, { nodes }] = await Promise.all([
    client.call("ListTasks", { filters: { serviceIds } }),
    client.call("ListNodes", {}),
  ]);
  const lost = new Set(nodes.filter(({ status }) => status.state === "DOWN").map(({ id }) => id));
  return new Set(tasks.filter(({ nodeId }) => !lost.has(nodeId)).map(({ id }) => id));
}

function timeout(count: number): CliError {
  return new CliError("timeout", {
    what: `${count} ${count === 1 ? "task has" : "tasks have"} not stopped yet`,
    why: "timed out; the shutdown continues in the background",
    remedy: "run 'swarmctl task ls' to see the remaining tasks",
  });
}
