// Validates the backup policies against the rest of a service's spec.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { hasProjectLabel } from "../labels.ts";
import { listVolumeMounts, slotOfService } from "../local-data/volume-mounts.ts";
import {
  backupCommandPolicy,
  backupMethodPolicy,
  backupPolicy,
  restoreCommandPolicy,
} from "./backup-policies.ts";
import { isPolicySet, namePolicy } from "./policy.ts";

/** A problem that the service already has does not block other changes. */
export function findBackupProblem(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): string | undefined {
  const problem = hasProjectLabel(spec.annotations.labels) ? describe(spec) : undefined;
  return problem !== undefined && problem === (before && describe(before)) ? undefined : problem;
}

function describe(spec: ServiceSpec): string | undefined {
  const [command, method] = [backupCommandPolicy, backupMethodPolicy].map(namePolicy);
  const hasCommand = isPolicySet(backupCommandPolicy, spec);
  const hasMethod = isPolicySet(backupMethodPolicy, spec);
  if (hasCommand && hasMethod)
    return `${command} and ${method} exclude each other: use --backup-command '' or --backup-method none`;
  if (isPolicySet(backupPolicy, spec) && !hasCommand && !hasMethod)
    return `a backup needs either ${command} or ${method}`;
  const needy = [backupMethodPolicy, restoreCommandPolicy].find((it) => isPolicySet(it, spec));
  const hasVolume = (): boolean =>
    listVolumeMounts(slotOfService({ id: "", spec }, 1)).some(({ isWritable }) => isWritable);
  if (needy === undefined || hasVolume()) return undefined;
  return `${namePolicy(needy)} needs a named local volume that the service writes to: mount one, or remove the setting`;
}
