// Finds the data that a replica has before a change, and does not see after it.

import type { Mount, Service, ServiceSpec } from "@swarmkit/proto/types";
import { formatRevertCommand } from "../../backups/restore-command.ts";
import { meetsConstraints } from "../../constraint.ts";
import { isEqual } from "../../equal.ts";
import {
  findHomeOf,
  fitsOnOneNode,
  hostPathOf,
  isOnShare,
  isWithin,
  toHostName,
} from "../../local-data/directories.ts";
import { isKeptMount, pathKeyOf } from "../../local-data/kept-mounts.ts";
import { describePath } from "../../local-data/left-data.ts";
import { isLocalVolume, isTemplated } from "../../local-data/local-volumes.ts";
import { protectsPlace, roleOf } from "../../local-data/protection.ts";
import { adviseOnChoice, adviseOnJobData } from "../../local-data/read-model/path-users.ts";
import { listSlotRecords, listSlots } from "../../local-data/read-model/slot-locator.ts";
import { meantBy } from "../../local-data/read-model/volume-index.ts";
import { formatShellLine } from "../../parse/index.ts";
import { listMembers, splitMark } from "../../pods/members.ts";
import { hasPreDeployHook } from "../../pods/steps.ts";
import { programOf } from "../../pods/writers.ts";
import { runsAsJob } from "../../policies/cron-policies.ts";
import { isPolicySet } from "../../policies/policy.ts";
import { canaryPolicy } from "../../policies/release-policies.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { isGlobal } from "../../service-mode.ts";
import { stackOf } from "../../stack/labels.ts";
import type { SwarmState } from "../../swarm-state.ts";
import { nodeName } from "../../text/names.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { judgeConfiguration } from "./configuration-files.ts";
import { findDistantData } from "./distant-data.ts";
import { findEmptyStarts } from "./empty-starts.ts";
import {
  explainAnonymousLoss,
  explainLostAnonymous,
  findDiscardedVolumes,
  isAnonymous,
  passesFilesOn,
} from "./lost-anonymous.ts";
import {
  countReplicas,
  describeSource,
  hasKnownData,
  isOnHost,
  listSeenAt,
  mayLoseData,
  mountsAt,
  mountsOf,
  returnsToLaterData,
  sourceAt,
  sourceOf,
  storageOf,
  targetOf,
  toDrop,
} from "./mounted-data.ts";
import { compareServers, findMovedServer } from "./moved-server.ts";
import {
  isRemoved,
  listOwned,
  listProposedBindings,
  listRead,
  type OwnedData,
} from "./owned-data.ts";
import { findLeftCopies } from "./per-node-data.ts";
import { createdAt, findMovedPath, listPredecessors, removedAt, toReturn } from "./predecessors.ts";
import { findLaterData } from "./restored-specs.ts";
import { maySplit } from "./unused-data.ts";

export function findLostData(change: ProposedService, proposal: Proposal): readonly DataChange[] {
  const { before } = change;
  const asNew = { ...change, before: undefined };
  return [
    ...(before ? compareWith(before, change, proposal) : []),
    ...listPredecessors(change, proposal).flatMap((it) => compareWith(it, asNew, proposal)),
    ...findLaterData(change, proposal.state),
    ...findDiscardedVolumes(change, proposal),
    ...findEmptyStarts(change, proposal),
  ];
}

