// The records of a removed service's data keep the parts of its spec that concern data, so that its return can be compared
// as an update is.

import type {
  ConfigReference,
  LastMounts,
  Mount,
  SecretReference,
  Service,
  TaskSpec,
} from "@swarmkit/proto/types";
import { currentKey, recoveryRecords } from "../backups/records.ts";
import { listMembers } from "../pods/members.ts";
import { autoscalePolicy } from "../policies/autoscale-policy.ts";
import { mountRolesPolicy, protectDataPolicy } from "../policies/data-policies.ts";
import { clusterPolicy } from "../policies/member-policies.ts";
import { stickyVolumesPolicy } from "../policies/service-policies.ts";
import { parseJson } from "../records/json-fields.ts";
import type { CopyRecord } from "../records/volume-copies.ts";
import { stackLabel } from "../stack/labels.ts";
import { findRecord, findResources, type SwarmState } from "../swarm-state.ts";
import { toMs } from "../text/time.ts";
import { hostPathOf } from "./directories.ts";
import { unmountedKey, unmountedRecords } from "./records.ts";
import { type RedisFiles, readRedisFiles } from "./redis-files.ts";
import { findStatedDirectory, isRedis, listRedisFileFlags } from "./server-directory.ts";

const keptLabels: readonly string[] = [
  stackLabel,
  ...[autoscalePolicy, clusterPolicy, mountRolesPolicy, protectDataPolicy, stickyVolumesPolicy].map(
    ({ label }) => label,
  ),
];

/** Says that the record's settings include those of the server's configs. */
export const filesReadMark = "CONFIGS=read";

/** Says that the record has the targets of the service's configs and secrets. */
const targetsMark = "TARGETS=listed";

/** Whether the service is the record of an earlier release, which does not say where it has had configs and secrets. */
export function lacksFileTargets({ meta, spec }: Service): boolean {
  return meta.version.index === 0 && !spec.task.container?.env.includes(targetsMark);
}

export function formatRemovedService(state: SwarmState, { id, meta, spec }: Service): string {
  const { annotations, global, replicated, task } = spec;
  const sources = task.container?.mounts.map((it) => hostPathOf(it) || it.source) ?? [];
  const templates = sources.filter((it) => it.includes(".Service.Labels"));
  const labels = Object.entries(annotations.labels).filter(
    ([key]) => keptLabels.includes(key) || templates.some((it) => it.includes(key)),
  );
  const files = readConfigs(state, task);
  const container = {
    image: task.container?.image,
    // One spelling stands for every server's setting.
    env: [
      `PGDATA=${findStatedDirectory(task, task, files)}`,
      ...(files ? [filesReadMark] : []),
      targetsMark,
    ],
    args: isRedis(task) ? listRedisFileFlags(task, files) : undefined,
    mounts: task.container?.mounts.map(withoutSecrets),
    configs: task.container?.configs.flatMap(toTarget),
    secrets: task.container?.secrets.flatMap(toTarget),
  };
  const { constraints, maxReplicas } = task.placement ?? {};
  return JSON.stringify({
    id,
    meta: { createdAt: meta.createdAt },
    spec: {
      annotations: { name: annotations.name, labels: Object.fromEntries(labels) },
      task: { container, placement: { constraints, maxReplicas } },
      global,
      replicated,
    },
  });
}

function toTarget({ file }: ConfigReference | SecretReference): readonly object[] {
  return file ? [{ file: { name: file.name } }] : [];
}

/** Returns undefined unless configs have all of the settings, because a record must not quote a secret. */
function readConfigs(state: SwarmState, task: TaskSpec): RedisFiles | undefined {
  const { container } = listMembers(task)[0].spec;
  if (container === undefined || !isRedis(task)) return undefined;
  const files = readRedisFiles(container, ({ id, kind }) =>
    kind === "config" ? state.get(kind, id)?.spec.data : undefined,
  );
  return files.unread.length === 0 ? files : undefined;
}

/** Formats a service of an earlier swarm, of which a node knows only the adopted volumes and their targets. */
export function formatAdopter(
  { adoptedBy, service: name, serviceId: id }: LastMounts,
  volumes: readonly (readonly [string, string])[],
): string {
  const labels = { [stackLabel]: adoptedBy };
  const mounts = volumes.map(
    ([source, target]) => ({ type: "VOLUME", source, target, volumeOptions: { labels } }) as const,
  );
  const task = { container: { mounts } };
  const spec = { annotations: { name, labels }, task, replicated: { replicas: 1 } };
  return JSON.stringify({ id, spec });
}

/** Whether a removed service's files are gone without a request to the swarm, which would have cleared the copy's service. */
export function hasVanished(state: SwarmState, copy: CopyRecord): boolean {
  if (copy.presence !== "missing" || copy.state !== "current" || copy.isUnused) return false;
  return findResources(state, unmountedRecords, unmountedKey(copy.name))
    .map((it) => parseJson(unmountedRecords.read(it).removed ?? "") as Partial<Service> | undefined)
    .some((it) => it?.id === copy.serviceId);
}

/** Returns the service that had left this data at its removal, if a recovery has emptied the index since. */
export function findOwnerBeforeRecovery(state: SwarmState, name: string): string | undefined {
  const { savedAt = -1 } = findRecord(state, recoveryRecords, currentKey) ?? {};
  return findResources(state, unmountedRecords, unmountedKey(name))
    .filter(({ meta }) => toMs(meta.updatedAt) <= savedAt)
    .map(unmountedRecords.read)
    .find(({ removed }) => removed)?.service;
}

/** A driver's other options can have a password. */
function withoutSecrets(mount: Mount): Mount {
  const { volumeOptions } = mount;
  if (volumeOptions?.driverConfig === undefined) return mount;
  const { name, options: all } = volumeOptions.driverConfig;
  const shown = Object.entries(all).map(([key, value]) => {
    if (key === "type" || key === "device") return [key, value];
    return [key, key === "o" && hostPathOf(mount) !== "" ? "bind" : ""];
  });
  const driverConfig = { name, options: Object.fromEntries(shown) };
  return { ...mount, volumeOptions: { ...volumeOptions, driverConfig } };
}
