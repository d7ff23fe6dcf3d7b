import { getCodec } from "@swarmkit/proto";
import type { InternalRaftRequest, StoreAction } from "@swarmkit/proto/types";
import { actionFramingBytesMax, requestIdBytesMax } from "../../../core/store/limits.ts";
import { WireWriter } from "../../base/wire.ts";

const idField = 1;
const actionField = 2;

/** Encodes one action in the form used by the store's proposals. */
export function encodeAction(action: StoreAction): Uint8Array {
  return getCodec("StoreAction").encode(action);
}

/**
 * Builds an `InternalRaftRequest{id, action...}` from encoded actions, so that each action is encoded only once for
 * both the size check and the log.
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