function compareWith(
  service: Service,
  given: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const isGone = isRemoved(proposal, service);
  const isNamesake = isGone && service.spec.annotations.name === given.name;
  const change = isNamesake ? toReturn(service, given, proposal.state) : given;
  const { after, before } = change;
  // The program may have continued with the data long ago, under a third name.
  const isTaken = ({ mount }: OwnedData): boolean =>
    isGone &&
    !isNamesake &&
    proposal
      .findSpecs(listSources, storageOf(mount))
      .flatMap(({ annotations: { name } }) => proposal.state.find("service", { by: "name", name }))
      .filter(({ spec }) => programOf(spec.task) === programOf(service.spec.task))
      .some((it) => createdAt(it) > createdAt(service));
  const mayLose = before === undefined || mayLoseData(service.spec, after);
  const server = compareServers(service, after, proposal);
  const isCompared = mayLose || server || maySplit(service.spec, after);
  const owned = isCompared ? listOwned(proposal, service).filter((it) => !isTaken(it)) : [];
  const losses = (mayLose ? owned : []).flatMap((it) => {
    const loss = findLoss(service, it, change, proposal);
    if (loss === undefined || (!isGone && isCorrected(it, owned, change))) return [];
    const judged = isGone
      ? { ...loss, formerPlace: sourceOf(service.spec, it.mount, it.slot) }
      : it.isEmpty
        ? judgeEmpty(loss, change.name)
        : loss;
    return judgeConfiguration(judged, it, after);
  });
  const found = [
    ...losses,
    ...(mayLose && !isGone ? findUnreachableReads(service, after, proposal) : []),
    ...findEmptyReplicas(service, owned, change, proposal),
    ...(server ? findMovedServer(service, owned, after, server) : []),
    ...findLeftCopies(service, change, proposal),
    ...findDistantData(service, owned, change, proposal),
  ];
  // Docker's users remove a service in order to start afresh.
  return isGone ? found.map((it) => ({ ...it, isOnlyRisk: true })) : found;
}

/** An empty mount was at the wrong path if it only gets another path, or makes way for a volume where the anonymous files are. */
function isCorrected(
  { isEmpty, mount }: OwnedData,
  owned: readonly OwnedData[],
  { action, after, before }: ProposedService,
): boolean {
  // In a gradual update, an old task can fill the mount, and a promotion asks nobody.
  const isHeld = action === "stage" || isPolicySet(canaryPolicy, after) || hasPreDeployHook(after);
  if (isHeld || before?.spec.replicated?.replicas !== 1) return false;
  const findAt = ({ target }: Mount): Mount | undefined =>
    mountsOf(after).find((it) => pathKeyOf(it.target) === pathKeyOf(target));
  if (!isEmpty || findAt(mount) !== undefined) return false;
  if (mountsOf(after).some((it) => it.source === mount.source && !it.readonly)) return true;
  return owned
    .filter((it) => !it.isEmpty && isAnonymous(it.mount))
    .map((it) => findAt(it.mount))
    .some((it) => it !== undefined && isLocalVolume(it) && !isAnonymous(it));
}

/**
 * A program such as Redis has all of its data in memory until it stops, so a running replica's empty mount counts as data.
 * It ties the replica to no node, since any files that it gets bring the replica back.
 */
function judgeEmpty(loss: DataChange & Loss, name: string): DataChange {
  if (loss.leaves === undefined)
    return {
      ...loss,
      reason: `${loss.reason}; it has no files yet, but the program may write them before it stops`,
      isOnlyRisk: true,
    };
  return {
    ...loss,
    kind: undefined,
    reason: `service ${name} leaves its empty mount at ${loss.place} on ${loss.leaves}; if it writes files there as it stops, it stays stopped`,
    remedy: "to take them along, first run 'swarmctl service move'",
  };
}

