// Requests in the store become certificates: by the swarm's key, or by an external authority.
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import type { TLSSocket } from "node:tls";
import type { CAConfig, Cluster, DeepPartial, Node, NodeRole, RootCA } from "@swarmkit/proto/types";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { ReplicatedStore } from "../../../core/replica/replicated-store.ts";
import { aCluster, aNode } from "../../../testing/builders.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import type { ManualLog } from "../../../testing/manual-log.ts";
import { silentLogger } from "../../base/log.ts";
import {
  type NodeIdentity,
  readCertificateFacts,
  toNodeIdentity,
} from "../../identity/node-identity.ts";
import { isIssuedUnder, splitPem } from "../../tls/certificate-chain.ts";
import { SwarmAuthority } from "../../tls/testing/swarm-authority.ts";
import {
  type Authority,
  createCertificateRequest,
  createPrivateKey,
  crossSign,
} from "../../tls/x509.ts";
import { StoreClient } from "../store/store-client.ts";
import { CertificateSigner, signingRetryMs } from "./certificate-signer.ts";

const current = new SwarmAuthority();
const next = new SwarmAuthority();
const manager = current.issue("swarm-manager", { nodeId: "localhost" });
const hourMs = 3_600_000;
/** Genuine, and asks to be the manager `other` of another swarm, and an authority. */
const presumptuousRequest = `-----BEGIN CERTIFICATE REQUEST-----
MIIBKjCB0QIBADA4MQ4wDAYDVQQKDAVvdGhlcjEWMBQGA1UECwwNc3dhcm0tbWFu
YWdlcjEOMAwGA1UEAwwFb3RoZXIwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAR4
l6WXdxg1vcjp4tIWbD5cDqk0Ivl9SJ7te0859AXyoqmGnbuw8greYHV/1405PDCn
W1tiwETyTds/mWojvFHxoDcwNQYJKoZIhvcNAQkOMSgwJjATBgNVHREEDDAKgghz
d2FybS1jYTAPBgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIDW3Wvy+
0aq7JFqCU83jjl6cM7QCiTr7dBDhUR9BFocNAiEA/3nC4/mbn7CpWL+CqIjlOqBX
qOtVVZU0viyFmoEyd44=
-----END CERTIFICATE REQUEST-----
`;

let clock: ManualClock;
let log: ManualLog;
let store: ReplicatedStore;
let signer: CertificateSigner;
/** What this manager shows of itself. */
let own: NodeIdentity;

function begin(rootCa: DeepPartial<RootCA>, caConfig: DeepPartial<CAConfig> = {}): void {
  own = manager;
  clock = new ManualClock();
  ({ log, store } = createLedStore((transaction) => {
    transaction.create("cluster", aCluster({ id: "cluster1", rootCa, spec: { caConfig } }));
  }));
  signer = new CertificateSigner({
    store: new StoreClient(store, clock),
    clock,
    wallNow: Date.now,
    log: silentLogger,
    identity: () => own,
  });
  store.onCommit((commit) => signer.handle(commit));
  signer.start();
}

const toRoot = (
  { authority }: SwarmAuthority,
  hasKey = true,
): { caCert: Buffer; caKey: Buffer } => ({
  caCert: Buffer.from(authority.certificatePem),
  caKey: hasKey ? keyOf(authority) : Buffer.alloc(0),
});

function keyOf({ key }: Authority): Buffer {
  return Buffer.from(key.export({ type: "pkcs8", format: "pem" }));
}

/** A node asks for a certificate, and all is committed; its role may have changed since it `asked`. */
function request(
  csr = createCertificateRequest(createPrivateKey()),
  roles: { readonly now?: NodeRole; readonly asked?: NodeRole } = {},
): void {
  const { now: role = "WORKER", asked = role } = roles;
  const status = { state: "PENDING" } as const;
  const certificate = { cn: "node7", csr: Buffer.from(csr), role: asked, status };
  store.batch(clock.now(), (batch) =>
    batch.update((transaction) => {
      transaction.create("node", aNode({ id: "node7", role, certificate }));
    }),
  );
  log.commitAll(store);
}

