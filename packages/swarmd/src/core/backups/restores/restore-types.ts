// What a restore plans and loads before it stores its steps.
import type { BackupFile, Service } from "@swarmkit/proto/types";
import type { RestoreRecord, SlotHost } from "@swarmkit/spec/backups";
import type { Data } from "@swarmkit/spec/data-model";
import type { ReadView } from "../../store/types.ts";

export interface RestoreRequest {
  readonly view: ReadView;
  readonly service: Service;
  readonly restore: RestoreRecord;
}

/** One copy, and the data that it gets. */
export interface Fill extends Data {
  /** The name in the spec. */
  readonly source: string;
  readonly archive: BackupFile | undefined;
  /** Set if it may hold a dump's data. It starts empty then, and gets its archive only if the load does not change it. */
  readonly isEmptied?: boolean;
  /** Set if no other replica may want the copy. A dump does not say where it was taken from, so protected ones count as separate. */
  readonly isSoleDump?: boolean;
  /** The slots that follow the copy, beginning with that of its load. */
  readonly users: readonly SlotHost[];
}

/** A fill that has no node yet. */
export type Wanted = Omit<Fill, "users">;

/** The copies that get one replica's data. */
export interface Load extends SlotHost {
  /** Omits the copies that another load fills. */
  readonly fills: readonly Fill[];
  readonly dump: Dump | undefined;
}

export interface Dump {
  readonly file: BackupFile;
  readonly words: readonly string[];
  /** The program's other writable mounts. It gets a copy of each, which is then discarded. */
  readonly standIns: readonly StandIn[];
}

/** Has the archive's files, or else the present ones. */
export interface StandIn extends Fill {
  /** The volume or path with the present files. A verification stages them under another name. */
  readonly original: string;
  /** Whether an empty directory serves if the present files are too large. Otherwise they are mounted read-only. */
  readonly mayBeEmpty: boolean;
}

/** A copy's data in its staging volume. */
export interface StagedFill extends Fill {
  readonly staging: string;
  /** The size of the dump, or of an archive that has files. */
  readonly bytes: number | undefined;
  /** Set if neither an archive nor a dump has filled the staging volume. */
  readonly isUnfilled: boolean;
}
