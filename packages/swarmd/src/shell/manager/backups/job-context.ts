import type { IdSource } from "../../../core/lib/ids.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import type { WriteTransaction } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import { unwrap } from "../../base/refusal-error.ts";
import type { BlobFiles } from "../images/blob-files.ts";
import type { BlobKeeper } from "../images/blob-keeper.ts";
import { type CallNode, NodeVolumes } from "../local-data/node-volumes.ts";
import type { StoreClient } from "../store/store-client.ts";
import type { Restic, ResticOptions } from "./restic.ts";

/** What the jobs of the backup repository need from their manager. */
export interface RepositoryServices extends Pick<ResticOptions, "runRestic"> {
  readonly store: Pick<StoreClient, "batch" | "readFresh" | "scratch" | "view" | "write">;
  readonly callNode: CallNode;
  /** Streams the swarm's state as a backup file that needs no unlock key. */
  readonly saveState: () => AsyncIterable<Uint8Array>;
  readonly blobs: {
    readonly files: BlobFiles;
    readonly keeper: Pick<BlobKeeper, "copy" | "lease">;
  };
  readonly paths: { readonly blobs: string; readonly restic: string };
  readonly clock: Clock;
  readonly wallNow: () => number;
  readonly ids: IdSource;
}

export interface JobContext extends RepositoryServices {
  readonly restic: Restic;
  /** Aborted when leadership is lost. */
  readonly signal: AbortSignal;
}

export const stateFile = "/swarm.backup";
/** Stands for the snapshot of the blobs' directory. */
export const imagesFile = "/images";

export const cleanUpTimeoutMs = 60_000;

const errorCharactersMax = 1000;

/** Returns the text that a record stores, which is never empty. */
export function toJobError(cause: unknown): string {
  return messageOf(cause).slice(0, errorCharactersMax).toWellFormed() || "unknown error";
}

export interface NodePlace {
  readonly nodeId: string;
  readonly hostname: string;
}

export function volumesOn({ callNode }: RepositoryServices, place: NodePlace): NodeVolumes {
  return new NodeVolumes(callNode, place);
}

/** A node that cannot be asked removes its staging volumes by itself, later. */
export async function removeStaged(node: NodeVolumes, volumes: readonly string[]): Promise<void> {
  const signal = AbortSignal.timeout(cleanUpTimeoutMs);
  for (const volume of volumes)
    await node.ask({ volume, operation: "unstage" }, signal).catch(() => undefined);
}

/** Throws if the change is not committed. */
export async function commit<T>(
  { store }: RepositoryServices,
  change: (tx: WriteTransaction) => T,
): Promise<T> {
  return unwrap(await store.write((tx) => succeed(change(tx))));
}
