// The operator's requests about moves, as swarmctl makes them.

import {
  isMoveOver,
  moveRecords,
  newMove,
  slotKey,
} from "../../../packages/spec/src/local-data/index.ts";
import { moveVolumesPolicy, withPolicy } from "../../../packages/spec/src/policies/index.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import {
  findRecord,
  listRecords,
  putRecord,
  removeRecord,
} from "../../../packages/swarmd/src/core/records/records.ts";
import type { ReadView, WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";

export interface WantedMove {
  readonly name: string;
  readonly slot: number;
  readonly targetId: string;
  /** What to do about a move of the slot that is in progress. */
  readonly ifBusy: "leave" | "cancel" | "remove";
}

export function requestMove(tx: WriteTransaction, wanted: WantedMove): Outcome<unknown> {
  const { name, slot, targetId, ifBusy } = wanted;
  const key = slotKey(name, slot);
  const [service] = tx.find("service", { by: "name", name });
  const earlier = findRecord(tx, moveRecords, key);
  if (earlier === undefined || isMoveOver(earlier)) {
    const move = { ...newMove, serviceId: service?.id ?? "", slot, targetId };
    putRecord(tx, moveRecords, key, move);
  } else if (ifBusy === "remove") removeRecord(tx, moveRecords, key);
  else if (ifBusy === "cancel") putRecord(tx, moveRecords, key, { ...earlier, error: "canceled" });
  return succeed(undefined);
}

export function setMoveVolumes(tx: WriteTransaction, id: string, isOn: boolean): Outcome<unknown> {
  const node = tx.get("node", id);
  if (node) tx.update("node", { ...node, spec: withPolicy(node.spec, moveVolumesPolicy, isOn) });
  return succeed(undefined);
}

export function findMoveTrouble(view: ReadView): string | undefined {
  const [key, move] = [...listRecords(view, moveRecords)].find(([, one]) => !isMoveOver(one)) ?? [];
  return move && `the move of ${key} is still ${move.phase}`;
}
