// Tells the leader which services wait for their dependencies, so that the nodes can pull their images meanwhile.

import { transactionChangesMax } from "@swarmkit/spec/deployments";
import type { ControlClient } from "../../client/control-client.ts";
import type { ServiceChange } from "../plan/list-changes.ts";
import { toSteps } from "./write-changes.ts";

/** Never rejects. Older managers lack the RPC, and the writes themselves report every other error. */
export async function announceChanges(
  client: ControlClient,
  stack: string,
  later: readonly ServiceChange[],
): Promise<void> {
  const changes = later
    .filter(({ kind }) => kind === "create" || kind === "update")
    .flatMap((change) => toSteps(change, false)[0]?.request ?? [])
    .slice(0, transactionChangesMax);
  if (changes.length > 0)
    await client.call("AnnounceChanges", { stack, changes }).catch(() => undefined);
}
