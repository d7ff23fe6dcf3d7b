import { expect, test } from "vitest";
import { chooseAddress } from "./choose-address.ts";

const addresses = [
  { interface: "eth0", address: "169.254.3.4" },
  { interface: "eth0", address: "192.0.2.1" },
  { interface: "eth0", address: "192.0.2.9" },
  { interface: "eth0", address: "2001:db8::1" },
  { interface: "eth1", address: "fd77::1" },
  { interface: "docker0", address: "172.17.0.1" },
];

test.each([
  ["192.0.2.9", "192.0.2.9"],
  ["::ffff:192.0.2.9", "192.0.2.9"],
  ["2001:db8::1", "192.0.2.1"],
  ["fd77::1", "fd77::1"],
  ["fe80::1%eth0", "192.0.2.1"],
  ["fe80::1%eth1", "fd77::1"],
  ["fe80::1", "192.0.2.1"],
  ["169.254.3.4", "192.0.2.1"],
  ["::1", "192.0.2.1"],
  ["", "192.0.2.1"],
])("a host that ssh reached at %j gets %s", (reached, expected) => {
  const connection = `198.51.100.7 50000 ${reached} 22`;
  expect(chooseAddress({ addresses, connection, settings: [] })).toBe(expected);
});

test("a node keeps the IPv6 address that it was set up with", () => {
  const settings = ["listen-remote-api = [2001:db8::1]:4242"];
  const connection = "2001:db8::7 50000 2001:db8::1 22";
  expect(chooseAddress({ addresses, connection, settings })).toBe("2001:db8::1");
});

test("a host with link-local addresses only gets none", () => {
  const connection = "fe80::7%eth0 50000 fe80::1%eth0 22";
  expect(chooseAddress({ addresses: [], connection, settings: [] })).toBeUndefined();
});
