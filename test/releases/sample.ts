// The files of a release's sample. See docs/inside/stored-data.md.
import { createHash } from "node:crypto";

export const samplesDirectory = "test/releases/testdata";

/** Paths in a sample's archive. */
export const sampleFiles = {
  state: "state",
  backup: "backup",
  /** From a second swarm, which has autolock and one secret. */
  lockedBackup: "locked.backup",
  lockedKey: "locked.key",
  /** A state directory with the files of unfinished operations. Samples before 1fc9b518 lack it. */
  unfinished: "unfinished",
} as const;

/** What a release's own code read from its sample, converted by `toPlain`. */
export interface Report {
  readonly recordedAtMs: number;
  readonly nodeId: string;
  readonly unlockKey: string;
  /** Every stored object, keyed by table and ID. */
  readonly objects: Readonly<Record<string, { readonly id: string }>>;
  readonly journal: readonly object[];
  /** The record kinds that the release defines. */
  readonly kinds: readonly string[];
  /** The decoded records of each kind. */
  readonly records: Readonly<Record<string, readonly object[]>>;
  readonly events: readonly object[];
  /** The content of each image blob, keyed by digest. */
  readonly blobs: Readonly<Record<string, string>>;
}

/**
 * Converts a value to plain JSON data. Bytes become text if they are short and printable, and otherwise a digest, so
 * that no private key appears in a report.
 */
export function toPlain(value: unknown): object {
  const text = JSON.stringify(value, function (this: Record<string, unknown>, key, converted) {
    const bytes = this[key];
    if (!(bytes instanceof Uint8Array)) return converted;
    const line = Buffer.from(bytes).toString("latin1");
    return /^[ -~]{0,80}$/.test(line) ? line : digestOf(bytes);
  });
  return JSON.parse(text);
}

export function digestOf(bytes: Uint8Array): string {
  return `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
}
