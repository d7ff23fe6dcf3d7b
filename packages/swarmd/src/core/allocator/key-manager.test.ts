import { expect, test } from "vitest";
import { aCluster, testEpoch } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { KeyManager, keyRotationMs } from "./key-manager.ts";

function aKeyManager(): KeyManager {
  let drawn = 0;
  const randomBytes = (length: number): Uint8Array => {
    drawn += 1;
    return new Uint8Array(length).fill(drawn);
  };
  return new KeyManager({ randomBytes });
}

function timesOf(harness: ComponentHarness, subsystem: string): readonly number[] {
  const { networkBootstrapKeys, encryptionKeyLamportClock: clock } = harness.get(
    "cluster",
    "cluster-1",
  );
  const first = BigInt(clock) - BigInt(Number(clock) - 257);
  const keys = networkBootstrapKeys.filter((key) => key.subsystem === subsystem);
  return keys.map(({ lamportTime }) => Number(BigInt(lamportTime) - first));
}

function started(now = testEpoch): ComponentHarness {
  const harness = new ComponentHarness([aKeyManager()], now);
  harness.create("cluster", aCluster());
  harness.start();
  return harness;
}

test("a swarm has three gossip keys and three IPsec keys, each with its own Lamport time", () => {
  const harness = started();
  expect(timesOf(harness, "networking:gossip")).toEqual([1, 2, 3]);
  expect(timesOf(harness, "networking:ipsec")).toEqual([4, 5, 6]);
  const { networkBootstrapKeys: keys } = harness.get("cluster", "cluster-1");
  expect(new Set(keys.map(({ key }) => key.join())).size).toBe(6);
  expect(keys[0]).toMatchObject({ algorithm: "AES_128_GCM", key: { length: 16 } });
});

test("the oldest key of each subsystem is rotated every 12 hours, across leader changes", () => {
  const harness = started(testEpoch - 1000);
  harness.advance(1000);
  expect(timesOf(harness, "networking:gossip")).toEqual([2, 3, 7]);
  expect(timesOf(harness, "networking:ipsec")).toEqual([5, 6, 8]);
  harness.advance(keyRotationMs - 1000);
  harness.changeLeader([aKeyManager()], 0);
  expect(harness.inFlightCount).toBe(0);
  harness.advance(1000);
  expect(timesOf(harness, "networking:gossip")).toEqual([3, 7, 9]);
});
