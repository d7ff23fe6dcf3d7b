// Waits until the tasks of removed services are gone.

import { listRecords } from "@swarmkit/proto/records";
import { leaseRecords } from "@swarmkit/spec/records";
import { runRecords } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import type { ControlClient } from "../../client/control-client.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { watchActions, watchSwarm } from "../../operations/watch-swarm.ts";

/** Throws CliError on a timeout. Does not wait for tasks on nodes that are down. */
export async function awaitGone(
  context: CommandContext,
  serviceIds: readonly string[],
): Promise<void> {
  if (serviceIds.length === 0) return;
  const list = (): Promise<Set<string>> => listTaskIds(context, serviceIds);
  await watchSwarm(context, {
    // A watch accepts only 100 entries, so this one is not filtered by service.
    entries: [
      { kind: "task", action: watchActions.remove },
      { kind: "node", action: watchActions.update | watchActions.remove },
    ],
    list,
    async follow(next, deadlineMs, listed) {
      let left = listed;
      while (left.size > 0) {
        const message = await next(deadlineMs);
        if (message === undefined) throw timeout(left.size);
        for (const { object } of message.events) left.delete(object?.task?.id ?? "");
        if (message.events.some(({ object }) => object?.node)) left = await list();
      }
    },
  });
}

/** Adds the runs and one-off tasks, which are removed with their services and may hold networks and volumes. */
export async function withRuns(
  client: ControlClient,
  serviceIds: readonly string[],
): Promise<readonly string[]> {
  const ids = new Set(serviceIds);
  if (ids.size === 0) return [];
  const runs = await listRecords(client, runRecords);
  const leases = await listRecords(client, leaseRecords);
  return [
    ...ids,
    ...runs.flatMap(({ record }) => (ids.has(record.ownerId) ? [record.serviceId] : [])),
    ...leases.flatMap(({ key, record }) => (ids.has(record.ownerId) ? [key] : [])),
  ];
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
