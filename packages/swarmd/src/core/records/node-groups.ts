// The records of node groups and their machines. docs/inside/placement.md explains the model.
import { type Labels, resourceKinds } from "@swarmkit/spec/labels";
import { defineRecordKind, type FieldCodec, oneOf, type RecordKind } from "@swarmkit/spec/records";
import type { Millis } from "../lib/time.ts";

const groupStates = ["active", "paused", "removing", "removed", "disbanded"] as const;

/** Keyed by its ID, so that the name is free while a removed group still watches for late machines. */
export interface GroupRecord {
  readonly id: string;
  readonly name: string;
  readonly provider: string;
  readonly min: number;
  readonly max: number;
  readonly labels: Labels;
  readonly options: Labels;
  /** One `KEY=VALUE` per line. */
  readonly settings: string;
  readonly packageUrl: string;
  readonly packageSha256: string;
  readonly replaceAfterMs: Millis;
  readonly joinTimeoutMs: Millis;
  readonly shrinkAfterMs: Millis;
  /** A `disbanded` group is being removed without its machines. */
  readonly state: (typeof groupStates)[number];
  /** Counts the user's requests. */
  readonly revision: number;
  /** The revision that the error and the warning describe. */
  readonly observedRevision: number;
  /** A node's description as JSON, so that an empty group knows what it could add. */
  readonly template: string;
  /** Why the latest new machine failed. */
  readonly failure: string;
  /** These two have the form `cause; remedy`. */
  readonly error: string;
  readonly warning: string;
}

export const newGroup: GroupRecord = {
  id: "",
  name: "",
  provider: "",
  min: 0,
  max: 0,
  labels: {},
  options: {},
  settings: "",
  packageUrl: "",
  packageSha256: "",
  replaceAfterMs: 5 * 60_000,
  joinTimeoutMs: 15 * 60_000,
  shrinkAfterMs: 10 * 60_000,
  state: "active",
  revision: 0,
  observedRevision: 0,
  template: "",
  failure: "",
  error: "",
  warning: "",
};

const pairs: FieldCodec<Labels> = {
  parse: (lines = "") =>
    Object.fromEntries([...lines.matchAll(/^(.+?)=(.*)$/gm)].map((match) => match.slice(1))),
  format: (labels) =>
    Object.entries(labels)
      .map((pair) => pair.join("="))
      .join("\n"),
};

export const groupRecords: RecordKind<GroupRecord> = defineRecordKind<GroupRecord>(
  resourceKinds.nodeGroup,
  "Groups of workers that a provider creates",
  { ...newGroup, labels: pairs, options: pairs, state: oneOf(groupStates, { unknown: "paused" }) },
);

export type MachinePhase = "joining" | "member" | "draining" | "kept" | "deleting" | "deleted";

/** Keyed by its name, which is never reused. */
export interface MachineRecord {
  readonly name: string;
  readonly groupId: string;
  readonly phase: MachinePhase;
  readonly tokenId: string;
  readonly nodeId: string;
  /** Whether the group has drained an active node, which it must activate if it cancels the drain. */
  readonly wasActive: boolean;
  /** Set by a recovery, until the node has reported its volumes again, and on a machine that joins with another token. */
  readonly isInDoubt: boolean;
}

export const newMachine: MachineRecord = {
  name: "",
  groupId: "",
  phase: "joining",
  tokenId: "",
  nodeId: "",
  wasActive: false,
  isInDoubt: false,
};

export const machineRecords: RecordKind<MachineRecord> = defineRecordKind<MachineRecord>(
  resourceKinds.machine,
  "The machines of node groups",
  newMachine,
);
