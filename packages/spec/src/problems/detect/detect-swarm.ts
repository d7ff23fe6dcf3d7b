// The problems of backups, volumes, zones, node groups and certificates.

import type { Node, Service, ServiceSpec } from "@swarmkit/proto/types";
import {
  comparedServicesMax,
  explainRivalry,
  isUnprotected,
  unprotectedRisk,
  volumeMountsOf,
} from "../../admission/data/volume-rules.ts";
import { findBackupProblems, swarmKey } from "../../backups/index.ts";
import { type BackupProblem, lacksRestoreCommand } from "../../backups/problems.ts";
import { NodeSelector } from "../../constraint.ts";
import { describeGap, featureTable } from "../../features/index.ts";
import { isWanted } from "../../index.ts";
import { readLabel } from "../../labels.ts";
import {
  type DirectoryRecord,
  explainOtherDirectory,
  findHomeOf,
  isOtherDirectory,
  maySwitchCopies,
} from "../../local-data/directories.ts";
import { findUsedInstead } from "../../local-data/displaced.ts";
import { backupKey, backupRecords, dataLeftOn, withRivals } from "../../local-data/index.ts";
import { listLeftUsers } from "../../local-data/left-users.ts";
import { hasStickyVolumes } from "../../local-data/local-volumes.ts";
import { protectsPlace } from "../../local-data/protection.ts";
import { bindingsOf } from "../../local-data/read-model/bindings.ts";
import { listDirectories } from "../../local-data/read-model/directory-locator.ts";
import { currentOf, listCopies } from "../../local-data/read-model/volume-index.ts";
import { slotOfService } from "../../local-data/volume-mounts.ts";
import { formatShellLine } from "../../parse/shell-line.ts";
import {
  backupIntervalPolicy,
  findUnawareManagers,
  leaderFeatures,
  readPolicy,
} from "../../policies/index.ts";
import { indexesVolumes } from "../../policies/mixed-managers.ts";
import { findCluster, findRecord, type SwarmState } from "../../swarm-state.ts";
import { advise } from "../../text/action.ts";
import { nameSome } from "../../text/names.ts";
import { formatSpan } from "../../text/time.ts";
import { describeProblems } from "../explain-certificates.ts";
import { type Detection, type Verdicts, warning } from "../problem.ts";
import { parseReason } from "../reason.ts";
import type { SwarmFacts } from "../swarm-facts.ts";

/** Node labels that name a failure domain by convention. */
const zoneLabels = ["zone", "availability_zone", "topology.kubernetes.io/zone", "datacenter"];

export function detectBackups({ nowMs, state }: SwarmFacts): Verdicts<BackupProblem["code"]> {
  const problems = findBackupProblems(state, nowMs);
  return problems.map(({ code, logLines, name, serviceId, what, ...reason }) => ({
    ...warning(code, "backup", name, what.replace(/^the /, "The "), reason),
    // A failed backup becomes overdue, which is still the same problem.
    id: `${code === "backup-overdue" ? "backup-failed" : code}/${name}`,
    severity:
      code === "backup-damaged" || code === "restore-failed" || code === "backup-superseded"
        ? "error"
        : "warning",
    objectId: serviceId,
    ...(logLines && { logLines }),
  }));
}

export function detectUnrestorable({ spec }: Service): Verdicts<"restore-command-missing"> {
  if (!lacksRestoreCommand(spec)) return [];
  const { name } = spec.annotations;
  const title = `${name} cannot be restored automatically`;
  const why = "no command loads the output of its --backup-command";
  const remedy = `swarmctl service update ${name} --restore-command COMMAND`;
  return [warning("restore-command-missing", "backup", name, title, { why, remedy })];
}

