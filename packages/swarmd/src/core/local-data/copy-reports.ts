// Corrects the index with a node's report of its volumes, and tells the node which markers to change.

import type {
  LastMounts,
  MarkerChange,
  ReportCopiesRequest,
  ReportCopiesResponse,
  Service,
} from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import {
  currentOf,
  findMount,
  listCopies,
  listLeftCopies,
  protectsData,
  roleOf,
  sharersOf,
} from "@swarmkit/spec/data-model";
import { findChooser, isMoveCommitted, versionOf } from "@swarmkit/spec/local-data";
import {
  blankMarker,
  type CopyMarker,
  type CopyRecord,
  copyRecords,
  copyStates,
  toMarker,
} from "@swarmkit/spec/records";
import { stackLabel } from "@swarmkit/spec/stack";
import { cacheByIdentity, listRecordsOn } from "@swarmkit/spec/swarm-state";
import { areValidImageVolumes } from "../container/keep-volumes.ts";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { recordAdoptedVolumes } from "./adopted-volumes.ts";
import { recordImageVolumes } from "./anonymous-volumes.ts";
import { listDeparted } from "./departures.ts";
import { lastMountsMax, noteForgottenCopy, recordLaterData } from "./forgotten-copies.ts";
import { listKeptVolumes } from "./kept-volumes.ts";
import { recordLaterImages } from "./later-images.ts";
import { listLeftPaths, recordBriefWriters, recordLeftPaths } from "./left-paths.ts";
import { recordLaterHosts } from "./lost-history.ts";
import { canReplace, hasReached } from "./markers.ts";
import { recordReportedPaths } from "./path-reports.ts";
import { putCopy, removeCopy } from "./volume-copies.ts";
import { isVolumeName } from "./volume-request.ts";

export const reportedCopiesMax = 5000;
const copyCharactersMax = 4096;
/** Each can take two writes, and a transaction has room for 200. */
const changedCopiesMax = 90;
const incomplete = {
  isIncomplete: true,
  kept: [],
  released: [],
  stacks: {},
  leftPaths: [],
  departed: [],
};

export function reportCopies(
  request: ReportCopiesRequest,
  transaction: WriteTransaction,
  nodeId: string,
): Outcome<ReportCopiesResponse> {
  const { copies, directories, empty, imageVolumes, lastMounts, hostname, stacks } = request;
  const node = transaction.get("node", nodeId);
  if (node === undefined) return refuse("not-found", "node not found");
  const place = { nodeId, hostname, presence: "reported", basedOn: "" } as const;
  const known = new Map(listRecordsOn(transaction, copyRecords, nodeId).map((it) => [it.name, it]));
  const emptyNames = new Set(empty);
  const reported = copies.map(({ name, marker }) => ({
    ...toMarker(marker ?? {}),
    ...place,
    name,
    isUnused: emptyNames.has(name) && mayBeUnused(known.get(name)),
    isEmptied: emptyNames.has(name) && !mayBeUnused(known.get(name)),
    importedAt: findImportedAt(toMarker(marker ?? {}), known.get(name)),
  }));
  if (reported.length > reportedCopiesMax || !reported.every(isValid))
    return refuse("invalid-argument", "the report has too many volumes, or an invalid one");
  if (
    [directories, request.files, request.exports, request.mountPoints]
      .flatMap(Object.values)
      .some((it) => it.length > copyCharactersMax)
  )
    return refuse("invalid-argument", "the report has an invalid directory");
  if (!imageVolumes.every(({ targets }) => areValidImageVolumes(targets)))
    return refuse("invalid-argument", "the report has an invalid volume of an image");
  if (lastMounts.length > lastMountsMax || !lastMounts.every(areValidMounts))
    return refuse("invalid-argument", "the report has too many tasks, or an invalid mount");
  if (
    recordLaterHosts(transaction, { nodeId, hostname }, lastMounts, changedCopiesMax / 3) ||
    recordImageVolumes(transaction, nodeId, imageVolumes, changedCopiesMax) ||
    recordBriefWriters(transaction, nodeId, request) ||
    recordReportedPaths(transaction, nodeId, request, changedCopiesMax) ||
    recordLeftPaths(transaction, node, request, changedCopiesMax)
  )
    return succeed({ ...incomplete, changes: [] });
  const actual = new Map<string, CopyRecord>(reported.map((copy) => [copy.name, copy]));
  const changes: MarkerChange[] = [];
  let changedCount = 0;
  for (const name of new Set([...actual.keys(), ...known.keys()])) {
    const [old, copy] = [known.get(name), actual.get(name)];
    const isSettled = old === undefined || old.presence === "reported";
    const choice = isSettled && copy ? inheritChoice(transaction, copy) : undefined;
    const next = correct(transaction, choice ?? old, copy);
    if (!isEqual(next && { ...old, ...next }, old)) {
      changedCount += 1;
      if (changedCount > changedCopiesMax) return succeed({ ...incomplete, changes });
      if (next !== undefined) putCopy(transaction, { ...old, ...next });
      else if (old !== undefined) removeCopy(transaction, old);
      if (old === undefined && next !== undefined) {
        recognizeHost(transaction, next);
        if (noteForgottenCopy(transaction, next)) changedCount += 1;
      }
    }
    const marker = copy && next && findWantedMarker(transaction, next);
    if (copy && marker) changes.push({ name, marker, basedOn: versionOf(copy) });
  }
  const countMax = (changedCopiesMax - changedCount) / 3;
  if (
    recordLaterData(transaction, nodeId, lastMounts, countMax) ||
    recordLaterImages(transaction, { hostname, nodeId }, lastMounts, countMax) ||
    recordAdoptedVolumes(transaction, nodeId, lastMounts, countMax)
  )
    return succeed({ ...incomplete, changes });
  return succeed({
    changes,
    isIncomplete: false,
    ...listKeptVolumes(transaction, reported),
    stacks: findStacks(transaction, stacks, hostname),
    leftPaths: listLeftPaths(transaction, node),
    departed: listDeparted(transaction, { nodeId, hostname }, lastMounts),
  });
}

