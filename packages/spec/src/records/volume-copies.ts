// The marker that each copy of a local volume has on its node, and the managers' index of those markers.
// docs/inside/stateful.md explains the model.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, escapeKey, oneOf, type RecordKind } from "./record-kind.ts";

export const copyStates = [
  /** Nothing has been written to the volume, apart from the image's files for a task that only reads it. */
  "blank",
  /** The volume's data is not on the node, as with NFS. */
  "remote",
  /** A move has brought the data, but the original may still be in use. */
  "incoming",
  "current",
  /** A move has taken the data to another copy. */
  "outdated",
  /** The user has chosen another copy, which lacks the writes of this one. */
  "discarded",
] as const;

export type CopyState = (typeof copyStates)[number];

export interface CopyMarker {
  /** The identity of the data, which moves preserve. Volumes of one name that have separate data differ in it. */
  readonly dataId: string;
  /** Increases with each move and each choice. 0 if the volume has no marker yet. */
  readonly generation: number;
  readonly state: CopyState;
  /** The move that has brought an incoming copy, or that has made a copy outdated. */
  readonly moveId: string;
  /** The host that had the copy that superseded this one. */
  readonly successor: string;
  /** Comma-separated IDs of the data that the user has given up in favor of this data. */
  readonly replaces: string;
  /** The ID of the original data, if a task has written here because that data was unavailable. */
  readonly divergedFrom: string;
  /** Orders the copies that have diverged from the same data. Tasks use the highest. */
  readonly divergence: number;
  /** Whether the copy was created for one of several replicas that use the same volume name. */
  readonly isPerNode: boolean;
  /** The last slot that has written to the copy, such as `db.1`. */
  readonly writer: string;
  /** The service of that slot. For a copy that only jobs write to, the job or the owner of its runs. */
  readonly serviceId: string;
  /** The last task or container that started on the copy, and when, in Unix milliseconds. */
  readonly usedBy: string;
  readonly usedAt: number;
}

/**
 * - `reported`: the node has reported the marker.
 * - `missing`: the node had the copy, and no longer has it.
 * - `reserved`: a task that has not started yet will create or change the marker.
 * - `chosen`: the user has chosen the copy, which may not exist yet.
 * - `assumed`: the node must have the copy, but has not reported it. Nodes that keep no markers never do.
 */
const copyPresences = ["reported", "missing", "reserved", "chosen", "assumed"] as const;

export type CopyPresence = (typeof copyPresences)[number];

export interface CopyRecord extends CopyMarker {
  readonly name: string;
  readonly nodeId: string;
  /** Outlives the node. */
  readonly hostname: string;
  readonly presence: CopyPresence;
  /** Until the node reports this marker, the version of the one that it replaces. */
  readonly basedOn: string;
  /** Set while the node reports that the copy has never had files. */
  readonly isUnused?: boolean;
  /** Set while the node reports that the copy has no files, although it has had some. */
  readonly isEmptied?: boolean;
  /** When `volume import` gave the copy its first files, in Unix milliseconds. The next task erases that from the marker. */
  readonly importedAt?: number;
  /** The IDs of the services whose tasks may start without this volume's imported files, or on any import, because the user has accepted that. */
  readonly splitFor?: readonly string[];
}

export const blankMarker: CopyMarker = {
  dataId: "",
  generation: 0,
  state: "blank",
  moveId: "",
  successor: "",
  replaces: "",
  divergedFrom: "",
  divergence: 0,
  isPerNode: false,
  writer: "",
  serviceId: "",
  usedBy: "",
  usedAt: 0,
};

export const copyRecords: RecordKind<CopyRecord> = defineRecordKind<CopyRecord>(
  resourceKinds.volumeCopy,
  "The copies of local volumes, as reported by their nodes",
  {
    ...blankMarker,
    // No task starts on a discarded copy, and removing one needs the user's consent.
    state: oneOf(copyStates, { unknown: "discarded" }),
    name: "",
    nodeId: "",
    hostname: "",
    // A reported record requests no change from its node.
    presence: oneOf(copyPresences, { unknown: "reported" }),
    basedOn: "",
    isUnused: false,
    isEmptied: false,
    importedAt: 0,
    splitFor: [],
  },
);

export function copyKeyPrefix(name: string): string {
  return `${escapeKey(name)}/`;
}

export function copyKey({ name, nodeId }: Pick<CopyRecord, "name" | "nodeId">): string {
  return copyKeyPrefix(name) + nodeId;
}

/** Keeps only a marker's fields. One that is missing or has the wrong type gets its initial value. */
export function toMarker(fields: object): CopyMarker {
  const entries = Object.entries(blankMarker).map(([key, initial]) => {
    const value = (fields as Readonly<Record<string, unknown>>)[key];
    return [key, typeof value === typeof initial ? value : initial];
  });
  return Object.fromEntries(entries);
}

/** A record that is ahead of its node says nothing about the files. */
export function isUnusedCopy({ isUnused, presence }: CopyRecord): boolean {
  return isUnused === true && presence === "reported";
}
