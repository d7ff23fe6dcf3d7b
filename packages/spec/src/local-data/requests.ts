// Decides the requests of the LocalData service. The leader applies a decision in the transaction that made it. Under an
// older leader, swarmctl runs the same functions and writes the records itself.

import type * as wire from "@swarmkit/proto/types";
import { readIntent } from "../admission/extension-fields.ts";
import { adviseConsent } from "../admission/risks.ts";
import { restoreRecords } from "../backups/records.ts";
import { formatRevertCommand } from "../backups/restore-command.ts";
import { breaksMajority, listMembers } from "../clusters/places.ts";
import { meetsConstraints } from "../constraint.ts";
import { isWanted } from "../liveness.ts";
import { nameSome } from "../parse/name-some.ts";
import { hasFeature } from "../policies/index.ts";
import type { RecordKind } from "../records/record-kind.ts";
import { type CopyRecord, copyKey, copyRecords } from "../records/volume-copies.ts";
import { findRecord, keyOf, listRecords, type SwarmState } from "../swarm-state.ts";
import { nodeName } from "../text/names.ts";
import { replacedName } from "./activation.ts";
import { type CopyPlace, chooseCopy, planCopyRecord, versionOf } from "./copy-changes.ts";
import { directoryRecords, homeRecords, toHostName } from "./directories.ts";
import { findUnmovedService } from "./given-up.ts";
import { addsEmptyCopy } from "./global-volumes.ts";
import { findHolder, type Holder } from "./holders.ts";
import { findLeftPath, findSplitData, findUnmovedData, toWarning } from "./left-data.ts";
import { findMoveGroup, findMoveHolder } from "./move-group.ts";
import { choosePath, findSpelling, findWaitingOnShare, relocatePath } from "./path-choices.ts";
import { surveyRecords } from "./path-surveys.ts";
import { listGivenUp } from "./read-model/current-copies.ts";
import { toData } from "./read-model/data.ts";
import { findNodeOf } from "./read-model/directory-locator.ts";
import { describeLeftUser, listFollowers } from "./read-model/path-users.ts";
import {
  divideCopies,
  findCopy,
  hasOtherVolume,
  listCopies,
  listVolumeOwners,
} from "./read-model/volume-index.ts";
import { sharersOf } from "./read-model/volume-locator.ts";
import {
  copyLeaseRecords,
  isMoveOver,
  type MoveRecord,
  moveRecords,
  newMove,
  slotKey,
  slotRecords,
  splitList,
} from "./records.ts";
import { chooseRival } from "./rival-directories.ts";
import { findSilentWriters, isOfReplica, mountsData } from "./silent-writers.ts";
import {
  type Consent,
  denyUncompared,
  listLeftByChoice,
  listLeftByHome,
  listLeftByMove,
} from "./uncompared.ts";

/** A transaction has room for 200 changes. */
const writesMax = 190;
const nameLengthMax = 255;

interface RecordWrite {
  readonly kind: RecordKind<object>;
  readonly key: string;
  /** Undefined removes the record. */
  readonly record: object | undefined;
}

interface Denial {
  readonly status: "already-exists" | "failed-precondition" | "invalid-argument" | "not-found";
  readonly finding: wire.Finding;
}

type Decision = Denial | (wire.LocalDataResponse & { readonly writes: readonly RecordWrite[] });

export type LocalDataRpc =
  | "MoveTask"
  | "CancelMove"
  | "ClearMoves"
  | "ChooseCopy"
  | "LeaseCopy"
  | "RenewCopyLease"
  | "ReleaseCopy";

/** `freshId` becomes the ID of any new data. */
export const localDataRequests: {
  readonly [Name in LocalDataRpc]: (
    request: wire.MessageTypes[`${Name}Request`],
    state: SwarmState,
    freshId: string,
  ) => Decision;
} = {
  MoveTask: moveTask,
  CancelMove: cancelMove,
  ClearMoves: clearMoves,
  ChooseCopy: choose,
  LeaseCopy: leaseCopy,
  RenewCopyLease: renewLease,
  ReleaseCopy: releaseCopy,
};

