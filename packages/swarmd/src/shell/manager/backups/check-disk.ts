// A directory is filled in place while its service is stopped, so its disk is checked before the stop.

import type { VolumeInspection } from "@swarmkit/spec/local-data";
import { formatBytes } from "@swarmkit/spec/text";
import type { StagedFill } from "../../../core/backups/restores/restore-types.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { waitAtMost } from "../../base/pause.ts";
import { type JobContext, type NodePlace, volumesOn } from "./job-context.ts";

const writeMsMax: Millis = 30_000;

export async function checkWritable(
  context: JobContext,
  place: NodePlace,
  path: string,
  { isReadOnly, pathType }: VolumeInspection,
): Promise<void> {
  const disk = `the disk of ${path} on ${place.hostname}`;
  if (isReadOnly)
    throw new Error(`${disk} is read-only; check the kernel log, and mount it for writing`);
  if (pathType !== "directory") return;
  const [node, abort] = [volumesOn(context, place), new AbortController()];
  const signal = AbortSignal.any([context.signal, abort.signal]);
  const call = { volume: path, operation: "witness" } as const;
  let hasAnswered = false;
  // Any answer shows that the disk does not hang.
  const probe = node
    .ask({ ...call, query: { token: context.ids() } }, signal)
    .then(() => node.ask(call, signal))
    .catch(() => undefined)
    .then(() => (hasAnswered = true));
  await waitAtMost(context.clock, writeMsMax, probe);
  if (hasAnswered) return;
  abort.abort();
  throw new Error(`${disk} does not accept writes; check whether it hangs or is frozen`);
}

/** The present files make room, unless the disk is so full that something else is filling it. */
export async function checkRoom(
  context: JobContext,
  place: NodePlace,
  { bytes: archiveBytes = 0, name, staging }: StagedFill,
  { canForce, freeBytes }: VolumeInspection & { readonly canForce: boolean },
): Promise<void> {
  if (freeBytes === undefined) return;
  const measure = async (volume: string): Promise<number> => {
    const call = { volume, operation: "inspect", query: { size: true } } as const;
    return (await volumesOn(context, place).ask(call, context.signal)).bytes ?? 0;
  };
  // Small files take whole blocks, and so several times their size in an archive.
  // The swap has the better message for a staging volume that is gone.
  const bytes = Math.max(archiveBytes, await measure(staging).catch(() => 0));
  if (bytes <= freeBytes) return;
  const lackingBytes = bytes - freeBytes - (freeBytes > 0 ? await measure(name) : 0);
  if (lackingBytes <= 0) return;
  const lack = `the disk of ${name} on ${place.hostname} lacks about ${formatBytes(lackingBytes)}`;
  throw new Error(
    canForce
      ? `${lack} for the backup; free that much, or add --force if it compresses files`
      : `${lack} for the old copy; free that much`,
  );
}
