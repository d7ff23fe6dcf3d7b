// The slots that take part in a move: its own, and those that share its volumes.
import type { Service, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { keyOfSlot } from "@swarmkit/spec/data-model";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { listMoveTaskIds, type MoveRecord } from "@swarmkit/spec/local-data";
import type { Millis } from "../../lib/time.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";
import type { RestartSupervisor } from "../restart/restart-supervisor.ts";

export interface MoveWorld {
  readonly transaction: WriteTransaction;
  readonly restarts: RestartSupervisor;
  /** The service of the move's own slot, in the version that the slot runs. */
  readonly service: Service;
  readonly now: Millis;
}

export interface Member {
  readonly key: string;
  readonly service: Service;
  readonly slot: number;
  /** Empty until the slot's task on the target has been created. */
  readonly taskId: string;
  /** That task, unless it has been deleted. */
  readonly incoming: Task | undefined;
  /** The slot's other tasks. */
  readonly others: readonly Task[];
  readonly wanted: readonly Task[];
}

/** Omits the companions whose services have been removed. A job's volumes move as slot 0, which has no task. */
export function listMembers(view: ReadView, own: Service, move: MoveRecord): readonly Member[] {
  const taskIds = listMoveTaskIds(move);
  const keys = [keyOfSlot(own, move.slot), ...move.companions];
  return keys.flatMap((key, index) => {
    const dot = key.lastIndexOf(".");
    const [stored] = view.find("service", { by: "name", name: key.slice(0, dot) });
    const [slot, taskId] = [Number(key.slice(dot + 1)), taskIds[index] ?? ""];
    if (stored === undefined || slot === 0) return [];
    const service = findVersionFor(view, stored, { slot, nodeId: "" });
    const tasks = view.find("task", { by: "slot", serviceId: service.id, slot });
    const others = tasks.filter(({ id }) => id !== taskId);
    const incoming = tasks.find(({ id }) => id === taskId);
    return { key, service, slot, taskId, incoming, others, wanted: others.filter(isWanted) };
  });
}

/** Names the member in a reason that would otherwise seem to concern the move's own slot. */
export function blame(
  { service }: MoveWorld,
  move: MoveRecord,
  member: Member,
  reason: string,
): string {
  const isOwn = member.service.id === service.id && member.slot === move.slot;
  return isOwn ? reason : `${member.key} shares its volumes and must move too, but ${reason}`;
}