export function detectMissedSnapshot(facts: SwarmFacts): Verdicts<"snapshot-missed"> {
  const { isPartial, nowMs, state } = facts;
  const cluster = findCluster(state);
  const intervalMs = cluster ? readPolicy(backupIntervalPolicy, cluster.spec) : Infinity;
  if (isPartial || !Number.isFinite(intervalMs)) return [];
  const { error = "", savedAt = 0 } = findRecord(state, backupRecords, backupKey) ?? {};
  if (error === "" && nowMs - savedAt <= 2 * intervalMs) return [];
  const delay =
    savedAt === 0
      ? "No scheduled backup has been saved"
      : `The latest backup was saved ${formatSpan(nowMs - savedAt)} ago`;
  const title = error ? "The leader cannot save the swarm's state" : delay;
  const found = warning("snapshot-missed", "backup", swarmKey, title, {
    why: error ? `the last attempt failed: ${error}` : "the leader has not saved one on schedule",
    remedy:
      "check swarmd's log on the leader, and the directory set by 'swarmctl cluster update --backup-dir'",
  });
  return [{ ...found, id: "snapshot" }];
}

type Divergence = Detection<"volume-diverged">;

export function detectDivergedVolumes({ nodes, state }: SwarmFacts): Verdicts<"volume-diverged"> {
  // An older leader ignores the nodes' reports, so any records are outdated.
  if (nodes.some((node) => node.managerStatus?.leader && !indexesVolumes(node))) return [];
  const volumes = [...new Set(listCopies(state).map(({ name }) => name))].flatMap((name) => {
    const current = currentOf(state, name).find(({ rivals }) => rivals.length > 0);
    if (current === undefined) return describeLeftVolume(state, name);
    const hosts = nameSome(withRivals(current).map(({ record }) => record.hostname));
    const found = warning(
      "volume-diverged",
      "volume",
      name,
      `Volume ${name} has diverged on ${hosts}`,
      {
        why: `a task started on ${current.record.hostname} without the volume's data, and each copy has writes that the other lacks`,
        remedy: `compare them, and run 'swarmctl volume choose ${name} --node NODE' for the one to keep; the other stays as an old copy`,
      },
    );
    // A task that runs without its data has a notification with the same remedy.
    const tasks = state.find("task", { by: "service", serviceId: current.record.serviceId });
    return { ...found, isQuiet: tasks.some((task) => isWanted(task) && dataLeftOn(task)) };
  });
  const directories = listDirectories(state).flatMap((it) => describeLeftDirectory(state, it));
  return [...volumes, ...new Map(directories.map((it) => [it.name, it])).values()];
}

/** Replicas that each have their own node have separate copies, between which there is nothing to choose. */
function describeLeftVolume(state: SwarmState, name: string): readonly Divergence[] {
  const found = listCopies(state, name).flatMap((copy) => {
    // A copy that has been emptied has no files to put back.
    const used = copy.isEmptied ? undefined : findUsedInstead(state, copy);
    const service = state.get("service", copy.serviceId);
    if (!used || !service || !protectsPlace(state, service.spec) || !writes(state, service, name))
      return [];
    const remove = formatShellLine(["swarmctl", "volume", "rm", name, "--node", copy.hostname]);
    return warnOfLeftFiles(name, [copy.hostname, used.hostname], `${remove} --force`);
  });
  return found.slice(0, 1);
}

function describeLeftDirectory(state: SwarmState, record: DirectoryRecord): readonly Divergence[] {
  const { formerHostnames, hostname, isDiverged, path, unusedOn } = record;
  const left = isDiverged && unusedOn?.findLast((it) => formerHostnames.includes(it));
  if (!left || !isWritten(state, record)) return [];
  const choose = formatShellLine(["swarmctl", "volume", "choose", path, "--node", hostname]);
  return [warnOfLeftFiles(path, [left, hostname], `${choose} --force`)];
}

function warnOfLeftFiles(
  name: string,
  [left, used]: readonly [left: string, used: string],
  giveUp: string,
): Divergence {
  return warning("volume-diverged", "volume", name, `${name} has diverged on ${left} and ${used}`, {
    why: `a replica has continued on ${used} without the files that it had written on ${left}`,
    ...advise(
      { kind: "revert-copy", name, node: left },
      (it) =>
        `put them back with ${it}, which keeps the present ones as an old copy, or give them up with '${giveUp}'`,
    ),
  });
}

export function detectOtherDirectories({ state }: SwarmFacts): Verdicts<"directory-replaced"> {
  const found = listDirectories(state).filter((it) => isOtherDirectory(it) && isWritten(state, it));
  return [...new Map(found.map((it) => [`${it.hostname}:${it.path}`, it]))].map(([name, it]) => {
    const title = `Directory ${it.path} on ${it.hostname} has been replaced`;
    return warning("directory-replaced", "volume", name, title, explainOtherDirectory(it));
  });
}

