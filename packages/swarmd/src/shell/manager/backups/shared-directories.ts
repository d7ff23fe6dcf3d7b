// Finds the slots whose bind mounts are the same directories. A wrong match would lose a replica's files, and cloned hosts
// have equal inodes, times and mount sources, so the only evidence is that one node sees a file that the other has just created.
import { toData } from "@swarmkit/spec/data-model";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import { witnessPrefix } from "../../../core/local-data/volume-request.ts";
import { cleanUpTimeoutMs, type JobContext, type NodePlace, volumesOn } from "./job-context.ts";

/**
 * Maps each slot to the later ones that share all of its data, which get no entry of their own. `listCommon` returns the
 * names of two slots' data, or nothing if the slots are known to differ.
 */
export async function groupSharers<Slot extends NodePlace>(
  context: JobContext,
  slots: readonly Slot[],
  listCommon: (first: Slot, other: Slot) => readonly string[],
): Promise<ReadonlyMap<Slot, readonly Slot[]>> {
  const groups = new Map<Slot, readonly Slot[]>();
  const left = new Set(slots);
  for (const first of left) {
    left.delete(first);
    let sharers = [...left].filter((other) => {
      const names = listCommon(first, other);
      return names.length > 0 && names.every((name) => toData(name).kind === "path");
    });
    for (const path of new Set(sharers.flatMap((other) => listCommon(first, other)))) {
      const distant = sharers.filter((it) => it.nodeId !== first.nodeId);
      const proven = await selectSharing(context, path, first, distant);
      sharers = sharers.filter((it) => !distant.includes(it) || proven.includes(it));
    }
    for (const sharer of sharers) left.delete(sharer);
    groups.set(first, sharers);
  }
  return groups;
}

export function inspectOn(
  context: JobContext,
  place: NodePlace,
  volume: string,
): Promise<VolumeInspection> {
  return volumesOn(context, place).ask({ volume, operation: "inspect" }, context.signal);
}

/** Returns the other nodes that have the same directory as the first. */
export async function selectSharing(
  context: JobContext,
  path: string,
  first: NodePlace,
  others: readonly NodePlace[],
): Promise<readonly NodePlace[]> {
  if (others.length === 0) return [];
  // Comparing inodes first keeps the witness file out of most directories that are not shared.
  const { inode } = await inspectOn(context, first, path);
  const found = await Promise.all(others.map((it) => inspectOn(context, it, path)));
  const likely = others.filter((_, at) => inode !== undefined && found[at]?.inode === inode);
  if (likely.length === 0) return [];
  const [node, token] = [volumesOn(context, first), context.ids()];
  const call = { volume: path, operation: "witness" } as const;
  try {
    await node.ask({ ...call, query: { token } }, context.signal);
    const witness = `${path}/${witnessPrefix}${token}`;
    const seen = await Promise.all(likely.map((it) => inspectOn(context, it, witness)));
    return likely.filter((_, at) => seen[at]?.pathType === "file");
  } catch {
    // A full or read-only directory must still be saved.
    context.signal.throwIfAborted();
    return [];
  } finally {
    // The next job removes a file that this request leaves.
    await node.ask(call, AbortSignal.timeout(cleanUpTimeoutMs)).catch(() => undefined);
  }
}