/** The mover checks everything else, and asks for the holder again, when it begins the move. */
function moveTask(request: wire.MoveTaskRequest, state: SwarmState): Decision {
  const { serviceId, slot, nodeId: targetId, skipsCopy } = request;
  const task = state.find("task", { by: "slot", serviceId, slot }).find(isWanted);
  if (task === undefined || slot === 0) return denyUnknown("replica", slotKey(serviceId, slot));
  const target = state.get("node", targetId);
  if (target === undefined) return denyUnknown("node", targetId);
  const key = slotKey(task.serviceAnnotations.name, slot);
  const denial = checkReplaceable(key, findRecord(state, moveRecords, key));
  if (denial !== undefined) return denial;
  const group = skipsCopy ? undefined : findMoveGroup(state, task, task.nodeId);
  const holder = findMoveHolder(state, task, { sourceId: task.nodeId, targetId }, group);
  const findings =
    group === undefined || findLeftPath(state, task, { targetId })
      ? []
      : [...findUnmovedData(state, task, group, targetId)];
  if (skipsCopy) findings.push(...warnOfFollowers(state, task, target));
  findings.push(...warnOfMajority(state, task, target));
  if (holder !== undefined) {
    const held = denyHeld(holder, `volume ${holder.volume}`);
    if (holder.operation !== "backup") return held;
    findings.push({ ...held.finding, severity: "warning" });
  }
  const acceptedRisks = readIntent(request)?.acceptedRisks ?? [];
  const move = { ...newMove, serviceId, slot, targetId, skipsCopy, acceptedRisks };
  // A move that copies volumes waits for the task's stop, or fails.
  const isGivenUp = (it: wire.Task): boolean =>
    !group?.volumes.length && isOfReplica(it, task.serviceAnnotations.name, slot);
  const risk =
    denySilentWriter(request, state, isGivenUp) ??
    denyUncomparedMove(state, move, readIntent(request));
  return risk ?? { ...accept(write(moveRecords, key, move)), findings };
}

function denyUncomparedMove(
  state: SwarmState,
  { serviceId, skipsCopy, slot, targetId }: MoveRecord,
  consent: Consent | undefined,
): Denial | undefined {
  const task = state.find("task", { by: "slot", serviceId, slot }).find(isWanted);
  const target = state.get("node", targetId);
  if (!skipsCopy || !task || !target) return undefined;
  return denyUncompared(consent, () => listLeftByMove(state, task, target));
}

/** Denies a request that gives up a task which may still write to shared storage, unless it has consent. */
export function denySilentWriter(
  request: wire.Message,
  state: SwarmState,
  isGivenUp: (task: wire.Task) => boolean,
): Denial | undefined {
  const intent = readIntent(request);
  const open = findSilentWriters(state, isGivenUp).find(
    ({ risk }) => !intent?.acceptedRisks.includes(risk),
  );
  const finding = open && { ...open, remedy: adviseConsent(open, intent) };
  return finding && { status: "failed-precondition", finding };
}

function warnOfMajority(
  state: SwarmState,
  task: wire.Task,
  target: wire.Node,
): readonly wire.Finding[] {
  const key = slotKey(task.serviceAnnotations.name, task.slot);
  const members = listMembers(state, state.get("service", task.serviceId));
  const count = members.filter((it) => it.key === key || it.nodeId === target.id).length;
  if (!breaksMajority(count, members.length)) return [];
  const reason = `${nodeName(target)} will have ${count} of the ${members.length} members of the cluster of ${key}, which loses its majority if that host fails`;
  return [toWarning("cluster-on-one-host", key, reason)];
}

function warnOfFollowers(
  state: SwarmState,
  { serviceId, slot }: wire.Task,
  target: wire.Node,
): readonly wire.Finding[] {
  const service = state.get("service", serviceId);
  if (!service || describeLeftUser(state, service, slot, target) !== undefined) return [];
  return listFollowers(state, service, slot, target).map(({ other, path }) => {
    const key = slotKey(other.service.spec.annotations.name, other.user.slot);
    return toWarning("data-not-moved", key, `${key} uses ${path} too, and follows without a copy`);
  });
}

function checkReplaceable(key: string, move: MoveRecord | undefined): Denial | undefined {
  if (move === undefined || isMoveOver(move)) return undefined;
  const denial = deny(
    "volume-held",
    key,
    "it is already being moved",
    "wait for that move to finish",
  );
  return { ...denial, status: "already-exists" };
}

