// Explains the tasks that wait for the node with their data, or that run without that data.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { nameRisk } from "../admission/risks.ts";
import type { BackupStatus } from "../backups/index.ts";
import { isClusterMember } from "../clusters/members.ts";
import { adviseOnLostMember, adviseOnStranded, noFreeHost } from "../clusters/places.ts";
import { formatTime } from "../docker/time.ts";
import { describeLeftData } from "../events/index.ts";
import { readLabel, taskMarkers } from "../labels.ts";
import { declinesStickyVolumes, listWrittenPaths } from "../local-data/directories.ts";
import {
  dataLeftOn,
  hasStickyVolumes,
  isAwaitingLostNode,
  isAwaitingNode,
  listVolumeMounts,
  lostNodeObstacles,
  type MoveRecord,
  moveMarkerOf,
  movingObstacle,
  readAwaitedVolume,
  readUnfitWait,
  reconnectingObstacle,
  repairObstacle,
  replaceAfterMs,
  splitDataDoubt,
} from "../local-data/index.ts";
import { isLocalVolume, listDataMounts, listRemoteWrites } from "../local-data/local-volumes.ts";
import { adviseOnJobData } from "../local-data/read-model/path-users.ts";
import { findRebootWaitMs } from "../local-data/reboots.ts";
import {
  awaitsData,
  deadMountDoubt,
  differentDataDoubt,
  homeDoubt,
  lackedFilesDoubt,
  laterDataDoubt,
  readAwaitedHost,
  readAwaitedPath,
  rivalFilesDoubt,
  silentNodesDoubt,
} from "../local-data/task-moves.ts";
import { formatShellLine } from "../parse/index.ts";
import { adviseOnReason, hasReason } from "../placement/reasons.ts";
import { splitMark } from "../pods/members.ts";
import { readPolicy } from "../policies/policy.ts";
import { stickyVolumesPolicy } from "../policies/service-policies.ts";
import { writerObstacles } from "../records/one-offs.ts";
import { ownerIdOf } from "../releases/runs.ts";
import { isGlobal } from "../service-mode.ts";
import { type Action, formatAction, type Remedy } from "../text/action.ts";
import { nodeName } from "../text/names.ts";
import { formatRelative, formatSpan } from "../text/time.ts";
import { wireTexts } from "../text/wire-texts.ts";
import type { Reason } from "./reason.ts";
import { placeName } from "./task-phase.ts";

/** A node that is only cut off keeps running its tasks, which still reach shared storage. */
const powerOff = "power it off, and then ";

export function explainAwaitedNode(task: Task, siblings: readonly Task[] = []): Reason {
  const { err } = task.status;
  const why = `it ${err}`;
  if (moveMarkerOf(task) === "planned") return { why, remedy: "move the task to another node" };
  if (hasReason(err, "earlier-release")) {
    const annotations = task.serviceAnnotations;
    const owner = ownerIdOf({ annotations }) ?? annotations.name;
    const update = `swarmctl service update ${owner}`;
    return { why, remedy: adviseOnReason({ code: "earlier-release", networks: [] }, update) };
  }
  if (err.endsWith(reconnectingObstacle))
    return {
      why,
      remedy:
        "check that the node can reach a manager; if it goes down, only a service with protected data or --sticky-volumes keeps waiting",
    };
  if (err.endsWith(noFreeHost))
    return { why, ...adviseOnStranded(placeName(task, false), readAwaitedHost(task), true) };
  if (err.endsWith(movingObstacle)) return { why, remedy: "wait for the move to finish" };
  if (err.endsWith(writerObstacles.awaited))
    return { why, remedy: "resolve what that replica is waiting for, or add a node" };
  if (Object.values(writerObstacles).some((obstacle) => err.endsWith(obstacle)))
    return { why, remedy: "wait for it to exit" };
  const unfit = readUnfitWait(task);
  if (unfit !== undefined) {
    const activate = ` and run 'swarmctl node activate ${formatShellLine([unfit.name])}'`;
    const repair = `repair that node${err.endsWith(repairObstacle) ? activate : ""}`;
    return { why, remedy: `${repair}; ${adviseOnUnfit(task, siblings)}` };
  }
  if (!awaitsData(task))
    return {
      why,
      remedy: `make that node available again, or ${isAwaitingLostNode(task) ? powerOff : ""}run 'swarmctl stack deploy --home NODE'`,
    };
  // Nothing identifies the volumes that are named after a node, or the host that has mounted a remote one.
  const rejoin =
    (listVolumeMounts(task).length > 0 && formatConsent(task) === "") ||
    readAwaitedPath(task) !== undefined
      ? "and the task finds its data"
      : `and run 'swarmctl service move ${placeName(task, false)} HOST --no-copy'`;
  if (hasReason(err, "missing-files"))
    return { why, remedy: adviseOnReason({ code: "missing-files", networks: [] }, "") };
  const isLost = isAwaitingLostNode(task);
  const first = err.endsWith(lostNodeObstacles.removed)
    ? `join that host to the swarm again, ${rejoin}`
    : hasReason(err, "constraints")
      ? "change the service's constraints or that node's labels"
      : "make that node available again";
  return { why, remedy: `${first}, or ${isLost ? powerOff : ""}${adviseOnMove(task, isLost)}` };
}

