// What to tell a user who restores a backup that the service's verify command has rejected.

import { formatTime } from "../docker/time.ts";
import { formatShellLine } from "../parse/index.ts";
import type { Verification } from "./verification.ts";

/** `target` is the argument and the flags that `backup restore` needs besides --id. Returns undefined unless the backup has failed. */
export function describeFailedBackup(
  { backupId: verifiedId, failedIds, savedAt }: Verification,
  { id, service }: { readonly id: string; readonly service: string },
  target: readonly string[] = [service],
): { readonly reason: string; readonly remedy: string } | undefined {
  if (!failedIds.includes(id)) return undefined;
  const restore = formatShellLine(["swarmctl", "backup", "restore", ...target, "--id", verifiedId]);
  const list = formatShellLine(["swarmctl", "backup", "ls", service]);
  const time = formatTime({ seconds: Math.floor(savedAt / 1000), nanos: 0 }, "T", "Z");
  return {
    reason: `backup ${id} of ${service} has failed its verification, so the service may not work with its data`,
    remedy:
      verifiedId === "" || failedIds.includes(verifiedId)
        ? `no verified backup is known, so choose one from '${list}' with --id`
        : `to restore the last verified backup, ${verifiedId} of ${time}, run '${restore}'`,
  };
}
