import { getCodec } from "@swarmkit/proto";
import { loopbackPortsPolicy } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { toServiceRow } from "./service-row.ts";

test("a port on the loopback address does not look public", () => {
  const ports = [5432, 80].map((port) => ({
    publishedPort: port,
    targetPort: port,
    publishMode: "HOST" as const,
  }));
  const annotations = { labels: { [loopbackPortsPolicy.label]: "127.0.0.1:5432:5432" } };
  const service = getCodec("Service").create({ spec: { annotations }, endpoint: { ports } });
  expect(toServiceRow(service, {}, "").ports).toEqual(["127.0.0.1:5432:5432/tcp", "80:80/tcp"]);
});