function demote(): void {
  store.batch(clock.now(), (batch) =>
    batch.update((transaction) => {
      const node = transaction.get("node", "node7") as Node;
      transaction.update("node", { ...node, role: "WORKER" });
    }),
  );
  log.commitAll(store);
}

function certificateOf(nodeId: string): Node["certificate"] {
  log.commitAll(store);
  return store.view().get("node", nodeId)?.certificate as Node["certificate"];
}

function pemOf(certificate: Node["certificate"]): string {
  return Buffer.from(certificate.certificate).toString();
}

function changeCluster(change: (cluster: Cluster) => Partial<Cluster>): void {
  store.batch(clock.now(), (batch) =>
    batch.update((transaction) => {
      const cluster = transaction.get("cluster", "cluster1") as Cluster;
      transaction.update("cluster", { ...cluster, ...change(cluster) });
    }),
  );
  log.commitAll(store);
}

/** An external authority's answer. */
function signed(certificate: string): string {
  return JSON.stringify({ success: true, result: { certificate }, errors: [] });
}

/** Until an external authority's answer has been dealt with. */
async function settled(isDone: () => boolean): Promise<void> {
  while (!isDone()) await new Promise(setImmediate);
}

describe("signing with the swarm's own key", () => {
  test("a request is signed as soon as it is committed", () => {
    begin(toRoot(current));
    request();
    const certificate = certificateOf("node7");
    expect(certificate.status).toEqual({ state: "ISSUED", err: "" });
    const files = { certificatePem: pemOf(certificate), keyPem: "", rootPem: "" };
    expect(toNodeIdentity(files, "it")).toMatchObject({
      nodeId: "node7",
      organization: "cluster1",
    });
    expect(isIssuedUnder(files.certificatePem, current.authority.certificatePem)).toBe(true);
  });

  test("the certificate follows the node object, regardless of the CSR", () => {
    begin(toRoot(current));
    request(presumptuousRequest);
    const leaf = new X509Certificate(pemOf(certificateOf("node7")));
    expect(leaf.subject).toBe("O=cluster1\nOU=swarm-worker\nCN=node7");
    expect(leaf.subjectAltName).toBe("DNS:swarm-worker, DNS:node7");
    expect(leaf.ca).toBe(false);
  });

  test("a manager that was demoted after its request gets a worker certificate", () => {
    begin(toRoot(current));
    request(undefined, { asked: "MANAGER", now: "WORKER" });
    const certificate = certificateOf("node7");
    expect(certificate).toMatchObject({ role: "WORKER", status: { state: "ISSUED" } });
    expect(new X509Certificate(pemOf(certificate)).subject).toContain("OU=swarm-worker");
  });

  test("a new validity period applies from the next certificate", () => {
    begin(toRoot(current), { nodeCertExpiry: { seconds: 24 * 3600, nanos: 0 } });
    const nodeCertExpiry = { seconds: 2 * 3600, nanos: 0 };
    changeCluster(({ spec }) => ({
      spec: { ...spec, caConfig: { ...spec.caConfig, nodeCertExpiry } },
    }));
    request();
    const files = { certificatePem: pemOf(certificateOf("node7")), keyPem: "", rootPem: "" };
    const { notBefore, notAfter } = readCertificateFacts(toNodeIdentity(files, "it"));
    // It begins an hour ago.
    expect(notAfter - notBefore).toBe(3 * hourMs);
  });

  test("during a rotation the new root signs, cross-signed by the current one", () => {
    const crossSigned = crossSign(current.authority, next.authority.certificatePem);
    const crossSignedCaCert = Buffer.from(crossSigned);
    begin({ ...toRoot(current), rootRotation: { ...toRoot(next), crossSignedCaCert } });
    request();
    const chain = pemOf(certificateOf("node7"));
    expect(splitPem(chain)).toHaveLength(2);
    expect(isIssuedUnder(chain, current.authority.certificatePem)).toBe(true);
    expect(isIssuedUnder(splitPem(chain)[0] ?? "", next.authority.certificatePem)).toBe(true);
  });

  test("an invalid CSR fails", () => {
    begin(toRoot(current));
    request("nonsense");
    expect(certificateOf("node7").status).toEqual({
      state: "FAILED",
      err: "the request is not a valid CSR",
    });
  });

  test("a request waits until a signing key or an external CA is available", () => {
    begin(toRoot(current, false));
    request();
    expect(certificateOf("node7").status.state).toBe("PENDING");
  });
});