function adviseOnUnfit(task: Task, siblings: readonly Task[]): string {
  const { hasData, isLimited } = readUnfitWait(task) ?? {};
  if (!hasData) return "to replace the task now, update its service with --replace-after 0s";
  if (isLimited && declinesStickyVolumes(task.serviceAnnotations))
    return "otherwise the task starts on another node, with the data that it finds there";
  if (isLimited)
    return `to keep the task from starting without its data, run 'swarmctl service update ${task.serviceAnnotations.name} --sticky-volumes --detach'`;
  if (siblings.some(({ status }) => status.state === "RUNNING"))
    return "the previous task keeps running until then";
  // Volumes cannot be copied from such a node.
  return `if you cannot, ${adviseOnMove(task, true)}`;
}

/** Whether several nodes have files in the task's volume or at its path, so that only the user can end its wait. */
export function awaitsChoice(task: Task): boolean {
  const { err } = task.status;
  const hasRivals = err.endsWith(rivalFilesDoubt) || err.includes(differentDataDoubt);
  return readAwaitedVolume(task) !== undefined && hasRivals;
}

/** Returns undefined unless the task waits because its service was restored from a snapshot. */
function adviseOnRestoredSpec(task: Task, volume: string): string | undefined {
  const { name } = task.serviceAnnotations;
  const update = (...flags: readonly string[]): string =>
    `'${formatShellLine(["swarmctl", "service", "update", ...flags, name])}'`;
  const force = (kind: "downgrade" | "drop"): string =>
    update("--force", "--accept-risk", nameRisk(kind, name, volume));
  if (task.status.err.endsWith(laterDataDoubt))
    return `deploy the configuration that mounts it again, and promote any canaries; to start without it, run ${force("drop")}`;
  const [image] = wireTexts.laterImage.parse(task.status.err) ?? [];
  return (
    image &&
    `deploy your current files, or run ${update("--image", image)}, and promote any canaries; only if the snapshot's image can read the newer data, run ${force("downgrade")}`
  );
}

export function explainAwaitedVolume(task: Task, volume: string): Reason {
  const why = `it ${task.status.err}`;
  const [, home] = task.status.err.split(homeDoubt);
  if (home !== undefined)
    return {
      why,
      remedy: `if the project has run on the other node, deploy with --home NODE:DIRECTORY to use its directories there; only if ${home} has the right ones, bring the volumes to it with 'swarmctl service move ${placeName(task, false)} ${home}'`,
    };
  if (task.status.err.includes(splitDataDoubt)) {
    const move = `swarmctl service move ${placeName(task, false)} NODE`;
    const kind = volume.startsWith("/") ? "path" : "volume";
    const how =
      task.jobIteration === undefined
        ? ` with '${move}'`
        : `: ${adviseOnJobData({ kind, name: volume })}`;
    const lost = `if one is lost, ${powerOff}start without its volumes by running 'swarmctl volume choose VOLUME --node NODE --force' for each, with the other node`;
    return { why, remedy: `bring its volumes together on one of those nodes${how}; ${lost}` };
  }
  const restored = adviseOnRestoredSpec(task, volume);
  if (restored !== undefined) return { why, remedy: restored };
  if (task.status.err.includes(lackedFilesDoubt))
    return { why, remedy: adviseOnLackedFiles(task, volume) };
  const choose = `swarmctl volume choose ${formatShellLine([volume])} --node NODE`;
  if (task.status.err.endsWith(silentNodesDoubt))
    return {
      why,
      remedy: `bring those nodes back, or upgrade them if they are up; if they do not have the files, run '${choose} --force' to start empty`,
    };
  if (task.status.err.endsWith(deadMountDoubt))
    return {
      why,
      remedy: `on those nodes, unmount the share at ${volume}, and mount it again; to start without its files, run '${choose} --force'`,
    };
  const contested = adviseOnRivals(task, volume);
  if (contested !== undefined) return { why, ...contested };
  if (volume.startsWith("/"))
    return {
      why,
      remedy: `look at that path on those nodes, and run '${choose}' for the one with the right files, after you have copied any that it lacks, or with --force to start empty; mount files that every node has read-only, and rename any outdated copy`,
    };
  const remedy = `if the host with the data is missing from the swarm, join it again; otherwise find the right copy with 'swarmctl volume ls --local', or import a backup, and run '${choose}'; with --force, it starts empty`;
  return { why, remedy };
}