function findLoss(
  service: Service,
  owned: OwnedData,
  { after, before, name }: ProposedService,
  proposal: Proposal,
): (DataChange & Loss) | undefined {
  const { mount, slot } = owned;
  const place = targetOf(mount);
  const old = sourceOf(service.spec, mount, slot);
  const source =
    findHomeOf(proposal.state, after)?.movedPaths.get(old) ??
    (isRemoved(proposal, service) ? findMovedPath(old, proposal) : undefined) ??
    old;
  const [member] = splitMark(mount.target);
  // The data of a container that stays must stay with that container.
  const stays = before !== undefined && hasContainer(after, member);
  const sees = (spec: ServiceSpec): boolean =>
    listSeenAt(spec, spec.global ? 0 : slot || 1, place)
      .filter((it) => !stays || it.member === member)
      .some((it) => it.source === old || it.source === source);
  const found = toDrop(mount);
  if (sees(after)) {
    if (roleOf(after, mount) === "scratch") return undefined;
    const loss =
      findOtherStorage(mount, after) ??
      findHidden(service.spec, mount, after) ??
      (before ? undefined : findRivalCopy(service, owned, after, proposal)) ??
      (source === old ? findOutOfReach(service, owned, after, proposal) : undefined);
    return loss && { ...found, ...loss, isOnlyRisk: true };
  }
  // Scratch space is not kept, so its mark unmounts the replica's volume.
  const isDisposed =
    isKeptMount(mount) && before !== undefined && roleOf(after, mount) === "scratch";
  if (isDisposed && !mountsOf(after).some((it) => it.target === mount.target && it.source !== ""))
    return undefined;
  if (isAnonymous(mount) && owned.binding?.location?.current.onNodes.length === 0)
    return { ...found, ...explainLostAnonymous(mount, name), isOnlyRisk: true };
  if (passesFilesOn(mount, after, proposal)) {
    const loss = findOutOfReach(service, owned, after, proposal);
    return loss && { ...found, ...loss, isOnlyRisk: true };
  }
  if (returnsToLaterData(proposal.state, after, { slot, target: mount.target })) return undefined;
  // That of a renamed service, or of a sidecar that leaves, can pass to any service of the deployment.
  // If other data takes its path, it is not enough that a service keeps it.
  const isReplaced =
    before === undefined && mountsOf(after).some((it) => it.target === mount.target);
  const inherits = (spec: ServiceSpec): boolean => {
    const [stored] = proposal.state.find("service", { by: "name", name: spec.annotations.name });
    // A deployment stores a service with a hook before the others.
    const isOlder = stored !== undefined && createdAt(stored) <= removedAt(service, proposal);
    const keeps = isAnonymous(mount) || (isOlder && sees(stored.spec));
    return sees(spec) && !proposal.isOrphan(spec) && !(isReplaced && keeps);
  };
  if (!stays && proposal.findSpecs(listSources, storageOf(mount)).some(inherits)) return undefined;
  const who = before ? name : `${name}, which replaces ${service.spec.annotations.name},`;
  const loss: Loss = isAnonymous(mount)
    ? explainAnonymousLoss(mount, after, proposal, {
        isRenamed: before === undefined,
        owner: service,
      })
    : describeLoss(proposal.state, owned, after, stackOf(service) !== undefined);
  const isOnlyRisk = before === undefined || !isOnHost(mount) || loss.isOnlyRisk;
  const remedy = [loss.remedy, !mountsAt(after, slot, old) && offerOldCopy(owned, after, proposal)]
    .filter(Boolean)
    .join("; ");
  return { ...found, ...loss, reason: `service ${who} ${loss.reason}`, remedy, isOnlyRisk };
}

/** A revert fills whatever has taken the data's path in the container. */
function offerOldCopy(
  { binding, mount }: OwnedData,
  spec: ServiceSpec,
  proposal: Proposal,
): string | undefined {
  if (!binding?.isWritable || !binding.node || binding.kind === "anonymous") return undefined;
  if (isTemplated(binding.name)) return undefined;
  const { directory, node } = binding;
  const [user] = proposal
    .findSpecs(listSources, storageOf(mount))
    .filter((it) => it !== spec && ownerIdOf(it) === undefined)
    .filter((it) => isOnShare(directory) || meetsConstraints(it.task, node));
  if (user && !proposal.isOrphan(user) && !binding.isPerSlot)
    return `the files stay, and ${user.annotations.name} still mounts them`;
  if (!mountsOf(spec).some((it) => it.target === mount.target && it.source !== "" && isOnHost(it)))
    return "the files stay as an old copy";
  const revert = formatRevertCommand(binding.name, nodeName(binding.node));
  const who = proposal.sees(undefined) ? "" : "ask an administrator to ";
  return `the files stay as an old copy; to get them back, ${who}run '${revert}'`;
}

