// Describes the progress and outcome of a move.

import { isMoveOver, type MovePhase, type MoveRecord } from "@swarmkit/spec/local-data";
import { formatShellLine } from "@swarmkit/spec/parse";
import { formatRevertCommand } from "@swarmkit/spec/text";
import { type NamesById, nameSome } from "../names.ts";
import { formatBytes } from "../quantity.ts";

const activities: Readonly<Record<Exclude<MovePhase, "done" | "failed">, string>> = {
  requested: "preparing the new task",
  placing: "preparing the new task",
  copying: "copying its volumes while it runs",
  copied: "waiting until the service can spare the task, and no job uses its volumes",
  stopping: "stopping the task",
  syncing: "copying the last changes and verifying the copy",
  synced: "copying the last changes and verifying the copy",
  starting: "starting the new task",
  unknown: "in a phase that this release of swarmctl does not know",
};

export function describeMove(
  key: string,
  move: MoveRecord,
  nodeNames: NamesById,
): { readonly text: string; readonly detail?: string } {
  const { phase, copiedBytes, totalBytes, targetId } = move;
  const target = targetId === "" ? "another node" : (nodeNames.get(targetId) ?? targetId);
  // A job's volumes move without a task.
  const name = move.slot === 0 ? `the data of ${key.replace(/\.0$/, "")}` : key;
  const along = move.companions.length === 0 ? "" : ` with ${nameSome(move.companions)}`;
  if (phase === "done") return { text: `${name} moved to ${target}${along}` };
  if (phase === "failed") return { text: `${name} was not moved: ${move.error}` };
  const isCopySkipped = move.skipsCopy && (phase === "syncing" || phase === "synced");
  const activity = activities[isCopySkipped ? "starting" : phase];
  const text = `${name} is moving ${move.returnReason === "" ? "to" : "back to"} ${target}${along}: ${activity}`;
  if (phase !== "copying" || totalBytes === 0) return { text };
  const copied = formatBytes(Math.min(copiedBytes, totalBytes));
  return { text, detail: `${copied} of ${formatBytes(totalBytes)}` };
}

/** Advises on a move that is done, but whose `replica` is not running. */
export function adviseMoveBack(
  { key, record, replica = key }: { key: string; record: MoveRecord; replica?: string },
  nodeNames: NamesById,
): string {
  const why = `run 'swarmctl task why ${replica}' for details`;
  const source = nodeNames.get(record.sourceId);
  if (source === undefined || record.slot === 0) return why;
  const node = formatShellLine([source]);
  const activate = record.isDrain ? `'swarmctl node activate ${node}' and ` : "";
  const move = `swarmctl service move ${key} ${node}${record.skipsCopy ? " --no-copy" : ""}`;
  return `${why}; to move it back, run ${activate}'${move}'`;
}

/** Tells which old copies a finished move has left, and how to remove them, unless its task is down and may need them. */
export function describeOldCopies(
  move: MoveRecord,
  nodeNames: NamesById,
  isDown = false,
): readonly string[] {
  if (!isMoveOver(move)) return [];
  const unique = move.keptOnlyAs;
  const redundant = move.keptAs.filter((name) => !unique.includes(name));
  const places = [
    {
      nodeId: move.sourceId,
      volumes: move.phase === "done" ? move.copied : [],
      what: "The original data",
    },
    { nodeId: move.targetId, volumes: redundant, what: "The data that the copy replaced" },
  ];
  const target = nodeNames.get(move.targetId) ?? move.targetId;
  const notes = unique.map(
    (name) =>
      `The data that the copy replaced is in no other copy, and is kept on ${target} in volume ${name}; to put it back, run '${formatRevertCommand(name, target)}'`,
  );
  return places
    .filter(({ volumes }) => volumes.length > 0 && !isDown)
    .map(({ nodeId, volumes, what }) => {
      const node = nodeNames.get(nodeId) ?? nodeId;
      const command = `swarmctl volume rm --node ${formatShellLine([node])} ${volumes.join(" ")}`;
      const revert = formatRevertCommand(volumes.length > 1 ? "VOLUME" : volumes.join(), node);
      return `${what} is kept on ${node}; to remove it, run '${command}'; to put it back, run '${revert}'`;
    })
    .concat(notes);
}
