// Puts an old copy back. A revert is a restore of one copy that reads the old copy instead of a backup, so it has the
// same record, holds and steps.

import type { Node, RevertCopyRequest, RevertCopyResponse, Service } from "@swarmkit/proto/types";
import { isWanted, meetsConstraints } from "@swarmkit/spec";
import {
  isRestoreActive,
  newRestore,
  offerCancel,
  type RestoreRecord,
  restoreRecords,
} from "@swarmkit/spec/backups";
import {
  bindingsOf,
  copyOn,
  findCopy,
  keyOfSlot,
  listMountings,
  type Mounting,
} from "@swarmkit/spec/data-model";
import { isDataPath, toHostName } from "@swarmkit/spec/directories";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { inForce } from "@swarmkit/spec/in-force";
import { describeHolder, findHolder } from "@swarmkit/spec/local-data-operations";
import { nameSome } from "@swarmkit/spec/parse";
import { formatRestoreCommand } from "@swarmkit/spec/text";
import type { ControlContext } from "../control/context.ts";
import { notFound } from "../control/refusals.ts";
import { type Outcome, type Refusal, succeed } from "../lib/outcome.ts";
import { hostOf } from "../model/engine-support.ts";
import { checkFirstUse } from "../records/manager-support.ts";
import { findRecord, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { checkNode, obstacle } from "./backup-plan.ts";
import { checkNoRecovery } from "./repository.ts";
import type { Load } from "./restore-types.ts";
import { isPlainVolume } from "./saved-data.ts";

type Revert = Pick<RestoreRecord, "oldCopy" | "oldCopyNodeId" | "subpath" | "target">;

export interface RevertPlan {
  readonly service: Service;
  readonly source: Node;
  /** Has one fill. */
  readonly load: Load;
}

/** A slot that mounts the target, and the node that gets its data. */
interface Candidate extends Mounting {
  readonly node: Node;
}

/** No backup has this ID. An earlier release's leader therefore fails the restore, and does not load the latest backup. */
const noBackupId = "of-an-old-copy";

export function revertCopy(
  { name: oldCopy, nodeId: oldCopyNodeId, subpath, target }: RevertCopyRequest,
  tx: WriteTransaction,
  { ids }: Pick<ControlContext, "ids">,
): Outcome<RevertCopyResponse> {
  const revert = { oldCopy, oldCopyNodeId, subpath, target };
  const plan = checkFirstUse(tx, "backups") ?? checkNoRecovery(tx) ?? planRevert(tx, revert);
  if (!plan.ok) return plan;
  const { id: serviceId, spec } = plan.value.service;
  const service = spec.annotations.name;
  const found = findRecord(tx, restoreRecords, service);
  const old = found?.serviceId === serviceId ? found : newRestore;
  const isRepeated = old.oldCopy !== "" && old.target === target;
  if (found !== undefined && isRestoreActive(found))
    return isRepeated && old.oldCopy === oldCopy && old.oldCopyNodeId === oldCopyNodeId
      ? succeed({ service, restoreId: old.id })
      : obstacle(`service ${service} is being restored; wait for that to finish`);
  // Its end would release the data that the other restore has left incomplete.
  if (old.isIncomplete && !isRepeated)
    return obstacle(
      `the restore of ${service} is incomplete; finish it with '${formatRestoreCommand(service, old)}'; ${offerCancel(service)}`,
    );
  const { heldCopies, heldVolumes, isIncomplete, kept } = old.isIncomplete ? old : newRestore;
  const held = { heldCopies, heldVolumes, isIncomplete, kept, loaderId: found?.loaderId ?? "" };
  const request = { id: ids(), serviceId, backupId: noBackupId, ...revert };
  putRecord(tx, restoreRecords, service, { ...newRestore, ...request, ...held });
  return succeed({ service, restoreId: request.id });
}

/** Decides which copy of the target gets the data. */
export function planRevert(
  view: ReadView,
  revert: Revert,
  services: readonly Service[] = view.find("service", { by: "all" }),
): Outcome<RevertPlan> {
  const { oldCopy, oldCopyNodeId, target } = revert;
  const source = view.get("node", oldCopyNodeId);
  if (source === undefined) return notFound("node", oldCopyNodeId);
  const mountings = services
    .flatMap((service) => listMountings(view, inForce(view, service)))
    .filter(({ name }) => name === target);
  const writers = mountings.filter((it) => it.isWritable);
  const all = (writers.length > 0 ? writers : mountings)
    .map((it) => ({ ...it, node: findTargetNode(view, it, source) }))
    .sort((left, right) => rank(left) - rank(right));
  const siteOf = (it: Candidate): string => copyOn(view, it, it.node.id).site;
  const { writer } = findCopy(view, oldCopy, source.id) ?? {};
  const own =
    all.find((it) => keyOfSlot(it.service, it.user.slot) === writer) ??
    all.find(({ node }) => node.id === source.id);
  const chosen = own ?? all[0];
  if (chosen === undefined)
    return obstacle(`no service mounts ${target}; mount it, or name another target with --to`);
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
  return succeed({ service, source, load: { ...toHost(chosen), fills: [fill], dump: undefined } });
}

/** A replica decides where data is, and a job or a global task only follows. */
function rank({ service }: Mounting): number {
  return service.spec.replicated === undefined ? 1 : 0;
}

/** The data goes where the slot has it now. A volume whose node is lost returns to that of the old copy. */
function findTargetNode(view: ReadView, { kind, name, user }: Mounting, source: Node): Node {
  if (user.slot === 0) return source;
  const { node, place } = bindingsOf(view, user).find((it) => it.name === name) ?? {};
  const task = view
    .find("task", { by: "slot", serviceId: user.serviceId, slot: user.slot })
    .find(isWanted);
  const present = node ?? view.get("node", place?.nodeId ?? task?.nodeId ?? "");
  return present === undefined || (kind === "volume" && isNodeLost(present)) ? source : present;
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
  if (!meetsConstraints(user.spec, node))
    return obstacle(
      `the data would go to ${hostOf(node)}, which the constraints of ${service.spec.annotations.name} exclude; change them first`,
    );
  const holder = findHolder(view, { operation: "restore", volumes: [name] });
  return holder === undefined ? checkReachable(node) : obstacle(describeHolder(holder));
}

/** After a leader change, the restore begins only when the nodes have reconnected. */
function checkReachable(node: Node): Refusal | undefined {
  return node.status.state === "UNKNOWN" ? undefined : checkNode(node);
}
