import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { transcribe } from "../../testing/run-swarmctl.ts";

const golden = (name: string): string => `../../../testdata/cluster-${name}.txt`;

/** Some root certificate. */
const nextRootPem = `-----BEGIN CERTIFICATE-----
MIIBaTCCARCgAwIBAgIUNz2VE21pkKf4zEZZJk1DCLTjSkgwCgYIKoZIzj0EAwIw
EzERMA8GA1UEAxMIc3dhcm0tY2EwHhcNMjUxMjMxMjM1NTAwWhcNNDUxMjI3MDAw
MDAwWjATMREwDwYDVQQDEwhzd2FybS1jYTBZMBMGByqGSM49AgEGCCqGSM49AwEH
A0IABD6qjHK3/xjGd4/5hQ02ZY9sMbykvnlHWJ+FQDEsn5pZpxuDWfSZ3v8vBcPo
JOgkpV6M9fKHeGMyYiNkZUlS5fijQjBAMA4GA1UdDwEB/wQEAwIBBjAPBgNVHRMB
Af8EBTADAQH/MB0GA1UdDgQWBBQu8eprBPJywzYn+iGDHWAUWSZnDDAKBggqhkjO
PQQDAgNHADBEAiA9JSyKg+TEfnIZo1TUsJYRXAxtr2P6c6FGszsm6yN+BQIgbvTZ
/Fr6x53WhRb6bJHtjZd0BNGbIs2+FdlmZ+3TNIM=
-----END CERTIFICATE-----
`;
const cluster = { id: "clusterid", spec: { annotations: { name: "default" } } } as const;
const handlers = fakeCluster({ clusters: [cluster] });

test("update changes the external CA and the root certificate", async () => {
  const files = new Map([
    ["root.pem", Buffer.from("C")],
    ["root.key", Buffer.from("K")],
  ]);
  const external = "--external-ca protocol=cfssl,url=https://a:1/sign";
  const lines = [
    "cluster update default --rotate-ca",
    "cluster update default --ca-cert root.pem --ca-key root.key",
    `cluster update default ${external} --external-ca protocol=cfssl,url=https://b,cacert=root.pem,x=y`,
    "cluster update default --ca-key root.key",
    "cluster update default --ca-cert root.pem --rotate-ca",
    "cluster update default --external-ca protocol=acme,url=https://a",
    "cluster update default --external-ca url=https://a",
    "cluster update default --external-ca protocol=cfssl",
    "cluster update default --external-ca cfssl",
  ];
  const text = await transcribe(lines, { handlers, files });
  await expect(text).toMatchFileSnapshot(golden("update-root"));
});

test("inspect shows the progress of a root CA rotation", async () => {
  const { publicKey } = new X509Certificate(nextRootPem);
  const certIssuerPublicKey = publicKey.export({ type: "spki", format: "der" });
  const nodes = [
    { id: "a", description: { hostname: "one", tlsInfo: { certIssuerPublicKey } } },
    { id: "b", description: { hostname: "two" }, status: { state: "READY" } },
    { id: "c", description: { hostname: "three" }, status: { state: "DOWN" } },
  ] as const;
  const rotating = {
    ...cluster,
    rootCa: { rootRotation: { caCert: Buffer.from(nextRootPem) } },
  };
  const accepted = nodes.map((node) => ({ ...node, spec: { membership: "ACCEPTED" } as const }));
  const options = { handlers: fakeCluster({ clusters: [rotating], nodes: accepted }) };
  const text = await transcribe(["cluster inspect default"], options);
  await expect(text).toMatchFileSnapshot(golden("inspect-rotation"));
});
