// Puts old copies back. A revert is a restore that reads old copies instead of a backup, so it has the
// same record, holds and steps.

import type {
  Node,
  Revert,
  RevertCopyRequest,
  RevertCopyResponse,
  Service,
} from "@swarmkit/proto/types";
import { isEqual, isWanted, meetsConstraints } from "@swarmkit/spec";
import { readIntent } from "@swarmkit/spec/admission";
import { isRestoreActive, newRestore, offerCancel, restoreRecords } from "@swarmkit/spec/backups";
import {
  bindingsOf,
  copyOn,
  findCopy,
  findDirectory,
  keyOfSlot,
  listDirectories,
  listMountings,
  type Mounting,
  protectsData,
} from "@swarmkit/spec/data-model";
import { isDataPath, isOnShare, toHostName, toVolumeName } from "@swarmkit/spec/directories";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { inForce } from "@swarmkit/spec/in-force";
import {
  describeHolder,
  findHolder,
  type UnmountedRecord,
  unmountedKey,
  unmountedRecords,
} from "@swarmkit/spec/local-data-operations";
import { nameSome } from "@swarmkit/spec/parse";
import { formatRestoreCommand } from "@swarmkit/spec/text";
import type { ControlContext } from "../../control/context.ts";
import { notFound } from "../../control/refusals.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../../lib/outcome.ts";
import { checkRestart } from "../../local-data/earlier-nodes.ts";
import { hostOf } from "../../model/engine-support.ts";
import { checkFirstUse } from "../../records/manager-support.ts";
import { findRecord, putRecord } from "../../records/records.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";
import { checkNode, obstacle } from "../backup-plan.ts";
import { findLineage } from "../lineage.ts";
import { checkNoRecovery } from "../repository.ts";
import { describeNested, findInner, isPlainVolume } from "../saved-data.ts";
import type { Fill, Load } from "./restore-types.ts";

export interface RevertPlan {
  readonly revert: Revert;
  readonly service: Service;
  readonly source: Node;
  readonly load: Load;
  /** The load's only fill. */
  readonly fill: Fill;
}

/** A slot that mounts the target, and the node that gets its data. */
interface Candidate extends Mounting {
  readonly node: Node;
}

/** No backup has this ID. An earlier release's leader therefore fails the restore, and does not load the latest backup. */
const noBackupId = "of-an-old-copy";
/** The restore's record must fit into one transaction. */
const revertsMax = 200;

export function revertCopy(
  wanted: RevertCopyRequest,
  tx: WriteTransaction,
  { ids }: Pick<ControlContext, "ids">,
): Outcome<RevertCopyResponse> {
  const { name, nodeId, several, subpath, target } = wanted;
  const reverts = several.length > 0 ? several : [{ name, nodeId, subpath, target }];
  const plans = checkFirstUse(tx, "backups") ?? checkNoRecovery(tx) ?? planReverts(tx, reverts);
  if (!plans.ok) return plans;
  const [first] = plans.value;
  if (first === undefined || reverts.length > revertsMax)
    return refuse("invalid-argument", `name between 1 and ${revertsMax} old copies`);
  const { id: serviceId, spec } = first.service;
  const service = spec.annotations.name;
  const found = findRecord(tx, restoreRecords, service);
  const old = found?.serviceId === serviceId ? found : newRestore;
  if (found !== undefined && isRestoreActive(found))
    return isEqual(old.reverts, reverts)
      ? succeed({ service, restoreId: old.id })
      : obstacle(`service ${service} is being restored; wait for that to finish`);
  const stranded = checkRestart(tx, tx.find("task", { by: "service", serviceId }));
  if (stranded !== undefined) return stranded;
  const isReplaced = (one: Revert): boolean => reverts.some((it) => it.target === one.target);
  // Its end would release the data that the other restore has left incomplete.
  if (old.isIncomplete && !(old.reverts.length > 0 && old.reverts.every(isReplaced)))
    return obstacle(
      `the restore of ${service} is incomplete; finish it with '${formatRestoreCommand(service, old)}'; ${offerCancel(service, findLineage(tx).isDrill)}`,
    );
  const { heldCopies, heldVolumes, isIncomplete, kept } = old.isIncomplete ? old : newRestore;
  const held = { heldCopies, heldVolumes, isIncomplete, kept, loaderId: found?.loaderId ?? "" };
  const acceptedRisks = readIntent(wanted)?.acceptedRisks ?? [];
  const request = { id: ids(), serviceId, backupId: noBackupId, reverts, acceptedRisks };
  putRecord(tx, restoreRecords, service, { ...newRestore, ...request, ...held });
  return succeed({ service, restoreId: request.id });
}

