import { getCodec } from "@swarmkit/proto";
import type { InternalRaftRequest, StoreAction } from "@swarmkit/proto/types";
import { authorBytes } from "../../../core/store/authors.ts";
import { actionFramingBytesMax, requestIdBytesMax } from "../../../core/store/limits.ts";
import type { Authors } from "../../../core/store/types.ts";
import { WireWriter } from "../../base/wire.ts";

const idField = 1;
const actionField = 2;
/** Declared in `EntryAuthors`. */
const authorsField = 1000;

/** Encodes one action in the form used by the store's proposals. */
export function encodeAction(action: StoreAction): Uint8Array {
  return getCodec("StoreAction").encode(action);
}

/**
 * Builds an `InternalRaftRequest{id, action...}` from encoded actions, so that each action is encoded only once for
 * both the size check and the log.
 */
export function encodeRaftEntry(
  id: bigint,
  encodedActions: readonly Uint8Array[],
  authors: Authors = [],
): Uint8Array {
  const bytesMax = encodedActions.reduce(
    (sum, action) => sum + action.length + actionFramingBytesMax,
    authors.reduce((sum, { author }) => sum + authorBytes(author), requestIdBytesMax),
  );
  const writer = new WireWriter(bytesMax).id(idField, id);
  for (const action of encodedActions) writer.bytes(actionField, action);
  for (const span of authors) writer.bytes(authorsField, getCodec("AuthorSpan").encode(span));
  return writer.finish();
}

export function decodeRaftEntry(
  data: Uint8Array,
): InternalRaftRequest & { readonly authors?: Authors } {
  const entry = getCodec("InternalRaftRequest").decode(data);
  if (entry.$unknown === undefined) return entry;
  try {
    const authors = entry.$unknown.flatMap(
      (field) => getCodec("EntryAuthors").decode(field).authors,
    );
    return { ...entry, authors };
  } catch {
    // A field that other managers ignore must not stop this one.
    return entry;
  }
}