interface Loss extends Pick<DataChange, "reason" | "remedy" | "isOnlyRisk"> {
  /** The host with the data, if the replica keeps its mount but may no longer run there. */
  readonly leaves?: string;
}

function describeLoss(
  state: SwarmState,
  { mount: old, slot }: OwnedData,
  spec: ServiceSpec,
  isStack: boolean,
): Loss {
  const [path, target] = [hostPathOf(old), targetOf(old)];
  const reason = `will no longer see the files in ${describeSource(old)}`;
  const next = mountsOf(spec).find(
    (it) => pathKeyOf(it.target) === pathKeyOf(old.target) && it.source !== "" && !isAnonymous(it),
  );
  const keep = `to keep them, mount ${path || old.source} at ${target} as before`;
  const where = describePath(splitMark(old.target)[0], target);
  if (next === undefined) return { reason: `${reason} at ${where}`, remedy: keep };
  const to = hostPathOf(next);
  if (storageOf(next) === storageOf(old) && isEqual(next, old))
    return { reason, remedy: "to keep them, replace the template with the volume's present name" };
  if (storageOf(next) === storageOf(old))
    return { reason, remedy: "to keep them, stop the service, and move them to the new subpath" };
  if (next.source === old.source)
    return { reason, remedy: "a volume keeps its device, so copy them to one with a new name" };
  if (hasKnownData(state, spec, next, slot)) {
    const remedy = `${describeSource(next)} already has data, so compare the two before you copy anything`;
    // A volume that already has data has probably been filled for this purpose.
    return { reason, remedy, isOnlyRisk: path !== "" && to === "" };
  }
  if (to !== "") {
    // The leader cannot see into a directory that no task has used, and a second copy would overwrite newer files.
    const copy = `unless ${to} already has them, stop the service and copy them there`;
    const isProject = path !== "" && findHomeOf(state, spec)?.relativePaths.includes(to);
    const hint = "if only the Compose file has moved, name its directory with --home instead";
    return { reason, remedy: isProject ? `${copy}; ${hint}` : copy };
  }
  if (!isLocalVolume(next)) return { reason, remedy: keep };
  const starts = `${reason}, and volume ${next.source} starts empty`;
  if (path === "") {
    const rename = `, or give the new volume 'name: ${old.source}'`;
    return { reason: starts, remedy: isStack && old.source !== next.source ? keep + rename : keep };
  }
  const pack = formatShellLine(["sudo", "tar", "-cf", "-", "-C", path, "."]);
  return {
    reason: starts,
    remedy: `to keep them, stop the service, and run on its node: ${pack} | swarmctl volume import ${next.source} - --node NODE --replace`,
  };
}

/** An engine ignores the options of a volume that it has, so the same name would have other files on each other node. */
function findOtherStorage(old: Mount, spec: ServiceSpec): Loss | undefined {
  const driverOf = ({ volumeOptions }: Mount): string => {
    const { name = "", options = {} } = volumeOptions?.driverConfig ?? {};
    return `${name || "local"} ${options["device"] ?? ""}`;
  };
  const next = mountsOf(spec).find((it) => it.source === old.source && it.target === old.target);
  if (next === undefined || hostPathOf(old) !== "" || driverOf(next) === driverOf(old))
    return undefined;
  return {
    reason: `service ${spec.annotations.name} would see other files in volume ${old.source} on any node that has yet to create it, because its driver or device changes`,
    remedy: "mount it as before; to use other storage, copy the files to a volume with a new name",
  };
}