export function detectOutdatedReaders({ state }: SwarmFacts): Verdicts<"directory-outdated"> {
  const found = listDirectories(state).flatMap((record) =>
    listLeftUsers(state, record).map(({ binding, task }) => {
      const { hostname, path, service } = record;
      const { name } = task.serviceAnnotations;
      const move = formatShellLine([
        "swarmctl",
        "service",
        "move",
        `${name}.${task.slot}`,
        hostname,
      ]);
      return warning(
        "directory-outdated",
        "volume",
        `${name}:${path}`,
        `${name} uses an old copy of ${path}`,
        {
          why: `${service} now writes to that path on ${hostname}, and ${name} has not followed it`,
          remedy: `give ${hostname} its other directories, let its constraints allow that node, and run '${move}', with --no-copy if it has no volumes${binding.isWritable ? "" : "; if it is meant to keep its own files, mark its mount as scratch"}`,
        },
      );
    }),
  );
  return [...new Map(found.map((it) => [it.name, it])).values()];
}

function isWritten(state: SwarmState, { path, service }: DirectoryRecord): boolean {
  return state.find("service", { by: "name", name: service }).some((it) => writes(state, it, path));
}

function writes(state: SwarmState, service: Service, data: string): boolean {
  return bindingsOf(state, slotOfService(service, 1)).some(
    ({ isWritable, name, role }) => name === data && isWritable && role !== "scratch",
  );
}

export function detectUnprotectedData({ nodes, state }: SwarmFacts): Verdicts<"data-unprotected"> {
  const cluster = findCluster(state);
  if (cluster === undefined) return [];
  const selector = new NodeSelector(nodes);
  const listEligible = ({ task }: ServiceSpec): readonly Node[] =>
    task.container?.mounts.length ? selector.select(task.placement?.constraints ?? []) : [];
  const names = state
    .find("service", { by: "all" })
    .filter(
      ({ spec }) =>
        isUnprotected(spec, listEligible(spec), cluster.spec) && !findHomeOf(state, spec),
    )
    .map(({ spec }) => spec.annotations.name);
  const directories = state
    .find("service", { by: "all" })
    .filter(({ spec }) => maySwitchCopies(state, spec))
    .map(({ spec: { annotations } }) => annotations.name)
    .map((name) =>
      warning("data-unprotected", "service", name, `Replicas of ${name} can switch directories`, {
        why: "several nodes have their own files at its bind mount's path, and a replica that fails over gets another one's",
        ...advise(
          { kind: "make-sticky", name },
          (it) =>
            `run ${it}, or accept the risk with --sticky-volumes=false; for a relative path, 'swarmctl stack deploy' is enough`,
        ),
      }),
    );
  if (names.length === 0) return directories;
  const title = `Services are not bound to their local volumes: ${nameSome(names.sort())}`;
  return [
    ...directories,
    warning("data-unprotected", "swarm", "sticky-volumes", title, {
      why: unprotectedRisk,
      ...advise(
        { kind: "use-safe-defaults" },
        (it) =>
          `run ${it} to make tasks wait for their data, or accept the risk with --sticky-volumes=false, which 'service update' has too`,
      ),
    }),
  ];
}

