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
  listCopies,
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
import { hostOf } from "../../model/engine-support.ts";
import { findRecord, listRecords } from "../../records/records.ts";
import type { ReadView } from "../../store/types.ts";
import { findStatus } from "../backup-status.ts";
import { mayBeProduction } from "./shared-restore.ts";

/** A volume or path that a restore of the recovery has yet to fill. */
export interface PendingData {
  readonly service: string;
  readonly name: string;
  readonly risk: string;
  /** The risk of keeping files that are not known to be the lost swarm's. */
  readonly keepRisk: string;
  readonly isProtected: boolean;
  /** For a volume, the IDs by which the lost swarm's data is recognized. */
  readonly ownIds: readonly string[];
  /** The nodes on which it can have survived. */
  readonly nodes: readonly Node[];
}

/** Protected files that are not known to be the lost swarm's current data. Only the user knows whether they are a copy of it. */
export interface UnknownFiles {
  readonly node: Node;
  readonly why: string;
}

/** The nodes whose files a restore would replace, and those that have not said whether they have any. */
export interface Survivors {
  readonly having: readonly Node[];
  readonly silent: readonly Node[];
  /** The directories in whose place a node has other files, which cannot be kept. */
  readonly replaced: readonly DirectoryRecord[];
  /** What is known against the files of some of `having`. */
  readonly unknown: readonly UnknownFiles[];
}

/** By volume, the IDs of the data that is in use or has no rival. A move keeps an ID, but a restore, as in a drill, does not. */
export function listOwnDataIds(view: ReadView): ReadonlyMap<string, readonly string[]> {
  const used = view
    .find("service", { by: "all" })
    .flatMap((service) => listSlots(view, service).map((slot) => userOfSlot(view, service, slot)))
    .flatMap((user) => bindingsOf(view, user))
    .flatMap(({ location }) => location?.current.record ?? []);
  const sole = listCopies(view).filter((it) =>
    ["current", "per-node"].includes(statusOf(view, it)),
  );
  return new Map(
    [...Map.groupBy([...used, ...sole], ({ name }) => name)].map(([name, copies]) => [
      name,
      [...new Set(copies.map(({ dataId }) => dataId))],
    ]),
  );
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
    // A recovery that an earlier release has begun knows only the data of the last backup.
    const saved = Object.values(findStatus(view, key).dataIds);
    const ownIds = restore.ownDataIds.length > 0 ? restore.ownDataIds : saved;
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
        ownIds,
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
function listOtherDirectories(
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
function listStandIns(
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

/** `found` has the nodes with files, and for a directory, its identity on each. */
export function listUnknownFiles(
  view: ReadView,
  data: PendingData,
  found: ReadonlyMap<Node, string>,
): readonly UnknownFiles[] {
  const { isProtected, name, ownIds } = data;
  const explain = (node: Node): string | undefined => {
    if (toData(name).kind === "path") {
      const [other] = [
        ...listOtherDirectories(view, data, node, found.get(node)),
        ...listStandIns(view, data, node, found),
      ];
      return other && `${explainOtherDirectory(other).why}, and may be a new clone's or a drill's`;
    }
    if (ownIds.includes(findCopy(view, name, node.id)?.dataId ?? "")) return undefined;
    return `${name} on ${hostOf(node)} is not the volume that the lost swarm is known to have used, and may be a drill's`;
  };
  return [...found.keys()].flatMap((node) => {
    const why = isProtected ? explain(node) : undefined;
    return why === undefined ? [] : { node, why };
  });
}

/** The replacement of protected data is an error until the user accepts it. */
export function describeReplacement(
  { isProtected, name, risk, service }: PendingData,
  { having, replaced, silent, unknown }: Survivors,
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
  const own = having.filter((node) => !unknown.some((it) => it.node === node));
  if (own.length > 0)
    findings.push({
      ...finding,
      reason: `${name} on ${hosts(own)} has files that ${effect}`,
      remedy:
        "if these files are the lost swarm's data, add --keep-data to use them and restore only the rest",
    });
  for (const { why } of unknown.filter(({ node }) => having.includes(node)))
    findings.push({
      ...finding,
      reason: `${why}; ${saved} replaces its files and keeps them as an old copy`,
      remedy:
        "add --keep-data for these files only if you know that they are the lost swarm's data",
    });
  if (silent.length > 0)
    findings.push({
      ...finding,
      reason: `${hosts(silent)} cannot say whether ${name} has files; any there ${effect}`,
      remedy: "check that swarmd is running there",
    });
  return findings;
}

/** `own` are the nodes whose files are not in doubt. */
export function describeKeeping(
  { keepRisk, name, service }: PendingData,
  { node, why }: UnknownFiles,
  own: readonly Node[],
  hasBackup: boolean,
): Finding {
  const fallback = hasBackup ? `the backup of ${service}` : `the data of ${service}`;
  const right = own.length > 0 ? `the files on ${nameSome(own.map(nodeName))}` : fallback;
  const join = own.length > 0 || hasBackup ? "" : "add the host that has it, ";
  const where =
    toData(name).kind === "path"
      ? ""
      : ` ('docker volume inspect ${name}' on ${hostOf(node)} shows their directory)`;
  return {
    code: "surviving-data",
    severity: "error",
    subject: service,
    risk: keepRisk,
    reason: `${why}; --keep-data ${own.length > 0 ? "may use" : "uses"} it instead of ${right}`,
    remedy: `to use ${right}, ${join}move the files on ${hostOf(node)} away${where} and repeat the command; keep them only if you know that they are the lost swarm's data`,
  };
}
