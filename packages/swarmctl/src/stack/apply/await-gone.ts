// Waits until the tasks of removed services are gone.

import { listRecords } from "@swarmkit/proto/records";
import type { Task } from "@swarmkit/proto/types";
import { describeRefusedStop } from "@swarmkit/spec/problems";
import { leaseRecords } from "@swarmkit/spec/records";
import { runRecords } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import type { ControlClient } from "../../client/control-client.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  describeUnconfirmedStop,
  toRefusedStopError,
} from "../../operations/rollout/stopping-tasks.ts";
import { watchActions, watchSwarm } from "../../operations/watch-swarm.ts";

interface Remaining {
  readonly ids: Set<string>;
  /** About the tasks that are not waited for. */
  readonly warnings: readonly string[];
}

/** Throws CliError on a timeout, or if a task refuses to stop. Only warns of tasks on nodes that are down. */
export async function awaitGone(
  context: CommandContext,
  serviceIds: readonly string[],
): Promise<void> {
  if (serviceIds.length === 0) return;
  const list = (): Promise<Remaining> => listRemaining(context, serviceIds);
  await watchSwarm(context, {
    // A watch accepts only 100 entries, so this one is not filtered by service.
    entries: [
      { kind: "task", action: watchActions.update | watchActions.remove },
      { kind: "node", action: watchActions.update | watchActions.remove },
    ],
    list,
    async follow(next, deadlineMs, listed) {
      let left = listed;
      while (left.ids.size > 0) {
        const message = await next(deadlineMs);
        if (message === undefined) throw timeout(left.ids.size);
        for (const { action, object: { task } = {} } of message.events) {
          if (task === undefined || !left.ids.has(task.id)) continue;
          if (action === "WATCH_ACTION_REMOVE") left.ids.delete(task.id);
          else checkStop(task);
        }
        if (message.events.some(({ object }) => object?.node)) left = await list();
      }
      for (const warning of left.warnings) context.report({ kind: "warning", text: warning });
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

async function listRemaining(
  { client }: CommandContext,
  serviceIds: readonly string[],
): Promise<Remaining> {
  const [{ tasks }, { nodes }] = await Promise.all([
    client.call("ListTasks", { filters: { serviceIds } }),
    client.call("ListNodes", {}),
  ]);
  const lost = new Map(nodes.filter((it) => it.status.state === "DOWN").map((it) => [it.id, it]));
  const awaited = tasks.filter(({ nodeId }) => !lost.has(nodeId));
  for (const task of awaited) checkStop(task);
  return {
    ids: new Set(awaited.map(({ id }) => id)),
    warnings: tasks.flatMap((task) => describeUnconfirmedStop(task, lost.get(task.nodeId)) ?? []),
  };
}

function checkStop(task: Task): void {
  if (describeRefusedStop(task) !== undefined) throw toRefusedStopError(task);
}

function timeout(count: number): CliError {
  return new CliError("timeout", {
    what: `${count} ${count === 1 ? "task has" : "tasks have"} not stopped yet`,
    why: "timed out; the shutdown continues in the background",
    remedy: "run 'swarmctl task ls' to see the remaining tasks",
  });
}
