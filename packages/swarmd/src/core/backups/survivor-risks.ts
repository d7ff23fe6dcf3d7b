// Finds the risks of a recovery: the data that has survived the loss of its swarm, and that a backup would replace.

import type { BackupEntry, Finding, Node, Service } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import {
  currentKey,
  listFilled,
  recoveryRecords,
  restoreRecords,
  supportsBackups,
} from "@swarmkit/spec/backups";
import {
  bindingsOf,
  findCopy,
  findOutdatedHosts,
  listDirectories,
  listSlots,
  protectsData,
  statusOf,
  toData,
  userOfSlot,
} from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  explainOtherDirectory,
  isEarlierDirectory,
  isOtherDirectory,
} from "@swarmkit/spec/directories";
import { nameSome } from "@swarmkit/spec/parse";
import { hasFeature } from "@swarmkit/spec/policies";
import { describeBackupTime } from "@swarmkit/spec/problems";
import { stackOf } from "@swarmkit/spec/stack";
import { nodeName } from "@swarmkit/spec/text";
import { hostOf } from "../model/engine-support.ts";
import { findRecord, listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { mayBeProduction } from "./shared-restore.ts";

/** A volume or path that a restore of the recovery has yet to fill. */
export interface PendingData {
  readonly service: string;
  readonly name: string;
  readonly risk: string;
  /** The risk of keeping a directory that is not the original. */
  readonly keepRisk: string;
  readonly isProtected: boolean;
  /** The nodes on which it can have survived. */
  readonly nodes: readonly Node[];
}

/** The nodes whose files a restore would replace, and those that have not said whether they have any. */
export interface Survivors {
  readonly having: readonly Node[];
  readonly silent: readonly Node[];
  /** The directories in whose place a node has other files, which cannot be kept. */
  readonly replaced: readonly DirectoryRecord[];
  /** Those in whose place one of `having` has a later directory, which may or may not be a copy. */
  readonly others?: readonly DirectoryRecord[];
}

/** Omits the data that the recovery itself has put there. Returns nothing while its restores run. */
export function listPendingData(view: ReadView): readonly PendingData[] {
  const { phase } = findRecord(view, recoveryRecords, currentKey) ?? {};
  if (phase !== "joining" && phase !== "done") return [];
  const restores = [...listRecords(view, restoreRecords)].filter(([, it]) => it.isRecovery);
  const filled = new Set(restores.flatMap(([, it]) => listFilled(it)));
  const nodes = view.find("node", { by: "all" }).filter(supportsBackups);
  return restores.flatMap(([key, restore]) => {
    const service = view.get("service", restore.serviceId);
    if (service === undefined || !["waiting", "failed"].includes(restore.phase)) return [];
    const bindings = listSlots(view, service).flatMap((slot) =>
      bindingsOf(view, userOfSlot(view, service, slot)),
    );
    return restore.heldVolumes.flatMap((name) => {
      const { kind } = toData(name);
      const own = bindings.filter((it) => it.name === name);
      // Production's files can be neither kept nor replaced, so the restore refuses them.
      const isRefused = own.length > 0 && own.every((it) => mayBeProduction(view, it));
      if (filled.has(name) || isRefused) return [];
      const target = own[0]?.targets[0] ?? name;
      return {
        service: key,
        name,
        risk: nameRisk("replace", key, target),
        keepRisk: nameRisk("drop", key, target),
        isProtected: protectsData(view, service.spec),
        nodes: nodes
          .filter((it) => kind !== "path" || hasFeature(it, "host-paths"))
          .filter((it) => !hasOldCopy(view, service, name, it)),
      };
    });
  });
}

/** A copy that the data has left has not survived in its place, even if the current one is lost. */
function hasOldCopy(view: ReadView, service: Service, name: string, node: Node): boolean {
  if (toData(name).kind === "path")
    return findOutdatedHosts(view, name, stackOf(service) ?? "").has(hostOf(node));
  const copy = findCopy(view, name, node.id);
  return copy !== undefined && ["outdated", "discarded", "incoming"].includes(statusOf(view, copy));
}

/** Returns the record of a protected directory for which the node has an earlier one now, as under a disk that is not mounted. */
export function findReplacedDirectory(
  view: ReadView,
  data: PendingData,
  node: Node,
  identity: string | undefined,
): DirectoryRecord | undefined {
  return listOtherDirectories(view, data, node, identity).find((it) =>
    isEarlierDirectory(it, identity ?? ""),
  );
}

/** Returns the records of the protected directories for which the node has another one now. */
export function listOtherDirectories(
  view: ReadView,
  { isProtected, name, service }: PendingData,
  node: Node,
  identity: string | undefined,
): readonly DirectoryRecord[] {
  return (isProtected ? listDirectories(view, name) : []).filter(
    (it) =>
      it.service === service &&
      it.hostname === hostOf(node) &&
      isOtherDirectory(it, identity ?? ""),
  );
}

/**
 * Returns what `listOtherDirectories` would for the lost hosts, whose place a node of another name takes. `found` has the
 * identities of all the directories with files.
 */
export function listStandIns(
  view: ReadView,
  { isProtected, name, service }: PendingData,
  node: Node,
  found: ReadonlyMap<Node, string>,
): readonly DirectoryRecord[] {
  const hostname = hostOf(node);
  const records = listDirectories(view, name).filter((it) => isProtected && it.service === service);
  const isLost = (record: DirectoryRecord): boolean =>
    [...found.values()].every((identity) => isOtherDirectory(record, identity));
  const isStandIn = records.every((it) => it.hostname !== hostname && isLost(it));
  return isStandIn ? records.slice(0, 1).map((it) => ({ ...it, hostname })) : [];
}

/** The replacement of protected data is an error until the user accepts it. */
export function describeReplacement(
  { isProtected, name, risk, service }: PendingData,
  { having, others: [other] = [], replaced, silent }: Survivors,
  backup: Pick<BackupEntry, "timeMs">,
  wallNow: number,
): readonly Finding[] {
  const saved = `the backup of ${service} ${describeBackupTime(backup.timeMs, wallNow)}`;
  const effect = `may be newer than ${saved}, which replaces them and keeps them as an old copy`;
  const severity = isProtected ? "error" : "warning";
  const finding = { code: "surviving-data", severity, subject: service, risk };
  const hosts = (nodes: readonly Node[]): string => nameSome(nodes.map(nodeName));
  const findings: Finding[] = replaced.map((record) => ({
    ...finding,
    reason: `${explainOtherDirectory(record).why}, and ${saved} would replace its files`,
    remedy:
      "mount its disk, and repeat the command; if these are the right files, 'swarmctl volume revert' puts them back after the recovery",
  }));
  if (having.length > 0)
    findings.push({
      ...finding,
      reason: `${name} on ${hosts(having)} has files that ${effect}`,
      remedy: other
        ? `${explainOtherDirectory(other).why}, and may be a new clone's, so add --keep-data only if you have copied the lost swarm's data there`
        : "if these files are the lost swarm's data, add --keep-data to use them and restore only the rest",
    });
  if (silent.length > 0)
    findings.push({
      ...finding,
      reason: `${hosts(silent)} cannot say whether ${name} has files; any there ${effect}`,
      remedy: "check that swarmd is running there",
    });
  return findings;
}

/** Only the user knows whether a later directory is a copy of the data. */
export function describeKeeping(
  { keepRisk, service }: PendingData,
  record: DirectoryRecord,
): Finding {
  return {
    code: "surviving-data",
    severity: "error",
    subject: service,
    risk: keepRisk,
    reason: `${explainOtherDirectory(record).why}, and --keep-data uses it instead of the backup of ${service}`,
    remedy:
      "to restore the backup there, move its files away and repeat the command; keep it only if you have copied the lost swarm's data there",
  };
}
