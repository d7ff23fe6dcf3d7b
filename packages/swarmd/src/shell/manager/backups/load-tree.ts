// Loads a tree into a staging volume. Only a manager can read the repository, so any other node gets an archive of a
// manager's temporary copy. `restic dump` needs no copy, but loses hard links, special files and fractions of seconds.
import type { BackupTree } from "@swarmkit/proto/types";
import { listTreeReaders } from "../../../core/backups/trees.ts";
import { relayPrefix, scratchPrefix } from "../../../core/local-data/volume-request.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import { messageOf } from "../../base/message-of.ts";
import { type JobContext, type NodePlace, removeStaged, volumesOn } from "./job-context.ts";

interface TreeLoad {
  readonly tree: BackupTree;
  readonly idShift: string;
  readonly target: NodePlace;
  readonly volume: string;
  /** Loads an archive on the target, and returns its staging volume. */
  readonly extract: (archive: AsyncIterable<Uint8Array>) => Promise<string>;
}

/** Returns the staging volume on the target. */
export async function loadTree(context: JobContext, load: TreeLoad): Promise<string> {
  const { restic, signal, store } = context;
  const { extract, idShift, target, tree, volume } = load;
  // Under a fixed name, the next job removes the copy that a lost leader has left.
  const relay = `${relayPrefix}${volume.startsWith(scratchPrefix) ? "verify" : "restore"}`;
  const errors: string[] = [];
  for (const reader of listTreeReaders(store.view(), target.nodeId)) {
    const node = volumesOn(context, { nodeId: reader.id, hostname: hostOf(reader) });
    const isTarget = reader.id === target.nodeId;
    const demand = isTarget ? { idShift } : { room: tree.bytes };
    const query = { tree: tree.snapshotId, ...demand };
    try {
      const call = { volume: isTarget ? volume : relay, operation: "restore", query } as const;
      const reply = await node.ask(call, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        if (isTarget) throw error;
        errors.push(messageOf(error));
      });
      if (reply === undefined) continue;
      if ("staging" in reply) {
        const send = {
          volume: reply.staging,
          operation: "export",
          query: { strict: true },
        } as const;
        return isTarget ? reply.staging : await extract(node.stream(send, signal));
      }
      errors.push(`${hostOf(reader)}: ${reply.error}`);
      await restic.reportReadFailure(reply.evidence);
      if (reply.evidence !== "") throw new Error(errors.at(-1));
      // During an outage, each manager would wait for the repository in turn.
      await restic.checkReadable();
    } finally {
      if (!isTarget) await removeStaged(node, [relay]);
    }
  }
  const why = errors.join("; ") || "none is ready and has access to its engine's volumes";
  const isWorker = store.view().get("node", target.nodeId)?.role !== "MANAGER";
  const remedy = isWorker ? `; fix that, or promote ${target.hostname} for the restore` : "";
  throw new Error(`no manager can unpack the backup: ${why}${remedy}`);
}
