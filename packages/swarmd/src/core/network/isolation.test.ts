import { getCodec } from "@swarmkit/proto";
import { gatewayName, withIsolation } from "@swarmkit/spec/gateway";
import { expect, test } from "vitest";
import {
  aCarriedNetwork,
  aCarriedService,
  aMapOf,
  aNodePlace,
  aTaskPlace,
  planNetworks,
} from "../../testing/endpoint-world.ts";
import { createGatewayWorld } from "../../testing/gateway-world.ts";
import { findGateway, findGatewayNetwork, isIsolatedNetwork } from "../routes/gateway.ts";
import { isolationScript } from "./isolation-rules.ts";
import { Names } from "./names.ts";

/** `web` and `api` share the network `web_default`, which DNS searches after the gateway's. */
function aMap(isolated: boolean) {
  const onBoth = (taskId: string, serviceId: string, host: number, nodeId: string) =>
    [1, 2].map((net) =>
      aTaskPlace({
        id: `${taskId}.x${net}`,
        networkId: `x${net}`,
        address: `10.0.${net}.${host}/24`,
        nodeAddress: "192.0.2.1",
        taskName: `${serviceId}.1`,
        taskId,
        serviceId,
        nodeId,
      }),
    );
  const places = [1, 2].map((net) => ({
    networkId: `x${net}`,
    virtualAddress: `10.0.${net}.9/24`,
  }));
  return aMapOf({
    networks: [
      aCarriedNetwork({ name: gatewayName, isolated }),
      aCarriedNetwork({ id: "x2", name: "web_default", internal: true }),
    ],
    services: [
      aCarriedService({ id: "api", name: "api", places }),
      aCarriedService({ id: "gateway", name: gatewayName, places: [{ networkId: "x1" }] }),
    ],
    endpoints: [
      aNodePlace("here", "10.0.1.2/24", "192.0.2.2"),
      aTaskPlace({ taskId: "p", serviceId: "gateway", nodeId: "here", address: "10.0.1.3/24" }),
      ...onBoth("t1", "web", 4, "here"),
      ...onBoth("t2", "api", 5, "there"),
    ],
  });
}

test.each([
  [false, 1],
  [true, 2],
])("with isolation %s, every kind of name resolves on network %d", (isolated, net) => {
  const names = new Names(aMap(isolated));
  const scope = names.scopeOf(["10.0.1.4"]);
  const found = ["api", "tasks.api", "api.1", "api.1.t2"].flatMap((it) => names.find(it, scope));
  expect(found).toEqual([9, 5, 5, 5].map((host) => `10.0.${net}.${host}`));
  expect(names.find(`api.${gatewayName}`, scope) === undefined).toBe(isolated);
  expect(scope.isInternal).toBe(false);
});

test("of a node's own tasks, only proxies may open connections on an isolated network", () => {
  const [[open], [isolated]] = [false, true].map((is) => planNetworks(aMap(is), "here"));
  expect(isolationScript(open, isolated)).toContain(
    "saddr { 10.0.1.2, 10.0.1.3, 10.0.1.5 } accept",
  );
  expect(isolationScript(isolated, isolated)).toBe("");
  for (const before of [isolated, undefined])
    expect(isolationScript(before, open)).toMatch(/delete table ip swarmkit-isolation\n$/);
});

test.each([false, true])("isolation stays %s while the gateway is disabled", (isolates) => {
  const api = createGatewayWorld();
  const gateway = findGateway(api.store.view());
  api.change((tx) =>
    tx.update("service", { ...gateway, spec: withIsolation(gateway.spec, isolates) }),
  );
  const read = () =>
    [findGatewayNetwork(api.store.view()), getCodec("Network").create({})].map((network) =>
      isIsolatedNetwork(api.store.view(), network),
    );
  expect(read()).toEqual([isolates, false]);
  api.resultOf("RemoveService", { serviceId: gateway.id });
  expect(read()).toEqual([isolates, false]);
});
