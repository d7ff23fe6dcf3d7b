// Describes the progress and outcome of a move.
import { isMoveOver, type MovePhase, type MoveRecord } from "@swarmkit/spec/stateful";
import type { NamesById } from "./names.ts";
import { formatBytes } from "./quantity.ts";

const activities: Readonly<Record<Exclude<MovePhase, "done" | "failed">, string>> = {
  requested: "preparing the new task",
  placing: "preparing the new task",
  copying: "copying its volumes while it runs",
  copied: "waiting until the service can spare the task",
  stopping: "stopping the task",
  syncing: "copying the last changes and verifying the copy",
  synced: "copying the last changes and verifying the copy",
  starting: "starting the new task",
};

export function describeMove(
  name: string,
  move: MoveRecord,
  nodeNames: NamesById,
): { readonly text: string; readonly detail?: string } {
  const { phase, copiedBytes, totalBytes, targetId } = move;
  const target = targetId === "" ? "another node" : (nodeNames.get(targetId) ?? targetId);
  if (phase === "done") return { text: `${name} moved to ${target}` };
  if (phase === "failed") return { text: `${name} was not moved: ${move.error}` };
  const text = `${name} is moving to ${target}: ${activities[phase]}`;
  if (phase !== "copying" || totalBytes === 0) return { text };
  const copied = formatBytes(Math.min(copiedBytes, totalBytes));
  return { text, detail: `${copied} of ${formatBytes(totalBytes)}` };
}

/** Tells which old copies a finished move has left, and how to remove them. */
export function describeOldCopies(move: MoveRecord, nodeNames: NamesById): readonly string[] {
  if (!isMoveOver(move)) return [];
  const places = [
    {
      nodeId: move.sourceId,
      volumes: move.phase === "done" ? move.copied : "",
      what: "The original data",
    },
    { nodeId: move.targetId, volumes: move.keptAs, what: "The data that the copy replaced" },
  ];
  return places
    .filter(({ volumes }) => volumes !== "")
    .map(({ nodeId, volumes, what }) => {
      const node = nodeNames.get(nodeId) ?? nodeId;
      const command = `swarmctl volume rm --node ${node} ${volumes.replaceAll(",", " ")}`;
      return `${what} is kept on ${node}; to remove it, run '${command}'`;
    });
}
