import type { MembershipCodec } from "./codec.ts";
import type { ReplicaHost } from "./replica-host.ts";

/** Why the host could not be restored from a snapshot's data; undefined when it could. */
export function findSnapshotFlaw(
  data: Uint8Array,
  { codec, host }: { readonly codec: MembershipCodec; readonly host: ReplicaHost },
): string | undefined {
  try {
    const { membership, store } = codec.splitSnapshot(data, "it");
    // What is left of a broken one may still look like a message, though like an empty one.
    if (membership.members.length === 0) return "it names no manager";
    host.checkSnapshot(store);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
