// A move ends once its tasks are running. The command succeeds only if they stay up, by the same measure as a restore.

import type { Stored } from "@swarmkit/proto/records";
import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { listMoveTaskIds, type MoveRecord, slotKey } from "@swarmkit/spec/local-data";
import { findCrashed, startMsMax, upMsMin } from "@swarmkit/spec/local-data-operations";
import { toMs } from "@swarmkit/spec/text";
import type { CommandContext } from "../command/context.ts";
import { poll } from "../poll.ts";

type Move = Pick<Stored<MoveRecord>, "key" | "record">;

export interface Crash extends Move {
  /** The replica that is down, which can be a companion of the move's own. */
  readonly replica: string;
  readonly why: string;
}

interface Replica {
  readonly move: Move;
  /** The task that the move has started. */
  readonly first: Task;
  /** By ID, because the task history may be shorter than a crash loop. */
  readonly ended: Map<string, Task>;
  /** By the client's clock, which cannot be compared with the times of a task. */
  running?: { readonly id: string; readonly since: number };
}

/** Resolves with the first replica that goes down, or with undefined once all have stayed up. */
export async function watchMoved(
  context: CommandContext,
  moves: readonly Move[],
  isQuiet: boolean,
): Promise<Crash | undefined> {
  const idPrefixes = moves.flatMap(({ record }) => listMoveTaskIds(record)).filter(Boolean);
  if (idPrefixes.length === 0) return undefined;
  const list = async (filters: object) =>
    (await context.client.call("ListTasks", { filters })).tasks;
  const beganAt = context.now();
  let replicas: readonly Replica[] | undefined;
  return await poll<Crash | undefined>(context, { operation: "the start", isQuiet }, async () => {
    replicas ??= (await list({ idPrefixes })).flatMap((first) => {
      const move = moves.find(({ record }) => listMoveTaskIds(record).includes(first.id));
      return move ? { move, first, ended: new Map() } : [];
    });
    if (replicas.length === 0) return { result: undefined };
    const tasks = await list({ serviceIds: replicas.map(({ first }) => first.serviceId) });
    const lines = [];
    for (const it of replicas) {
      const replica = slotKey(it.first.serviceAnnotations.name, it.first.slot);
      const verdict = judge(it, tasks, context.now());
      if (verdict === "settled") continue;
      if (verdict !== "starting") return { result: { ...it.move, replica, ...verdict } };
      const why = `it is not up after ${startMsMax / 60_000} minutes`;
      if (context.now() - beganAt >= startMsMax) return { result: { ...it.move, replica, why } };
      lines.push({ text: `${replica}: waiting for the task to stay up` });
    }
    return lines.length > 0 ? { lines } : { result: undefined };
  });
}

function judge(
  replica: Replica,
  all: readonly Task[],
  now: number,
): "settled" | "starting" | { readonly why: string } {
  const { ended, first } = replica;
  const tasks = all.filter((it) => it.serviceId === first.serviceId && it.slot === first.slot);
  for (const task of tasks) {
    const isSince = toMs(task.meta.createdAt) >= toMs(first.meta.createdAt);
    const hasEnded = ["COMPLETE", "FAILED", "REJECTED"].includes(task.status.state);
    if (isSince && hasEnded) ended.set(task.id, task);
  }
  const crashed = findCrashed(tasks, [...ended.values()]);
  if (crashed) return { why: `its task has ended: ${crashed.status.err || crashed.status.state}` };
  const wanted = tasks.filter(isWanted);
  const running = wanted.find(({ status }) => status.state === "RUNNING");
  if (running !== undefined) {
    if (replica.running?.id !== running.id) replica.running = { id: running.id, since: now };
    return now - replica.running.since >= upMsMin ? "settled" : "starting";
  }
  const waiting = wanted.find(({ nodeId, status }) => nodeId === "" && status.err !== "");
  if (waiting !== undefined && ended.size > 0) return { why: waiting.status.err };
  // A replica that has been removed, or has lost its node, says nothing about the move.
  return waiting || wanted.length === 0 ? "settled" : "starting";
}
