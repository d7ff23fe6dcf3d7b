import { expect, test } from "vitest";
import { aNode } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { transcribe } from "../../testing/run-swarmctl.ts";

test("accept and reject apply to pending nodes, whose fingerprint inspect shows", async () => {
  const waiting = aNode("", {
    id: "waitingid",
    spec: { membership: "PENDING", availability: "ACTIVE" },
    status: { state: "UNKNOWN", message: "waits to be accepted", addr: "10.0.0.9" },
    certificate: { csr: Buffer.from("a request"), status: { state: "PENDING" } },
  });
  const updatedByDocker = aNode("c", { spec: { membership: "PENDING", availability: "ACTIVE" } });
  const lines = [
    "node ls",
    "node inspect waitingid",
    "node accept waitingid",
    "node accept --manager waitingid",
    "node reject waitingid",
    "node accept b",
    "node reject b",
  ];
  const text = await transcribe(lines, {
    handlers: fakeCluster({ nodes: [aNode("b"), waiting, updatedByDocker] }),
  });
  await expect(text).toMatchFileSnapshot("../../../testdata/node-admission.txt");
});
