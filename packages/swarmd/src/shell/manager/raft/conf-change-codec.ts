import {
  getCodec,
  type RaftpbConfChangeTransition,
  type RaftpbConfChangeType,
} from "@swarmkit/proto";
import {
  type ConfChange,
  type ConfChangeTransition,
  type ConfChangeType,
  type ConfChangeV2,
  type Entry,
  isConfChangeV2,
} from "@swarmkit/raft";
import { SwarmdError } from "../../base/errors.ts";

/** Maps local names to raftpb's. */
const changeTypes: Readonly<Record<ConfChangeType, RaftpbConfChangeType>> = {
  "add-node": "ConfChangeAddNode",
  "remove-node": "ConfChangeRemoveNode",
  "update-node": "ConfChangeUpdateNode",
  "add-learner-node": "ConfChangeAddLearnerNode",
};

const transitions: Readonly<Record<ConfChangeTransition, RaftpbConfChangeTransition>> = {
  auto: "ConfChangeTransitionAuto",
  "joint-implicit": "ConfChangeTransitionJointImplicit",
  "joint-explicit": "ConfChangeTransitionJointExplicit",
};

/**
 * Encodes the data of a "conf-change" or "conf-change-v2" entry. Leaving a joint configuration is encoded as empty
 * data.
 */
export function encodeConfChange(change: ConfChange | ConfChangeV2): Uint8Array {
  if (!isConfChangeV2(change)) {
    const { id, nodeId, type, context } = change;
    return getCodec("RaftpbConfChange").encode({ id, nodeId, type: changeTypes[type], context });
  }
  const { transition, changes, context } = change;
  if (transition === "auto" && changes.length + context.length === 0) return new Uint8Array();
  return getCodec("RaftpbConfChangeV2").encode({
    transition: transitions[transition],
    changes: changes.map(({ type, nodeId }) => ({ type: changeTypes[type], nodeId })),
    context,
  });
}

/** Decodes the membership change in an entry. Throws `wal-unsupported` for an unknown type. */
export function decodeConfChange(entry: Entry): ConfChange | ConfChangeV2 {
  if (entry.type === "conf-change") {
    const { context, id, nodeId, type } = getCodec("RaftpbConfChange").decode(entry.data);
    return { id, type: translate(changeTypes, type, entry), nodeId, context };
  }
  const plain = getCodec("RaftpbConfChangeV2").decode(entry.data);
  return {
    transition: translate(transitions, plain.transition, entry),
    changes: plain.changes.map(({ type, nodeId }) => ({
      type: translate(changeTypes, type, entry),
      nodeId,
    })),
    context: plain.context,
  };
}

/** Maps a raftpb name to the local one. */
function translate<Ours extends string>(
  table: Readonly<Record<Ours, string>>,
  theirs: string,
  entry: Entry,
): Ours {
  for (const ours in table) if (table[ours] === theirs) return ours;
  throw new SwarmdError(
    "wal-unsupported",
    `entry ${entry.index} of the Raft log is a membership change (${entry.type}, ${theirs}) ` +
      "that this version does not support: use the Docker Engine or swarmd version that wrote it",
  );
}
