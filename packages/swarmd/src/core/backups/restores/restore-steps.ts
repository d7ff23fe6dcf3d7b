// Decides the next step of a restore from its record, and records each result. The shell moves the data in between.
// Phases and steps only move forward, and the record forgets no volume that a swap has kept.

import {
  type HeldCopy,
  listPossiblyKept,
  type RestoreRecord,
  type RestoreStep,
  restoreRecords,
  statusRecords,
  toCopyKey,
  toDumpPath,
  toKept,
} from "@swarmkit/spec/backups";
import { copyOn, listMounted, sharedSite, userOfSlot } from "@swarmkit/spec/data-model";
import type { HostName } from "@swarmkit/spec/directories";
import { listFeatures } from "@swarmkit/spec/features";
import { repeatableActivationFeature, slotKey } from "@swarmkit/spec/local-data";
import { blankMarker } from "@swarmkit/spec/records";
import { findRecord } from "@swarmkit/spec/swarm-state";
import { assert } from "../../lib/assert.ts";
import type { Refusal } from "../../lib/outcome.ts";
import type { Millis } from "../../lib/time.ts";
import { hold } from "../../local-data/restore-holds.ts";
import { changeRecord, putRecord } from "../../records/records.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";
import { obstacle, toArchivePath } from "../backup-plan.ts";
import { acceptData } from "../backup-status.ts";
import { describeMissing } from "./recovered-volumes.ts";
import { describeKept } from "./restore-notes.ts";
import { listUnrecordedSwaps, released } from "./restore-requests.ts";
import type { Load, RestoreRequest, StagedFill } from "./restore-types.ts";
import { recordCopy, recordUsers } from "./restored-copies.ts";
import { giveUpRivals } from "./rival-directories.ts";

interface Plan {
  readonly steps: readonly RestoreStep[];
  readonly superseded: readonly RestoreStep[];
  readonly targets: readonly HeldCopy[];
}

export type RestoreAction =
  | { readonly kind: "load" | "prepare" | "finish" }
  | { readonly kind: "fail"; readonly error: string }
  | { readonly kind: "swap"; readonly step: RestoreStep };

/** The first note while this release runs a restore. A leader of 0.5.0 replaces the notes when it starts over, but keeps the steps. */
const ownerNote = "the restore is in progress";

function isOwnRecord({ notes }: RestoreRecord): boolean {
  return notes.startsWith(ownerNote);
}

export function addNotes({ notes }: RestoreRecord, lines: readonly string[]): string {
  return [notes, ...new Set(lines)].join("\n");
}

/** `isResuming` means that an earlier leader may have asked for the next swap already. */
export function findNextAction(
  view: ReadView,
  restore: RestoreRecord,
  isResuming: boolean,
): RestoreAction {
  const { steps } = restore;
  if (steps.length === 0 || !isOwnRecord(restore)) return { kind: "load" };
  if (restore.error !== "") return { kind: "fail", error: restore.error };
  const step = steps.find(({ state }) => state !== "swapped");
  if (step === undefined) return { kind: "finish" };
  if (step.state === "staged") return { kind: "prepare" };
  return isResuming && !canRepeatSwaps(view, step) ? { kind: "load" } : { kind: "swap", step };
}

/** On a node of 0.5.0, a repeated activation can overwrite the data that the first one has kept. */
function canRepeatSwaps(view: ReadView, { nodeId }: HostName): boolean {
  return listFeatures(view.get("node", nodeId) ?? {}).includes(repeatableActivationFeature);
}

export function beginLoad(restore: RestoreRecord): Partial<RestoreRecord> {
  const { phase } = restore;
  const unrecorded =
    phase === "waiting" || isOwnRecord(restore) ? [] : listUnrecordedSwaps(restore);
  return {
    phase: phase === "waiting" ? "loading" : phase,
    steps: [],
    kept: [...listPossiblyKept(restore.kept, restore.steps), ...unrecorded],
    loadedBytes: 0,
    notes: ownerNote,
  };
}

export function abandonSteps({ kept, steps }: RestoreRecord): Partial<RestoreRecord> {
  return { steps: [], kept: listPossiblyKept(kept, steps) };
}

/** `isLocal` is the node's word on whether a path is on its own disk. */
export function toStep(
  view: ReadView,
  key: string,
  load: Load,
  fill: StagedFill,
  isLocal: boolean | undefined,
): RestoreStep {
  const { bytes, isUnfilled, kind, name, staging, users } = fill;
  const { hostname, nodeId, slot } = load;
  const site =
    isLocal === undefined ? copyOn(view, fill, nodeId).site : isLocal ? nodeId : sharedSite;
  const paths =
    load.dump && !fill.archive
      ? [toDumpPath(slotKey(key, slot))]
      : users.map((it) => toArchivePath(slotKey(key, it.slot), name));
  const sizes = bytes === undefined ? {} : Object.fromEntries(paths.map((path) => [path, bytes]));
  const unprepared = { state: "staged", marker: blankMarker, givenUpIds: "" } as const;
  return {
    ...unprepared,
    kind,
    name,
    site,
    slot,
    nodeId,
    hostname,
    staging,
    users,
    isUnfilled,
    sizes,
  };
}

