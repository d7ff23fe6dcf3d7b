import {
  createPublicKey,
  generateKeyPairSync,
  createPrivateKey as readKey,
  X509Certificate,
} from "node:crypto";
import { describe, expect, test } from "vitest";
import { testEpoch } from "../../testing/builders.ts";
import { readIssuerOf } from "../identity/node-identity.ts";
import { isIssuedUnder, leadsToRoot } from "./certificate-chain.ts";
import { readSubject } from "./certificate-fields.ts";
import { SwarmAuthority } from "./testing/swarm-authority.ts";
import {
  type Authority,
  createPrivateKey,
  createRootAuthority,
  crossSign,
  issueLeaf,
} from "./x509.ts";

const swarm = new SwarmAuthority(testEpoch);
const worker = swarm.issue("swarm-worker");
const other = new SwarmAuthority(testEpoch);
const rootPem = swarm.authority.certificatePem;
const otherPem = other.authority.certificatePem;

describe("trust", () => {
  test.each([
    ["its own root", rootPem, true],
    ["another root", otherPem, false],
    ["a bundle with its root", `${otherPem}${rootPem}`, true],
    ["no root", "", false],
    [
      "what is no certificate",
      "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n",
      false,
    ],
  ])("of a certificate under %s", (_, bundle, expected) => {
    expect(isIssuedUnder(worker.certificatePem, bundle)).toBe(expected);
  });

  test("is not granted by an unrelated certificate in the chain", () => {
    const stranger = other.issue("swarm-worker");
    const chain = `${stranger.certificatePem}${worker.certificatePem}`;
    expect(isIssuedUnder(chain, rootPem)).toBe(false);
  });

  test("is not granted by a node certificate that acts as an issuer", () => {
    const node: Authority = { certificatePem: worker.certificatePem, key: readKey(worker.keyPem) };
    const forged = `${issue(node)}${worker.certificatePem}`;
    expect(isIssuedUnder(forged, rootPem)).toBe(false);
  });
});

describe("the next root, cross-signed by the current one", () => {
  const chain = `${issue(other.authority)}${crossSign(swarm.authority, otherPem)}`;

  test("makes its nodes trusted under both roots", () => {
    expect([rootPem, otherPem].map((root) => isIssuedUnder(chain, root))).toEqual([true, true]);
    const stranger = new SwarmAuthority(testEpoch).authority.certificatePem;
    expect(isIssuedUnder(chain, stranger)).toBe(false);
  });

  test("is what nodes report as their issuer", () => {
    const identity = { certificatePem: chain, keyPem: "", rootPem };
    expect(readIssuerOf(identity)).toEqual(readSubject(otherPem));
    expect(readIssuerOf(worker)).toEqual(readSubject(rootPem));
  });

  test("keeps name, key, dates and serial number", () => {
    const [before, after] = [otherPem, crossSign(swarm.authority, otherPem)].map((pem) => {
      const { subject, serialNumber, validTo, ca, publicKey } = new X509Certificate(pem);
      return { subject, serialNumber, validTo, ca, key: publicKey.export({ format: "jwk" }) };
    });
    expect(after).toEqual(before);
  });

  test("is trusted only while it is valid", () => {
    const certificates = chain
      .split(/(?<=-----END CERTIFICATE-----\n)/)
      .map((pem) => new X509Certificate(pem));
    const year = 365 * 24 * 3_600_000;
    const at = (nowMs: number): boolean => leadsToRoot(certificates, rootPem, nowMs);
    expect([at(testEpoch), at(testEpoch + year), at(testEpoch - year)]).toEqual([
      true,
      false,
      false,
    ]);
  });

  test("may be signed by a root with an RSA key", () => {
    const { privateKey: key } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const root = createRootAuthority(testEpoch, key);
    const signed = `${issue(other.authority)}${crossSign(root, otherPem)}`;
    expect(isIssuedUnder(signed, root.certificatePem)).toBe(true);
    const backwards = `${issue(root)}${crossSign(swarm.authority, root.certificatePem)}`;
    expect(isIssuedUnder(backwards, rootPem)).toBe(true);
  });
});

function issue(authority: Authority): string {
  return issueLeaf({
    authority,
    publicKey: createPublicKey(createPrivateKey()),
    subject: { nodeId: "node1", role: "swarm-worker", organization: "cluster1" },
    nowMs: testEpoch,
    validityMs: 90 * 24 * 3_600_000,
  });
}
