// Says which of a service's mounts its backups are meant to have. It needs only the spec, so clients use it too.
import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { hostPathOf } from "../local-data/directories.ts";
import { isAnonymousSource, isSystemPath } from "../local-data/local-volumes.ts";
import { roleOf } from "../local-data/protection.ts";
import { splitMark } from "../pods/members.ts";
import { backupExcludePolicy } from "../policies/backup-policies.ts";
import { normalizeTarget } from "../policies/data-policies.ts";
import { type Labeled, readPolicy } from "../policies/policy.ts";

/** Omits the host's own files, memory, and the mounts that are marked as scratch space. */
export function listWritableMounts(spec: ServiceSpec): readonly Mount[] {
  return (spec.task.container?.mounts ?? []).filter(
    (mount) =>
      !mount.readonly &&
      ["BIND", "CLUSTER", "VOLUME"].includes(mount.type) &&
      mount.volumeOptions?.driverConfig?.options["type"] !== "tmpfs" &&
      !(hostPathOf(mount) !== "" && isSystemPath(hostPathOf(mount))) &&
      roleOf(spec, mount) !== "scratch",
  );
}

/** Returns the path in the container, without the name of a pod's member. */
export function toContainerPath(target: string): string {
  return normalizeTarget(splitMark(target)[1]);
}

export function isExcluded(spec: Labeled, target: string): boolean {
  return readPolicy(backupExcludePolicy, spec).includes(toContainerPath(target));
}

/** Users know an anonymous volume only by its path in the container, even if it is kept or adopted. */
export function nameMount({ source, target }: Pick<Mount, "source" | "target">): string {
  return isAnonymousSource(source) ? `the anonymous volume at ${toContainerPath(target)}` : source;
}
