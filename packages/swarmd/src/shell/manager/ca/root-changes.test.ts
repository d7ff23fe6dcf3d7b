import { generateKeyPairSync } from "node:crypto";
import { getCodec } from "@swarmkit/proto";
import type { CAConfig, DeepPartial, RootCA } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import type { ControlContext } from "../../../core/control/context.ts";
import type { Outcome } from "../../../core/lib/outcome.ts";
import { aCluster } from "../../../testing/builders.ts";
import { createLedStore } from "../../../testing/led-store.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { isIssuedUnder } from "../../tls/certificate-chain.ts";
import { checkRoot } from "../../tls/root-certificate.ts";
import { SwarmAuthority } from "../../tls/testing/swarm-authority.ts";
import { createRootAuthority } from "../../tls/x509.ts";
import { StoreClient } from "../store/store-client.ts";
import { RootChanges } from "./root-changes.ts";

const swarm = new SwarmAuthority();
const identity = swarm.issue("swarm-manager");
const pem = (key: { export(options: object): string | Buffer }): Buffer =>
  Buffer.from(key.export({ type: "pkcs8", format: "pem" }));
const caCert = Buffer.from(swarm.authority.certificatePem);
const caKey = pem(swarm.authority.key);

function prepare(
  caConfig: DeepPartial<CAConfig>,
  rootCa: DeepPartial<RootCA> = { caCert, caKey },
): Promise<Outcome<RootCA> | undefined> {
  const { store } = createLedStore((transaction) => {
    transaction.create("cluster", aCluster({ rootCa }));
  });
  const options = { wallNow: Date.now, log: silentLogger, identity: () => identity };
  const changes = new RootChanges({ store: new StoreClient(store, systemClock), ...options });
  const cluster = store.view().get("cluster", "cluster-1");
  const request = getCodec("UpdateClusterRequest").create({
    clusterId: "cluster-1",
    clusterVersion: cluster?.meta.version,
    spec: { annotations: { name: "default" }, caConfig },
  });
  return changes.prepare(request, { now: Date.now(), checkRoot } as ControlContext);
}

test("an update that does not affect the root CA needs no preparation", async () => {
  expect(await prepare({ nodeCertExpiry: { seconds: 7200, nanos: 0 } })).toBeUndefined();
});

test("a new root is generated, and cross-signed by the current one", async () => {
  const outcome = await prepare({ forceRotate: 1 });
  if (!outcome?.ok) throw new Error("it can be made");
  const { rootRotation, lastForcedRotation } = outcome.value;
  const texts = [rootRotation?.caCert, rootRotation?.crossSignedCaCert].map((bytes) =>
    Buffer.from(bytes ?? []).toString(),
  );
  expect(texts.map((text) => isIssuedUnder(text, caCert.toString()))).toEqual([false, true]);
  expect(checkRoot(rootRotation?.caCert ?? caCert, rootRotation?.caKey ?? caKey).ok).toBe(true);
  expect(lastForcedRotation).toBe(1);
  expect(outcome.value.caCert).toEqual(caCert);
});

test("an unreachable external CA is reported, with the root that needs it", async () => {
  const externalCas = [{ protocol: "CFSSL", url: "https://127.0.0.1:1" }] as const;
  expect(await prepare({ forceRotate: 1, externalCas: [...externalCas] }, { caCert })).toEqual({
    ok: false,
    code: "invalid-argument",
    message:
      "there must be at least one valid, reachable external CA corresponding to the current CA certificate",
  });
});

describe("a user-supplied root CA", () => {
  const other = createRootAuthority(Date.now());
  const otherCert = Buffer.from(other.certificatePem);
  const weak = createRootAuthority(
    Date.now(),
    generateKeyPairSync("rsa", { modulusLength: 1024 }).privateKey,
  );

  test("is accepted with its key", () => {
    expect(checkRoot(otherCert, pem(other.key))).toMatchObject({ ok: true });
    expect(checkRoot(otherCert, Buffer.alloc(0))).toMatchObject({ ok: true });
  });

  test("cannot reuse the current root's key, wherever that key is held", () => {
    const renewed = createRootAuthority(Date.now() + 60_000, swarm.authority.key);
    const renewedCert = Buffer.from(renewed.certificatePem);
    expect(checkRoot(renewedCert, caKey)).toMatchObject({ ok: true });
    for (const key of [caKey, Buffer.alloc(0)]) {
      expect(checkRoot(renewedCert, key, caCert)).toMatchObject({
        ok: false,
        message: expect.stringContaining("uses the same key as the current one"),
      });
    }
    expect(checkRoot(otherCert, pem(other.key), caCert)).toMatchObject({ ok: true });
  });

  test.each([
    ["the key of another", otherCert, caKey, "does not match the signing CA cert"],
    ["no key but some text", otherCert, Buffer.from("key"), "does not match"],
    ["two certificates", Buffer.concat([otherCert, caCert]), caKey, "multiple certificates"],
    ["no certificate", Buffer.from("text"), caKey, "is not a PEM-encoded X.509 certificate"],
    ["a node's", Buffer.from(identity.certificatePem), caKey, "must have CA:TRUE"],
    ["a weak key's", Buffer.from(weak.certificatePem), pem(weak.key), "too weak"],
  ])("is refused when it is %s", (_, certificate, key, reason) => {
    expect(checkRoot(certificate, key)).toMatchObject({
      ok: false,
      code: "invalid-argument",
      message: expect.stringContaining(reason),
    });
  });
});
