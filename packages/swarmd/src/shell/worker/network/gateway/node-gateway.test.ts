import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { gatewayTargetPorts } from "@swarmkit/spec/gateway";
import { expect, onTestFinished, test } from "vitest";
import { revisionHeader } from "../../../../core/gateway/proxy-config.ts";
import { EndpointMap } from "../../../../core/network/endpoint-map.ts";
import { aTask } from "../../../../testing/builders.ts";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { silentLogger } from "../../../base/log.ts";
import { NodeGateway } from "./node-gateway.ts";

test.each<[string, RequestListener]>([
  ["serves no configuration", (_, response) => response.end()],
  [
    "serves another configuration",
    (_, response) => response.setHeader(revisionHeader, "old").end(),
  ],
  ["hangs up", ({ socket }) => socket.destroy()],
])("a gateway task fails to start if its proxy %s", async (_, respond) => {
  const proxy = createServer(respond);
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  const { port: publishedPort } = proxy.address() as AddressInfo;
  const task = aTask({
    endpoint: { ports: [{ targetPort: gatewayTargetPorts.http, publishedPort }] },
  });
  const clock = new ManualClock();
  const gateway = new NodeGateway({
    clock,
    log: silentLogger,
    map: new EndpointMap(),
    findNetwork: () => undefined,
    sandboxOf: () => undefined,
    reportDrained: () => undefined,
  });
  gateway.fileCreated(task);
  void clock.untilTimer().then(() => clock.advance(600_000));
  await expect(gateway.awaitServing(task, new AbortController().signal)).rejects.toThrow(
    "the proxy did not serve its configuration",
  );
});
