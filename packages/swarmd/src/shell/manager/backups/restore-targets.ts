// Asks the nodes about the copies that a restore is about to replace.

import type { HeldCopy, RestoreStep } from "@swarmkit/spec/backups";
import { sharedSite, usersOf } from "@swarmkit/spec/data-model";
import { toHostName } from "@swarmkit/spec/directories";
import { listNewerCopies } from "../../../core/backups/restores/recovered-volumes.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { toHeld } from "../../../core/local-data/restore-holds.ts";
import { NodeError } from "../local-data/node-volumes.ts";
import { type JobContext, volumesOn } from "./job-context.ts";
import { selectSharing } from "./shared-directories.ts";

/** For a node that the restore can do without. */
export const answerMsMax: Millis = 10_000;

export function limitAnswer({ signal }: JobContext): AbortSignal {
  return AbortSignal.any([signal, AbortSignal.timeout(answerMsMax)]);
}

/** Returns the steps whose copy has another service's newer backup, on their node or through a share. */
export async function findSuperseded(
  context: JobContext,
  serviceId: string,
  steps: readonly RestoreStep[],
  note: (text: string) => void,
): Promise<readonly RestoreStep[]> {
  const view = context.store.view();
  const superseded = new Set<RestoreStep>();
  for (const { name, nodeId, service } of listNewerCopies(view, serviceId)) {
    const node = view.get("node", nodeId);
    const named = steps.filter((it) => it.name === name && !superseded.has(it));
    const distant = named.filter((it) => it.kind === "path" && it.nodeId !== nodeId);
    const sharing =
      node?.status.state === "READY"
        ? await selectSharing(context, name, toHostName(node), distant)
        : [];
    for (const step of named.filter((it) => it.nodeId === nodeId || sharing.includes(it))) {
      superseded.add(step);
      note(`volume ${name} has the newer backup of ${service}`);
    }
  }
  return [...superseded];
}

/** Only a path's node can say that it is local before a task has written files to it, so its other users' nodes are asked. */
export async function listHeld(
  context: JobContext,
  serviceId: string,
  steps: readonly RestoreStep[],
): Promise<readonly HeldCopy[]> {
  const view = context.store.view();
  const apart = new Map<string, readonly string[]>();
  for (const step of steps) {
    if (step.kind !== "path" || step.site === sharedSite || apart.has(step.name)) continue;
    const users = usersOf(view, step).filter((it) => it.serviceId !== serviceId);
    const answers = [...new Set(users.map((it) => it.nodeId))].map((nodeId) =>
      volumesOn(context, { nodeId, hostname: nodeId })
        .ask({ volume: step.name, operation: "inspect" }, limitAnswer(context))
        .then(
          ({ isLocal }) => (isLocal ? [nodeId] : []),
          () => [],
        ),
    );
    apart.set(step.name, (await Promise.all(answers)).flat());
  }
  return steps.map((it) =>
    toHeld(it, it.hostname, it.site === sharedSite ? [] : apart.get(it.name)),
  );
}

/** A node removes its staging volumes when it restarts, which must not leave the service partly restored. */
export async function checkStaged(
  context: JobContext,
  steps: readonly RestoreStep[],
): Promise<void> {
  for (const step of steps)
    await volumesOn(context, step)
      .ask({ volume: step.staging, operation: "checkpoint" }, context.signal)
      .catch((error: unknown) => {
        if (!(error instanceof NodeError && error.status === 404)) throw error;
        throw new Error(
          `the loaded data for ${step.name} has been removed from ${step.hostname}; see whether swarmd has restarted there`,
        );
      });
}
