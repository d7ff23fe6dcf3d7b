// Tells the user what a restore has replaced, where the previous data is, and who else is affected.

import type { BackupEntry, Service } from "@swarmkit/proto/types";
import {
  type RestoreRecord,
  type RestoreStep,
  type SlotHost,
  toCopyKey,
} from "@swarmkit/spec/backups";
import { findHostname, identityRecords } from "@swarmkit/spec/clusters";
import { type Copy, keyOfSlot, overlaps, sharersOf } from "@swarmkit/spec/data-model";
import type { HostName } from "@swarmkit/spec/directories";
import { isOnNode, slotKey, slotOfService } from "@swarmkit/spec/local-data";
import { formatShellLine } from "@swarmkit/spec/parse";
import { findRecord } from "@swarmkit/spec/swarm-state";
import { formatRevertCommand, wireTexts } from "@swarmkit/spec/text";
import { isHeldFor } from "../../local-data/restore-holds.ts";
import type { ReadView } from "../../store/types.ts";
import { listReplaceable, nameData } from "../saved-data.ts";
import { listStranded } from "./restore-nodes.ts";
import type { RestoreRequest } from "./restore-types.ts";
import { locateReplaced } from "./restored-copies.ts";

const jointRevertsMax = 50;

/** Says for each copy where its previous data is. Its files may have changed between attempts, so every kept volume is named. */
export function describeKept({ kept, loadedVolumes, steps }: RestoreRecord): readonly string[] {
  const isSameCopy = (one: Copy & HostName, other: Copy & HostName): boolean =>
    one.name === other.name && (overlaps(one, other) || one.hostname === other.hostname);
  const previous = kept.filter(
    (it) => it.isCertain && it.keptAs !== "" && it === kept.find((one) => isSameCopy(one, it)),
  );
  // Separate commands would let the service run on data of different times in between.
  const isJoint = previous.length > 1 && previous.length <= jointRevertsMax;
  const lines = kept.flatMap((last) => {
    const swaps = kept.filter((it) => isSameCopy(it, last));
    if (last !== swaps.at(-1) || last.nodeId === "") return [];
    const { hostname, isCertain, name, nodeId } = last;
    const isRestored =
      loadedVolumes.includes(toCopyKey(name, nodeId)) || steps.some((it) => isSameCopy(it, last));
    const verb = !isCertain ? "may have been replaced" : isRestored ? "is" : "was replaced";
    const subject = `volume ${name} ${verb} on ${hostname}`;
    const [first, ...later] = swaps.map((it) =>
      it.keptAs === "" || ["", hostname].includes(it.hostname)
        ? it.keptAs
        : `${it.keptAs} on ${it.hostname}`,
    );
    const others = later.filter(Boolean);
    if (swaps.length === 1 && !isCertain)
      return [
        `${subject}; if volume ${first} has files, they are its previous data`,
        offerRevert(last.keptAs, hostname),
      ];
    if (!swaps[0]?.isCertain)
      return [
        `${subject}; an attempt was interrupted, so its previous data is in the first of these volumes that has files, but check all before you remove any: ${[first, ...others].join(", ")}`,
        `to put that data back, run 'swarmctl volume revert' with that volume`,
      ];
    return [
      first ? `${subject}, and its previous data is in volume ${first}` : subject,
      ...(first && !isJoint ? [offerRevert(swaps[0].keptAs, swaps[0].hostname)] : []),
      ...others.map((it) => `volume ${it} has whatever a later attempt found in ${name}`),
    ];
  });
  const revert = formatShellLine([
    "swarmctl",
    "volume",
    "revert",
    ...previous.map((it) => it.keptAs),
  ]);
  return isJoint
    ? [...lines, wireTexts.undoCommand.format("all of that data", `'${revert}'`)]
    : lines;
}

/** Returns who else is affected by the steps, and the nodes on which replaced data stays. */
export function describeReplacement({ view, service, restore }: RestoreRequest): readonly string[] {
  const notes = restore.steps.flatMap((step) => {
    const { name, nodeId, users } = step;
    const { current } = locateReplaced(view, service, step) ?? {};
    const sharers = sharersOf(view, name)
      .map((sharer) => sharer.service)
      .filter(
        (it) => current && it.id !== service.id && isHeldFor(view, restore, slotOfService(it, 1)),
      );
    const target = view.get("node", nodeId);
    const stays = current && current.onNodes.length > 0 && !isOnNode(current, nodeId);
    return [
      describeAnonymous(view, service, step),
      ...sharers.map(({ spec }) => `${spec.annotations.name} also uses volume ${name}`),
      stays && `the previous data of volume ${name} stays on ${current.record.hostname}`,
      stays && !step.isUnfilled && offerRevert(name, current.record.hostname),
      current && step.isUnfilled && describeEmptied(name, current.record.hostname),
      ...users.map(
        (user) => step.kind === "path" && describeLeftDirectory(view, service, user, name),
      ),
      ...users
        .flatMap(({ slot }) => (target ? listStranded(view, service, slot, target) : []))
        .map((it) => it.message),
    ];
  });
  return [...new Set(notes.flatMap((it) => it || []))];
}

/** Files from another service's backup may be filed under that service's hostname. */
export function describeOtherHostname(
  { view, service }: RestoreRequest,
  backup: BackupEntry,
  slot: number,
): readonly string[] {
  const { hostname: saved = "" } =
    findRecord(view, identityRecords, slotKey(backup.service, slot)) ?? {};
  const isStated = service.spec.task.container?.hostname !== "";
  if (isStated || ["", findHostname(view, service.spec, slot)].includes(saved)) return [];
  return [
    `${keyOfSlot(service, slot)} does not have the hostname ${saved}, under which this backup was made; if its program files data under its hostname, as RabbitMQ does, it starts empty until you set that hostname`,
  ];
}

/** The other notes have the volume's name, because commands take that. */
function describeAnonymous(
  view: ReadView,
  service: Service,
  { name, slot }: RestoreStep,
): string | undefined {
  const data = listReplaceable(view, service, slot).find((it) => it.name === name);
  const known = data && nameData(data);
  return known === data?.source ? undefined : `volume ${name} is ${known}`;
}

function describeLeftDirectory(
  view: ReadView,
  service: Service,
  { hostname, slot }: SlotHost,
  path: string,
): string | undefined {
  const left =
    listReplaceable(view, service, slot).find(({ name }) => name === path)?.place?.hostname ??
    hostname;
  if (left === hostname) return undefined;
  return `${keyOfSlot(service, slot)} moves to ${hostname}, and its directories on ${left} keep their previous files unless the two hosts share them; ${offerRevert(path, left)}`;
}

function describeEmptied(name: string, host: string): string {
  return `volume ${name} starts empty; to get its data back when ${host} returns, run '${formatRevertCommand(name, host)}'`;
}

function offerRevert(name: string, host: string): string {
  return wireTexts.undoCommand.format("that data", `'${formatRevertCommand(name, host)}'`);
}
