// The job that runs on a verification's scratch volumes. Nobody watches it start, so it must not be able to reach production.

import type { BackupEntry, Mount, Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import {
  newRestore,
  presetOfDump,
  resolveDumpCommands,
  verifyCommandPolicy,
} from "@swarmkit/spec/backups";
import { isDataPath } from "@swarmkit/spec/directories";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { otherMarkers, serviceMarkers } from "@swarmkit/spec/labels";
import { findCounterpart, listMembers, mapMembers } from "@swarmkit/spec/pods";
import {
  isPolicySet,
  listFeatures,
  networkModePolicy,
  pullPolicy,
  usernsPolicy,
} from "@swarmkit/spec/policies";
import { hasProvedItself, ownerIdOf } from "@swarmkit/spec/releases";
import { type Outcome, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { listRevisions } from "../releases/image-watch.ts";
import { toLoaderSpec } from "../releases/run-spec.ts";
import { withNameSuffix } from "../releases/runs.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { obstacle } from "./backup-plan.ts";
import type { Loader } from "./restores/restore-dumps.ts";
import { findDump, hasSameArchive, planLoad } from "./restores/restore-plan.ts";
import { listFiles, withVolumes } from "./restores/restore-requests.ts";
import type { Load } from "./restores/restore-types.ts";
import { describeObstacle, isPlainVolume, listReplaceable } from "./saved-data.ts";

/** The other policies give access to the host, and a user's labels can attract a proxy's traffic. */
const keptLabels = [otherMarkers.signatures, pullPolicy.label, usernsPolicy.label];
const confinedCapability =
  /^(CAP_)?(CHOWN|DAC_OVERRIDE|FOWNER|FSETID|IPC_LOCK|KILL|NET_BIND_SERVICE|SET[GU]ID|SETPCAP)$/i;
/** The node has not searched the file systems that are mounted inside a path, and older engines leave them writable. */
const bindOptions = {
  propagation: "RPRIVATE",
  nonrecursive: true,
  createmountpoint: false,
  readonlynonrecursive: false,
  readonlyforcerecursive: false,
} as const;
const idle = {
  command: ["sleep", "2147483647"],
  args: [],
  healthcheck: { test: ["NONE"], retries: 0 },
};

/** Returns what a restore would load now, with each archive once. */
export function planVerification(
  view: ReadView,
  service: Service,
  backup: BackupEntry,
): Outcome<readonly Load[]> {
  if (listReplaceable(view, service, 1).length === 0 && !isRehearsable(service, backup))
    return obstacle(describeObstacle(view, service) ?? "the service has no volume to restore into");
  const { restore } = resolveDumpCommands(service.spec, findDump(backup, backup.files)?.path);
  if (backup.method === "command" && restore.length === 0)
    return obstacle("nothing says how to load the dump; set --restore-command");
  const isForced = isRehearsable(service, backup) && backup.files.some(({ source }) => source);
  const plan = planLoad({ view, service, restore: { ...newRestore, isForced } }, backup);
  if (!plan.ok) return obstacle(`a restore would be refused (${plan.message})`);
  const loads = plan.value.loads.filter(({ dump, fills }, at, all) => {
    const earlier = all.slice(0, at).flatMap((it) => it.fills);
    return dump || fills.some((fill) => !earlier.some((it) => hasSameArchive(it, fill)));
  });
  const old = loads.find(
    ({ nodeId }) => !listFeatures(view.get("node", nodeId) ?? {}).includes("backup-history"),
  );
  return old ? obstacle(`node ${old.hostname} runs an older swarmd; upgrade it`) : succeed(loads);
}

/** A client of a database elsewhere needs no volume. Only its verify command can then show that anything was loaded. */
function isRehearsable({ spec }: Service, { files, method }: BackupEntry): boolean {
  const isOwnDump = method === "command" && !files.some(({ path }) => presetOfDump(path));
  return isOwnDump && isPolicySet(verifyCommandPolicy, spec);
}

/** Returns the mounts that the job may need to read. A check of files must not find live data that the backup lacks. */
export function listWantedPaths(
  { spec }: Service,
  target: Load,
  { staged }: Loader,
): readonly string[] {
  return (spec.task.container?.mounts ?? [])
    .filter((it) =>
      it.type === "BIND"
        ? isDataPath(it.source) && (it.readonly || target.dump !== undefined)
        : isPlainVolume(it) && it.readonly && target.dump !== undefined,
    )
    .map(({ source }) => source)
    .filter((source) => !staged.some((it) => it.source === source));
}

/**
 * Returns the spec with the images that would load a backup of that time. Until an update has succeeded, those are the ones
 * that wrote the backup, because a rollback precedes its restore. After that, a restore uses the newer ones.
 */
export function withLoadingImages(
  view: ReadView,
  { id, spec }: Service,
  savedAt: Millis,
  now: Millis,
): ServiceSpec {
  const stored = view.get("service", id);
  if (stored === undefined || hasProvedItself(view, stored, now)) return spec;
  const revisions = listRevisions(view, id);
  const count = 1 + revisions.findIndex(({ nextAt }) => nextAt > savedAt);
  const writer = revisions.slice(0, count).findLast(({ outcome }) => outcome === "deployed");
  const task = mapMembers(spec.task, (member) => {
    const { container } = member.spec;
    const old = findCounterpart(member, writer?.spec?.task)?.container;
    if (container === undefined || old === undefined) return member.spec;
    const { [otherMarkers.signatures]: _, ...others } = container.labels;
    const signatures = old.labels[otherMarkers.signatures];
    const labels = { ...others, ...(signatures && { [otherMarkers.signatures]: signatures }) };
    return { ...member.spec, container: { ...container, image: old.image, labels } };
  });
  return { ...spec, task };
}

interface Verifier extends Loader {
  /** These have no socket, pipe or device, which a read-only mount would not protect. */
  readonly inertPaths: readonly string[];
  /** The time of the backup. */
  readonly savedAt: Millis;
}

export function toVerifierSpec(
  view: ReadView,
  service: Service,
  target: Load,
  { id, inertPaths, now, savedAt, staged }: Verifier,
): ServiceSpec {
  const version = findVersionFor(view, service, { slot: target.slot, nodeId: "" });
  const rename = (source: string): string =>
    staged.find((it) => it.source === source)?.staging ?? source;
  const files = listFiles(view, version, target.slot);
  const owner = {
    ...version,
    spec: withVolumes(withLoadingImages(view, version, savedAt, now), rename, files),
  };
  const job = toLoaderSpec(owner, withNameSuffix(service, toSuffix(id)), target);
  const labels = {
    [serviceMarkers.runOf]: service.id,
    [serviceMarkers.standsIn]: String(target.slot),
    [networkModePolicy.label]: "none",
  };
  const spec = { ...job, annotations: { ...job.annotations, labels } };
  const isSafe = ({ source, type, volumeOptions }: Mount): boolean =>
    type === "BIND"
      ? inertPaths.includes(source) || /^\/etc\/(group|localtime|passwd)$/.test(source)
      : staged.some(({ staging }) => staging === source) ||
        inertPaths.includes(source) ||
        (source === "" && volumeOptions?.driverConfig === undefined);
  const task = mapMembers(spec.task, (member) => isolate(member.spec, isSafe));
  if (target.dump !== undefined) return { ...spec, task };
  // The service's program could create what the archive lacks, and often needs a network to start.
  const [{ spec: main }] = listMembers(task);
  return {
    ...spec,
    task: { ...main, container: main.container && { ...main.container, ...idle } },
  };
}

function isolate(spec: TaskSpec, isSafe: (mount: Mount) => boolean): TaskSpec {
  if (spec.container === undefined) return spec;
  const { capabilityAdd, labels, mounts } = spec.container;
  const kept = Object.entries(labels).filter(([name]) => keptLabels.includes(name));
  const container = {
    ...spec.container,
    labels: { ...Object.fromEntries(kept), [networkModePolicy.label]: "none" },
    mounts: mounts.filter(isSafe).map((it) => (it.type === "BIND" ? { ...it, bindOptions } : it)),
    capabilityAdd: capabilityAdd.filter((name) => confinedCapability.test(name)),
    // If the node runs out of memory, the kernel kills this container first.
    oomScoreAdj: 1000,
  };
  return { ...spec, container };
}

/** Finds the jobs by their names, so that none is missed after a leader change or a recovery. */
export function removeVerifiers(tx: WriteTransaction): void {
  for (const { id, spec } of tx.find("service", { by: "all" }))
    if (ownerIdOf(spec) !== undefined && spec.annotations.name.endsWith(toSuffix(id)))
      tx.remove("service", id);
}

function toSuffix(id: string): string {
  return `-verify-${id.slice(-12)}`;
}
