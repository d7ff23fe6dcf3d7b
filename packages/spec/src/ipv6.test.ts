import { expect, test } from "vitest";
import { formatAddress, parseAddress } from "./ip-address.ts";
import { chooseIpv6Subnet, toIpv4, toIpv6 } from "./ipv6.ts";

test.each([
  ["::1"],
  ["::"],
  ["fd00::"],
  ["fd00:0:1::a00:105"],
  ["2001:db8::1:0:0:1"],
  ["2001:db8:0:1:1:1:1:1"],
  ["1:0:10:0:0:10:0:1"],
  ["10.0.1.5"],
])("%s round-trips", (text) => {
  const address = parseAddress(text) ?? 0n;
  expect(parseAddress(formatAddress(address))).toBe(address);
  expect(formatAddress(address)).toBe(text.replace("1:0:10:0:0:10:0:1", "1:0:10::10:0:1"));
});

test("an IPv4 address converts to its IPv6 address and back", () => {
  expect(toIpv6("10.0.1.5/24", "fd00:1::/64")).toBe("fd00:1::a00:105/64");
  expect(toIpv6("10.0.1.5", "fd00:1::/64")).toBe("fd00:1::a00:105");
  expect(toIpv4("fd00:1::a00:105", "fd00:1::/64")).toBe("10.0.1.5");
  expect(toIpv4("fd00:2::a00:105", "fd00:1::/64")).toBeUndefined();
});

test("each network has a private subnet of its own", () => {
  const subnets = ["a1", "a2", "b1"].map(chooseIpv6Subnet);
  expect(new Set(subnets).size).toBe(3);
  for (const subnet of subnets) expect(subnet).toMatch(/^fd[0-9a-f]{2}:[0-9a-f:]+::\/64$/);
  expect(chooseIpv6Subnet("a1")).toBe(subnets[0]);
});