function adviseOnLackedFiles({ nodeId, serviceAnnotations, status }: Task, volume: string): string {
  const [head = ""] = status.err.split(lackedFilesDoubt);
  const host = head.slice(head.indexOf(": ") + 2);
  const node = ["--node", host];
  const fill = formatShellLine(["swarmctl", "volume", "import", volume, "FILE", ...node]);
  const choose = formatShellLine(["swarmctl", "volume", "choose", volume, ...node, "--force"]);
  const exclude = `swarmctl service update ${serviceAnnotations.name} --constraint-add ${nodeId ? `node.id!=${nodeId}` : `node.hostname!=${host}`}`;
  return `import them there with '${fill}', or keep the service off that node with '${exclude}'; to start there with an empty volume, run '${choose}'`;
}

/** Returns undefined unless one of the directories is known to be later, or the stack's home has to move with the choice. */
function adviseOnRivals({ status }: Task, path: string): Remedy | undefined {
  const [later] = wireTexts.laterDirectory.parse(status.err) ?? [];
  const [home, directory] = wireTexts.contestedHome.parse(status.err) ?? [];
  if (later === undefined && home === undefined) return undefined;
  const choose = (node: string): Action => ({ kind: "choose-copy", name: path, node });
  const node = later === undefined || later.includes(" ") ? "NODE" : later;
  const take =
    home === undefined
      ? formatAction(choose(node))
      : formatShellLine(["swarmctl", "stack", "deploy", "--home", `${node}:${directory}`]);
  const keep = formatAction(choose(home ?? "NODE"));
  const remedy =
    later === undefined
      ? `look at that path on those nodes; to keep the files on ${home}, run '${keep}'; to continue with another node's, run '${take}'`
      : `to continue with the later files, run '${take}' once that node is up; to keep the earlier ones, run '${keep} --force'`;
  return { remedy, ...(home === undefined && node === later && { action: choose(node) }) };
}

export function explainLeftData(task: Task, nodes: readonly Node[]): readonly Reason[] {
  const names = new Map(nodes.map((node) => [node.id, nodeName(node)]));
  const left = describeLeftData(task, names);
  if (left === undefined) return [];
  const node = dataLeftOn(task) === task.nodeId ? undefined : names.get(dataLeftOn(task) ?? "");
  const [only, ...others] = listVolumeMounts(task);
  const choice = `swarmctl volume choose ${only && others.length === 0 ? only.name : "VOLUME"} --node`;
  const choose = `'${choice} NODE'`;
  const host = formatShellLine([node ?? "NODE"]);
  // With protection, a move without a copy is a risk, whereas diverged copies are there to be chosen from.
  const isProtected = readLabel(task.annotations.labels, taskMarkers.keepsVolumes) !== undefined;
  const command = isProtected
    ? `${choice} ${host}`
    : `swarmctl service move ${placeName(task, false)} ${host} --no-copy`;
  const back = `to return to that data, run '${command}' when the node is available`;
  const lost = `to return to that data, bring back the host that has it, find it with 'swarmctl volume ls --local', and run ${choose}; if no host has it, restore a backup`;
  const keep = `'swarmctl service move ${placeName(task, false)} ${formatShellLine([names.get(task.nodeId) ?? task.nodeId])} --no-copy'`;
  const prevent = declinesStickyVolumes(task.serviceAnnotations)
    ? ""
    : `; to prevent this, run 'swarmctl service update ${task.serviceAnnotations.name} --sticky-volumes'`;
  const remedy =
    task.jobIteration === undefined
      ? `${node === undefined ? lost : back}; to keep the new data instead, run ${keep}${prevent}`
      : `keep one of the copies with ${choose}`;
  return [
    {
      why: `it was scheduled ${left}, so it started with an empty volume or an outdated copy`,
      remedy,
    },
  ];
}

