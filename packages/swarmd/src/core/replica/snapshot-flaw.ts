import type { MembershipCodec } from "./codec.ts";
import type { ReplicaHost } from "./replica-host.ts";

/** Returns the reason why the host could not be restored from a snapshot's data, or undefined if the data is valid. */
export function findSnapshotFlaw(
  data: Uint8Array,
  { codec, host }: { readonly codec: MembershipCodec; readonly host: ReplicaHost },
): string | undefined {
  try {
    const { membership, store } = codec.splitSnapshot(data, "it");
    // Corrupt data may still decode successfully, as an empty message.
    if (membership.members.length === 0) return "it lists no managers";
    host.checkSnapshot(store);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
