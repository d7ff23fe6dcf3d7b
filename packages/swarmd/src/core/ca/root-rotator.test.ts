import type { DeepPartial, Node, NodeRole, RootCA } from "@swarmkit/proto/types";
import { beforeEach, describe, expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import type { RootFacts } from "../model/root-certificate.ts";
import { formatJoinToken } from "./join-token.ts";
import { RootRotator, renewalsPerRound, roundMs } from "./root-rotator.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Certificates of these tests are their own name and key. */
const readRoot = (certificate: Uint8Array): RootFacts => ({
  subject: certificate,
  publicKey: certificate,
  digest: certificate.slice(0, 1),
});

const tokens = { worker: "old worker token", manager: "old manager token" };
let secrets: number;
let harness: ComponentHarness;

beforeEach(() => {
  secrets = 0;
  harness = aHarness();
  harness.create(
    "cluster",
    aCluster({ rootCa: { ...key("old"), joinTokens: tokens, lastForcedRotation: 3 } }),
  );
});

function aHarness(): ComponentHarness {
  const randomBytes = (length: number): Uint8Array => {
    secrets += 1;
    return new Uint8Array(length).fill(secrets);
  };
  return new ComponentHarness([new RootRotator({ readRoot, randomBytes })]);
}

function key(name: string): Pick<RootCA, "caCert" | "caKey"> {
  return { caCert: bytes(name), caKey: bytes(`${name} key`) };
}

/** A node that says that its certificate is of this root. */
function nodeOf(root: string, id: string, more: DeepPartial<Node> = {}): Node {
  const tlsInfo = { certIssuerSubject: bytes(root), certIssuerPublicKey: bytes(root) };
  const certificate = { status: { state: "ISSUED" } } as const;
  return aNode({ id, certificate, description: { tlsInfo }, ...more });
}

function rotateTo(name: string | undefined): void {
  const { rootCa } = harness.get("cluster", "cluster-1");
  const rootRotation =
    name === undefined ? undefined : { ...key(name), crossSignedCaCert: bytes("cross") };
  harness.patch("cluster", "cluster-1", { rootCa: { ...rootCa, rootRotation } });
}

function rootCa(): RootCA {
  return harness.get("cluster", "cluster-1").rootCa;
}

function told(): readonly string[] {
  return harness.view
    .find("node", { by: "all" })
    .filter(({ certificate }) => certificate.status.state === "ROTATE")
    .map(({ id }) => id);
}

/** The node has renewed its certificate, and tells of it. */
function renew(id: string, root: string): void {
  const { certificate, description } = nodeOf(root, id);
  harness.patch("node", id, { certificate });
  harness.patch("node", id, { description });
}

describe("without a rotation", () => {
  test("no node is asked to renew, and there is no deadline", () => {
    harness.create("node", nodeOf("other", "a"));
    harness.start();
    harness.advance(60_000);
    expect(told()).toEqual([]);
    expect(harness.commits).toHaveLength(2);
  });
});

describe("a rotation", () => {
  test("asks nodes with old certificates to renew, and completes when all have", () => {
    harness.create("node", nodeOf("old", "a"), nodeOf("old", "b"), nodeOf("next", "c"));
    harness.start();
    rotateTo("next");
    harness.advance(0);
    expect(told()).toEqual(["a", "b"]);
    renew("a", "next");
    expect(rootCa().caCert).toEqual(bytes("old"));
    renew("b", "next");
    expect(rootCa()).toEqual({
      ...key("next"),
      caCertHash: "sha256:6e",
      joinTokens: {
        worker: formatJoinToken(bytes("n"), new Uint8Array(16).fill(1)),
        manager: formatJoinToken(bytes("n"), new Uint8Array(16).fill(2)),
      },
      rootRotation: undefined,
      lastForcedRotation: 3,
    });
    const count = harness.commits.length;
    harness.advance(60_000);
    expect(harness.commits).toHaveLength(count);
  });

  test("asks 30 nodes to renew every three seconds, managers first", () => {
    const nodes = Array.from({ length: 2 * renewalsPerRound + 1 }, (_, at) =>
      nodeOf("old", `worker-${String(at).padStart(2, "0")}`),
    );
    harness.create("node", ...nodes, nodeOf("old", "x-manager", { role: "MANAGER" as NodeRole }));
    harness.start();
    rotateTo("next");
    harness.advance(0);
    expect(told()).toEqual(["x-manager"]);
    const counts = [roundMs - 1, 1, roundMs, roundMs, roundMs].map((spanMs) => {
      harness.advance(spanMs);
      return told().length;
    });
    expect(counts).toEqual([1, 31, 61, 62, 62]);
  });

  test("completes immediately if no node needs to renew", () => {
    harness.create("node", nodeOf("next", "a"));
    harness.start();
    rotateTo("next");
    harness.advance(0);
    expect(rootCa().caCert).toEqual(bytes("next"));
  });
});

describe("a rotation waits", () => {
  test("for a node with a pending certificate request, without asking it again", () => {
    const asking = (state: "PENDING" | "RENEW"): DeepPartial<Node> => ({
      certificate: { status: { state } },
    });
    harness.create("node", nodeOf("old", "a", asking("PENDING")));
    harness.create("node", nodeOf("old", "b", asking("RENEW")));
    harness.start();
    rotateTo("next");
    harness.advance(60_000);
    expect(told()).toEqual([]);
    expect(rootCa().caCert).toEqual(bytes("old"));
  });

  test("for a node that is down, until it is removed", () => {
    harness.create("node", nodeOf("next", "a"));
    harness.create("node", nodeOf("old", "b", { status: { state: "DOWN" } }));
    harness.start();
    rotateTo("next");
    harness.advance(3_600_000);
    expect(rootCa().caCert).toEqual(bytes("old"));
    harness.remove("node", "b");
    expect(rootCa().caCert).toEqual(bytes("next"));
  });

  test("for members only, not for pending nodes", () => {
    harness.create("node", nodeOf("next", "a"));
    const certificate = { status: { state: "PENDING" } } as const;
    harness.create("node", aNode({ id: "b", certificate, spec: { membership: "PENDING" } }));
    harness.start();
    rotateTo("next");
    harness.advance(0);
    expect(rootCa().caCert).toEqual(bytes("next"));
  });

  test("for a member whose membership Docker's client omitted, as it does on every update", () => {
    harness.create("node", nodeOf("old", "a", { spec: { membership: "PENDING" } }));
    harness.start();
    rotateTo("next");
    harness.advance(0);
    expect(rootCa().caCert).toEqual(bytes("old"));
  });

  test("for a node that joined at the last moment", () => {
    harness.create("node", nodeOf("old", "a"));
    harness.start();
    rotateTo("next");
    harness.advance(0);
    // Proposed, but not heard of when the last of the known ones is done.
    renew("a", "old");
    harness.batch((store) => {
      store.update((transaction) => {
        const { description } = nodeOf("next", "a");
        const node = transaction.get("node", "a") as Node;
        transaction.update("node", { ...node, description });
      });
      store.update((transaction) => transaction.create("node", nodeOf("old", "late")));
    });
    harness.settle();
    expect(rootCa().caCert).toEqual(bytes("old"));
    harness.advance(roundMs);
    expect(told()).toEqual(["late"]);
    renew("late", "next");
    expect(rootCa().caCert).toEqual(bytes("next"));
  });
});

describe("a rotation that is changed midway", () => {
  beforeEach(() => {
    harness.create("node", nodeOf("old", "a"), nodeOf("old", "b"));
    harness.start();
    rotateTo("next");
    harness.advance(0);
    renew("a", "next");
  });

  test("restarts for nodes that had already renewed", () => {
    rotateTo("third");
    harness.advance(0);
    expect(told()).toEqual(["a", "b"]);
    renew("a", "third");
    renew("b", "third");
    expect(rootCa()).toMatchObject(key("third"));
  });

  test("ends when it is canceled", () => {
    rotateTo(undefined);
    renew("b", "next");
    harness.advance(60_000);
    expect(rootCa()).toMatchObject({ ...key("old"), joinTokens: tokens });
  });
});

test("an external CA stays bound to the old root, whose key it holds", () => {
  const { spec } = harness.get("cluster", "cluster-1");
  const authority = { protocol: "CFSSL", url: "a", options: {} } as const;
  const externalCas = [
    { ...authority, caCert: new Uint8Array() },
    { ...authority, caCert: bytes("next") },
  ];
  const caConfig = { ...spec.caConfig, externalCas };
  harness.patch("cluster", "cluster-1", { spec: { ...spec, caConfig } });
  harness.start();
  rotateTo("next");
  harness.advance(0);
  const after = harness.get("cluster", "cluster-1").spec.caConfig.externalCas;
  expect(after.map(({ caCert }) => caCert)).toEqual([bytes("old"), bytes("next")]);
});

test("a new leader resumes the rotation", () => {
  harness.create("node", nodeOf("old", "a"), nodeOf("next", "b"));
  rotateTo("next");
  harness.start();
  harness.advance(0);
  expect(told()).toEqual(["a"]);
  renew("a", "next");
  expect(rootCa().caCert).toEqual(bytes("next"));
});
