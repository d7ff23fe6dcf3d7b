import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { checkFirewall, openPorts } from "./check-firewall.ts";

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

test("the rule for users also admits the web UI's container, and that for DNS does not", () => {
  const firewall = { program: "ufw", closedPorts: [], ruleSets: [] };
  const facts = { userId: 0, firewall, addresses: [{ address: "10.0.0.2", cidr: "10.0.0.0/24" }] };
  const settings = new Map([
    ["listen-dns", ["0.0.0.0:53"]],
    ["listen-users", ["0.0.0.0:4243"]],
  ]);
  const [dns, users] = checkFirewall(facts, { isManager: true, peers: [], settings });
  expect(dns.remedy).not.toContain("172.16");
  expect(users.remedy).toContain("for ip in 10.0.0.0/24 172.16.0.0/12; do ufw allow from $ip");
});
