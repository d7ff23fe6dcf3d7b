import { expect, test } from "vitest";
import { aCarriedNetwork, aMapOf, aNodePlace } from "../../testing/endpoint-world.ts";
import { chooseSwarmKey, planEncryption, tunnelSettings } from "./encryption.ts";

const encrypted = aCarriedNetwork({ options: { encrypted: "" } });
const own = aNodePlace("n1", "10.0.1.2/24", "192.0.2.1");
const other = { ...aNodePlace("n2", "10.0.1.3/24", "192.0.2.2"), tunnelKey: "key2" };
const without = aNodePlace("n3", "10.0.1.4/24", "192.0.2.3");

test("a node peers with the nodes on its encrypted networks whose keys it knows", () => {
  const map = aMapOf({ networks: [encrypted], endpoints: [own, other, without] });
  const plan = planEncryption(map, "n1");
  expect(plan).toEqual({
    host: "192.0.2.1",
    mtu: 1440,
    peers: [{ publicKey: "key2", host: "192.0.2.2" }],
  });
  const text = plan && tunnelSettings(plan, { privateKey: "own", sharedKey: "swarm" });
  expect(text).toContain("PublicKey = key2\nPresharedKey = swarm\nAllowedIPs = 192.0.2.2/32\n");
});

test("unencrypted networks need no tunnel", () => {
  const map = aMapOf({ networks: [aCarriedNetwork()], endpoints: [own, other] });
  expect(planEncryption(map, "n1")).toBeUndefined();
});

test("the middle key is the active one, so that every node already has it", () => {
  const aKey = (lamportTime: string, subsystem = "networking:ipsec") => ({
    subsystem,
    algorithm: "AES_128_GCM",
    lamportTime,
    key: Uint8Array.of(Number(lamportTime)),
  });
  const keys = [aKey("12"), aKey("3"), aKey("9"), aKey("10", "networking:gossip")];
  expect(chooseSwarmKey(keys as Parameters<typeof chooseSwarmKey>[0])).toEqual(Uint8Array.of(9));
  expect(chooseSwarmKey([])).toBeUndefined();
});

test("between IPv6 hosts the tunnel has IPv6 peers only, and fits an Ethernet packet", () => {
  const endpoints = [
    { ...own, nodeAddress: "fd77::1" },
    other,
    { ...without, nodeAddress: "fd77::3", tunnelKey: "key3" },
  ];
  const plan = planEncryption(aMapOf({ networks: [encrypted], endpoints }), "n1");
  expect(plan).toMatchObject({ mtu: 1420, peers: [{ host: "fd77::3" }] });
  const text = plan && tunnelSettings(plan, { privateKey: "own", sharedKey: "swarm" });
  expect(text).toContain("AllowedIPs = fd77::3/128\nEndpoint = [fd77::3]:51821\n");
});