/** A new mount inside the data covers whatever is at its path. A read-only one is meant to do that. */
function findHidden(old: ServiceSpec, mount: Mount, spec: ServiceSpec): Loss | undefined {
  const [member, outer] = [splitMark(mount.target)[0], targetOf(mount)];
  const cover = mountsOf(spec).find((it) => {
    const path = targetOf(it);
    const inner = mountsOf(old).filter((one) => isWithin(path, targetOf(one)));
    return (
      !it.readonly &&
      splitMark(it.target)[0] === member &&
      isWithin(path, outer) &&
      path !== outer &&
      inner.every((one) => isWithin(outer, targetOf(one))) &&
      sourceOf(spec, it, 1) !== sourceAt(old, mount, 1, path)
    );
  });
  if (cover === undefined) return undefined;
  const path = targetOf(cover);
  return {
    reason: `the new mount at ${path} hides any files that service ${spec.annotations.name} has there in ${describeSource(mount)}`,
    remedy: "to keep them, first add that mount at another path, and copy the files into it",
  };
}

/** A renamed service has no copy of its own, so it joins the one to which another service writes, or that its name has had. */
function findRivalCopy(
  service: Service,
  { binding, slot }: OwnedData,
  spec: ServiceSpec,
  proposal: Proposal,
): Loss | undefined {
  if (binding?.location === undefined) return undefined;
  const { name } = spec.annotations;
  const own = binding.location.current.record;
  const [copy] = listProposedBindings(proposal, spec, slot).flatMap((it) =>
    it.name === binding.name && it.location?.isOwn ? it.location.current.record : [],
  );
  if (copy !== undefined && copy.dataId !== own.dataId)
    return {
      reason: `service ${name} would return to its earlier copy of volume ${binding.name} on ${copy.hostname}, but ${service.spec.annotations.name} has its data on ${own.hostname}`,
      remedy: "keep the service's name, or choose one that no service has had",
    };
  const rival = meantBy(proposal.state, binding.name).find(({ record }) => {
    const node = proposal.state.get("node", record.nodeId);
    const isUsed =
      record.serviceId !== service.id && proposal.state.get("service", record.serviceId);
    return isUsed && node && node !== binding.node && proposal.eligibleNodes(spec).has(node);
  });
  if (rival === undefined) return undefined;
  return {
    reason: `service ${name} may start on the copy of volume ${binding.name} on ${rival.record.hostname}, but ${service.spec.annotations.name} has its data on ${own.hostname}`,
    remedy: `keep the service's name, or add the constraint node.hostname==${own.hostname}`,
  };
}

/** A reader is free to drop a mount, but not to keep it where the files are not. */
function findUnreachableReads(
  service: Service,
  spec: ServiceSpec,
  proposal: Proposal,
): readonly DataChange[] {
  return listRead(proposal, service).flatMap((read) => {
    const next = mountsOf(spec).find(({ source }) => source === read.mount.source);
    if (next === undefined || roleOf(spec, next) === "scratch") return [];
    const loss = findOutOfReach(service, read, spec, proposal);
    return loss ? { ...toDrop(read.mount), ...loss, isOnlyRisk: true } : [];
  });
}

function findOutOfReach(
  service: Service,
  { binding, mount, slot }: OwnedData,
  spec: ServiceSpec,
  proposal: Proposal,
): Loss | undefined {
  const node = binding?.place && binding.node;
  if (!node || isGlobal(spec) || proposal.eligibleNodes(spec).has(node)) return undefined;
  if (!proposal.wasEligible(service, node)) return undefined;
  if (binding.role === "shared" && !binding.place?.isRequired) return undefined;
  if (runsAsJob(spec))
    return {
      reason: `job ${spec.annotations.name} may no longer run on ${toHostName(node).hostname}, which has its data in ${describeSource(mount)}`,
      remedy: `allow both nodes first, and ${adviseOnJobData(binding)}; then change the constraints`,
    };
  const key = `${service.spec.annotations.name}.${slot}`;
  const isOwnPath = binding.kind === "path" && !isOnShare(binding.directory);
  const move = `'swarmctl service move ${key} NODE${isOwnPath ? " --no-copy" : ""}'`;
  const home = meetsConstraints(spec.task, node) && findHomeOf(proposal.state, spec);
  // A replica at its stack's home waits only for its volumes.
  const outcome =
    home && binding.kind === "path"
      ? `, so it would get whatever ${home.hostname} has at that path`
      : ", so it would stay stopped until you move it";
  const reason = `${key} may no longer run on ${toHostName(node).hostname}, which has its data in ${binding.kind === "path" ? "" : "volume "}${binding.name}${binding.place?.isRequired ? outcome : ""}`;
  const copy = isOwnPath ? "stop the writes, copy the directory to the new one, " : "";
  const isChosen = isOwnPath && binding.isWritable && protectsPlace(proposal.state, spec);
  const remedy = home
    ? `the stack's directories are on ${home.hostname}, so first ${copy}run ${move.replace("NODE", home.hostname)}`
    : `allow both nodes first, ${isChosen ? adviseOnChoice(binding.name, "NODE") : `${copy}run ${move}`}; then change the constraints`;
  const create = isRemoved(proposal, service) ? "create the service as it was; then " : "";
  return { reason, remedy: create + remedy, leaves: toHostName(node).hostname };
}