function cancelMove({ serviceId, slot }: wire.CancelMoveRequest, state: SwarmState): Decision {
  const key = slotKey(state.get("service", serviceId)?.spec.annotations.name ?? "", slot);
  const move = findRecord(state, moveRecords, key);
  if (move === undefined || move.phase === "failed") return accept();
  const canceled = { ...move, error: "it was canceled" };
  return checkCancelable(key, move) ?? accept(write(moveRecords, key, canceled));
}

/** The source can hand its volumes over at any moment of the last copy. */
function checkCancelable(key: string, { phase, returnReason }: MoveRecord): Denial | undefined {
  const isLate = ["syncing", "synced", "starting", "done"].includes(phase);
  if (!isLate && returnReason === "") return undefined;
  const remedy = `it continues in the background; see 'swarmctl task why ${key}'`;
  return deny("move-not-cancelable", key, "the move was too far along to be canceled", remedy);
}

function clearMoves({ nodeId }: wire.ClearMovesRequest, state: SwarmState): Decision {
  const moves = [...listRecords(state, moveRecords)];
  const over = moves.filter(([, move]) => move.sourceId === nodeId && isMoveOver(move));
  // Only the failed ones keep a drain from continuing.
  over.sort(
    ([, left], [, right]) => Number(right.phase === "failed") - Number(left.phase === "failed"),
  );
  return accept(...over.slice(0, writesMax).map(([key]) => write(moveRecords, key, undefined)));
}

/** The tasks on the copies that the choice gives up are replaced without their node's confirmation. */
function choose(
  request: wire.ChooseCopyRequest,
  state: SwarmState,
  freshId: string,
  consent: Consent | undefined = readIntent(request),
): Decision {
  const node = state.get("node", request.nodeId);
  if (node === undefined) return denyUnknown("node", request.nodeId);
  const decision = planChoice(request, state, node, freshId);
  if ("finding" in decision) return decision;
  const isGivenUp = (task: wire.Task): boolean =>
    decision.discardedNodeIds.includes(task.nodeId) && mountsData(task, request.name);
  const listLeft = () => listLeftByChoice(state, request.name, node);
  return (
    denySilentWriter(request, state, isGivenUp) ?? denyUncompared(consent, listLeft) ?? decision
  );
}

function planChoice(
  request: wire.ChooseCopyRequest,
  state: SwarmState,
  node: wire.Node,
  freshId: string,
): Decision {
  const { name, nodeId, contents, force } = request;
  const holder = findHolder(state, { operation: "choice", volumes: [name] });
  if (holder !== undefined) return denyHeld(holder);
  if (toData(name).kind === "path") return chooseDirectory(request, state, node);
  const own = findCopy(state, name, nodeId);
  if (own !== undefined && replacedName.test(name) && sharersOf(state, name).length === 0) {
    const remedy = `to put its data back, run '${formatRevertCommand(name, own.hostname)}'`;
    return deny("copy-unusable", name, "it is an old copy, which no service mounts", remedy);
  }
  const copies = listCopies(state, name);
  if (copies.length === 0)
    return deny("copy-unknown", name, "the swarm knows no copy of that volume", "check the name");
  const { presence = "missing" } = own ?? {};
  if (!force && (contents === "" ? presence === "missing" : contents !== "files")) {
    const remedy = "check the node, or add --force to start empty";
    return deny("copy-empty", name, "the node has no data in it", remedy);
  }
  const unmoved = contents === "files" ? findUnmovedService(state, name, node) : undefined;
  if (unmoved !== undefined) {
    const why = `each node has separate data in it, and the tasks of ${unmoved.spec.annotations.name} keep their own`;
    const remedy =
      "to give a task these files, save them with 'swarmctl volume export', stop the service, and run 'swarmctl volume import --replace' for the task's node";
    return deny("copy-unusable", name, why, remedy);
  }
  const { kept, givenUp: others } = divideCopies(state, name, nodeId);
  const givenUp = contents !== "files" && addsEmptyCopy(state, name, nodeId) ? [] : others;
  const excluded = givenUp
    .flatMap(({ record }) => state.get("service", record.serviceId) ?? [])
    .find(({ spec }) => !meetsConstraints(spec.task, node));
  if (excluded !== undefined) {
    const why = `service ${excluded.spec.annotations.name} uses it, and its constraints exclude that node`;
    const remedy = "change the service's constraints or the node's labels first";
    return deny("copy-unusable", name, why, remedy);
  }
  const record = chooseCopy(copies, { place: placeOn(node, name), kept, givenUp, freshId });
  return {
    writes: [writeCopy(record)],
    findings: findSplitData(state, name, node),
    discardedNodeIds: givenUp.flatMap(({ onNodes }) => onNodes.map((it) => it.nodeId)),
  };
}