/** The plans are all of one service. A directory precedes those inside it, which it would otherwise overwrite. */
export function planReverts(
  view: ReadView,
  reverts: readonly Revert[],
  services: readonly Service[] = view.find("service", { by: "all" }),
): Outcome<readonly RevertPlan[]> {
  const mountings = services.flatMap((service) => listMountings(view, inForce(view, service)));
  const unmounted = reverts.find(({ target }) => !mountings.some(({ name }) => name === target));
  if (unmounted !== undefined)
    return obstacle(
      `no service mounts ${unmounted.target}; mount it, or name another target with --to`,
    );
  let eligible = [...Map.groupBy(mountings, ({ service }) => service.id).values()]
    .filter((own) => reverts.every(({ target }) => own.some(({ name }) => name === target)))
    .flat();
  const plans: RevertPlan[] = [];
  for (const revert of reverts.toSorted(
    (left, right) => left.target.length - right.target.length,
  )) {
    const plan = planRevert(view, revert, eligible);
    if (!plan.ok) return plan;
    const conflict = plans.flatMap((it) => describeConflict(it, plan.value) ?? [])[0];
    if (conflict !== undefined) return obstacle(conflict);
    const { load, service } = plan.value;
    const targets = reverts.map(({ target }) => target);
    const nested = isOwnOldCopy(revert)
      ? undefined
      : describeNested(view, service, load.slot, targets);
    if (nested !== undefined)
      return obstacle(
        `${nested}; name an old copy of it too, or first move it out of that directory`,
      );
    plans.push(plan.value);
    eligible = eligible.filter(({ service }) => service.id === plan.value.service.id);
  }
  return succeed(plans);
}

/** A directory's own old copy has the inner mounts' files too. */
export function isOwnOldCopy({ name, target }: Revert): boolean {
  return name.startsWith(`${toVolumeName(target)}.`);
}

function describeConflict(one: RevertPlan, other: RevertPlan): string | undefined {
  const both = `${one.revert.name} and ${other.revert.name}`;
  const isOneNode = one.load.nodeId === other.load.nodeId;
  if (isOneNode && one.fill.name === other.fill.name)
    return `${both} would both replace ${one.fill.name}; name only one of them`;
  if (!isOneNode && one.load.slot === other.load.slot && one.load.slot > 0)
    return `${both} would take one replica to different nodes; revert them one after the other`;
  return undefined;
}

/** Decides which copy of the target gets the data. */
function planRevert(
  view: ReadView,
  revert: Revert,
  eligible: readonly Mounting[],
): Outcome<RevertPlan> {
  const { nodeId, target } = revert;
  const source = view.get("node", nodeId);
  if (source === undefined) return notFound("node", nodeId);
  const mountings = eligible.filter(({ name }) => name === target);
  const writers = mountings.filter((it) => it.isWritable);
  const all = (writers.length > 0 ? writers : mountings)
    .map((it) => ({ ...it, node: findTargetNode(view, it, source, revert.name) }))
    .sort((left, right) => rank(left) - rank(right));
  const siteOf = (it: Candidate): string => copyOn(view, it, it.node.id).site;
  const { writer } = findCopy(view, revert.name, source.id) ?? {};
  // Another user of the target may be on the old copy's node without ever having had its data.
  const former = all.filter((it) => findUnmounted(view, revert.name, it) !== undefined);
  const own =
    all.find((it) => keyOfSlot(it.service, it.user.slot) === writer) ??
    all.find((it) =>
      findDirectory(view, it.user, revert.name)?.formerHostnames.includes(hostOf(source)),
    ) ??
    (former.length > 0 ? former : all).find(({ node }) => node.id === source.id) ??
    all.find((it) => findUnmounted(view, revert.name, it)?.slot === it.user.slot) ??
    // The replica has moved on since its data was replaced there.
    all.find(
      (it) => keyOfSlot(it.service, it.user.slot) === findCopy(view, target, source.id)?.writer,
    );
  const chosen = own ?? all[0];
  if (chosen === undefined)
    return obstacle(
      "no one service mounts all of that data; revert each service's copies separately",
    );
  if (own === undefined && new Set(all.map(siteOf)).size > 1)
    return obstacle(
      `${target} has separate copies on ${nameSome([...new Set(all.map(({ node }) => hostOf(node)))])}, and nothing says which one to replace; use 'swarmctl volume export' and 'swarmctl volume import'`,
    );
  const refusal = checkReachable(source) ?? checkTarget(view, chosen);
  if (refusal !== undefined) return refusal;
  const { kind, name, service } = chosen;
  const toHost = ({ node, user }: Candidate) => ({ ...toHostName(node), slot: user.slot });
  const sharers = all.filter(
    (it) => it !== chosen && it.service.id === service.id && siteOf(it) === siteOf(chosen),
  );
  const users = [chosen, ...sharers].map(toHost);
  const fill = { kind, name, source: chosen.source, archive: undefined, users };
  const load = { ...toHost(chosen), fills: [fill], dump: undefined };
  return succeed({ revert, service, source, load, fill });
}