/** A copy that has had files stays used when they are deleted. */
function mayBeUnused(old: CopyRecord | undefined): boolean {
  return old === undefined || old.presence !== "reported" || old.isUnused === true;
}

/** An import in place of files that tasks have written restores that copy's own data. */
function findImportedAt(
  { dataId, usedAt, usedBy }: CopyMarker,
  old: CopyRecord | undefined,
): number {
  const isKnown = old?.dataId === dataId;
  if (isKnown && old.importedAt) return old.importedAt;
  const wasWritten = isKnown && old.serviceId !== "" && !old.isUnused;
  return usedBy === "volume import" && !wasWritten ? usedAt : 0;
}

const listStacks = cacheByIdentity(
  (services: readonly Service[]) =>
    new Set(services.map(({ spec }) => spec.annotations.labels[stackLabel])),
);

/** A removed stack still counts on a host on which Compose would start with an old copy. */
function findStacks(
  view: ReadView,
  stacks: readonly string[],
  host: string,
): Record<string, boolean> {
  if (stacks.length === 0) return {};
  const existing = listStacks(view.find("service", { by: "all" }));
  const isNeeded = (stack: string): boolean =>
    existing.has(stack) || listLeftCopies(view, stack).some(({ hostname }) => hostname === host);
  return Object.fromEntries(stacks.map((stack) => [stack, isNeeded(stack)]));
}

function isValid(copy: CopyRecord): boolean {
  const { name, state, dataId } = copy;
  const isSmall = JSON.stringify(copy).length <= copyCharactersMax;
  return isSmall && isVolumeName(name) && copyStates.includes(state) && dataId !== "";
}

function areValidMounts({ adoptedBy, departures, image, service, targets }: LastMounts): boolean {
  const places = Object.values(departures).flatMap(({ hostname, path }) => [hostname, path]);
  return [[adoptedBy, image, service], places, ...Object.entries(targets)].every((it) =>
    it.every((text) => text.length <= copyCharactersMax),
  );
}

/** `copy` is undefined if the node has no such volume. */
function correct(
  view: ReadView,
  old: CopyRecord | undefined,
  copy: CopyRecord | undefined,
): CopyRecord | undefined {
  const truth = copy?.state === "blank" ? undefined : copy;
  if (old === undefined) return truth;
  const marker = copy ?? blankMarker;
  const isPending = old.presence !== "reported" && old.presence !== "missing";
  if (isPending && !hasReached(marker, old) && canReplace(marker, old)) {
    if (old.presence === "reserved") return hasLiveUser(view, old) ? old : truth;
    if (old.presence === "chosen" || copy !== undefined) return old;
  }
  if (old.presence === "chosen" && truth !== undefined && isImportedSince(truth, old)) {
    const { replaces } = old;
    return { ...truth, replaces, generation: 2, presence: "chosen", basedOn: versionOf(truth) };
  }
  return truth ?? { ...old, presence: "missing", basedOn: "", serviceId: findOwnerId(view, old) };
}