function chooseDirectory(
  { contents, force, name: typed }: wire.ChooseCopyRequest,
  state: SwarmState,
  node: wire.Node,
): Decision {
  const name = findSpelling(state, typed);
  const { directories, leftHostnames, surveys } = choosePath(state, name, node);
  const rival = chooseRival(state, name, node);
  const waiting = rival ? undefined : findWaitingOnShare(state, name);
  if (waiting !== undefined) {
    const service = waiting.serviceAnnotations.name;
    const key = `${service}.${waiting.slot}`;
    const why = `it is on a share, and ${key} waits because its lost node may still write there`;
    const release = waiting.jobIteration
      ? `let the job run on any node with 'swarmctl service update ${service} --mount-role TARGET=shared'`
      : `run 'swarmctl service move ${key} NODE --no-copy'`;
    return deny("copy-unusable", name, why, `power that node off, and ${release}`);
  }
  if (rival === undefined && directories.size + surveys.size + leftHostnames.length === 0) {
    const why = "no task has had that path on the node, or is waiting for a choice";
    const remedy =
      "check the path; to take a replica to files that you have copied, run 'swarmctl service move SERVICE.SLOT NODE --no-copy'";
    return deny("copy-unknown", name, why, remedy);
  }
  if (!force && contents !== "files") {
    const why =
      contents === "" ? "the node cannot be asked for its files" : "the node has no files there";
    return deny(
      "copy-empty",
      name,
      why,
      "check the node, or add --force to start with whatever it has",
    );
  }
  if (rival && "why" in rival) return deny("copy-unusable", name, rival.why, rival.remedy);
  const later = rival?.laterHostnames ?? [];
  if (!force && later.length > 0) {
    const why = `the replica has since moved to ${nameSome(later)}, which has later files`;
    const remedy = "choose that node; only to continue with the earlier files, add --force";
    return deny("copy-unusable", name, why, remedy);
  }
  const moved = relocatePath(state, name, rival?.leftHostnames ?? leftHostnames, node);
  if ("why" in moved) return deny("copy-unusable", name, moved.why, moved.remedy);
  const records = new Map([...moved.directories, ...(rival?.directories ?? directories)]);
  const writes = [
    ...[...(rival?.restores ?? [])].map(([key, it]) => write(restoreRecords, key, it)),
    ...[...records].map(([key, it]) => write(directoryRecords, key, it)),
    ...[...surveys]
      .filter(([, it]) => !rival?.separateReaders.includes(it.service))
      .map(([key, it]) => write(surveyRecords, key, it)),
  ];
  if (moved.directories.size > 0 && writes.length > writesMax) {
    const why = `more than ${writesMax} replicas use it`;
    return deny("copy-unusable", name, why, "choose its parts one at a time");
  }
  const { findings } = moved;
  const givenUp = later.flatMap(
    (hostname) => findNodeOf(state, { hostname, nodeId: "" })?.id ?? [],
  );
  const discardedNodeIds = [...new Set([...moved.discardedNodeIds, ...givenUp])];
  return { ...accept(...writes.slice(0, writesMax)), discardedNodeIds, findings };
}

function leaseCopy(request: wire.LeaseCopyRequest, state: SwarmState): Decision {
  const { leaseId: key, name, nodeId, operation } = request;
  const isNamed = /^[a-z0-9-]{1,64}$/i.test(key) && name !== "" && name.length <= nameLengthMax;
  if (!isNamed || (operation !== "import" && operation !== "removal")) {
    const why = "the lease ID, the volume's name or the operation is invalid";
    return {
      ...deny("invalid-lease", name, why, "correct the request"),
      status: "invalid-argument",
    };
  }
  if (nodeId !== "" && state.get("node", nodeId) === undefined) return denyUnknown("node", nodeId);
  const holder = findHolder(state, { operation, key, volumes: [name], nodeIds: splitList(nodeId) });
  if (holder !== undefined) return denyHeld(holder);
  return accept(write(copyLeaseRecords, key, { operation, name, nodeId, renewals: 0 }));
}

function renewLease({ leaseId }: wire.RenewCopyLeaseRequest, state: SwarmState): Decision {
  const lease = findRecord(state, copyLeaseRecords, leaseId);
  if (lease === undefined) return denyUnknown("lease", leaseId);
  return accept(write(copyLeaseRecords, leaseId, { ...lease, renewals: lease.renewals + 1 }));
}