function findUnmounted(
  view: ReadView,
  name: string,
  { service }: Mounting,
): UnmountedRecord | undefined {
  return findRecord(view, unmountedRecords, unmountedKey(name, service.spec.annotations.name));
}

/** A replica decides where data is, and a job or a global task only follows. */
function rank({ service }: Mounting): number {
  return service.spec.replicated === undefined ? 1 : 0;
}

/** The data goes where the slot has it now. A volume whose node is lost returns to that of the old copy. */
function findTargetNode(view: ReadView, mounting: Mounting, source: Node, oldName: string): Node {
  const { kind, name, user } = mounting;
  if (user.slot === 0) return findGlobalNode(view, mounting, source, oldName);
  const { node, place } = bindingsOf(view, user).find((it) => it.name === name) ?? {};
  const task = view
    .find("task", { by: "slot", serviceId: user.serviceId, slot: user.slot })
    .find(isWanted);
  const present = node ?? view.get("node", place?.nodeId ?? task?.nodeId ?? "");
  return present === undefined || (kind === "volume" && isNodeLost(present)) ? source : present;
}

/** A share is listed on only one of its nodes, but has been the data of the global tasks on the others too. */
function findGlobalNode(view: ReadView, { user }: Mounting, source: Node, oldName: string): Node {
  const isShare = listDirectories(view, oldName).some(
    (it) => it.nodeId === source.id && isOnShare(it),
  );
  if (!isShare || meetsConstraints(user.spec, source)) return source;
  const allowed = view.find("node", { by: "all" }).filter((it) => meetsConstraints(user.spec, it));
  return allowed.find((it) => !isNodeLost(it)) ?? source;
}

function checkTarget(view: ReadView, target: Candidate): Refusal | undefined {
  const { kind, name, node, service, source, user } = target;
  const mounts = user.spec.container?.mounts ?? [];
  // The lists in a restore's record are separated by commas.
  const isReplaceable =
    kind === "path"
      ? isDataPath(name) && !name.includes(",")
      : mounts.some((it) => it.source === source && isPlainVolume(it));
  if (!isReplaceable)
    return obstacle(`the swarm cannot replace the files of ${name}; copy them by hand`);
  const inner = findInner(view, service, target);
  if (inner !== undefined)
    return obstacle(
      `another service writes to ${inner}, which lies inside ${name}; first move that directory elsewhere`,
    );
  if (!meetsConstraints(user.spec, node))
    return obstacle(
      `the data would go to ${hostOf(node)}, which the constraints of ${service.spec.annotations.name} exclude; change them first`,
    );
  const isRunning = view
    .find("task", { by: "service", serviceId: service.id })
    .some((it) => it.nodeId === node.id && isWanted(it) && it.status.state === "RUNNING");
  if (isRunning && node.spec.availability === "PAUSE" && protectsData(view, service.spec))
    return obstacle(
      `${hostOf(node)} is paused, so ${service.spec.annotations.name} could not start again; activate it first`,
    );
  const holder = findHolder(view, { operation: "restore", volumes: [name] });
  return holder === undefined ? checkReachable(node) : obstacle(describeHolder(holder));
}

/** After a leader change, the restore begins only when the nodes have reconnected. */
function checkReachable(node: Node): Refusal | undefined {
  return node.status.state === "UNKNOWN" ? undefined : checkNode(node);
}
