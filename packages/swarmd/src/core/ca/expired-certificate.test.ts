import type { DeepPartial, Node } from "@swarmkit/proto/types";
import { expiryGraceLabel } from "@swarmkit/spec";
import { expect, test } from "vitest";
import { aCluster, aNode, testEpoch } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { type CertificateDetails, judgeExpired } from "./expired-certificate.ts";

const dayMs = 24 * 3_600_000;
const old: CertificateDetails = {
  nodeId: "node-1",
  organization: "cluster-1",
  notBefore: testEpoch - 100 * dayMs,
  notAfter: testEpoch - 10 * dayMs,
  publicKey: Uint8Array.of(1),
};
const issued = { certificate: Uint8Array.of(9), status: { state: "ISSUED" } } as const;

/** What the swarm says of the old certificate; the node's last one is `last`. */
function judge(
  presented: Partial<CertificateDetails>,
  facts: {
    readonly last?: Partial<CertificateDetails>;
    readonly node?: DeepPartial<Node>;
    readonly grace?: string;
  } = {},
): string {
  const { last = {}, node = {}, grace } = facts;
  const labels = grace === undefined ? {} : { [expiryGraceLabel]: grace };
  const world = new ComponentHarness([]);
  world.create("cluster", aCluster({ spec: { annotations: { name: "default", labels } } }));
  world.create("node", aNode({ certificate: issued, ...node }));
  const outcome = judgeExpired({ ...old, ...presented }, world.view, {
    now: testEpoch,
    readCertificate: (pem) => (pem.length === 0 ? undefined : { ...old, ...last }),
  });
  return outcome.ok ? "renewed" : `${outcome.code}: ${outcome.message}`;
}

test("an expired certificate is renewed within the grace period, 30 days by default", () => {
  expect(judge({})).toBe("renewed");
  expect(judge({ notAfter: testEpoch - 30 * dayMs })).toBe("renewed");
  expect(judge({ notAfter: testEpoch - 31 * dayMs })).toBe(
    "failed-precondition: the certificate expired 744h ago, and this swarm renews certificates only up to 720h after expiry",
  );
});

test("the grace period is configurable, and an invalid value means zero", () => {
  const late = { notAfter: testEpoch - 300 * dayMs };
  expect(judge(late, { grace: String(301 * 86_400) })).toBe("renewed");
  for (const grace of ["0", "", "1h", "-1"]) {
    expect(judge({}, { grace })).toMatch(/^failed-precondition: .* up to 0h after/);
  }
});

test("a removed node and a node of another swarm are not recognized", () => {
  expect(judge({ nodeId: "gone" })).toBe("not-found: node gone not found");
  expect(judge({ organization: "other" })).toMatch(/^permission-denied: .* a different swarm/);
});

test("an old key is rejected once the node has had a newer one", () => {
  const newer = { notBefore: old.notBefore + dayMs, publicKey: Uint8Array.of(2) };
  expect(judge({}, { last: newer })).toMatch(
    /^permission-denied: .* been issued a newer certificate/,
  );
  // The same key with an older certificate, or a newer one than a restored backup knows of.
  expect(judge({}, { last: { ...newer, publicKey: old.publicKey } })).toBe("renewed");
  expect(judge(newer)).toBe("renewed");
  // The founder's first certificate was issued by itself, and is nowhere else.
  const certificate = { certificate: new Uint8Array(), status: { state: "ISSUED" } } as const;
  expect(judge({}, { node: { certificate } })).toBe("renewed");
});
