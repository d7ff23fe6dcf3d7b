// Rules about backups that will not work, or that end without the user asking for it.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isExcluded, listWritableMounts } from "../../backups/data-mounts.ts";
import { savesDump } from "../../backups/dump-commands.ts";
import { hiddenPasswordRemedy, hiddenPasswordVariables } from "../../backups/preset-scripts.ts";
import { lacksRestoreCommand } from "../../backups/problems.ts";
import { currentKey, repositoryRecords, restoreRecords } from "../../backups/records.ts";
import { formatRestoreCommand } from "../../backups/restore-command.ts";
import { hostPathOf, isWithin } from "../../local-data/directories.ts";
import { localVolumesOf } from "../../local-data/local-volumes.ts";
import { protectsData } from "../../local-data/protection.ts";
import { listMembers } from "../../pods/members.ts";
import { backupMethodPolicy, backupPolicy, findPreset } from "../../policies/backup-policies.ts";
import { isPolicySet, showPolicy } from "../../policies/policy.ts";
import { findRecord, findResource, type SwarmState } from "../../swarm-state.ts";
import type { Objection, Objections, Proposal, ProposedService } from "../proposal.ts";

export function findUnusableBackups(
  { after, before, name }: ProposedService,
  { state }: Proposal,
): Objections {
  const isNew = (applies: (spec: ServiceSpec) => boolean): boolean =>
    applies(after) && !(before && applies(before.spec));
  const found: Objection[] = [];
  if (isNew(isScheduled) && findResource(state, repositoryRecords, currentKey) === undefined)
    found.push({
      reason: `${name} will not be backed up: backups are not enabled`,
      remedy: "run 'swarmctl backup enable LOCATION'",
    });
  if (isNew(lacksRestoreCommand))
    found.push({
      reason: `${name} cannot be restored automatically: no command loads the output of --backup-command`,
      remedy: "set --restore-command",
    });
  if (isNew((spec) => findHiddenPassword(spec) !== undefined))
    found.push({
      reason: `the backups of ${name} will fail: ${findHiddenPassword(after)} hides the root password`,
      remedy: hiddenPasswordRemedy,
    });
  const nested = protectsData(state, after) ? describeNestedExclusion(after) : undefined;
  if (nested && isNew((spec) => describeNestedExclusion(spec) === nested))
    found.push({
      reason: `the backups of ${name} will fail: ${nested}`,
      remedy:
        "unless it is another file system, move it out of that directory, or do not exclude it",
    });
  return found;
}

function describeNestedExclusion(spec: ServiceSpec): string | undefined {
  if (!isPolicySet(backupMethodPolicy, spec) || savesDump(spec)) return undefined;
  const binds = listWritableMounts(spec).filter(({ type }) => type === "BIND");
  const saved = binds.filter(({ target }) => !isExcluded(spec, target)).map(hostPathOf);
  return binds
    .filter(({ source }) => !saved.includes(source))
    .flatMap(({ source }) => {
      const outer = saved.find((it) => isWithin(source, it));
      return outer ? `${source} is excluded, but lies inside ${outer}` : [];
    })[0];
}

function findHiddenPassword(spec: ServiceSpec): string | undefined {
  const preset = findPreset(spec);
  if (preset !== "mariadb" && preset !== "mysql") return undefined;
  const [main] = listMembers(spec.task);
  const names = main.spec.container?.env.map((entry) => /^(\w+?)(?:_FILE)?=./.exec(entry)?.[1]);
  return hiddenPasswordVariables.find((name) => names?.includes(name));
}

export function findDroppedBackups(
  { after, before, name }: ProposedService,
  proposal: Proposal,
): Objections {
  if (before === undefined || !isScheduled(before.spec)) return undefined;
  if (isScheduled(after)) return findUnsavedVolumes(before, proposal);
  // A schedule that is set to "off" has ended on purpose.
  if (showPolicy(backupPolicy, after) !== "") return undefined;
  return {
    reason: `${name} will no longer be backed up: this version has no label ${backupPolicy.label}`,
    remedy: "set the backup options again, in the Compose file if there is one",
  };
}

/** A volume loses its backups when it changes its service, as it does with a container that joins or leaves a pod. */
export function findUnsavedVolumes({ spec }: Service, proposal: Proposal): Objections {
  const { state } = proposal;
  return listSaved(state, spec).flatMap((volume) => {
    const writers = proposal.findSpecs(listWritten, volume);
    const [writer] = writers;
    if (writer === undefined || writers.some((it) => listSaved(state, it).includes(volume)))
      return [];
    const subject = writer.annotations.name;
    const what = `volume ${volume} will no longer be backed up`;
    return isScheduled(writer)
      ? {
          subject,
          reason: `${what}: the backup command of ${subject} omits the volumes of sidecars`,
          remedy: "use --backup-method pause, or back it up through another service",
        }
      : {
          subject,
          reason: `${what}: ${subject} writes to it and has no backup schedule`,
          remedy: "set the backup options on that service, in the Compose file if there is one",
        };
  });
}

function isScheduled(spec: ServiceSpec): boolean {
  return isPolicySet(backupPolicy, spec);
}

function listWritten({ task }: ServiceSpec): readonly string[] {
  return localVolumesOf(task);
}

function listSaved(state: SwarmState, spec: ServiceSpec): readonly string[] {
  if (!isScheduled(spec)) return [];
  const [main] = listMembers(spec.task);
  return localVolumesOf(savesDump(spec) && !protectsData(state, spec) ? main.spec : spec.task);
}

/** A restore's hold and its record of the previous data end with the service. A drill has no data to lose. */
export function findUnfinishedRestore({ id, spec }: Service, { state }: Proposal): Objections {
  const { name } = spec.annotations;
  const restore = findRecord(state, restoreRecords, name);
  if (restore?.serviceId !== id || !restore.isIncomplete || restore.volumePrefix !== "")
    return undefined;
  const reason = `a restore has replaced only a part of the data of ${name}`;
  if (restore.phase === "replacing") return { reason, remedy: "wait for the restore to finish" };
  if (restore.kept.length === 0) return undefined;
  return {
    reason,
    remedy: `finish it with '${formatRestoreCommand(name, restore)}', or accept that data with 'swarmctl backup restore ${name} --cancel'`,
  };
}