/** Whether the task's data is on a node that is down or was removed, or has disappeared from its node. */
export function hasLostData(task: Task, nodes: readonly Node[]): boolean {
  if (isAwaitingNode(task)) return isAwaitingLostNode(task);
  const volume = readAwaitedVolume(task);
  if (volume !== undefined)
    return (
      !volume.startsWith("/") &&
      adviseOnRestoredSpec(task, volume) === undefined &&
      ![splitDataDoubt, lackedFilesDoubt].some((it) => task.status.err.includes(it))
    );
  const leftOn = dataLeftOn(task);
  const nodeId = leftOn ?? task.nodeId;
  if (nodeId === "" || listVolumeMounts(task).length === 0) return false;
  const { state = "DOWN" } = nodes.find(({ id }) => id === nodeId)?.status ?? {};
  return state === "DOWN" || leftOn === task.nodeId;
}

/** Returns the volumes that a task of the slot found empty, with their data IDs. New data is named after its first task. */
export function listCreatedVolumes(
  task: Task,
  siblings: readonly Task[] = [],
): readonly { readonly name: string; readonly dataId: string }[] {
  const claims = readLabel(task.annotations.labels, taskMarkers.volumeClaims) ?? "{}";
  return Object.entries<{ readonly dataId: string }>(JSON.parse(claims))
    .map(([name, { dataId }]) => ({ name, dataId }))
    .filter(({ dataId }) => [task, ...siblings].some(({ id }) => id === dataId));
}

export function explainEmptyStart(
  task: Task,
  siblings: readonly Task[] | undefined,
  backup: BackupStatus,
): readonly Reason[] {
  const saved = backup.dataIds;
  return listCreatedVolumes(task, siblings)
    .filter(({ name, dataId }) => (saved[`${name}/${task.slot}`] ?? dataId) !== dataId)
    .map(({ name }) => ({
      why: `it started with an empty volume ${name}, because no node had the data that was backed up`,
      remedy: `restore the backup, or keep the new data with 'swarmctl backup run --force ${task.serviceAnnotations.name}'`,
    }));
}

export function explainBackup(
  task: Task,
  { spec }: Service,
  { backupId, savedAt }: BackupStatus,
  nowMs: number,
): Reason {
  const { name } = spec.annotations;
  const scope = (spec.replicated?.replicas ?? 1) > 1 ? "the data of all replicas" : "its data";
  const mayShare = task.spec.container?.mounts.some(
    (it) => it.source !== "" && !it.readonly && !isLocalVolume(it),
  );
  // A restore puts a project's directory only into its home.
  const rehome =
    readAwaitedPath(task) === undefined
      ? ""
      : "run 'swarmctl stack deploy --home NODE --lenient --detach' if the Compose file has a relative path, and then ";
  // The restore says how to include any peers that are other services.
  const loss = isClusterMember({ spec })
    ? "only if most members of its cluster have lost their data"
    : "if the data is lost";
  return {
    why: `the latest backup of ${name} is ${backupId} ${describeBackupTime(savedAt, nowMs)}`,
    remedy: `${loss}, ${mayShare ? "power off its node if that does not answer, and then " : ""}${rehome}run 'swarmctl backup restore ${name}' to replace ${scope} with that backup`,
  };
}

/** A move that nobody waited for would otherwise fail unnoticed. */
export function explainFailedMove(
  move: MoveRecord | undefined,
  nodes: readonly Node[],
): readonly Reason[] {
  if (move?.phase !== "failed") return [];
  const drained = move.isDrain ? nodes.find(({ id }) => id === move.sourceId) : undefined;
  const remedy = drained ? adviseOnFailedDrain(drained) : "fix the problem and move it again";
  return [{ why: `its last move failed: ${move.error}`, remedy }];
}

