// Makes several changes at once, so that the death of this process cannot leave only some of them.

import { getCodec } from "@swarmkit/proto";
import type {
  ApplyChangesRequest,
  ApplyChangesResponse,
  DeepPartial,
  ExpectedVersion,
  Node,
  Service,
} from "@swarmkit/proto/types";
import { transactionChangesMax } from "@swarmkit/spec/deployments";
import { wireTexts } from "@swarmkit/spec/text";
import type { ControlClient } from "../client/control-client.ts";
import { hasStatus, RpcError } from "../client/rpc-error.ts";

/** No Raft entry is larger. gRPC refuses a much larger request with the status of an overloaded manager. */
const requestBytesMax: number = 1.5 * 1024 * 1024;

/** Returns undefined, with nothing changed, if the managers have no transactions or this one exceeds their limits. */
export async function tryTransaction(
  client: ControlClient,
  request: DeepPartial<ApplyChangesRequest>,
): Promise<ApplyChangesResponse | undefined> {
  const codec = getCodec("ApplyChangesRequest");
  const whole = codec.create(request);
  if (whole.changes.length > transactionChangesMax || codec.encode(whole).length > requestBytesMax)
    return undefined;
  try {
    return await client.call("ApplyChanges", request);
  } catch (error) {
    const isTooLarge = error instanceof RpcError && wireTexts.entryTooLarge.parse(error.message);
    if (isTooLarge || hasStatus(error, "UNIMPLEMENTED")) return undefined;
    throw error;
  }
}

export function expectSpec({ id, specVersion }: Service): ExpectedVersion {
  return { id, index: specVersion?.index ?? 0, isOfSpec: true };
}

export function expectVersion({ id, meta }: Node | Service): ExpectedVersion {
  return { id, index: meta.version.index, isOfSpec: false };
}
