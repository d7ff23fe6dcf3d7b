// The keys that engines use to encrypt gossip traffic and encrypted overlay networks. They are stored in the cluster
// object and included in every session message.
import type { Cluster, EncryptionKey } from "@swarmkit/proto/types";

/** The subsystems that use the keys, named as in SwarmKit. */
const subsystems = ["networking:gossip", "networking:ipsec"] as const;
const keyBytes = 16;

/** The previous, current and next key. Engines encrypt with the middle one and require all three. */
const keysPerSubsystem = 3;

type NetworkKeys = Pick<Cluster, "networkBootstrapKeys" | "encryptionKeyLamportClock">;
type Subsystem = (typeof subsystems)[number];
type RandomBytes = (length: number) => Uint8Array;

/** Returns the cluster's keys with any missing ones added, or undefined if none is missing. */
export function fillNetworkKeys(
  cluster: NetworkKeys,
  randomBytes: RandomBytes,
): NetworkKeys | undefined {
  const keys = subsystems.flatMap((subsystem) => keysOf(cluster, subsystem));
  if (keys.length === subsystems.length * keysPerSubsystem) return undefined;
  return replaceKeys(cluster, 0, randomBytes);
}

/** Drops each subsystem's oldest key and adds a new one. */
export function rotateNetworkKeys(cluster: NetworkKeys, randomBytes: RandomBytes): NetworkKeys {
  return replaceKeys(cluster, 1, randomBytes);
}

function replaceKeys(
  cluster: NetworkKeys,
  dropCount: number,
  randomBytes: RandomBytes,
): NetworkKeys {
  let clock = BigInt(cluster.encryptionKeyLamportClock);
  if (clock === 0n) {
    // The clock starts at a random 16-bit value, as in SwarmKit.
    const [high = 0, low = 0] = randomBytes(2);
    clock = BigInt(high * 256 + low);
  }
  const networkBootstrapKeys = subsystems.flatMap((subsystem): readonly EncryptionKey[] => {
    const keys = keysOf(cluster, subsystem).slice(dropCount);
    while (keys.length < keysPerSubsystem) {
      clock += 1n;
      const key = randomBytes(keyBytes);
      keys.push({ subsystem, algorithm: "AES_128_GCM", key, lamportTime: String(clock) });
    }
    return keys;
  });
  return { networkBootstrapKeys, encryptionKeyLamportClock: String(clock) };
}

/** Returns a subsystem's most recent keys, oldest first. */
function keysOf({ networkBootstrapKeys }: NetworkKeys, subsystem: Subsystem): EncryptionKey[] {
  return keyRingOf(networkBootstrapKeys, subsystem).all.slice(-keysPerSubsystem);
}

/** The middle key is the primary. The newest is not in use yet, and the oldest is still accepted. */
export function keyRingOf(
  keys: readonly EncryptionKey[],
  subsystem: Subsystem,
): { readonly all: readonly EncryptionKey[]; readonly primary: EncryptionKey | undefined } {
  const all = keys
    .filter((key) => key.subsystem === subsystem)
    .sort((left, right) => Number(BigInt(left.lamportTime) - BigInt(right.lamportTime)));
  return { all, primary: all[Math.floor(all.length / 2)] };
}
