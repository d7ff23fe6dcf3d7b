// The records of a stack's history. Clients write them. The leader keeps their images, and records the outcomes
// that no client has waited for.
import { DecodeError, getCodec } from "@swarmkit/proto";
import type { ServiceSpec, StackSnapshot } from "@swarmkit/proto/types";
import { resourceKinds } from "../labels.ts";
import { listImages } from "../pods/members.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
import type { Revision, RevisionOutcome } from "./revisions.ts";

/** This many successful deployments of a stack keep their images, configs and secrets. */
export const keptDeploymentsCount = 3;

/** Keyed by `revisionKey`. The resource's payload is a compressed StackSnapshot. The leader sets the author. */
export interface StackRecord extends Revision {
  readonly changes: string;
  readonly message: string;
  /** A service of the deployment was never written, or never got past its pre-deploy hook or its canaries. */
  readonly isUnreleased: boolean;
  /** The leader has recorded the outcome, and no command has seen it. */
  readonly isUnattended: boolean;
  /** Repeats the payload's images for the core, which cannot decompress it. See `formatImageUses`. */
  readonly images: string;
}

export const stackRecords: RecordKind<StackRecord> = defineRecordKind<StackRecord>(
  resourceKinds.stackRevision,
  "Earlier deployments of stacks",
  {
    number: 0,
    createdAt: 0,
    cause: "",
    outcome: "deployed",
    changes: "",
    message: "",
    isUnreleased: false,
    isUnattended: false,
    images: "",
    author: "",
  },
);

export const snapshotType = "swarmkit.extension.v1.StackSnapshot+gzip";

/** The caller compresses the result. */
export function encodeSnapshot(snapshot: StackSnapshot): Uint8Array {
  return getCodec("StackSnapshot").encode(snapshot);
}

/** Returns undefined if the decompressed data is malformed. */
export function decodeSnapshot(data: Uint8Array): StackSnapshot | undefined {
  try {
    return getCodec("StackSnapshot").decode(data);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

/** An interrupted deployment continues when its command is repeated. */
export function isUndecided(outcome: RevisionOutcome): boolean {
  return ["in progress", "held", "paused", "interrupted"].includes(outcome);
}

/** Returns the last `count` successful revisions, and the newest one if it may have succeeded since it was recorded. */
export function selectKept<T extends Revision>(history: readonly T[], count: number): readonly T[] {
  return [
    ...history.filter(({ outcome }) => outcome === "deployed").slice(-count),
    ...history.slice(-1).filter(({ outcome }) => isUndecided(outcome)),
  ];
}

export interface ImageUse {
  readonly service: string;
  readonly image: string;
}

export function formatImageUses(specs: readonly ServiceSpec[]): string {
  return specs
    .flatMap(({ annotations, task }) => listImages(task).map((it) => `${annotations.name}=${it}`))
    .sort()
    .join(" ");
}

export function parseImageUses({ images }: StackRecord): readonly ImageUse[] {
  return images.split(" ").flatMap((pair) => {
    const [service, image] = pair.split("=");
    return service && image ? [{ service, image }] : [];
  });
}
