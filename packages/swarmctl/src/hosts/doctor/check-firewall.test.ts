import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { openPorts } from "./check-firewall.ts";

test("each rule for firewalld has the address family of its source", () => {
  const facts = { userId: 0, firewall: { program: "firewalld" } };
  const line = openPorts(facts, ["4242/tcp"], ["192.0.2.1", "2001:db8::1", "192.0.2.2"]);
  const output = execFileSync("sh", ["-c", line.replaceAll("firewall-cmd", "echo")]);
  expect(String(output).match(/family=\S+ source address=\S+/g)).toEqual([
    "family=ipv4 source address=192.0.2.1",
    "family=ipv4 source address=192.0.2.2",
    "family=ipv6 source address=2001:db8::1",
  ]);
});