describe("signing with an external CA", () => {
  let server: Server;
  let answers: string[];
  /** Serial numbers of the certificates that came with the requests. */
  let callers: string[];
  /** What happens while the authority signs. */
  let meanwhile: () => void;
  let externalCas: readonly { readonly protocol: "CFSSL"; readonly url: string }[];

  beforeEach(async () => {
    answers = [];
    callers = [];
    meanwhile = () => undefined;
    const { certificatePem: cert, keyPem: key, rootPem: ca } = manager;
    server = createServer({ cert, key, ca, requestCert: true }, ({ socket }, response) => {
      callers.push((socket as TLSSocket).getPeerX509Certificate()?.serialNumber ?? "none");
      meanwhile();
      response.end(answers.shift() ?? "none is left");
    });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    const url = `https://localhost:${(server.address() as AddressInfo).port}`;
    externalCas = [{ protocol: "CFSSL", url }];
  });
  afterEach(() => {
    signer.stop();
    server.closeAllConnections();
    server.close();
  });

  test("the external CA is used even if the swarm has the key", async () => {
    const leaf = current.issue("swarm-worker", { nodeId: "node7" }).certificatePem;
    answers.push(signed(leaf.trimEnd()));
    begin(toRoot(current), { externalCas: [...externalCas] });
    request();
    await settled(() => certificateOf("node7").status.state === "ISSUED");
    expect(pemOf(certificateOf("node7"))).toBe(leaf);
  });

  test("the external CA is called with this manager's current certificate", async () => {
    const leaf = current.issue("swarm-worker", { nodeId: "node7" }).certificatePem;
    answers.push("down for maintenance", signed(leaf));
    begin(toRoot(current), { externalCas: [...externalCas] });
    request();
    await settled(() => clock.nextTimer() !== undefined);
    own = current.issue("swarm-manager", { nodeId: "localhost" });
    clock.advance(signingRetryMs);
    await settled(() => certificateOf("node7").status.state === "ISSUED");
    const shown = [manager, own].map((it) => new X509Certificate(it.certificatePem).serialNumber);
    expect(callers).toEqual(shown);
  });

  test("a certificate for a manager that was demoted meanwhile is discarded and requested again", async () => {
    const manages = current.issue("swarm-manager", { nodeId: "node7" }).certificatePem;
    const works = current.issue("swarm-worker", { nodeId: "node7" }).certificatePem;
    answers.push(signed(manages), signed(works));
    begin(toRoot(current), { externalCas: [...externalCas] });
    meanwhile = demote;
    request(undefined, { now: "MANAGER" });
    await settled(() => certificateOf("node7").status.state === "ISSUED");
    expect(pemOf(certificateOf("node7"))).toBe(works);
    expect(certificateOf("node7").role).toBe("WORKER");
  });

  test("a request that the external CA rejects fails", async () => {
    answers.push('{"success":false,"errors":["never"]}');
    begin(toRoot(current, false), { externalCas: [...externalCas] });
    request();
    await settled(() => certificateOf("node7").status.state === "FAILED");
    expect(certificateOf("node7").status.err).toContain("never");
  });

  test("a request is retried after ten seconds if the CA cannot sign or uses another root", async () => {
    const stranger = next.issue("swarm-worker", { nodeId: "node7" }).certificatePem;
    const leaf = current.issue("swarm-worker", { nodeId: "node7" }).certificatePem;
    answers.push("down for maintenance", signed(stranger), signed(leaf));
    begin(toRoot(current, false), { externalCas: [...externalCas] });
    request();
    for (const left of [2, 1]) {
      await settled(() => answers.length === left && clock.nextTimer() !== undefined);
      expect(certificateOf("node7").status.state).toBe("PENDING");
      clock.advance(signingRetryMs - 1);
      expect(clock.nextTimer()).toBeDefined();
      clock.advance(1);
    }
    await settled(() => certificateOf("node7").status.state === "ISSUED");
  });
});