function releaseCopy(
  request: wire.ReleaseCopyRequest,
  state: SwarmState,
  dataId: string,
): Decision {
  const { leaseId, name, nodeId, completed } = request;
  const writes = [write(copyLeaseRecords, leaseId, undefined)];
  const node = state.get("node", nodeId);
  const old = findCopy(state, name, nodeId);
  if (completed === "removal") {
    // No service waits for data that the user has removed, or returns to its node when it is created again.
    if (old !== undefined) writes.push(writeCopy({ ...old, presence: "missing", serviceId: "" }));
    for (const [key, slot] of listVolumeOwners(state, name)) {
      if (slot.nodeId !== nodeId || hasOtherVolume(state, key, slot, name)) continue;
      // A restore into a recreated service needs the paths that it keeps.
      writes.push(
        write(slotRecords, key, slot.keptPaths.length > 0 ? { ...slot, volumes: [] } : undefined),
      );
    }
  }
  const isKnown =
    old?.state === "current" &&
    old.presence !== "missing" &&
    !listGivenUp(listCopies(state, name)).has(old.dataId);
  // A node that keeps markers reports the imported data by itself.
  if (completed === "import" && node && !hasFeature(node, "volume-markers") && !isKnown) {
    const marker = { dataId, usedBy: "volume import" };
    writes.push(
      writeCopy({ ...old, ...planCopyRecord([], placeOn(node, name), "assumed", marker) }),
    );
  }
  return accept(...writes.slice(0, writesMax));
}

/** Judges a stack's new home, and a record with which an older client moves a task, cancels a move or chooses a copy. */
export function checkRecordedRequest(
  state: SwarmState,
  resource: wire.Resource,
  consent?: Consent,
): Denial | undefined {
  if (resource.kind === homeRecords.kind)
    return denyUncompared(consent, () =>
      listLeftByHome(state, keyOf(homeRecords, resource), homeRecords.read(resource)),
    );
  if (resource.kind === moveRecords.kind) {
    const key = keyOf(moveRecords, resource);
    const move = moveRecords.read(resource);
    const old = findRecord(state, moveRecords, key);
    if (old !== undefined && old.error === "" && move.error !== "")
      return checkCancelable(key, old);
    if (move.phase !== "requested" || move.error !== "") return undefined;
    return checkReplaceable(key, old) ?? denyUncomparedMove(state, move, consent);
  }
  const copy = resource.kind === copyRecords.kind ? copyRecords.read(resource) : undefined;
  if (copy?.presence !== "chosen") return undefined;
  const decision = choose({ ...copy, force: true, contents: "" }, state, copy.dataId, consent);
  if ("finding" in decision) return decision;
  // After a version conflict, such a client repeats a decision that it has made from older records.
  const summarize = (it: CopyRecord): string =>
    [versionOf(it), splitList(it.replaces).toSorted()].join();
  if (summarize(decision.writes[0]?.record as CopyRecord) === summarize(copy)) return undefined;
  const remedy = "check them with 'swarmctl volume ls --local', and choose again";
  return deny("copies-changed", copy.name, "the volume's copies have changed", remedy);
}

export function placeOn(node: wire.Node, name: string): CopyPlace {
  return { name, ...toHostName(node) };
}

function write<T extends object>(
  kind: RecordKind<T>,
  key: string,
  record: NoInfer<T> | undefined,
): RecordWrite {
  return { kind, key, record };
}

function writeCopy(copy: CopyRecord): RecordWrite {
  return write(copyRecords, copyKey(copy), copy);
}

function accept(...writes: readonly RecordWrite[]): Exclude<Decision, Denial> {
  return { writes, findings: [], discardedNodeIds: [] };
}

function deny(code: string, subject: string, reason: string, remedy: string): Denial {
  const finding = { code, severity: "error", subject, reason, remedy };
  return { status: "failed-precondition", finding };
}

function denyHeld({ volume, status, remedy }: Holder, what = "it"): Denial {
  return deny("volume-held", volume, `${what} ${status}`, remedy);
}

function denyUnknown(kind: string, id: string): Denial {
  return {
    ...deny("not-found", id, `${kind} ${id} not found`, "check the ID"),
    status: "not-found",
  };
}
