import { SwarmdError } from "../../../base/errors.ts";
import { readFields, toBytes, toNumber, WireError, WireWriter } from "../../../base/wire.ts";

/** The parts of a docker.swarmkit.v1.Snapshot, each a separately encoded message. */
export interface SnapshotParts {
  /** A ClusterSnapshot. */
  readonly membership: Uint8Array;
  /** A StoreSnapshot. */
  readonly store: Uint8Array;
  /** A StoredEventHistory. */
  readonly events?: Uint8Array | undefined;
}

/** Far from the field numbers that SwarmKit may add. Docker and older releases skip the field. */
const eventsField = 1000;

/** Builds the message without decoding its parts, which may be large. */
export function composeSnapshotData(parts: SnapshotParts): Uint8Array {
  const { events, membership, store } = parts;
  const writer = new WireWriter(membership.length + store.length + (events?.length ?? 0) + 48)
    .bytes(2, membership)
    .bytes(3, store);
  if (events !== undefined) writer.bytes(eventsField, events);
  return writer.finish();
}

/** Splits the message into its parts. `what` names the snapshot in a `wal-unsupported` error. */
export function splitSnapshotData(data: Uint8Array, what: string): SnapshotParts {
  const parts = { version: 0, membership: new Uint8Array(), store: new Uint8Array() } as {
    version: number;
    membership: Uint8Array;
    store: Uint8Array;
    events?: Uint8Array;
  };
  try {
    for (const field of readFields(data)) {
      if (field.field === 1) parts.version = toNumber(field);
      else if (field.field === 2) parts.membership = toBytes(field);
      else if (field.field === 3) parts.store = toBytes(field);
      else if (field.field === eventsField) parts.events = toBytes(field);
    }
  } catch (cause) {
    if (!(cause instanceof WireError)) throw cause;
    const advice =
      "leaders running Docker 29.1 to 29.4 send corrupt snapshots, and a manager that has stored one must rejoin";
    throw unsupported(what, `it is not a valid swarm snapshot; ${advice}`, cause);
  }
  if (parts.version !== 0) {
    const why = `it has format version ${parts.version}; use the Docker Engine or swarmd version that wrote it`;
    throw unsupported(what, why);
  }
  return parts;
}

function unsupported(what: string, why: string, cause?: unknown): SwarmdError {
  return new SwarmdError("wal-unsupported", `${what} cannot be read: ${why}`, { cause });
}
