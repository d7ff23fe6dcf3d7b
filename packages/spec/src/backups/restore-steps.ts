// The part of a restore's record that lets any leader continue it. docs/inside/backups.md has the rules.

import { toKeptName } from "../local-data/activation.ts";
import type { HostName } from "../local-data/directories.ts";
import type { Copy } from "../local-data/read-model/data.ts";
import { json, selectLike, toNumberMap } from "../records/json-fields.ts";
import type { FieldCodec } from "../records/record-kind.ts";
import { blankMarker, type CopyMarker, toMarker } from "../records/volume-copies.ts";

export interface SlotHost extends HostName {
  readonly slot: number;
}

export interface HeldCopy extends Copy {
  /** Identifies the site after its host has rejoined under a new node ID. */
  readonly hostname: string;
  /** The nodes that have said that they have this path on their own disks. */
  readonly apartIds: readonly string[];
}

const stepStates = ["staged", "ready", "swapped"] as const;

/** Replaces one copy with a staging volume on the node, which has the data of `slot`. */
export interface RestoreStep extends Copy, SlotHost {
  /** `ready` once no task uses the copy, and the node may have been asked to swap it. */
  readonly state: (typeof stepStates)[number];
  readonly staging: string;
  /** The slots that follow the copy. */
  readonly users: readonly SlotHost[];
  /** Set if a dump has been loaded without filling the staging volume. */
  readonly isUnfilled: boolean;
  /** What the next backup is compared with, by the path of its file. */
  readonly sizes: Readonly<Record<string, number>>;
  /** Blank until the step is ready. */
  readonly marker: CopyMarker;
  /** The marker's `replaces` once the slot has been recorded. */
  readonly givenUpIds: string;
}

/** Says where one swap has put a copy's data. It outlasts the attempts that fail. */
export interface KeptData extends Copy, HostName {
  /** A volume on the node. Empty if the copy had no files. */
  readonly keptAs: string;
  /** False if no node has confirmed the swap. */
  readonly isCertain: boolean;
}

const blankHost: HostName = { nodeId: "", hostname: "" };
const blankCopy: Copy = { kind: "volume", name: "", site: "" };
const blankStep: RestoreStep = {
  ...blankCopy,
  ...blankHost,
  slot: 0,
  state: "staged",
  staging: "",
  users: [],
  isUnfilled: false,
  sizes: {},
  marker: blankMarker,
  givenUpIds: "",
};

export const copiesCodec: FieldCodec<readonly HeldCopy[]> = json((list) =>
  selectLike<HeldCopy>(list, { ...blankCopy, hostname: "", apartIds: [] }).filter((it) =>
    Array.isArray(it.apartIds),
  ),
);

export const keptCodec: FieldCodec<readonly KeptData[]> = json((list) =>
  selectLike<KeptData>(list, { ...blankCopy, ...blankHost, keptAs: "", isCertain: false }),
);

/** A part of a plan is no plan, so one step that cannot be read makes the leader plan again. */
function readSteps(list: unknown): readonly RestoreStep[] {
  const steps = selectLike(list, blankStep).filter(({ state }) => stepStates.includes(state));
  if (!Array.isArray(list) || steps.length < list.length) return [];
  return steps.map((step) => ({
    ...step,
    users: selectLike<SlotHost>(step.users, { ...blankHost, slot: 0 }),
    sizes: toNumberMap(step.sizes),
    marker: toMarker({ ...step.marker }),
  }));
}

/** A marker's empty fields are left out, because the whole record must fit into one transaction. */
export const stepsCodec: FieldCodec<readonly RestoreStep[]> = {
  parse: json(readSteps).parse,
  format: (steps) =>
    JSON.stringify(steps, (key, value) =>
      key === "marker" ? Object.fromEntries(Object.entries(value).filter(([, it]) => it)) : value,
    ),
};

export function toKept(
  { hostname, kind, name, nodeId, site }: RestoreStep,
  keptAs: string,
  isCertain: boolean,
): KeptData {
  return { kind, name, site, nodeId, hostname, keptAs, isCertain };
}

/** Adds the plan's next swap, which is the only one that can have happened without an answer. */
export function listPossiblyKept(
  kept: readonly KeptData[],
  steps: readonly RestoreStep[],
): readonly KeptData[] {
  const step = steps.find(({ state }) => state === "ready");
  return step ? [...kept, toKept(step, toKeptName(step.name, step.staging), false)] : kept;
}

/** Names a copy in a restore's record. */
export function toCopyKey(name: string, nodeId: string): string {
  return `${name}/${nodeId}`;
}

export function parseCopyKey(key: string): { readonly name: string; readonly nodeId: string } {
  const at = key.lastIndexOf("/");
  return { name: key.slice(0, at), nodeId: key.slice(at + 1) };
}

/** Returns the volumes and paths of which a restore has replaced a copy, or may have. */
export function listFilled(restore: {
  readonly kept: readonly KeptData[];
  readonly loadedVolumes: readonly string[];
}): readonly string[] {
  return [...restore.kept, ...restore.loadedVolumes.map(parseCopyKey)].map(({ name }) => name);
}
