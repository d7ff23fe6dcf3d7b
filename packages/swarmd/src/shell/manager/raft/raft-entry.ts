import { getCodec } from "@swarmkit/proto";
import type { InternalRaftRequest, StoreAction } from "@swarmkit/proto/types";
import { actionFramingBytesMax, requestIdBytesMax } from "../../../core/store/limits.ts";
import { WireWriter } from "../../base/wire.ts";

const idField = 1;
const actionField = 2;

/** Wire bytes of one action, as the store's proposals carry them. */
export function encodeAction(action: StoreAction): Uint8Array {
  return getCodec("StoreAction").encode(action);
}

/**
 * `InternalRaftRequest{id, action...}` from actions that are encoded already: each is encoded once,
 * for the size limits and for the log.
 */
export function encodeRaftEntry(id: bigint, encodedActions: readonly Uint8Array[]): Uint8Array {
  const bytesMax = encodedActions.reduce(
    (sum, action) => sum + action.length + actionFramingBytesMax,
    requestIdBytesMax,
  );
  const writer = new WireWriter(bytesMax).id(idField, id);
  for (const action of encodedActions) writer.bytes(actionField, action);
  return writer.finish();
}

export function decodeRaftEntry(data: Uint8Array): InternalRaftRequest {
  return getCodec("InternalRaftRequest").decode(data);
}
