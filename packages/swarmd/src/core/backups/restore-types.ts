// What a restore plans and loads before it stores its steps.
import type { BackupFile, Service } from "@swarmkit/proto/types";
import type { RestoreRecord, SlotHost } from "@swarmkit/spec/backups";
import type { Data } from "@swarmkit/spec/data-model";
import type { ReadView } from "../store/types.ts";

export interface RestoreRequest {
  readonly view: ReadView;
  readonly service: Service;
  readonly restore: RestoreRecord;
}

/** One copy, and the data that it gets. */
export interface Fill extends Data {
  /** The name in the spec. */
  readonly source: string;
  /** Undefined if the restore command fills it. */
  readonly archive: BackupFile | undefined;
  /** The slots that follow the copy, beginning with that of its load. */
  readonly users: readonly SlotHost[];
}

/** The copies that get one replica's data. */
export interface Load extends SlotHost {
  /** Omits the copies that another load fills. */
  readonly fills: readonly Fill[];
  readonly dump: { readonly file: BackupFile; readonly words: readonly string[] } | undefined;
}

/** A copy's data in its staging volume. */
export interface StagedFill extends Fill {
  readonly staging: string;
  /** The size of the dump, or of an archive that has files. */
  readonly bytes: number | undefined;
  /** Set if a dump has been loaded without changing the staging volume. */
  readonly isUnfilled: boolean;
}
