// The messages of tasks that wait for a restore or a recovery.

import type { Task } from "@swarmkit/proto/types";
import { advise, type Remedy } from "../text/action.ts";
import { wireTexts } from "../text/wire-texts.ts";
import { formatRestoreCommand, type RestoreScope } from "./restore-command.ts";

export const recoveryHold: string =
  "waiting for the recovery of the swarm; 'swarmctl backup recover' continues it";

/** The hosts of a drill may have mounted production's share, to which the tasks would then write. */
export function offerCancel(service: string, mayBeDrill = true): string {
  return `to start it on whatever its mounts contain, ${mayBeDrill ? "unless this is a drill, " : ""}run 'swarmctl backup restore ${service} --cancel'`;
}

export function formatVolumeHold(
  volume: string,
  service: string,
  hasFailed: boolean,
  scope: RestoreScope & { readonly error?: string } = {},
  mayBeDrill = true,
): string {
  const remedy = wireTexts.noBackup.parse(scope.error ?? "")
    ? "it has no backup"
    : `fix the cause that 'swarmctl backup status' shows and run '${formatRestoreCommand(service, scope)}' again`;
  return hasFailed
    ? `the restore of ${service} is incomplete; ${remedy}; ${offerCancel(service, mayBeDrill)}`
    : `waiting for volume ${volume} to be restored from ${scope.reverts?.length ? "an old copy" : "a backup"}`;
}

export interface RestoreHold extends Remedy {
  readonly why: string;
}

export function readRestoreHold({ status: { err, state } }: Task): RestoreHold | undefined {
  if (state !== "PENDING") return undefined;
  if (err === recoveryHold)
    return { why: "the swarm is being recovered", ...advise({ kind: "recover" }) };
  if (wireTexts.awaitsNewerMembers.parse(err))
    return { why: "the restored members with newer data start first", remedy: "wait a minute" };
  const [peer] = wireTexts.awaitsPeerRestore.parse(err) ?? [];
  const [, awaited = peer, from = ""] =
    /^waiting for (volume \S+) to be restored(.*)/.exec(err) ?? [];
  if (awaited !== undefined) {
    const advice = advise(
      { kind: "backup-status" },
      (it) => `wait; ${it} shows the state of the restore`,
    );
    return { why: `${awaited} is being restored${from}`, ...advice };
  }
  const [, why, remedy = ""] = /^(the restore of \S+ is incomplete); (.*)/.exec(err) ?? [];
  return why === undefined ? undefined : { why, remedy };
}
