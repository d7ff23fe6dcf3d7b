// Decides which file of a backup goes into which volume, and on which node.
import type { BackupEntry, BackupFile, Node, Service } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { type RestoreRecord, restoreCommandPolicy } from "@swarmkit/spec/backups";
import { slotKey, slotOfService } from "@swarmkit/spec/local-data";
import { readPolicy } from "@swarmkit/spec/policies";
import { copyRecords } from "@swarmkit/spec/records";
import { type Outcome, succeed } from "../lib/outcome.ts";
import { hostOf } from "../model/engine-support.ts";
import { findVersionFor } from "../records/in-force.ts";
import { listRecordsOn } from "../records/volume-copies.ts";
import { VolumeLocator } from "../records/volume-locator.ts";
import type { ReadView } from "../store/types.ts";
import {
  checkNode,
  findMove,
  listSlots,
  listWrittenVolumes,
  obstacle,
  splitCommand,
} from "./backup-plan.ts";

export interface TargetVolume {
  readonly name: string;
  readonly source: string;
  /** Undefined if the restore command fills the volume. */
  readonly archive: BackupFile | undefined;
}

export interface SlotTarget {
  readonly slot: number;
  readonly nodeId: string;
  readonly hostname: string;
  readonly volumes: readonly TargetVolume[];
  readonly load: { readonly dump: BackupFile; readonly words: readonly string[] } | undefined;
}

export interface RestorePlan {
  readonly slots: readonly SlotTarget[];
  readonly notes: readonly string[];
}

interface Request {
  readonly view: ReadView;
  readonly service: Service;
  readonly restore: RestoreRecord;
}

export function planRestore(request: Request, backup: BackupEntry): Outcome<RestorePlan> {
  const { view, service, restore } = request;
  const { name } = service.spec.annotations;
  const words = splitCommand(restore.command || readPolicy(restoreCommandPolicy, service.spec));
  if (backup.method === "command" && words.length === 0)
    return obstacle(
      `nothing says how to load the backup; run 'swarmctl backup restore ${name} --command COMMAND', or set --restore-command`,
    );
  const saved = Map.groupBy(backup.files, ({ slot }) => slot);
  const own = listSlots(view, service);
  // Scaling leaves gaps in the slot numbers.
  const spare = own.filter((slot) => !saved.has(slot));
  const [slots, notes]: [SlotTarget[], string[]] = [[], []];
  const origins = new Map<SlotTarget, string>();
  for (const [savedSlot, files] of [...saved].sort(([left], [right]) => left - right)) {
    const slot = own.includes(savedSlot) ? savedSlot : spare.shift();
    if (slot === undefined) {
      notes.push(
        `the data of replica ${savedSlot} was not restored: ${name} has fewer replicas now`,
      );
      continue;
    }
    const [first] = files as [BackupFile];
    const load = backup.method === "command" ? { dump: first, words } : undefined;
    const matched = matchVolumes(request, slot, load ? undefined : files);
    if (!matched.ok) return matched;
    const volumes = matched.value;
    const rivals = slots.filter((it) => it.volumes.some(({ name }) => name === volumes[0]?.name));
    // Replicas on one node have shared the volume.
    if (rivals.some((it) => origins.get(it) === first.hostname)) continue;
    const node = chooseNode(
      request,
      slot,
      rivals.map(({ nodeId }) => nodeId),
    );
    if (!node.ok) return node;
    const target = { slot, nodeId: node.value.id, hostname: hostOf(node.value), volumes, load };
    slots.push(target);
    origins.set(target, first.hostname);
    for (const mount of listWrittenVolumes(view, service, slot)) {
      if (!volumes.some((it) => it.name === mount.name))
        notes.push(`volume ${mount.name} is not in the backup`);
    }
  }
  for (const slot of spare) notes.push(`${slotKey(name, slot)} is not in the backup`);
  return findMove(view, listTargetNames({ slots, notes })) ?? succeed({ slots, notes });
}

export function listTargetNames({ slots }: RestorePlan): readonly string[] {
  return [...new Set(slots.flatMap(({ volumes }) => volumes.map(({ name }) => name)))];
}

function matchVolumes(
  { view, service, restore }: Request,
  slot: number,
  files: readonly BackupFile[] | undefined,
): Outcome<readonly TargetVolume[]> {
  const mounts = listWrittenVolumes(view, service, slot);
  if (files === undefined) return succeed(mounts.map((it) => ({ ...it, archive: undefined })));
  const volumes: TargetVolume[] = [];
  for (const archive of files) {
    const named = mounts.find(({ source }) => source === restore.volumePrefix + archive.source);
    // A service that was renamed with its stack has renamed volumes too.
    const mount = named ?? (mounts.length === 1 && files.length === 1 ? mounts[0] : undefined);
    if (mount === undefined)
      return obstacle(
        `the backup has volume ${archive.source}, which the service does not write to`,
      );
    volumes.push({ ...mount, archive });
  }
  return succeed(volumes);
}

/** Prefers the node that has the slot's data, and then the one with the fewest volumes. */
function chooseNode(
  { view, service, restore }: Request,
  slot: number,
  takenIds: readonly string[],
): Outcome<Node> {
  const locator = new VolumeLocator(view);
  const user = slotOfService(findVersionFor(view, service, { slot, nodeId: "" }), slot);
  const check = (node: Node): Outcome<Node> => {
    const why =
      (node.spec.availability !== "ACTIVE" && "is drained or paused") ||
      (!meetsConstraints(user.spec, node) && "does not meet the service's constraints") ||
      (takenIds.includes(node.id) && "gets the volume of another replica");
    return checkNode(node) ?? (why ? obstacle(`node ${hostOf(node)} ${why}`) : succeed(node));
  };
  const wanted = view.get("node", restore.nodeId);
  if (wanted !== undefined) return check(wanted);
  const homeIds = locator.locateAll(user).map(({ node }) => node?.id);
  const sharers = listWrittenVolumes(view, service, slot).flatMap((it) =>
    locator.sharersOf(it.name),
  );
  const rank = (node: Node): readonly number[] => [
    homeIds.includes(node.id) ? 0 : 1,
    sharers.filter((it) => !meetsConstraints(it.service.spec.task, node)).length,
    listRecordsOn(view, copyRecords, node.id).length,
  ];
  const [best] = view
    .find("node", { by: "all" })
    .filter((node) => check(node).ok)
    .map((node) => ({ node, rank: rank(node) }))
    .sort(
      (left, right) => left.rank.map((it, at) => it - (right.rank[at] ?? 0)).find(Boolean) ?? 0,
    );
  if (best !== undefined) return succeed(best.node);
  const key = slotKey(service.spec.annotations.name, slot);
  return obstacle(`no node is ready for ${key}: check the nodes and the service's constraints`);
}
