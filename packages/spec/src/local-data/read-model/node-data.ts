// Says which data a node has, whether or not a task uses it now.
import { type CopyRecord, copyRecords } from "../../records/volume-copies.ts";
import { listRecordsOn, type SwarmState } from "../../swarm-state.ts";
import { type DirectoryRecord, directoryRecords } from "../directories.ts";
import { type SlotRecord, slotRecords } from "../records.ts";

export interface NodeData {
  /** Includes old and missing copies. */
  readonly volumes: readonly CopyRecord[];
  /** The paths that slots have last had on the node. */
  readonly directories: readonly DirectoryRecord[];
  /** The slots that have last run on the node. They stand in for the data that has no record of its own. */
  readonly slots: readonly SlotRecord[];
}

export function listDataOn(state: SwarmState, nodeId: string): NodeData {
  return {
    volumes: listRecordsOn(state, copyRecords, nodeId),
    directories: listRecordsOn(state, directoryRecords, nodeId),
    slots: listRecordsOn(state, slotRecords, nodeId),
  };
}