/** Sticky volumes bring both services to one node. Without them, sharing is too often intended to be a problem. */
export function detectSecondWriters({ state }: SwarmFacts): Verdicts<"second-writer"> {
  const cluster = findCluster(state)?.spec;
  const hostsOf = ({ annotations: { name } }: ServiceSpec): readonly string[] =>
    state
      .find("service", { by: "name", name })
      .flatMap(({ id }) => state.find("task", { by: "service", serviceId: id }))
      .filter(isWanted)
      .flatMap(({ nodeId }) => nodeId || []);
  const uses = state
    .find("service", { by: "all" })
    .filter(({ spec }) => hasStickyVolumes(spec, cluster))
    .flatMap(({ spec }) => volumeMountsOf(spec).map(({ name }) => ({ name, spec })));
  return [...Map.groupBy(uses, ({ name }) => name)].flatMap(([name, users]) => {
    const specs = [...new Set(users.map(({ spec }) => spec))].slice(0, comparedServicesMax);
    const hosts = new Map(specs.map((spec) => [spec, specs.length > 1 ? hostsOf(spec) : []]));
    const [found] = specs.flatMap((spec, index) =>
      specs
        .slice(0, index)
        .filter((other) => hosts.get(other)?.some((id) => hosts.get(spec)?.includes(id)))
        .flatMap((other) => explainRivalry(spec, other) ?? []),
    );
    if (found === undefined) return [];
    return warning("second-writer", "volume", name, `Volume ${name} has two writers`, {
      why: found.reason,
      remedy: found.remedy,
    });
  });
}

/** Considers a label only if the nodes have at least two values for it, since a swarm with one zone or one manager has no choice. */
export function detectCriticalZones({ nodes, state }: SwarmFacts): Verdicts<"quorum-in-one-zone"> {
  const spreadLabels = state
    .find("service", { by: "all" })
    .flatMap(({ spec }) => spec.task.placement?.preferences.slice(0, 1) ?? [])
    .flatMap(
      ({ spread }) => /^node\.labels\.(.+)$/i.exec(spread?.spreadDescriptor ?? "")?.[1] ?? [],
    );
  const managers = nodes.filter(({ managerStatus }) => managerStatus !== undefined);
  return [...new Set([...zoneLabels, ...spreadLabels])].flatMap((label) => {
    const zoneOf = ({ spec }: Node): string => readLabel(spec.annotations.labels, label) ?? "";
    const zones = new Set(nodes.map(zoneOf).filter((zone) => zone !== ""));
    const countIn = (zone: string): number =>
      managers.filter((node) => zoneOf(node) === zone).length;
    const critical = [...zones].sort().find((zone) => 2 * countIn(zone) >= managers.length);
    if (zones.size < 2 || managers.length < 2 || critical === undefined) return [];
    const zone = `${label}=${critical}`;
    return warning("quorum-in-one-zone", "swarm", zone, `Losing ${zone} would lose the quorum`, {
      why: `it has ${countIn(critical)} of the ${managers.length} managers`,
      remedy: "spread the managers over at least three zones, so that no zone has half of them",
    });
  });
}

export function detectNodeGroups(facts: SwarmFacts): Verdicts<`node-group-${"error" | "warning"}`> {
  return (facts.listNodeGroups?.() ?? []).flatMap(({ id, name, ...messages }) =>
    (["error", "warning"] as const).flatMap((severity) => {
      const code = `node-group-${severity}` as const;
      const reason = parseReason(messages[severity]);
      const found = warning(code, "node-group", name, `Node group ${name} needs attention`, reason);
      return reason.why === "" ? [] : { ...found, id: `${code}/${id}`, severity };
    }),
  );
}

export function detectCertificates(facts: SwarmFacts): Verdicts<"gateway-certificate"> {
  return (facts.listCertificates?.() ?? []).flatMap((certificate) => {
    const { id, name } = certificate;
    const title = `Certificate ${name} needs attention`;
    const advice = advise({ kind: "gateway-status" }, (it) => `see ${it}`);
    return describeProblems([certificate], facts.nowMs).map((why) => ({
      ...warning("gateway-certificate", "certificate", name, title, { why, ...advice }),
      id: `certificate/${id}`,
    }));
  });
}

export function detectUnawareManagers({
  nodes,
  nowMs,
  state,
}: SwarmFacts): Verdicts<"manager-lacks-feature"> {
  return leaderFeatures.flatMap((feature) => {
    const unaware = findUnawareManagers(nodes, feature);
    const gap = unaware.length > 0 && describeGap(state, feature, nowMs);
    if (!gap) return [];
    const title = `Not every manager supports ${featureTable[feature].title}`;
    const reasons = unaware.map((name) => ({
      why: `${name} ${gap}`,
      remedy: "upgrade or demote it",
    }));
    return {
      code: "manager-lacks-feature",
      kind: "swarm",
      name: feature,
      severity: "warning",
      title,
      reasons,
    };
  });
}
