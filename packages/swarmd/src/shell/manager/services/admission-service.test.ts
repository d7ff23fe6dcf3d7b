// What strangers, and nodes that were off for long, get from real managers.
import { createPrivateKey } from "node:crypto";
import { services } from "@swarmkit/proto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { silentLogger } from "../../base/log.ts";
import { RpcClient } from "../../grpc/client/client.ts";
import { renewIdentity } from "../../identity/join/renew.ts";
import {
  createNodeCredentials,
  type NodeIdentity,
  toNodeIdentity,
} from "../../identity/node-identity.ts";
import { SecurityConfig } from "../../identity/security-config.ts";
import { openStateDir } from "../../identity/state-dir/state-dir.ts";
import { renewAtStart } from "../../node/renew-at-start.ts";
import { createCertificateRequest, createPrivateKey as createKey } from "../../tls/x509.ts";
import { makeTempDir } from "../raft/testing/temp-dir.ts";
import { type LeafChoice, RealManagers } from "../testing/real-managers.ts";

const minuteMs = 60_000;
const timeoutMs = 5000;

let swarm: RealManagers;
let nodeId: string;

beforeAll(async () => {
  swarm = await RealManagers.bootstrap();
  nodeId = await swarm.addWorker();
});
afterAll(() => swarm.stop());

/** A certificate that ended half an hour ago, and is the node's last one if not chosen otherwise. */
function expired(choice: LeafChoice = {}): NodeIdentity {
  const files = swarm.leaf({ nodeId, inMs: minuteMs, validityMs: -30 * minuteMs, ...choice });
  return toNodeIdentity(files, "the test certificate");
}

const renew = (identity: NodeIdentity): Promise<NodeIdentity> =>
  renewIdentity(identity, { kind: "remote", address: swarm.first.address }, Date.now());

describe("an expired certificate", () => {
  test("is renewed for the holder of its key, in the node's current role", async () => {
    const old = expired({ role: "swarm-manager" });
    const next = await renew(old);
    expect(next).toMatchObject({ nodeId, role: "swarm-worker", keyPem: old.keyPem });
    // Asked again, as after a crash before it was saved, it is the same.
    expect(await renew(old)).toMatchObject({ nodeId, keyPem: old.keyPem });
  });

  test("of a removed node is rejected", async () => {
    const removed = await swarm.addWorker();
    await swarm.removeNode(removed);
    const renewing = renew(expired({ nodeId: removed }));
    await expect(renewing).rejects.toMatchObject({ code: "node-removed" });
  });

  test("whose key the node has since replaced is rejected", async () => {
    await expect(renew(expired({ inMs: -60 * minuteMs }))).rejects.toMatchObject({
      code: "certificate-expired",
      message: expect.stringContaining("has since been issued a newer certificate"),
    });
  });

  test("that another node has signed is rejected", async () => {
    const worker = swarm.leaf({ nodeId });
    const authority = {
      certificatePem: worker.certificatePem,
      key: createPrivateKey(worker.keyPem),
    };
    const forged = expired({ nodeId: swarm.first.nodeId, role: "swarm-manager", authority });
    const certificatePem = `${forged.certificatePem}${worker.certificatePem}`;
    await expect(renew({ ...forged, certificatePem })).rejects.toMatchObject({
      code: "certificate-expired",
      message: expect.stringContaining("was not issued by this swarm's CA"),
    });
  });

  test("that only looks expired due to clock skew is kept, and the clock is reported", async () => {
    const directory = makeTempDir();
    const state = await openStateDir(directory.path);
    const identity = toNodeIdentity(swarm.leaf({ nodeId }), "the test certificate");
    const adopted: NodeIdentity[] = [];
    const starting = renewAtStart({
      security: new SecurityConfig(await createNodeCredentials(state.paths, identity)),
      paths: state.paths,
      keeper: { adopt: async (next) => void adopted.push(next) },
      targets: () => [{ kind: "remote", address: swarm.first.address }],
      isForced: false,
      wallNow: () => Date.now() + 1000 * 24 * 60 * minuteMs,
      log: silentLogger,
    });
    await expect(starting).rejects.toMatchObject({
      code: "identity-invalid",
      message: expect.stringMatching(/it expired at .*clock/),
    });
    expect(adopted).toEqual([]);
    await state.close();
    directory.remove();
  });

  test("is rejected without proof of its key", async () => {
    const certificate = Buffer.from(expired().certificatePem);
    const csr = Buffer.from(createCertificateRequest(createKey()));
    const client = new RpcClient(swarm.first.address, swarm.asCaller());
    const { RenewExpired } = services.Admission;
    const calling = client.call(RenewExpired, { certificate, csr }, { timeoutMs });
    await expect(calling).rejects.toMatchObject({ code: "permission-denied" });
    client.close();
  });
});

test.each([
  ["nothing", ""],
  ["no request", "-----BEGIN CERTIFICATE REQUEST-----\nAAAA\n-----END CERTIFICATE REQUEST-----\n"],
  ["more than a request", `${createCertificateRequest(createKey())}${" ".repeat(10_000)}`],
])("a join request with %s leaves no state behind", async (_, csr) => {
  const client = new RpcClient(swarm.first.address, swarm.asCaller());
  const request = { csr: Buffer.from(csr), nodeId: "", wantsManager: false };
  const calling = client.call(services.Admission.Apply, request, { timeoutMs });
  await expect(calling).rejects.toMatchObject({ code: "invalid-argument" });
  client.close();
  const local = new RpcClient(swarm.first.socket, { kind: "local" });
  const { nodes } = await local.call(services.Control.ListNodes, {}, { timeoutMs });
  expect(nodes.every(({ spec }) => spec.membership === "ACCEPTED")).toBe(true);
  local.close();
});