export function adviseOnFailedDrain(node: Node): string {
  const name = formatShellLine([nodeName(node)]);
  return `fix that, then retry with 'swarmctl node drain --move-volumes ${name}'; or cancel the drain with 'swarmctl node activate ${name}'`;
}

/** Explains why a task on a node that is down has not been replaced. */
export function explainKeptTask(
  task: Task,
  service: Service | undefined,
  node: Node,
): readonly Reason[] {
  if (service === undefined || node.status.state !== "DOWN") return [];
  // Without a policy of its own, only the swarm's default can have kept the task.
  const isDelayed = replaceAfterMs(service.spec) > 0;
  const rebootMs = isDelayed || isGlobal(service.spec) ? 0 : findRebootWaitMs(task, node);
  if (rebootMs > 0)
    return [
      {
        why: `it has local data on ${nodeName(node)}, which was shut down cleanly, so it waits for ${formatSpan(rebootMs)}, or without a limit if its volumes are sticky`,
        remedy: `if the node will not come back, ${powerOff}${adviseOnMove(task, true)}`,
      },
    ];
  const isProtected = readLabel(task.annotations.labels, taskMarkers.keepsVolumes) !== undefined;
  if (!isDelayed && listDataMounts(service.spec, isProtected).length === 0) return [];
  const isStated = readPolicy(stickyVolumesPolicy, service.spec);
  const hasFlag = isDelayed && (isStated || !hasStickyVolumes(service.spec));
  const flag = isStated ? "--sticky-volumes" : "--replace-after";
  const cause = hasFlag ? `the service has ${flag}` : "its data is there";
  return [
    {
      why: `it waits for ${nodeName(node)} because ${cause}`,
      remedy: `if the node will not come back, ${powerOff}${adviseOnMove(task, true)}`,
    },
  ];
}

function adviseOnMove(task: Task, isDataLost: boolean): string {
  const [written] = listVolumeMounts(task).length > 0 ? [] : listWrittenPaths(task.spec);
  const path = readAwaitedPath(task) ?? written;
  if (path !== undefined) {
    const take = task.jobIteration
      ? formatShellLine(["swarmctl", "volume", "choose", path, "--node", "NODE"])
      : `swarmctl service move ${placeName(task, false)} NODE --no-copy`;
    return `put the files of ${path} on another node, unless they are on a share, and then run 'swarmctl stack deploy --home NODE' if the Compose file has a relative path, or else '${take}'`;
  }
  if (task.jobIteration !== undefined) {
    return isDataLost
      ? "run 'swarmctl volume choose VOLUME --node NODE --force' to continue without its data"
      : "move its data with 'swarmctl node drain --move-volumes'";
  }
  const move = `swarmctl service move ${placeName(task, false)} NODE`;
  const consent = formatConsent(task);
  if (isDataLost && consent !== "" && listVolumeMounts(task).length === 0)
    return `run '${move} --no-copy${consent}' to start it there on the same storage`;
  if (isDataLost && taskMarkers.member in task.annotations.labels)
    return `provided that other members of its cluster have the data, ${adviseOnLostMember(placeName(task, false))}`;
  return isDataLost
    ? `restore a backup, or as a last resort, run '${move} --no-copy${consent}' to start it elsewhere without its data`
    : `run '${move}' to move it with its data`;
}

/** Returns the flags, after a space, that give up a task on remote volumes. Empty if it writes to none. */
function formatConsent({ serviceAnnotations: annotations, spec }: Task): string {
  return listRemoteWrites({ annotations }, spec)
    .map(({ target }) => nameRisk("share", annotations.name, splitMark(target)[1]))
    .map((risk) => ` --accept-risk ${formatShellLine([risk])}`)
    .join("");
}

export function describeBackupTime(timeMs: number, nowMs: number): string {
  const time =
    timeMs === 0 ? "" : formatTime({ seconds: Math.floor(timeMs / 1000), nanos: 0 }, "T", "Z");
  return `of ${time} (${formatRelative(Math.min(timeMs, nowMs), nowMs)})`;
}
