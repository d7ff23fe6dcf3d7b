import { advertisedAddressOf, dataPathAddressOf, withNodeAddresses } from "@swarmkit/spec/overlay";
import { expect, test } from "vitest";
import { aNode } from "../../testing/builders.ts";
import { resolveAdvertised, resolveDataPath } from "./node-addresses.ts";

const interfaces = {
  lo: [{ address: "127.0.0.1" }, { address: "::1" }],
  eth0: [{ address: "2001:db8::1" }, { address: "192.0.2.1" }],
  wg0: [{ address: "fe80::1" }, { address: "fd77::1" }],
};

test("an interface resolves to its IPv4 address, or else to a routable IPv6 address", () => {
  const values = ["eth0", "wg0", "198.51.100.1", "fd00::2"];
  const resolved = values.map((text) => resolveDataPath(text, interfaces));
  expect(resolved).toEqual(["192.0.2.1", "fd77::1", "198.51.100.1", "fd00::2"]);
});

test.each([
  "0.0.0.0",
  "::",
  "::1",
  "127.0.0.1",
  "fe80::1",
  "224.0.0.1",
  "10.0.0.1:4789",
  "10.0.0.256",
  "a b",
])("--data-path-addr %s is invalid", (text) => {
  expect(() => resolveDataPath(text, interfaces)).toThrow(
    expect.objectContaining({ code: "flag-invalid" }),
  );
});

test.each(["eth9", "lo", "constructor"])("interface %s may get an address later", (text) => {
  expect(() => resolveDataPath(text, interfaces)).toThrow(
    expect.objectContaining({
      code: "listen-failed",
      message: expect.stringContaining("eth0, wg0"),
    }),
  );
});

test("only an advertised address that other hosts can reach counts", async () => {
  const values = ["192.0.2.1:4242", "[fd77::1]:4242", "localhost:4242", undefined];
  const resolved = await Promise.all(values.map(resolveAdvertised));
  expect(resolved).toEqual(["192.0.2.1", "fd77::1", undefined, undefined]);
});

test("overlays use the data-path address, else the advertised one, else the one that managers see", () => {
  const addressesOf = (told: Parameters<typeof withNodeAddresses>[1]): readonly string[] => {
    const engine = withNodeAddresses({ engineVersion: "", labels: {}, plugins: [] }, told);
    const node = aNode({ description: { engine }, status: { addr: "::ffff:192.0.2.1" } });
    return [advertisedAddressOf(node), dataPathAddressOf(node)];
  };
  expect(addressesOf({})).toEqual(["192.0.2.1", "192.0.2.1"]);
  expect(addressesOf({ advertised: "192.0.2.2" })).toEqual(["192.0.2.2", "192.0.2.2"]);
  expect(addressesOf({ dataPath: "FD77:0::3" })).toEqual(["192.0.2.1", "fd77::3"]);
  expect(addressesOf({ dataPath: "not an address" })).toEqual(["192.0.2.1", "192.0.2.1"]);
});
