// What a manager answers to who wants to join, on the wire: the codes and texts are SwarmKit's, whose nodes
// go by them.
import { X509Certificate } from "node:crypto";
import { services } from "@swarmkit/proto";
import type { JoinTokens } from "@swarmkit/proto/types";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RpcClient } from "../../grpc/client/client.ts";
import { JoinAddresses } from "../../identity/join/join-addresses.ts";
import { requestCertificate } from "../../identity/join/request-certificate.ts";
import { JoinClient } from "../../identity/join/round-robin-client.ts";
import { createCertificateRequest, createPrivateKey } from "../../tls/x509.ts";
import { RealManagers } from "../testing/real-managers.ts";

const timeoutMs = 10_000;
const refusal = {
  code: "invalid-argument",
  message: "A valid join token is necessary to join this cluster",
};

let swarm: RealManagers;
/** Joins without a certificate, as nodes do. */
let joiner: RpcClient;
/** Those that were valid at the beginning. */
let tokens: JoinTokens;

beforeAll(async () => {
  swarm = await RealManagers.bootstrap();
  joiner = new RpcClient(swarm.first.address, swarm.asCaller());
  tokens = swarm.clusterInit.joinTokens;
});
afterAll(async () => {
  joiner.close();
  await swarm.stop();
});

const malformed: Readonly<Record<string, (token: string) => string>> = {
  "a word": () => "secret",
  "a token without its secret": (token) => token.slice(0, token.lastIndexOf("-")),
  "the secret alone": (token) => token.slice(token.lastIndexOf("-") + 1),
  "a token that is cut short": (token) => token.slice(0, -1),
  "a token and a line's end": (token) => `${token}\n`,
  "a token in capitals": (token) => token.toUpperCase(),
  "a token of another version": (token) => token.replace("-1-", "-2-1-"),
  "another secret": (token) => `${token.slice(0, -25)}${"0".repeat(25)}`,
  "another swarm's digest": (token) => token.replace(/-1-.{50}-/, `-1-${"0".repeat(50)}-`),
  "both tokens": (token) => `${token} ${token}`,
  "ten thousand letters": () => "x".repeat(10_000),
};

test.each(Object.entries(malformed))("%s is not a valid token", async (_name, change) => {
  for (const token of [tokens.worker, tokens.manager]) {
    await expect(issue(change(token))).rejects.toMatchObject(refusal);
  }
});

test.each(["worker", "manager"] as const)("the %s token determines the role", async (role) => {
  expect(await joinAs(tokens[role])).toContain(`OU=swarm-${role}`);
});

test("rotating a token invalidates it, and leaves the other token valid", async () => {
  const rotated = await rotateWorkerToken();
  await expect(issue(tokens.worker)).rejects.toMatchObject(refusal);
  expect(await joinAs(rotated)).toContain("OU=swarm-worker");
  expect(await joinAs(tokens.manager)).toContain("OU=swarm-manager");
});

describe("certificate request validation", () => {
  test("a request without a key is rejected, regardless of the token", async () => {
    const answer = issue(tokens.manager, new Uint8Array());
    await expect(answer).rejects.toMatchObject({ code: "invalid-argument" });
  });

  test("an invalid CSR fails at signing, with the reason", async () => {
    const { nodeId } = await issue(tokens.manager, Buffer.from("not a request"));
    const { NodeCertificateStatus } = services.NodeCA;
    const { status } = await joiner.call(NodeCertificateStatus, { nodeId }, { timeoutMs });
    expect(status).toEqual({ state: "FAILED", err: "the request is not a valid CSR" });
  });

  test.each([
    ["", "invalid-argument"],
    ["nobody", "not-found"],
  ])("no certificate is found for the node %j", async (nodeId, code) => {
    const { NodeCertificateStatus } = services.NodeCA;
    const answer = joiner.call(NodeCertificateStatus, { nodeId }, { timeoutMs });
    await expect(answer).rejects.toMatchObject({ code });
  });

  test("a removed node needs a token again, because its certificate is revoked", async () => {
    const nodeId = await addManagerNode();
    await swarm.removeNode(nodeId);
    const trust = swarm.asCaller(swarm.leaf({ nodeId, role: "swarm-manager" }));
    const client = new RpcClient(swarm.first.address, trust);
    await expect(issue("", aRequest(), client)).rejects.toMatchObject(refusal);
    expect((await issue(tokens.manager, aRequest(), client)).nodeId).not.toBe(nodeId);
    client.close();
  });
});

function aRequest(): Uint8Array {
  return Buffer.from(createCertificateRequest(createPrivateKey()));
}

function issue(token: string, csr: Uint8Array = aRequest(), client = joiner) {
  const request = { role: "WORKER", csr, token, availability: "ACTIVE" } as const;
  return client.call(services.NodeCA.IssueNodeCertificate, request, { timeoutMs });
}

/** Joins, and answers the certificate's subject. */
async function joinAs(token: string): Promise<string> {
  const client = new JoinClient(new JoinAddresses([swarm.first.address]), swarm.asCaller());
  const order = { client, token, role: "WORKER", availability: "ACTIVE" } as const;
  const { certificatePem } = await requestCertificate(order).finally(() => client.close());
  return new X509Certificate(certificatePem).subject;
}

async function addManagerNode(): Promise<string> {
  return (await issue(tokens.manager)).nodeId;
}

async function rotateWorkerToken(): Promise<string> {
  const client = new RpcClient(swarm.first.socket, { kind: "local" });
  const { GetCluster, UpdateCluster } = services.Control;
  const clusterId = swarm.clusterInit.id;
  const { cluster } = await client.call(GetCluster, { clusterId }, { timeoutMs });
  const rotation = { workerJoinToken: true, managerJoinToken: false, managerUnlockKey: false };
  const request = {
    clusterId,
    clusterVersion: cluster?.meta.version,
    spec: cluster?.spec,
    rotation,
  };
  const answer = await client.call(UpdateCluster, request, { timeoutMs });
  client.close();
  return answer.cluster?.rootCa.joinTokens.worker ?? "";
}