/** A protected service that was created for a removed one's data must wait for it too, although it has yet to start there. */
function findOwnerId(view: ReadView, copy: CopyRecord): string {
  const { isUnused, name, presence, serviceId, state, usedBy, writer } = copy;
  const hasFiles = presence === "reported" && state === "current" && !isUnused;
  const isLeft = serviceId !== "" && view.get("service", serviceId) === undefined;
  if (!hasFiles || !isLeft) return serviceId;
  // Of several copies, each passes only to the service of its writer's name.
  const isOnly = currentOf(view, name).length <= 1;
  const heir = sharersOf(view, name).find(
    ({ mount, service: { spec } }) =>
      (isOnly || (writer || `${usedBy}.`).startsWith(`${spec.annotations.name}.`)) &&
      protectsData(view, spec) &&
      spec.task.container?.mounts.some(
        (it) => it.source === mount.source && !it.readonly && roleOf(spec, it) !== "scratch",
      ),
  );
  return heir?.service.id ?? serviceId;
}

/** An import gives a chosen copy new data before the node has written the choice. What the user has given up stays given up. */
function isImportedSince(copy: CopyRecord, choice: CopyRecord): boolean {
  const isNew = copy.state === "current" && copy.generation === 1 && copy.dataId !== choice.dataId;
  return isNew && copy.usedBy === "volume import";
}

function hasLiveUser(view: ReadView, { name, nodeId }: CopyRecord): boolean {
  return view
    .find("task", { by: "node", nodeId })
    .some(
      (task) =>
        isWanted(task) && !isTerminal(task.status.state) && findMount(task, name) !== undefined,
    );
}

const listChoosers = cacheByIdentity((copies: readonly CopyRecord[]) =>
  copies.filter(({ replaces }) => replaces !== ""),
);

function findWantedMarker(view: ReadView, record: CopyRecord): CopyMarker | undefined {
  const { presence, state, dataId, generation, name } = record;
  if (presence === "chosen" || presence === "assumed") return toMarker(record);
  if (presence !== "reported" || (state !== "current" && state !== "incoming")) return undefined;
  const copies = listCopies(view, name);
  const successor = findChooser(listChoosers(copies), dataId)?.hostname;
  if (successor !== undefined)
    return { ...toMarker(record), generation: generation || 1, state: "discarded", successor };
  const hasArrived = state === "incoming" && isMoveCommitted(copies, record);
  return hasArrived ? { ...toMarker(record), state: "current" } : undefined;
}

const listChosen = cacheByIdentity((copies: readonly CopyRecord[]) =>
  copies.filter(({ presence }) => presence === "chosen"),
);

/** A choice belongs to the host, so one that the host has not written yet passes to its new node ID. */
function inheritChoice(view: ReadView, copy: CopyRecord): CopyRecord | undefined {
  const former = listChosen(listCopies(view, copy.name)).find(
    (it) =>
      it.dataId === copy.dataId &&
      it.generation === copy.generation + 1 &&
      isOfFormerNode(view, it, copy),
  );
  if (former === undefined || copy.state !== "current") return undefined;
  // Once a host has written that marker, an older copy belongs to a clone.
  const isTaken = listCopies(view, copy.name).some(
    (it) => it.presence === "reported" && hasReached(it, former),
  );
  return isTaken ? undefined : { ...former, nodeId: copy.nodeId };
}

function isOfFormerNode(
  view: ReadView,
  { hostname, nodeId }: CopyRecord,
  copy: CopyRecord,
): boolean {
  return (
    hostname === copy.hostname && (view.get("node", nodeId)?.status.state ?? "DOWN") === "DOWN"
  );
}

/** A host that had no markers when it left the swarm can be recognized only by its name. */
function recognizeHost(transaction: WriteTransaction, copy: CopyRecord): void {
  const former = listCopies(transaction, copy.name).find(
    (it) =>
      it.presence === "assumed" && it.state === "current" && isOfFormerNode(transaction, it, copy),
  );
  // The former record may be the last proof that the copy's move has taken effect.
  if (former === undefined || (copy.state === "incoming" && copy.moveId === former.moveId)) return;
  const { dataId, generation, state, successor } = copy;
  putCopy(transaction, { ...former, dataId, generation, state, successor });
}
