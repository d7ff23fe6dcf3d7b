import type { Cluster, ClusterSpec, DeepPartial, KeyRotation } from "@swarmkit/proto/types";
import { CliError } from "../base/errors.ts";
import { changeNewest } from "./change-newest.ts";
import type { CommandContext } from "./command/context.ts";
import { findCluster } from "./find-object.ts";

/** Updates the spec, and rotates join tokens or the unlock key. Retries on version conflicts. */
export async function changeCluster(
  context: CommandContext,
  seen: Cluster,
  {
    change = (spec) => spec,
    rotation = {},
  }: {
    readonly change?: (spec: ClusterSpec) => ClusterSpec;
    readonly rotation?: DeepPartial<KeyRotation>;
  },
): Promise<Cluster> {
  if (rotation.managerUnlockKey === true) checkLocked(change(seen.spec).encryptionConfig);
  return await changeNewest(seen, {
    look: () => findCluster(context, seen.id),
    write: async ({ id: clusterId, meta, spec }) => {
      const request = { clusterId, clusterVersion: meta.version, spec: change(spec), rotation };
      return (await context.client.call("UpdateCluster", request)).cluster ?? seen;
    },
  });
}

/** Throws CliError if autolock is off, because there is no unlock key to rotate. */
function checkLocked({ autoLockManagers }: Cluster["spec"]["encryptionConfig"]): void {
  if (autoLockManagers) return;
  throw new CliError("failed", {
    what: "there is no unlock key to rotate",
    why: "autolock is not enabled",
    remedy: "run 'swarmctl swarm update --autolock' to enable it and generate a key",
  });
}
