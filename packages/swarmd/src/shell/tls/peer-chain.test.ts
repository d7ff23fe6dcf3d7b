// Chains of a rotation in real handshakes, on both sides.
import { createPublicKey } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { checkServerIdentity, connect, createServer, type TLSSocket } from "node:tls";
import { expect, test } from "vitest";
import { findServerFlaw, isIssuedByRoot, isPeerTrusted } from "./peer-chain.ts";
import type { ServerIdentity } from "./server-identity.ts";
import { crossSignAsGo } from "./testing/go-cross-sign.ts";
import { createPrivateKey, createRootAuthority, crossSign, issueLeaf } from "./x509.ts";

const now = Date.now();
const [old, next, foreign] = [1, 2, 3].map(() => createRootAuthority(now)) as [
  ReturnType<typeof createRootAuthority>,
  ReturnType<typeof createRootAuthority>,
  ReturnType<typeof createRootAuthority>,
];
const chains = {
  ours: crossSign(old, next.certificatePem),
  "SwarmKit's": crossSignAsGo(old, next.certificatePem),
};

test.each([
  ["ours", "old", old, true],
  ["ours", "next", next, true],
  ["ours", "foreign", foreign, false],
  ["SwarmKit's", "old", old, true],
  ["SwarmKit's", "next", next, true],
  ["SwarmKit's", "foreign", foreign, false],
] as const)(
  "a chain as %s is verified against the %s root: %#",
  async (kind, _, root, expected) => {
    const identity = aNode(chains[kind], root.certificatePem);
    const { client, server, close } = await shakeHands(identity);
    expect([client, server].map((socket) => isPeerTrusted(socket, root.certificatePem))).toEqual([
      expected,
      expected,
    ]);
    close();
  },
);

test("a trusted server must still match the dialed name", async () => {
  const identity = aNode(chains["SwarmKit's"], old.certificatePem);
  const { client, close } = await shakeHands(identity);
  const flawFor = (name: string): string | undefined =>
    findServerFlaw(client, old.certificatePem, (certificate) =>
      checkServerIdentity(name, certificate),
    )?.message;
  expect(flawFor("swarm-manager")).toBeUndefined();
  expect(flawFor("swarm-other")).toContain("swarm-other");
  close();
});

test("after the handshake a peer can be checked against other roots, which must be its direct issuer", async () => {
  const { server, close } = await shakeHands(aNode(chains.ours, old.certificatePem));
  const roots = [old, next, foreign].map(({ certificatePem }) => certificatePem);
  expect(roots.map((root) => isIssuedByRoot(server, root))).toEqual([false, true, false]);
  close();
});

/** A manager with a certificate of the next root, and what vouches for that. */
function aNode(intermediatePem: string, rootPem: string): ServerIdentity {
  const key = createPrivateKey();
  const leaf = issueLeaf({
    authority: next,
    publicKey: createPublicKey(key),
    subject: { nodeId: "node1", role: "swarm-manager", organization: "cluster1" },
    nowMs: now,
    validityMs: 3_600_000,
  });
  const keyPem = key.export({ type: "pkcs8", format: "pem" }).toString();
  return { certificatePem: leaf + intermediatePem, keyPem, rootPem };
}

async function shakeHands({
  certificatePem: cert,
  keyPem: key,
  rootPem: ca,
}: ServerIdentity): Promise<{
  readonly client: TLSSocket;
  readonly server: TLSSocket;
  close(): void;
}> {
  const shown = { cert, key, ca, rejectUnauthorized: false };
  const listening = createServer({ ...shown, requestCert: true }).listen(0, "127.0.0.1");
  await once(listening, "listening");
  const { port } = listening.address() as AddressInfo;
  const client = connect({ ...shown, host: "127.0.0.1", port, servername: "swarm-manager" });
  const [[server]] = await Promise.all([
    once(listening, "secureConnection") as Promise<[TLSSocket]>,
    once(client, "secureConnect"),
  ]);
  const close = (): void => {
    client.destroy();
    server.destroy();
    listening.close();
  };
  return { client, server, close };
}