/** Stores the plan, and makes the swarm stop the users of the `targets`. The `superseded` copies have their data already. */
export function storeSteps(
  tx: WriteTransaction,
  { service, restore }: RestoreRequest,
  { steps, superseded, targets }: Plan,
): Partial<RestoreRecord> {
  const held = hold(tx, service, restore, targets);
  for (const step of superseded) recordUsers(tx, service, step);
  return { ...held, steps, phase: "replacing", error: "" };
}

/** Returns an error if an update has taken some of the restored data away from the service. */
export function checkMounts(
  { view, service, restore }: RestoreRequest,
  steps: readonly RestoreStep[] = restore.steps,
): Refusal | undefined {
  const writes = (slot: number, name: string): boolean =>
    listMounted(userOfSlot(view, service, slot)).some(
      (it) => it.name === name && (it.isWritable || restore.reverts.length > 0),
    );
  const dropped = steps.find(({ name, users }) => users.some(({ slot }) => !writes(slot, name)));
  if (dropped === undefined) return undefined;
  return obstacle(
    `an update has taken volume ${dropped.name} from the service during the restore; check its mounts, and restore it again`,
  );
}

/** Records the next step as done. A slot moves to its new data once all of that is in place. */
export function recordSwap(
  tx: WriteTransaction,
  { service, restore }: RestoreRequest,
  keptAs: string,
): Partial<RestoreRecord> {
  const at = restore.steps.findIndex(({ state }) => state === "ready");
  const step = restore.steps[at];
  assert(step !== undefined, "a restore has no step to record");
  const steps = restore.steps.with(at, { ...step, state: "swapped" });
  const kept = [...restore.kept, toKept(step, keptAs, true)];
  const ofSlot = steps.filter(({ slot }) => slot === step.slot);
  if (ofSlot.some(({ state }) => state !== "swapped")) return { steps, kept };
  for (const it of ofSlot) recordCopy(tx, service, it);
  const key = service.spec.annotations.name;
  acceptData(
    tx,
    key,
    ofSlot.map(({ name }) => name),
  );
  const sizes = steps.slice(0, at + 1).flatMap((it) => Object.entries(it.sizes));
  changeRecord(tx, statusRecords, key, { sizes: Object.fromEntries(sizes) });
  const loaded = ofSlot
    .filter((it) => !it.isUnfilled)
    .flatMap(({ name, users }) => users.map(({ nodeId }) => toCopyKey(name, nodeId)));
  return { steps, kept, loadedVolumes: [...new Set([...restore.loadedVolumes, ...loaded])] };
}

/** Keeps the next leader from continuing steps whose staging volumes are about to be removed. */
export function recordFailure(
  tx: WriteTransaction,
  { key, restore: { id } }: { readonly key: string; readonly restore: RestoreRecord },
  error: string,
): void {
  const restore = findRecord(tx, restoreRecords, key);
  if (error !== "" && restore?.id === id && restore.steps.length > 0)
    changeRecord(tx, restoreRecords, key, { error });
}

/** Returns why a restore whose steps are done has failed. */
export function checkResult(request: RestoreRequest): Refusal | undefined {
  const missing = describeMissing(request.view, request.service);
  return missing === undefined ? checkMounts(request) : obstacle(missing);
}

/** After a failure, the data stays held unless it is still the service's own. A success still depends on the service staying up. */
export function finishRestore(
  tx: WriteTransaction,
  key: string,
  result: { readonly error: string } | { readonly releasedAt: Millis },
): void {
  const error = "error" in result ? result.error : "";
  const old = findRecord(tx, restoreRecords, key);
  if (old === undefined) return;
  const ended = { ...old, ...(error !== "" && abandonSteps(old)) };
  // What the plan says is true only if the restore has replaced something.
  const planned = error === "" || ended.kept.length > 0 ? old.notes.split("\n") : [];
  const notes = [
    ...planned.filter((it) => it !== ownerNote && it !== ""),
    ...describeKept(ended),
  ].join("\n");
  const phase = error === "" ? "replacing" : "failed";
  const staysHeld = error !== "" && old.isIncomplete;
  if (old.isRecovery ? !staysHeld : error === "") giveUpRivals(tx, key);
  putRecord(tx, restoreRecords, key, {
    ...ended,
    phase,
    error,
    releasedAt: "releasedAt" in result ? result.releasedAt : 0,
    notes,
    steps: [],
    ...(!staysHeld && released),
  });
}
