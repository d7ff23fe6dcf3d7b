import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { gatewayName, gatewayTargetPorts } from "@swarmkit/spec/gateway";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { expect, onTestFinished, test } from "vitest";
import { revisionHeader } from "../../../../core/gateway/proxy-config.ts";
import { EndpointMap } from "../../../../core/network/endpoint-map.ts";
import { aTask } from "../../../../testing/builders.ts";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { silentLogger } from "../../../base/log.ts";
import type { EndpointSource } from "../../executor/port.ts";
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

test.for(["wanted", "stopped", "gone"])(
  "the routes outlive a proxy only while its task is wanted: %s",
  async (fate) => {
    const serviceAnnotations = { name: gatewayName, labels: { [serviceMarkers.gateway]: "true" } };
    const task = aTask({ serviceAnnotations, status: { state: "RUNNING" } });
    const configured: string[] = [];
    const gateway = new NodeGateway({
      clock: new ManualClock(),
      log: silentLogger,
      map: new EndpointMap(),
      findNetwork: (id) => void configured.push(id),
      sandboxOf: () => undefined,
      reportDrained: () => undefined,
    });
    onTestFinished(() => gateway.close());
    gateway.taskChanged(task);
    await new Promise<void>((received) => {
      async function* followGateway() {
        yield { networkId: "sites", fingerprints: [], certificates: [] };
        received();
      }
      gateway.follow({ followGateway } as unknown as EndpointSource);
    });
    gateway.follow(undefined);
    const exited = { ...task, status: { ...task.status, state: "FAILED" } } as const;
    gateway.taskChanged(exited);
    if (fate === "stopped") gateway.taskChanged({ ...exited, desiredState: "SHUTDOWN" });
    if (fate === "gone") gateway.taskGone(task.id);
    gateway.fileCreated(task);
    gateway.kernelUpdated([]);
    expect(configured).toEqual(fate === "wanted" ? ["sites"] : []);
  },
);