/** Unless a volume's name asks for data per replica, the only replica's files are those of the whole service. */
function findEmptyReplicas(
  before: Service,
  owned: readonly OwnedData[],
  { after, name }: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  if (!maySplit(before.spec, after)) return [];
  const { state } = proposal;
  const slotCount = listSlotRecords(state, name).length;
  // A service that is scaled to 0 may have had several replicas.
  if (before.spec.replicated?.replicas === 0 && listSlots(state, before).length > 1) return [];
  const isSingle = countReplicas(before.spec) <= 1;
  const staysBehind = ({ binding, isEmpty, mount }: OwnedData): boolean => {
    const next = mountsOf(after).find(({ source }) => source === mount.source);
    if (!binding || !next || roleOf(after, next) === "scratch") return false;
    // Replicas that have been scaled away return to their own files.
    if (isKeptMount(next))
      return isSingle && (after.global !== undefined || countReplicas(after) > slotCount);
    // Replicas with separate copies keep them.
    const copies = owned.filter((it) => it.mount === mount && (isEmpty || !it.isEmpty));
    if (copies.length > 1 || hasCopyPerReplica(after, next, proposal)) return false;
    return !binding.isPerSlot && !fitsOnOneNode(after) && !isOnShare(binding.directory);
  };
  return owned
    .filter(staysBehind)
    .map(({ isEmpty, mount }) => ({ isEmpty, place: targetOf(mount) }))
    .map(({ isEmpty, place }) => ({
      kind: isEmpty ? undefined : "split",
      code: "dropped-volume",
      place,
      reason: isEmpty
        ? `each task of ${name} gets its own files at ${place}, where it has none yet, so they will not have the same data`
        : `the new tasks of ${name} would serve requests without the files that its ${isSingle ? "only" : "first"} replica has at ${place}`,
      remedy:
        "run one replica, unless each is meant to have files of its own; the first one keeps its files in either case",
      isOnlyRisk: true,
    }));
}

/** Whether each replica, even one that has been scaled away, returns to its own files on a node of its own. */
function hasCopyPerReplica(spec: ServiceSpec, { source }: Mount, proposal: Proposal): boolean {
  const unclaimed = new Set(proposal.eligibleNodes(spec));
  for (let slot = 1; slot <= countReplicas(spec); slot += 1) {
    const own = listProposedBindings(proposal, spec, slot).find((it) => it.source === source);
    const isOwn = own?.location?.isOwn ?? own?.directory !== undefined;
    if (!isOwn || !own?.node || own.isUnused || !unclaimed.delete(own.node)) return false;
  }
  return spec.replicated !== undefined;
}

function hasContainer({ task }: ServiceSpec, member: string): boolean {
  return member === "" || listMembers(task).some(({ name }) => name === member);
}

function listSources(spec: ServiceSpec): readonly string[] {
  return mountsOf(spec).map(storageOf);
}
