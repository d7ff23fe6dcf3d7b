import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, SessionMessage } from "@swarmkit/proto/types";
import { beforeEach, expect, test } from "vitest";
import { silentLogger } from "../base/log.ts";
import type { KeyStore } from "../identity/keys/key-store.ts";
import { SecurityConfig } from "../identity/security-config.ts";
import { SwarmAuthority } from "../tls/testing/swarm-authority.ts";
import { SessionUpdates } from "./session-updates.ts";

const swarm = new SwarmAuthority();
const identity = swarm.issue("swarm-worker");
let heard: string[];
let updates: SessionUpdates;
let security: SecurityConfig;

beforeEach(() => {
  heard = [];
  security = new SecurityConfig({ identity, keys: {} as KeyStore });
  updates = new SessionUpdates({
    security,
    keeper: {
      adoptRoot: async (bytes) => {
        heard.push(`root ${Buffer.from(bytes).toString()}`);
      },
    },
    renewer: {
      expectRole: (role, isReady) => heard.push(`${role} ${isReady ? "ready" : "not ready"}`),
      force: () => heard.push("renew"),
    },
    remotes: {
      weigh: (managers) => heard.push(...managers.map(({ weight }) => `weight ${weight}`)),
      observe: async (peers) => {
        heard.push(`managers ${peers.map(({ addr }) => addr).join(" ")}`.trimEnd());
      },
    },
    log: silentLogger,
  });
});

function tell(init: DeepPartial<SessionMessage>): readonly string[] {
  updates.observe(getCodec("SessionMessage").create(init));
  return heard.splice(0).filter((text) => text !== "managers");
}

test("managers are remembered", () => {
  const managers = [{ peer: { nodeId: "a", addr: "10.0.0.1:4242" }, weight: 10 }, {}];
  expect(tell({ managers })).toEqual(["weight 10", "weight 0", "managers 10.0.0.1:4242"]);
});

test.each([
  ["WORKER", "WORKER", "WORKER ready"],
  ["WORKER", "MANAGER", "MANAGER not ready"],
  ["MANAGER", "MANAGER", "MANAGER ready"],
  ["MANAGER", "WORKER", "WORKER not ready"],
] as const)(
  "with role %s and desired role %s, the expected role is %s",
  (role, desiredRole, expected) => {
    expect(tell({ node: { role, spec: { desiredRole } } })).toEqual([expected]);
    expect(updates.isManagerWanted).toBe(role === "MANAGER" && desiredRole === "MANAGER");
  },
);

test("a certificate that is marked for rotation is renewed exactly once", () => {
  const inState = (state: "ISSUED" | "ROTATE" | "RENEW") =>
    tell({ node: { certificate: { status: { state } } } }).includes("renew");
  expect([inState("ISSUED"), inState("ROTATE"), inState("ROTATE")]).toEqual([false, true, false]);
  // What came between may not have been told.
  security.replace(swarm.issue("swarm-worker"));
  expect([inState("ROTATE"), inState("ROTATE"), inState("RENEW")]).toEqual([true, false, false]);
});

test("a known or empty root CA is not an update", () => {
  expect(tell({ RootCA: Buffer.from(identity.rootPem) })).toEqual([]);
  expect(tell({ RootCA: new Uint8Array() })).toEqual([]);
  expect(tell({ RootCA: Buffer.from("another") })).toEqual(["root another"]);
});
