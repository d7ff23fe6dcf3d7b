import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import {
  checkEndpoint,
  requestedAddress,
  toClientEndpoint,
  withAttachment,
} from "./endpoint-config.ts";

const network = getCodec("Network").create({
  id: "back-id",
  spec: { annotations: { name: "back" }, driverConfig: { name: "overlay" } },
  driverState: { name: "overlay" },
  ipam: { configs: [{ subnet: "10.0.1.0/24" }] },
});

function attachment(requested: readonly string[]) {
  return aTask({
    spec: { networks: [{ target: network.id, addresses: requested }] },
    networks: [{ network, addresses: ["10.0.1.7/24"] }],
  });
}

test("an allocated address reaches the engine, but is not shown or reused as a request", () => {
  const onEngine = withAttachment({ Aliases: ["db"], NetworkID: "engine-id" }, attachment([]));
  expect(onEngine.IPAMConfig?.IPv4Address).toBe("10.0.1.7");
  expect(onEngine.NetworkID).toBeUndefined();
  expect(requestedAddress(network, onEngine)).toEqual({ ok: true, value: "" });
  expect(toClientEndpoint(onEngine, network.id)).toEqual({
    Aliases: ["db"],
    DriverOpts: null,
    IPAMConfig: null,
    NetworkID: "back-id",
  });
});

test("a requested address stays a request", () => {
  const onEngine = withAttachment(
    { IPAMConfig: { IPv4Address: "10.0.1.7" } },
    attachment(["10.0.1.7"]),
  );
  expect(requestedAddress(network, onEngine)).toEqual({ ok: true, value: "10.0.1.7" });
  expect(toClientEndpoint(onEngine, network.id).IPAMConfig?.IPv4Address).toBe("10.0.1.7");
});

test.each([
  [{ IPAMConfig: { IPv4Address: "10.0.2.7" } }, "IPv4Address 10.0.2.7"],
  [{ IPAMConfig: { IPv6Address: "fd00::7" } }, "IPv6Address fd00::7"],
  [{ MacAddress: "02:00:00:00:00:01" }, "MacAddress"],
])("%j is rejected by name", (config, text) => {
  expect(checkEndpoint(network, config)).toMatchObject({ message: expect.stringContaining(text) });
});
