import type { DeepPartial, PlannedChange, RefusedChange } from "@swarmkit/proto/types";
import type { ControlClient } from "./control-client.ts";
import { isUnknownCall, RpcError } from "./rpc-error.ts";

/** Returns undefined if the manager does not support dry runs or the request is too large. */
export async function dryRun(
  client: ControlClient,
  changes: readonly DeepPartial<PlannedChange>[],
): Promise<readonly RefusedChange[] | undefined> {
  try {
    return (await client.call("CheckChanges", { changes })).refusals;
  } catch (error) {
    if (isUnknownCall(error)) return undefined;
    if (error instanceof RpcError && /larger than max/.test(error.message)) return undefined;
    throw error;
  }
}
